using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>Every deletion is justified, only deleted work is quarantined, and some node has each acknowledged workflow.</summary>
internal sealed class NoLiveLossChecker(Workload work) : IChecker, IWatcher
{
    private string? _violation;

    public string Name => "NoLiveLoss";

    public bool IsEventual => false;

    private FaultEvidence Evidence => work.Cluster.Evidence;

    public string? FindViolation(Simulator cluster) => Evidence.Deletions.Violation ?? _violation ?? FindLost(cluster);

    public void Look(Simulator cluster) => _violation ??= (
        from node in cluster.UpNodes
        from bucket in node.Replica!.Internals().Store.Buckets
        where bucket.Tombstones.QuarantinedCells.Count > 0
        from cells in bucket.Tombstones.QuarantinedCells.GroupBy(static cell => cell.Key.Workflow)
        let wrong = CheckQuarantined(node, bucket.Number, cells)
        where wrong is not null
        select $"n{node.Index} has quarantined {cells.Key}, {wrong}").FirstOrDefault();

    private string? CheckQuarantined(SimNode node, int bucket, IGrouping<WorkflowId, Cell> cells)
    {
        var submissions = Evidence.Writes.SubmissionsOf(cells.Key).ToList();
        var isRemnant = submissions.Exists(static write => write.LostDisks.Count > 0)
            && cells.All(static cell => cell.Key.Kind != CellKind.Definition);
        if (isRemnant && work.Cluster.Excuses.Use(Excuse.DiskDamaged, cells.Key)) return null;

        // Children are quarantined together with the remnant of their top-level workflow.
        if (Evidence.LostRootOf(cells.Key) && work.Cluster.Excuses.Use(Excuse.AllCopiesLost, Evidence.Writes.RootOf(cells.Key)))
            return null;
        if (Evidence.Deletions.Of(cells.Key) is not [var deletion, ..]) return "which was not deleted";

        // An owner gets the tombstone, unless it loses that with its disk or meets the next use of the key instead.
        var mayLackTombstone = !work.Cluster.Owners.IsHome(node, bucket)
            || Evidence.Disks.WasLostSince(node.Index, deletion.Tombstone.At)
            || submissions.Exists(write => write.WasRestored || write.At > deletion.Tombstone.At);
        return mayLackTombstone && work.Cluster.Excuses.Use(Excuse.DeletedRunOnOldDisk, cells.Key) ? null : "although it is an owner";
    }

    private string? FindLost(Simulator cluster) => cluster.Nodes.Any(static node => !node.IsUp && !node.HasLeft)
        ? null
        : work.Acked.Where(one => cluster.UpNodes.All(node => Owners.Cells(node, one.Id) is null))
            .Select(static lost => $"{lost.Id}, which was acked {lost.Acked}, is nowhere and was not deleted").FirstOrDefault();
}
