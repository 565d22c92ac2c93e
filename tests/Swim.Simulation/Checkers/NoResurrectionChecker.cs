using Swim.Core.Kernel;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A home owner that had a workflow's tombstone never holds the workflow again, also after that is dropped, and after a restart once it was on
/// the disk that it still has. Others may be sent old cells, and give them away: that nothing stays anywhere is for <see cref="MetadataBoundedChecker"/>.
/// </summary>
internal sealed class NoResurrectionChecker : IChecker, IObserver, IWatcher
{
    private static readonly TimeSpan SyncedWithin = TimeSpan.FromSeconds(1);
    private readonly Dictionary<(int Node, WorkflowId Workflow), (HlcTimestamp Stamp, long SinceTicks, PlacementView? Members)> _buried = [];
    private readonly HashSet<(int Node, WorkflowId Workflow)> _buriedOnFormerDisk = [];

    // It holds the time of the last look before each write, since stamps from wrong clocks do not tell the order.
    private readonly Dictionary<(WorkflowId Workflow, Dot Dot), long> _writtenTicks = [];
    private long _lookTicks;
    private Owners? _owners;
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "NoResurrection";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now) => _writtenTicks[(cell.Key.Workflow, cell.Dot)] = _lookTicks;

    /// <inheritdoc/>
    public void OnDiskCorrupted(int node) => OnDiskReplaced(node, toBackup: false);

    /// <inheritdoc/>
    public void OnDiskReplaced(int node, bool toBackup)
    {
        _buriedOnFormerDisk.UnionWith(_buried.Keys.Where(key => key.Node == node));
        foreach (var key in _buried.Keys.Where(key => key.Node == node).ToList()) _buried.Remove(key);
    }

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        _owners ??= cluster.Owners;
        _lookTicks = cluster.Timeline.Ticks;
        foreach (var node in cluster.UpNodes.Where(cluster.Evidence.Disks.IsSynced)) Look(node, cluster);
    }

    private void Look(SimNode node, Simulator cluster)
    {
        var (replica, ticks, excuses) = (node.Replica!, cluster.Timeline.Ticks, cluster.Excuses);
        foreach (var bucket in replica.Held.Where(bucket => _owners!.IsHome(node, bucket.Number)))
        {
            foreach (var (tombstone, _) in bucket.Tombstones.All)
                _buried.TryAdd((node.Index, tombstone.Key.Workflow), (tombstone.Timestamp, ticks, replica.Placement));
            foreach (var workflow in bucket.Workflows)
            {
                if (_buriedOnFormerDisk.Contains((node.Index, workflow.Id))) excuses.Use(Excuse.DeletedRunOnOldDisk, workflow.Id);
                // A key that has become free may be used again, and another cluster may have used it before the two joined.
                if (_buried.TryGetValue((node.Index, workflow.Id), out var buried)
                    && DefiningCells(workflow).Any(cell => cell.Timestamp < buried.Stamp && WrittenTicks(cell) < buried.SinceTicks
                        && !IsOfAnotherCluster(cluster, cell, buried.Members) && !cluster.Evidence.ExcusesRestamped(cell))
                    && !(MayBeUnreadable(cluster, replica, workflow) && excuses.Use(Excuse.DeletedRunIsUnreadable, workflow.Id)))
                    _violation ??= $"n{node.Index} had forgotten {workflow.Id} and holds it again";
            }
        }
    }

    // A schedule that was saved again while it was being collected keeps its other cells.
    private static IEnumerable<Cell> DefiningCells(WorkflowCells cells) =>
        ScheduleVersions.IsSchedule(cells.Id) ? cells.OfKind(CellKind.Schedule) : cells.All;

    // Checkers see into a damaged pack, which a replay has to leave in the index. The node itself only has what it can load.
    private static bool MayBeUnreadable(Simulator cluster, ReplicaCore replica, WorkflowCells workflow) =>
        cluster.Evidence.LostWrites(workflow.Id) && replica.FindInMemory(workflow.Bucket)!.Find(workflow.Id) is null;

    private static bool IsOfAnotherCluster(Simulator cluster, Cell cell, PlacementView? members) => members?.Find(cell.Node) is null
        && cluster.Evidence.Writes.Find(cell) is { } write && cluster.Evidence.WasDisrupted(write, cluster.Elapsed, Disruption.Partition);

    private long WrittenTicks(Cell cell) => _writtenTicks.GetValueOrDefault((cell.Key.Workflow, cell.Dot));
}
