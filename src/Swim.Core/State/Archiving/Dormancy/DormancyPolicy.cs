using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Decides which open runs can move from memory to a history file, and in which buckets this node wakes them. A run can move if it has a
/// planner's <see cref="IdleMark"/> for exactly its current cells. See docs/internals/dormant-runs.md.
/// </summary>
internal sealed class DormancyPolicy(TurnContext turn, CellStore store, PlannerRole role, OldCopyGuard oldCopy, Proposer proposer)
{
    /// <summary>The settings, or null if waiting runs stay in memory.</summary>
    public DormancyOptions? Options => turn.Settings.Sealing?.Dormancy;

    /// <summary>Returns true for a member of an open tree that has a mark, which may be outdated.</summary>
    public static bool IsInMarkedTree(WorkflowCells cells, Bucket bucket) =>
        (cells.Lineage is null ? cells : bucket.Find(cells.RootId)) is { } root && root.MayHave(CellKind.Idle)
        && !root.IsQuarantined && DerivedRun.Of(root).IsOpen;

    /// <summary>Returns the top-level workflow if the group consists of one open tree that is small enough, and null otherwise.</summary>
    public static WorkflowCells? OpenRootOf(ArchiveGroup tree)
    {
        // An entry of this size can be read however full the node is.
        if (tree.Tombstones.Count > 0 || tree.CopyBytes > tree.Bucket.Resources.Shares.OfBuffer) return null;
        var rootId = tree.Workflows[0].RootId;
        return tree.Workflows.TrueForAll(cells => cells.RootId == rootId && DerivedRun.Of(cells).Summary is not null)
            && tree.Bucket.Find(rootId) is { } root && DerivedRun.Of(root).IsOpen ? root : null;
    }

    /// <summary>Sets the mark of each group of a marked tree, or removes the group if it can't be dormant or may not leave now.</summary>
    public static void KeepValidMarks(Dictionary<ulong, ArchiveGroup> groups, Func<ArchiveGroup, IdleMark, bool> mayLeave)
    {
        foreach (var (place, tree) in groups)
        {
            if (!tree.Workflows.Exists(cells => IsInMarkedTree(cells, tree.Bucket))) continue;
            if (FindValidMark(tree) is { } mark && mayLeave(tree, mark)) tree.Mark = mark;
            else groups.Remove(place);
        }
    }

    /// <summary>
    /// Returns true if the rules of job keys may have to stop the run or another one. The mark doesn't cover that, because those rules
    /// depend on cells outside the run.
    /// </summary>
    public static bool DependsOnItsKey(WorkflowCells root) => root.MayShareKey && (root.OthersWithKey().Count > 0
        || root.OwningBucket!.HasDormantAt(root.KeyPlace)
        || (CancellationRecord.Find(root.OwningBucket, root.KeyPlace) is { } cancellation && root.IsCancelledBy(cancellation)));

    /// <summary>Returns true if this node wakes the bucket's dormant runs when they are due.</summary>
    public bool Wakes(int bucket) => role.StartsWorkIn(bucket) && oldCopy.IsCurrent(bucket);

    /// <summary>Returns true if a run with a valid mark may leave this node's memory now.</summary>
    public bool MayLeave(ArchiveGroup tree, IdleMark mark) => Options is not null && (IsFarOff(mark.WakeMs) || !Wakes(tree.Bucket.Number))
        && tree.Workflows.TrueForAll(cells => proposer.FindBusy(cells.Id) is null);

    /// <summary>Returns true if a wait until this time is worth leaving memory for.</summary>
    public bool IsFarOff(long wakeMs) => wakeMs - turn.Now.WallMs >= Options!.WaitMin.TotalMilliseconds;

    /// <summary>Returns true if, by its cells, a top-level workflow only waits for an event or a distant time.</summary>
    public bool SeemsIdle(WorkflowCells root)
    {
        if (root.Lineage is not null || ScheduleClock.IsSchedule(root.Id) || !DerivedRun.Of(root).IsOpen) return false;
        var (activity, dueMs) = TreeActivity.Of(root, turn.Now.WallMs).Due;
        if (activity != RunActivity.Waiting && (activity is RunActivity.Running or RunActivity.Queued || !IsFarOff(dueMs))) return false;

        // A continuation is found through its parent and through its key in any bucket, and neither search reads history files. A majority
        // workflow needs attention as soon as its voters leave.
        return root is { Phase: WorkflowPhase.Active, AwaitsKey: false, AwaitsParent: false, HasContinuationKey: false, SharesPlace: false }
            && (DerivedRun.Of(root).IsIdleJob || root.Definition!.Consistency != WorkflowConsistency.Majority);
    }

    /// <summary>Returns the memory of a bucket's runs that have just begun to wait, and that their planner is about to mark.</summary>
    public long BytesAboutToLeave(Bucket bucket, TimeSpan quiet)
    {
        if (Options is null || !store.System.Level.IsActive(ClusterVersion.V7)) return 0;
        var recentMs = (long)(quiet + Options.WaitMin).TotalMilliseconds;
        return bucket.Workflows.Where(root => !bucket.IsLoaded(root.Id.Place) && SeemsIdle(root)
            && root.All.Any(cell => Math.Abs(turn.Now.WallMs - cell.Timestamp.PhysicalMs) <= recentMs)).Sum(static root => root.TreeBytes);
    }

    private static IdleMark? FindValidMark(ArchiveGroup tree) =>
        OpenRootOf(tree) is { } root && IdleMark.Of(root) is { } mark && mark.Fingerprint == IdleMark.FingerprintOf(tree.Cells)
        && !DependsOnItsKey(root) ? mark : null;
}
