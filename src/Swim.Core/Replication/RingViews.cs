using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication;

/// <summary>
/// Remembers which ring each peer reported in its latest repair response, for diagnostics. If a peer's ring differs for longer than a
/// change takes to spread, the two nodes either know different members or run versions that place buckets differently.
/// </summary>
internal sealed class RingViews(ReplicaCall call)
{
    private readonly SortedDictionary<NodeId, ulong> _said = [];

    /// <summary>The live peers whose last reported ring differs from this node's current ring, ordered by ID.</summary>
    public IReadOnlyList<NodeId> Differing =>
        [.. _said.Where(said => said.Value != call.Placement.Map.Fingerprint && !call.Placement.IsDown(said.Key)).Select(static said => said.Key)];

    /// <summary>Records the ring in a repair response. Other messages, and messages from unknown nodes, are ignored.</summary>
    public void Note(NodeId from, PeerMessage message)
    {
        var ring = message switch { RepairGroups groups => groups.Ring, RepairDigests digests => digests.Ring, _ => 0UL };
        if (ring == 0 || call.Placement.Find(from) is null) return;
        if (!_said.ContainsKey(from)) _said.Keys.Where(call.Placement.IsDown).ToList().ForEach(peer => _said.Remove(peer));
        _said[from] = ring;
    }
}
