using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Collection;

/// <summary>
/// Keeps the uses of a key apart. They have the same IDs, so the cells of a deleted workflow would make the tasks of a later one look
/// finished. The node with the later use passes over those cells and marks their writes as seen. From that, a node with the earlier use
/// learns that it was deleted. Design: docs/internals/state.md.
/// </summary>
internal sealed class EarlierUses(ReplicaCall call, CellStore store)
{
    /// <summary>Quarantines the workflows that a frame replaces, and gives it without the cells of those that are replaced here.</summary>
    public DeltaFrame Separate(NodeId from, Bucket bucket, DeltaFrame frame, DotContext? theirs)
    {
        if (theirs is not null) SetAsideReplaced(bucket, frame, theirs);
        for (var at = 0; at < frame.Cells.Count; at++)
        {
            if (IsReplaced(from, bucket, frame.Cells[at])) return WithoutReplaced(from, bucket, frame);
        }

        return frame;
    }

    /// <summary>True where this node holds a later use in the place of another node's workflow.</summary>
    public bool IsReplaced(NodeId from, Bucket bucket, OldWorkflow workflow) =>
        HoldsLater(bucket, workflow.Id, workflow.Created) && workflow.Created < KnownUntil(from, bucket);

    private DeltaFrame WithoutReplaced(NodeId from, Bucket bucket, DeltaFrame frame) =>
        frame with { Cells = [.. frame.Cells.Where(cell => !IsReplaced(from, bucket, cell))] };

    // An old write that this node has never had is of the same use: the submission was repeated during a long partition.
    private bool IsReplaced(NodeId from, Bucket bucket, Cell cell) =>
        HoldsLater(bucket, cell.Key.Workflow, cell.Timestamp)
        && (bucket.Context.Contains(cell.Dot) || cell.Timestamp < KnownUntil(from, bucket));

    private bool HoldsLater(Bucket bucket, WorkflowId id, HlcTimestamp written) =>
        IsGraceAfter(store.Clock.Last, written) && id.Content != ScheduleCommand.Content
        && bucket.Find(id) is { Submission: not null, Root: { Submission.Key.Length: > 0 } root } && IsGraceAfter(root.Created, written);

    // A new owner has no low-water mark, but its horizon says as much of the members that it knows.
    private HlcTimestamp KnownUntil(NodeId from, Bucket bucket)
    {
        var floor = store.System.Origins.FloorOf(bucket);
        var hasHorizon = call.Placement.Map.IsHomeOwner(bucket.Number, call.Self) && call.Placement.OtherHolders.Contains(from);
        return hasHorizon && store.Writers.Horizon > floor ? store.Writers.Horizon : floor;
    }

    // A key stays taken for the grace period after its workflow was deleted.
    private bool IsGraceAfter(HlcTimestamp later, HlcTimestamp earlier) =>
        later.PhysicalMs - earlier.PhysicalMs > call.Settings.Forgetting.Grace.TotalMilliseconds;

    // The first submission wins every merge. So a sender that has seen this node's and has a later one has deleted the workflow in between.
    private void SetAsideReplaced(Bucket bucket, DeltaFrame frame, DotContext theirs)
    {
        var roots = frame.Cells.Where(Replaces).Select(static cell => cell.Key.Workflow).ToHashSet();
        if (roots.Count == 0) return;

        var earlier = bucket.Workflows.Where(cells => roots.Contains(cells.RootId)).Select(static cells => cells.Id).ToList();
        store.Forget(new Forgetting(bucket.Number, HlcTimestamp.Zero, [], earlier));
        foreach (var id in earlier) call.Outbox.Notify(new WorkflowSetAside(id));

        // Replay applies the cells of a record before what it forgets.
        store.Cut?.Invoke();

        bool Replaces(Cell cell) =>
            cell.Key.Kind == CellKind.Definition
            && bucket.Find(cell.Key.Workflow) is { Lineage: null, Submission.Key.Length: > 0 } held
            && held.Find(CellKind.Definition, default) is { } own
            && own.Dot != cell.Dot && theirs.Contains(own.Dot) && IsGraceAfter(cell.Timestamp, own.Timestamp);
    }
}
