using System.Collections.Immutable;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The latest catalog of workers from each member of the cluster. Planners use it to find the workers for a task. It is immutable, so any
/// thread may read it.
/// </summary>
internal sealed class PoolDirectory
{
    /// <summary>A directory without any workers.</summary>
    public static readonly PoolDirectory Empty = new(ImmutableSortedDictionary<NodeId, WorkerCatalog>.Empty);

    private PoolDirectory(ImmutableSortedDictionary<NodeId, WorkerCatalog> catalogs) => Catalogs = catalogs;

    /// <summary>The catalog of each member, including members that are down.</summary>
    public ImmutableSortedDictionary<NodeId, WorkerCatalog> Catalogs { get; }

    /// <summary>Returns the worker groups of the members that match the filter.</summary>
    public IEnumerable<WorkerGroup> GroupsOn(Func<NodeId, bool> members) =>
        Catalogs.Where(entry => members(entry.Key)).SelectMany(static entry => entry.Value.Groups);

    /// <summary>Returns a directory with the given catalog, or this directory if it already has the same or a newer one.</summary>
    internal PoolDirectory With(NodeId node, WorkerCatalog catalog) =>
        Catalogs.TryGetValue(node, out var known) && (known.Epoch, known.Version).CompareTo((catalog.Epoch, catalog.Version)) >= 0
            ? this
            : new PoolDirectory(Catalogs.SetItem(node, catalog));

    /// <summary>Returns a directory without the catalogs of members that have restarted or left.</summary>
    internal PoolDirectory WithoutDepartedMembers(PlacementView placement) => new(Catalogs.RemoveRange(
        Catalogs.Where(entry => placement.EpochOf(entry.Key) > entry.Value.Epoch || placement.HasLeft(entry.Key))
            .Select(entry => entry.Key)));

    /// <summary>
    /// Returns true if, in the given epoch (run of the process) of the node, only handlers in its own process can run such a task.
    /// </summary>
    internal bool IsInProcess(NodeId node, ulong epoch, TaskNeed need)
    {
        if (!Catalogs.TryGetValue(node, out var catalog) || catalog.Epoch != epoch) return false;
        var isServed = false;
        for (var index = 0; index < catalog.Groups.Count; index++)
        {
            if (!catalog.Groups[index].Meets(need)) continue;
            if (!catalog.Groups[index].IsInProcess) return false;
            isServed = true;
        }

        return isServed;
    }
}
