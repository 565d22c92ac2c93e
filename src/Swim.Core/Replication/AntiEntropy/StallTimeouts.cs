using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks how long a repair exchange with each peer may go without a response before it is restarted. The timeout doubles with each stall,
/// and halves with each completed exchange. A restart makes both nodes scan all buckets and discards outstanding responses. With a fixed
/// timeout, a slow peer would therefore get more work and never complete an exchange.
/// </summary>
internal sealed class StallTimeouts
{
    public static readonly TimeSpan Initial = TimeSpan.FromMilliseconds(500);

    // The longest timeout is 16 seconds.
    private const int DoublingsMax = 5;

    private readonly Dictionary<NodeId, int> _doublingsByPeer = [];

    public static TimeSpan Longest => Initial * (1 << DoublingsMax);

    public TimeSpan Of(NodeId peer) => Initial * (1 << _doublingsByPeer.GetValueOrDefault(peer));

    public void OnStalled(NodeId peer) => _doublingsByPeer[peer] = Math.Min(DoublingsMax, _doublingsByPeer.GetValueOrDefault(peer) + 1);

    public void OnCompleted(NodeId peer)
    {
        if (_doublingsByPeer.Remove(peer, out var doublings) && doublings > 1) _doublingsByPeer[peer] = doublings - 1;
    }

    /// <summary>Resets the timeout, because the peer was down and not slow.</summary>
    public void OnDown(NodeId peer) => _doublingsByPeer.Remove(peer);
}
