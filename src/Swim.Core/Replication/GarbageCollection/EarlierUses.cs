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
internal sealed class EarlierUses(ReplicaCall call, CellStore store, Predicate<NodeId> hasCopiedFrom)
{
    // For each sender and bucket, this has the earlier use with which the last page ended. Its rest comes on the next one.
    private readonly Dictionary<(NodeId Sender, int Bucket), WorkflowId> _split = [];

    private long GraceMs => (long)call.Settings.Forgetting.Grace.TotalMilliseconds;

    /// <summary>Quarantines the workflows that a frame replaces, and gives it without the cells of those that are replaced here.</summary>
    public DeltaFrame Separate(NodeId sender, Bucket bucket, DeltaFrame frame, DotContext? theirs)
    {
        if (theirs is not null) SetAsideReplaced(bucket, frame, theirs);
        if (theirs is not null && frame.Cells.Count == 0 && hasCopiedFrom(sender)) SetAsideEarlierChildren(bucket, theirs);
        for (var at = 0; at < frame.Cells.Count; at++)
        {
            var cell = frame.Cells[at];
            if (!IsGraceAfter(store.Clock.Last, cell.Timestamp)) continue;
            if (IsReplaced(sender, bucket, OwnOrRootOf(cell), cell)) return WithoutReplaced(sender, bucket, frame);
        }

        return frame;
    }

    /// <summary>True where this node holds a later use in the place of another node's workflow.</summary>
    public bool IsReplaced(NodeId sender, Bucket bucket, OldWorkflow workflow) =>
        LaterUse(bucket, workflow.Id, workflow.Created) is { } later && WasKnown(sender, bucket, workflow.Created, later);

    /// <summary>Gives the children of these deleted workflows whose own tombstones have not been written here yet.</summary>
    public static List<WorkflowCells> ChildrenLeftOf(Bucket bucket, List<WorkflowId> deleted)
    {
        if (deleted.Count == 0) return [];
        var roots = deleted.ToHashSet();
        return [.. bucket.Workflows.Where(cells => cells is { Lineage: not null, Submission: not null }
            && roots.Contains(cells.RootId) && cells.Created <= bucket.Forgotten.Find(cells.RootId)!.Timestamp)];
    }

    private DeltaFrame WithoutReplaced(NodeId sender, Bucket bucket, DeltaFrame frame)
    {
        var kept = frame.Cells.GroupBy(static cell => cell.Key.Workflow)
            .SelectMany(cells => KeptOf(sender, bucket, cells, frame)).ToList();
        if (kept.Count == frame.Cells.Count) return frame;

        // Earlier children that other frames bring lie below the mark from now on.
        if (bucket.Forgotten.Floor == HlcTimestamp.Zero && KnownUntil(sender, bucket) is var horizon && horizon != HlcTimestamp.Zero)
            store.Forget(new Forgetting(bucket.Number, horizon, [], []));

        // The sender may be of a cluster that is joining, which only a whole exchange shows. Until then nothing counts as seen.
        return hasCopiedFrom(sender) ? frame with { Cells = kept } : DeltaFrame.Repair(bucket.Number, kept, null);
    }

    // A sender gives way only where it has an earlier definition. Without one, the owners would differ for ever.
    private IEnumerable<Cell> KeptOf(NodeId sender, Bucket bucket, IGrouping<WorkflowId, Cell> cells, DeltaFrame frame)
    {
        var id = RootOf(cells);
        var kept = cells.Where(cell => !IsReplaced(sender, bucket, id, cell));
        if (frame.Writer != 0) return kept;

        var stream = (sender, bucket.Number);
        var isRest = _split.GetValueOrDefault(stream) == cells.Key && _split.Remove(stream);
        if (!isRest && !cells.Any(cell => cell.Key.Kind == CellKind.Definition && IsReplaced(sender, bucket, id, cell))) return cells;

        if (frame.Context is null && frame.Cells[^1].Key.Workflow == cells.Key) _split[stream] = cells.Key;
        return kept;
    }

    private static WorkflowId RootOf(IGrouping<WorkflowId, Cell> cells) =>
        OwnOrRootOf(cells.FirstOrDefault(static cell => cell.Key.Kind == CellKind.Lineage, cells.First()));

    private static WorkflowId OwnOrRootOf(Cell cell) =>
        cell.Key.Kind == CellKind.Lineage ? CellPayloads.Read(cell, Lineage.Read).Root : cell.Key.Workflow;

    // An old write that this node has never had is of the same use: the submission was repeated during a long partition.
    private bool IsReplaced(NodeId sender, Bucket bucket, WorkflowId id, Cell cell) =>
        cell.Key.Kind != CellKind.Tombstone && LaterUse(bucket, id, cell.Timestamp) is { } later && !IsRestamped(bucket, cell)
        && (bucket.Context.Contains(cell.Dot) || WasKnown(sender, bucket, cell.Timestamp, later));

    private static bool IsRestamped(Bucket bucket, Cell cell) =>
        bucket.Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)?.Dot == cell.Dot;

    // A stamp from before the first writer ID is false. No use of a key was deleted there, so its sender would never give way.
    private WorkflowCells? LaterUse(Bucket bucket, WorkflowId id, HlcTimestamp written) =>
        EarlierChildren.KeyedRootOf(bucket, id) is { } root
        && IsGraceAfter(root.Created, written) && written >= WriterId.TimeOf(0)
            ? root
            : null;

    // Two clusters that have joined since may each have used the key.
    private bool WasKnown(NodeId sender, Bucket bucket, HlcTimestamp written, WorkflowCells later) =>
        written < KnownUntil(sender, bucket)
        && !store.System.Origins.HasJoinAfter(HlcTimestamp.From(later.Created.PhysicalMs - GraceMs, 0));

    // A new owner may have no low-water mark, but its horizon says as much of the members that it knows.
    private HlcTimestamp KnownUntil(NodeId sender, Bucket bucket)
    {
        var floor = store.System.Origins.FloorOf(bucket);
        var hasHorizon = call.Placement.Map.IsHomeOwner(bucket.Number, call.Self) && call.Placement.OtherHolders.Contains(sender);
        return hasHorizon && store.Writers.Horizon > floor ? store.Writers.Horizon : floor;
    }

    // A key stays taken for the grace period after its workflow was deleted.
    private bool IsGraceAfter(HlcTimestamp later, HlcTimestamp earlier) => later.PhysicalMs - earlier.PhysicalMs > GraceMs;

    // The first submission wins every merge. So a sender that has seen this node's and has a later one has deleted the workflow in between.
    private void SetAsideReplaced(Bucket bucket, DeltaFrame frame, DotContext theirs)
    {
        if (bucket.Forgotten.Aside.Count > 0 && frame.Cells.Count > 0) ResumeInterrupted(bucket, frame);
        foreach (var definition in frame.Cells.Where(Replaces)) SetAside(bucket, definition);

        bool Replaces(Cell cell) =>
            cell.Key.Kind == CellKind.Definition
            && bucket.Find(cell.Key.Workflow) is { Lineage: null, Submission.Key.Length: > 0 } held
            && held.Find(CellKind.Definition, default) is { } own
            && own.Dot != cell.Dot && theirs.Contains(own.Dot) && IsGraceAfter(cell.Timestamp, own.Timestamp);
    }

    // A child that came before its root may prove older than that. Other owners pass over it, so keeping it would part them for ever.
    private void SetAsideEarlierChildren(Bucket bucket, DotContext theirs)
    {
        if (!theirs.SameAs(bucket.Context)) return;
        var earlier = bucket.Workflows.Where(child => EarlierChildren.Has(call, child)
            && theirs.Contains(child.Find(CellKind.Lineage, default)!.Dot));
        EarlierChildren.SetAside(call, store, [.. earlier.Take(GarbageCollector.CollectsMax)]);
    }

    // Cells of the later use may have come before its definition. A child that has no others stays, and is planned anew under the later
    // root. Of the rest a page is stored again, and repair has to find any more.
    private void SetAside(Bucket bucket, Cell definition)
    {
        var tree = bucket.Workflows.Where(cells => cells.RootId == definition.Key.Workflow).ToList();
        var kept = tree.FindAll(cells => cells.All.All(IsLater));
        var earlier = tree.Except(kept).ToList();
        var later = earlier.SelectMany(static cells => cells.All).Where(IsLater).ToList();
        store.Forget(new Forgetting(bucket.Number, HlcTimestamp.Zero, [], [.. earlier.Select(static cells => cells.Id)]));
        foreach (var cells in earlier) call.Outbox.Notify(new WorkflowSetAside(cells.Id));

        StoreLaterUse(bucket, definition, later);
        kept.ForEach(store.Reload);

        bool IsLater(Cell cell) => cell.Timestamp >= definition.Timestamp;
    }

    // Quarantining ends a log record, so a crash can leave cells of the later use in quarantine. They return when its definition does.
    private void ResumeInterrupted(Bucket bucket, DeltaFrame frame)
    {
        var trees = bucket.Forgotten.Aside.GroupBy(static cell => cell.Key.Workflow).ToLookup(RootOf);
        foreach (var definition in frame.Cells.Where(cell => cell.Key.Kind == CellKind.Definition && IsNew(cell.Key.Workflow)))
        {
            var tree = trees[definition.Key.Workflow].SelectMany(static cells => cells).ToList();
            var later = tree.FindAll(cell => cell.Timestamp >= definition.Timestamp);
            if (later.Count > 0 && definition.Timestamp >= bucket.Forgotten.Floor
                && tree.Exists(old => old.Key == definition.Key && IsGraceAfter(definition.Timestamp, old.Timestamp)))
                StoreLaterUse(bucket, definition, later);
        }

        bool IsNew(WorkflowId id) => bucket.Find(id)?.Submission is null && bucket.Forgotten.Find(id) is null && !bucket.MustLoad(id.Place);
    }

    private void StoreLaterUse(Bucket bucket, Cell definition, List<Cell> later)
    {
        store.Merge(DeltaFrame.Repair(bucket.Number, [definition], null));
        if (later.Sum(static cell => (long)DeltaFrame.BytesOf(cell)) <= DeltaFrame.CellsBytesMax)
            store.Merge(DeltaFrame.Repair(bucket.Number, later, null));
    }
}
