using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Decides which workflows and tombstones can move from memory to a history file. A workflow can be archived once it has finished, isn't in
/// use, and has no work left for its planner. <see cref="DormancyPolicy"/> adds the runs that only wait. See docs/internals/history.md.
/// </summary>
internal sealed class ArchivingPolicy(
    TurnContext turn, CellStore store, RunTable runs, ReplicationAcks acks, PlanningWorklist duePlans, DormancyPolicy dormancy)
{
    /// <summary>
    /// Returns a bucket's archivable groups that finished at least <paramref name="quietPeriod"/> ago, keyed by their lowest placement
    /// hash. If the planner on this node must first reevaluate a workflow, the bucket is queued for planning.
    /// </summary>
    public Dictionary<ulong, ArchiveGroup> ArchivableGroupsOf(Bucket bucket, TimeSpan quietPeriod, Predicate<WorkflowId> isInUse)
    {
        var finishedByMs = turn.Now.WallMs - (long)quietPeriod.TotalMilliseconds;
        var (needsPlanning, hasMarkedRuns) = (false, false);
        var groups = ArchiveGroup.Of(bucket, CanArchive, CanArchiveTombstone);
        if (hasMarkedRuns) DormancyPolicy.KeepValidMarks(groups, dormancy.MayLeave);
        if (needsPlanning) duePlans.AddBucket(bucket.Number);
        return groups;

        bool CanArchive(WorkflowCells cells)
        {
            if (dormancy.Options is not null && DormancyPolicy.IsInMarkedTree(cells, bucket))
            {
                hasMarkedRuns = true;
                return !isInUse(cells.Id) && IsGapFree(cells, bucket);
            }

            if (!IsArchivable(cells, bucket, FinishedInFuture(cells) ? long.MaxValue : finishedByMs) || isInUse(cells.Id)
                || !IsGapFree(cells, bucket))
                return false;

            // Release 0.7.0 doesn't look for these workflows in history files, and the node may still be downgraded.
            if (HasUnsettledEffects(cells) && !store.System.Level.IsActive(ClusterVersion.V7)) return false;

            // This child is left over from a deleted workflow whose key has been used again.
            if (EarlierUseChildren.IsFromEarlierUse(turn, cells)) return false;

            // The workflow needs no planner if it has no work left, or if no merge has changed an outcome that the planner must examine.
            if (!IdleInspector.NeedsReview(cells, runs)) return true;

            // A failure's report can wait for a quorum check, and this node may be the planner by then.
            if (cells.HasFailureHandler && FailureReports.IsPending(cells, cells.Run!) && !turn.Plans(cells)) return false;

            // Only the planner can do the remaining work, and it does so as soon as it has the cells. So another owner can archive the
            // workflow from then on.
            var planner = turn.Placement.PlannerOf(cells.Bucket);
            needsPlanning |= planner == turn.Self;
            return planner != turn.Self && acks.IsReplicatedTo(planner, cells.Bucket, cells.Version);
        }

        bool CanArchiveTombstone(Cell tombstone) => tombstone.Timestamp.PhysicalMs <= finishedByMs && !isInUse(tombstone.Key.Workflow)
            && IsGapFree(tombstone.Dot, bucket) && !CancellationRecord.StaysInMemory(tombstone)
            && !ScheduleClock.IsSchedule(tombstone.Key.Workflow);
    }

    /// <inheritdoc cref="DormancyPolicy.BytesAboutToLeave"/>
    public long BytesAboutToLeave(Bucket bucket, TimeSpan quietPeriod) => dormancy.BytesAboutToLeave(bucket, quietPeriod);

    /// <summary>Releases the planner's memory for a group that is about to be evicted.</summary>
    public void OnLeaving(ArchiveGroup archiveGroup)
    {
        if (archiveGroup.Mark is not null) archiveGroup.Workflows.ForEach(cells => duePlans.Forget(cells.Id));
    }

    /// <summary>
    /// Returns true if the workflow finished by the given time, and nothing in its own cells requires it to stay in memory.
    /// </summary>
    public static bool IsArchivable(WorkflowCells cells, Bucket bucket, long finishedByMs) =>
        HasFinished(cells, finishedByMs) && HasAncestors(cells, bucket);

    /// <summary>Returns true if the workflow has a failed compensation or a stray effect, which an operator must settle.</summary>
    public static bool HasUnsettledEffects(WorkflowCells cells) =>
        DerivedRun.Of(cells).Summary is { Facts.Rollback.Failed: > 0 } or { HasStrayEffects: true };

    // Timestamps that a wrong clock has left in the future must not keep the memory full until that time.
    private bool FinishedInFuture(WorkflowCells cells) => !ScheduleClock.IsSchedule(cells.Id) && !cells.IsQuarantined
        && DerivedRun.Of(cells).Summary?.FinishedMs > turn.Now.WallMs + HybridLogicalClock.HoldAheadMs;

    // A workflow method that is halted because its journal has conflicting versions (a fork) counts as blocked until that is resolved.
    private static bool HasFinished(WorkflowCells cells, long finishedByMs) => !ScheduleClock.IsSchedule(cells.Id) && !cells.IsQuarantined
        && DerivedRun.Of(cells).Summary is { } run && run.Outcome.IsTerminal() && run.FinishedMs <= finishedByMs && !run.IsHaltedByFork;

    // If a child were archived without its parent, the parent could arrive later and wouldn't find the child.
    private static bool HasAncestors(WorkflowCells cells, Bucket bucket) =>
        cells.Lineage is not { } lineage || (bucket.Find(lineage.Parent) is not null && bucket.Find(lineage.Root) is not null);

    // A gap is an earlier write of the same writer that this replica hasn't seen. Only writes with no gap before them are archived, so that
    // each writer's highest archived write tells whether another node has them all. While the bucket is being copied, the sender's causal
    // context also counts, because every owner will eventually have seen the same writes.
    private static bool IsGapFree(WorkflowCells cells, Bucket bucket) => cells.IsSeenBy(bucket.Context)
        || (bucket.CopyProgress is { } copying && !copying.MayBeIncomplete(cells.Id) && cells.IsSeenBy(copying.RemoteContext)
            && HasAllChildren(cells, bucket));

    private static bool IsGapFree(Dot write, Bucket bucket) =>
        write.Seq <= bucket.Context.SeenUpTo(write.Writer) || write.Seq <= bucket.CopyProgress?.RemoteContext.SeenUpTo(write.Writer);

    // A child on a later page of the copy would have to wait for its tree to be loaded, and one page can have children of many trees.
    private static bool HasAllChildren(WorkflowCells cells, Bucket bucket) => cells.ChildIds().All(child => bucket.Find(child) is not null);
}
