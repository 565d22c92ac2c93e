using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Tells the membership protocol that the set of removed members has changed. It lists all removals that are durable on this node, sorted
/// by node ID.
/// </summary>
internal sealed record RemovalsChanged(IReadOnlyList<Removal> Removals) : Output;

/// <summary>
/// Caches the latest removal of each member that has been permanently removed from the cluster. The removals are cells in the system
/// bucket, which holds cluster-wide state.
/// </summary>
internal sealed class RemovalTable
{
    private readonly SortedDictionary<NodeId, Removal> _byNode = [];
    private long _bucketVersion;

    /// <summary>All removals, sorted by node ID.</summary>
    public IReadOnlyList<Removal> All => [.. _byNode.Values];

    /// <summary>Returns the latest removal of a node, or null.</summary>
    public Removal? Find(NodeId node) => _byNode.GetValueOrDefault(node);

    /// <summary>Rereads the system bucket if it has changed. Returns true if it has a new removal.</summary>
    public bool Refresh(CellStore store)
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _bucketVersion) return false;
        _bucketVersion = bucket.Version;
        var isNew = false;
        foreach (var cell in bucket.Cells.Where(static cell => cell.Key.Kind == CellKind.MemberRemoved))
            isNew |= Add(SystemCells.DecodeRemoval(cell));
        return isNew;
    }

    private bool Add(Removal removal)
    {
        if (_byNode.TryGetValue(removal.Node, out var known) && known.Epoch >= removal.Epoch) return false;
        _byNode[removal.Node] = removal;
        return true;
    }
}
