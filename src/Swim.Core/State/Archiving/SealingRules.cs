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

/// <summary>Says what may leave the memory: what has ended, and has nothing left for a planner to do.</summary>
internal sealed class SealingRules(ReplicaCall call, RunTable runs, ReplicationAcks acks, DuePlans due)
{
    /// <summary>The families of a bucket that have ended at least so long ago, by their first places.</summary>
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
            // Only its planner can settle that, and does so as soon as it has the cells.
            var planner = call.Placement.PlannerOf(cells.Bucket, cells.Level);
            isToPlan |= planner == call.Self;
            return planner != call.Self && acks.IsReplicatedTo(planner, cells.Bucket, cells.Version);
        }

        bool MaySealTombstone(Cell tombstone) => tombstone.Timestamp.PhysicalMs <= endedByMs && !isInUse(tombstone.Key.Workflow)
            && IsSeen(tombstone.Dot, bucket) && !CancelMark.StaysInMemory(tombstone) && !ScheduleClock.Has(tombstone.Key.Workflow);
    }

    /// <summary>True where the workflow's own cells let it go, and it has ended by that time.</summary>
    public static bool IsOver(WorkflowCells cells, Bucket bucket, long byMs) => HasEnded(cells, byMs) && HasAncestors(cells, bucket);

    // Stamps that a wrong clock has left in the future must not keep the memory full until then.
    private bool HasEndedAhead(WorkflowCells cells) => !ScheduleClock.Has(cells.Id) && !cells.IsSetAside
        && DerivedRun.Of(cells).Summary?.FinishedMs > call.Now.WallMs + HybridLogicalClock.HoldAheadMs;

    // A failed undo is a debt, which is never deleted and which every overview counts.
    // Stray effects and forks stay too, since no search for errors reads the successes in history files.
    private static bool HasEnded(WorkflowCells cells, long byMs) => !ScheduleClock.Has(cells.Id) && !cells.IsSetAside
        && DerivedRun.Of(cells).Summary is { } run && run.Outcome.IsTerminal() && run.FinishedMs <= byMs
        && run.Facts?.Rollback is not { Failed: > 0 } && !run.HasStrayEffects && !run.IsHaltedByFork;

    // Otherwise its parent could come later, and would not find it.
    private static bool HasAncestors(WorkflowCells cells, Bucket bucket) =>
        cells.Lineage is not { } lineage || (bucket.Find(lineage.Parent) is not null && bucket.Find(lineage.Root) is not null);

    // So the highest sealed write of each writer tells whether another node has them all. What the sender of pages has seen without a
    // gap, every owner will see so.
    private static bool IsSeen(WorkflowCells cells, Bucket bucket) => cells.IsSeenBy(bucket.Context)
        || (bucket.Copying is { } copying && !copying.MayGrow(cells.Id) && cells.IsSeenBy(copying.Theirs) && HasChildren(cells, bucket));

    private static bool IsSeen(Dot write, Bucket bucket) =>
        write.Seq <= bucket.Context.SeenUpTo(write.Writer) || write.Seq <= bucket.Copying?.Theirs.SeenUpTo(write.Writer);

    // A child on a later page would have to wait for the pack, and one page may have children of many trees.
    private static bool HasChildren(WorkflowCells cells, Bucket bucket) => cells.ChildIds().All(child => bucket.Find(child) is not null);
}
