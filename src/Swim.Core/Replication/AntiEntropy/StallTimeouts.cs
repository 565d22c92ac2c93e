using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// How long an exchange with a peer may go without an answer. It doubles with each stall and halves with each exchange that ends. A new
/// exchange costs both sides a look at all buckets and discards the answers to the old one, so with a fixed time a slow peer would get
/// more work and never complete one.
/// </summary>
internal sealed class StallTimeouts
{
    public static readonly TimeSpan First = TimeSpan.FromMilliseconds(500);

    // Up to 16 s.
    private const int DoublingsMax = 5;

    private readonly Dictionary<NodeId, int> _doublings = [];

    public TimeSpan Of(NodeId peer) => First * (1 << _doublings.GetValueOrDefault(peer));

    public void OnStalled(NodeId peer) => _doublings[peer] = Math.Min(DoublingsMax, _doublings.GetValueOrDefault(peer) + 1);

    public void OnCompleted(NodeId peer)
    {
        if (_doublings.Remove(peer, out var doublings) && doublings > 1) _doublings[peer] = doublings - 1;
    }

    /// <summary>It was not slow, but gone.</summary>
    public void OnDown(NodeId peer) => _doublings.Remove(peer);
}
