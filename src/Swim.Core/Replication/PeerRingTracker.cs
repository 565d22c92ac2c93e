using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Remembers which hash ring each peer reported in its latest repair response, for diagnostics. A ring is identified by its fingerprint. If
/// a peer's ring differs for longer than a change takes to spread, the two nodes either know different members or run versions that place
/// buckets differently.
/// </summary>
internal sealed class PeerRingTracker(TurnContext turn)
{
    private readonly SortedDictionary<NodeId, ulong> _ringByPeer = [];

    /// <summary>The live peers whose last reported ring differs from this node's current ring, ordered by ID.</summary>
    public IReadOnlyList<NodeId> PeersWithOtherRing =>
        [.. _ringByPeer.Where(entry => entry.Value != turn.Placement.Map.Fingerprint && !turn.Placement.IsDown(entry.Key))
            .Select(static entry => entry.Key)];

    /// <summary>Records the ring in a repair response. Other messages, and messages from unknown nodes, are ignored.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        var ring = message switch { RepairGroups groups => groups.Ring, RepairDigests digests => digests.Ring, _ => 0UL };
        if (ring == 0 || turn.Placement.Find(from) is null) return;
        if (!_ringByPeer.ContainsKey(from))
            _ringByPeer.Keys.Where(turn.Placement.IsDown).ToList().ForEach(peer => _ringByPeer.Remove(peer));
        _ringByPeer[from] = ring;
    }
}
