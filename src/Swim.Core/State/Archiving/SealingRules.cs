using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Schedules;

namespace Swim.Core.Sealing;

/// <summary>
/// Decides which workflows and tombstones can move from memory to a history file. A workflow can be archived once it has finished, isn't in
/// use, and has no work left for its planner. See docs/internals/history.md.
/// </summary>
internal sealed class SealingRules(ReplicaCall call, RunTable runs, ReplicationAcks acks, DuePlans due)
{
    /// <summary>
    /// Returns a bucket's archivable groups that finished at least <paramref name="quiet"/> ago, keyed by their lowest placement hash. If
    /// the planner on this node must first reevaluate a workflow, the bucket is queued for planning.
    /// </summary>
    public Dictionary<ulong, Family> FamiliesOf(Bucket bucket, TimeSpan quiet, Predicate<WorkflowId> isInUse)
    {
        var endedByMs = call.Now.WallMs - (long)quiet.TotalMilliseconds;
        var isToPlan = false;
        var families = Family.Of(bucket, MaySeal, MaySealTombstone);
        if (isToPlan) due.AddBucket(bucket.Number);
        return families;

        bool MaySeal(WorkflowCells cells)
        {
            if (!IsOver(cells, bucket, HasEndedAhead(cells) ? long.MaxValue : endedByMs) || isInUse(cells.Id) || !IsSeen(cells, bucket)) return false;
            if (EarlierChildren.Has(call, cells)) return false;
            if (!runs.MayHaveWork(DerivedRun.Of(cells)) || (!DerivedRun.Of(cells).IsToReview && !ReplacedResults.IsDue(cells))) return true;
            // Only the planner can do the remaining work, and it does so as soon as it has the cells. So another owner can archive the
            // workflow from then on.
            var planner = call.Placement.PlannerOf(cells.Bucket, cells.Level);
            isToPlan |= planner == call.Self;
            return planner != call.Self && acks.IsReplicatedTo(planner, cells.Bucket, cells.Version);
        }

        bool MaySealTombstone(Cell tombstone) => tombstone.Timestamp.PhysicalMs <= endedByMs && !isInUse(tombstone.Key.Workflow)
            && IsSeen(tombstone.Dot, bucket) && !CancelMark.StaysInMemory(tombstone) && !ScheduleClock.Has(tombstone.Key.Workflow);
    }

    /// <summary>
    /// Returns true if the workflow finished by the given time, and nothing in its own cells requires it to stay in memory.
    /// </summary>
    public static bool IsOver(WorkflowCells cells, Bucket bucket, long byMs) => HasEnded(cells, byMs) && HasAncestors(cells, bucket);

    // Timestamps that a wrong clock has left in the future must not keep the memory full until that time.
    private bool HasEndedAhead(WorkflowCells cells) => !ScheduleClock.Has(cells.Id) && !cells.IsSetAside
        && DerivedRun.Of(cells).Summary?.FinishedMs > call.Now.WallMs + HybridLogicalClock.HoldAheadMs;

    // A workflow with a failed compensation stays in memory, because it is never deleted and every overview counts it. Workflows with stray
    // effects or forks stay too, because a search for errors skips the successful workflows in history files.
    private static bool HasEnded(WorkflowCells cells, long byMs) => !ScheduleClock.Has(cells.Id) && !cells.IsSetAside
        && DerivedRun.Of(cells).Summary is { } run && run.Outcome.IsTerminal() && run.FinishedMs <= byMs
        && run.Facts?.Rollback is not { Failed: > 0 } && !run.HasStrayEffects && !run.IsHaltedByFork;

    // If a child were archived without its parent, the parent could arrive later and wouldn't find the child.
    private static bool HasAncestors(WorkflowCells cells, Bucket bucket) =>
        cells.Lineage is not { } lineage || (bucket.Find(lineage.Parent) is not null && bucket.Find(lineage.Root) is not null);

    // Only writes with no gap before them are archived, so that each writer's highest archived write tells whether another node has them
    // all. While the bucket is being copied, the sender's causal context also counts, because every owner will eventually have seen the
    // same writes.
    private static bool IsSeen(WorkflowCells cells, Bucket bucket) => cells.IsSeenBy(bucket.Context)
        || (bucket.Copying is { } copying && !copying.MayGrow(cells.Id) && cells.IsSeenBy(copying.Theirs) && HasChildren(cells, bucket));

    private static bool IsSeen(Dot write, Bucket bucket) =>
        write.Seq <= bucket.Context.SeenUpTo(write.Writer) || write.Seq <= bucket.Copying?.Theirs.SeenUpTo(write.Writer);

    // A child on a later page of the copy would have to wait for its tree to be loaded, and one page can have children of many trees.
    private static bool HasChildren(WorkflowCells cells, Bucket bucket) => cells.ChildIds().All(child => bucket.Find(child) is not null);
}
