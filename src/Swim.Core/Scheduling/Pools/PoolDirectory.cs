using System.Collections.Immutable;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Pools;

/// <summary>Which workers the members have, as each said last. Immutable, so any thread may read it.</summary>
public sealed class PoolDirectory
{
    /// <summary>No workers.</summary>
    public static readonly PoolDirectory Empty = new(ImmutableSortedDictionary<NodeId, WorkerCatalog>.Empty);

    private PoolDirectory(ImmutableSortedDictionary<NodeId, WorkerCatalog> catalogs) => Catalogs = catalogs;

    /// <summary>By member, also those that are down.</summary>
    public ImmutableSortedDictionary<NodeId, WorkerCatalog> Catalogs { get; }

    /// <summary>The groups on the members that pass.</summary>
    public IEnumerable<WorkerGroup> GroupsOn(Func<NodeId, bool> members) =>
        Catalogs.Where(entry => members(entry.Key)).SelectMany(static entry => entry.Value.Groups);

    /// <summary>With that catalog; itself where it has a newer one.</summary>
    internal PoolDirectory With(NodeId node, WorkerCatalog catalog) =>
        Catalogs.TryGetValue(node, out var known) && (known.Epoch, known.Version).CompareTo((catalog.Epoch, catalog.Version)) >= 0
            ? this
            : new PoolDirectory(Catalogs.SetItem(node, catalog));

    /// <summary>Without the catalogs of lives that are over.</summary>
    internal PoolDirectory Within(Placement placement) => new(Catalogs.RemoveRange(
        Catalogs.Where(entry => placement.EpochOf(entry.Key) > entry.Value.Epoch || placement.HasLeft(entry.Key))
            .Select(entry => entry.Key)));

    /// <summary>True when, in that life of the node, only handlers in its own process meet the need.</summary>
    internal bool IsInProcess(NodeId node, ulong epoch, TaskNeed need)
    {
        if (!Catalogs.TryGetValue(node, out var catalog) || catalog.Epoch != epoch) return false;
        var isMet = false;
        for (var at = 0; at < catalog.Groups.Count; at++)
        {
            if (!catalog.Groups[at].Meets(need)) continue;
            if (!catalog.Groups[at].IsInProcess) return false;
            isMet = true;
        }

        return isMet;
    }
}
