using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Holds the adaptive <c>PeerTimeout</c> of each peer for the failure detector. It has one entry for each peer that has responded or was
/// falsely suspected, so the member table bounds its size. It is used only by the membership loop.
/// </summary>
internal sealed class PeerTimeoutTable(SwimOptions options)
{
    private readonly Dictionary<NodeId, PeerTimeout> _peers = [];

    /// <summary>Returns the timeout for a peer's direct ack, without its penalty and without the local health factor.</summary>
    public TimeSpan BaseOf(NodeId id) => _peers.TryGetValue(id, out var peer) ? peer.Base : options.ProbeTimeout;

    /// <summary>Returns the time that false suspicions add to the peer's timeouts, and to the minimum duration of its suspicions.</summary>
    public TimeSpan PenaltyOf(NodeId id, Now now) => _peers.TryGetValue(id, out var peer) ? peer.Penalty(now) : TimeSpan.Zero;

    /// <summary>Records a direct ack, whether timely or late.</summary>
    public void OnAck(NodeId id, TimeSpan roundTrip, Now now)
    {
        if (options.LearnsTimeouts) GetOrAdd(id).OnAck(roundTrip, now);
    }

    /// <summary>Records that a peer that this node considered suspect or dead was actually up.</summary>
    public void OnFalseSuspicion(NodeId id, Now now)
    {
        if (options.LearnsTimeouts) GetOrAdd(id).OnFalseSuspicion(now);
    }

    /// <summary>Discards what was learned about a peer that has restarted or left.</summary>
    public void Forget(NodeId id) => _peers.Remove(id);

    private PeerTimeout GetOrAdd(NodeId id)
    {
        if (!_peers.TryGetValue(id, out var peer)) _peers[id] = peer = new PeerTimeout(options);
        return peer;
    }
}
