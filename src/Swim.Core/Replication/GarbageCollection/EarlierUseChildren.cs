using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Identifies child workflows that are left over from an earlier use of a key. After a workflow is deleted, its key can be used again, and
/// the new workflow and its children get the same IDs. The checks depend only on cells, so that owners with the same cells agree, whatever
/// state they have derived before.
/// </summary>
internal static class EarlierUseChildren
{
    /// <summary>
    /// Returns true if the child is older than its top-level workflow by more than the grace period, which is the minimum time between a
    /// deletion and the next use of the key.
    /// </summary>
    public static bool IsFromEarlierUse(TurnContext turn, WorkflowCells child)
    {
        if (!child.MayHave(CellKind.Lineage)) return false;
        var keyFreeFromMs = child.Created.PhysicalMs + (long)turn.Settings.Forgetting.Grace.TotalMilliseconds;

        // `WriterId.TimeOf(0)` is the earliest time at which any node can have written, so an earlier timestamp is invalid.
        if (keyFreeFromMs >= turn.Now.WallMs || child.Created < WriterId.TimeOf(0)) return false;
        // A root with a timestamp in the future indicates a wrong clock, not a later use.
        return LineageRootOf(child) is { } id && KeyedRootOf(child.OwningBucket!, id) is { Created.PhysicalMs: var rootMs }
            && rootMs > keyFreeFromMs && rootMs <= turn.Now.WallMs + HybridLogicalClock.HoldAheadMs;
    }

    /// <summary>Returns the top-level workflow of a workflow, or null if it is unknown or has no key.</summary>
    public static WorkflowCells? KeyedRootOf(Bucket bucket, WorkflowId id)
    {
        // Schedules are stored like workflows. A fixed value in the second half of the ID (`Content`) marks them.
        if (id.Content == ScheduleCommand.IdContent || bucket.Find(id) is not { Submission: not null } cells) return null;
        var root = LineageRootOf(cells) is { } lineageRoot ? bucket.Find(lineageRoot) : cells;
        return root is { Submission.Key.Length: > 0 } ? root : null;
    }

    /// <summary>Quarantines the children, which keeps them on disk but hides them. They must all be in one bucket.</summary>
    public static void Quarantine(TurnContext turn, CellStore store, List<WorkflowCells> children)
    {
        if (children.Count == 0) return;

        // The record neither raises the low-water mark nor drops tombstones. Its last argument lists the workflows to quarantine.
        store.Purge(new PurgeRecord(children[0].Bucket, HlcTimestamp.Zero, [], children.ConvertAll(static child => child.Id)));
        foreach (var child in children) turn.Outbox.Notify(new WorkflowSetAside(child.Id));
    }

    private static WorkflowId? LineageRootOf(WorkflowCells cells) =>
        cells.Find(CellKind.Lineage, default) is { } lineage ? CellPayloads.Read(lineage, Lineage.Read).Root : null;
}
