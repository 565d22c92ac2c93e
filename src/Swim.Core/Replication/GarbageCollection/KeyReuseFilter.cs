using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Keeps successive uses of the same key from being merged. After a workflow is deleted, its key can be used again, and the new workflow
/// gets the same ID. Old cells from a replica that missed the deletion would then make the new workflow's tasks look finished.
/// <c>LowWaterMarkCheck</c> passes each received frame through this filter.
/// </summary>
/// <remarks>
/// A node that has the later use skips the cells of the earlier use, and marks their writes as seen in its context (the set of writes that
/// it has seen). A node that still has the earlier use concludes from this that its workflow was deleted, and quarantines it, which keeps
/// it on disk but hides it. The uses are told apart by their age, because a key stays reserved for the grace period after a deletion. See
/// "A key can be reused after deletion" in docs/internals/state.md.
/// </remarks>
internal sealed class KeyReuseFilter(TurnContext turn, CellStore store, Predicate<NodeId> hasRepairedWith)
{
    // If a sender's latest repair page ended within a workflow of an earlier use, this has that workflow's ID. The rest of its cells arrive
    // with the next page, without the definition.
    private readonly Dictionary<(NodeId Sender, int Bucket), WorkflowId> _splitWorkflowByStream = [];

    private long GraceMs => (long)turn.Settings.Forgetting.Grace.TotalMilliseconds;

    /// <summary>
    /// Quarantines the local workflows that the frame replaces with a later use. Returns the frame without the cells whose workflow is
    /// replaced by a later use here.
    /// </summary>
    public DeltaFrame Filter(NodeId sender, Bucket bucket, DeltaFrame frame, DotContext? senderContext)
    {
        if (senderContext is not null) QuarantineReplaced(bucket, frame, senderContext);
        if (senderContext is not null && frame.Cells.Count == 0 && hasRepairedWith(sender))
            QuarantineEarlierChildren(bucket, senderContext);
        for (var index = 0; index < frame.Cells.Count; index++)
        {
            var cell = frame.Cells[index];
            if (!IsMoreThanGraceAfter(store.Clock.Last, cell.Timestamp)) continue;
            if (IsReplaced(sender, bucket, RootOrOwnIdOf(cell), cell)) return WithoutReplaced(sender, bucket, frame);
        }

        return frame;
    }

    /// <summary>Returns true if this node has a later use of the key of the sender's workflow.</summary>
    public bool IsReplaced(NodeId sender, Bucket bucket, OldWorkflow workflow) =>
        FindLaterUse(bucket, workflow.Id, workflow.Created) is { } later && WouldHaveBeenSeen(sender, bucket, workflow.Created, later);

    /// <summary>Returns the children of these deleted workflows that have no tombstone here yet.</summary>
    public static List<WorkflowCells> RemainingChildrenOf(Bucket bucket, List<WorkflowId> deleted)
    {
        if (deleted.Count == 0) return [];
        var roots = deleted.ToHashSet();
        return [.. bucket.Workflows.Where(cells => cells is { Lineage: not null, Submission: not null }
            && roots.Contains(cells.RootId) && cells.Created <= bucket.Tombstones.Find(cells.RootId)!.Timestamp)];
    }

    private DeltaFrame WithoutReplaced(NodeId sender, Bucket bucket, DeltaFrame frame)
    {
        var kept = frame.Cells.GroupBy(static cell => cell.Key.Workflow)
            .SelectMany(cells => CellsToKeep(sender, bucket, cells, frame)).ToList();
        if (kept.Count == frame.Cells.Count) return frame;

        // Setting a low-water mark ensures that children of the earlier use are rejected when other frames bring them.
        if (bucket.Tombstones.LowWaterMark == HlcTimestamp.Zero && CompleteUntil(sender, bucket) is var horizon
            && horizon != HlcTimestamp.Zero)
            store.Purge(new PurgeRecord(bucket.Number, horizon, [], []));

        // The sender may belong to another cluster that is joining this one, which only a complete exchange reveals. Until then, no write
        // counts as seen.
        return hasRepairedWith(sender) ? frame with { Cells = kept } : DeltaFrame.Repair(bucket.Number, kept, null);
    }

    // In a repair, cells are skipped only if the sender has the earlier definition. A sender without it would never quarantine its cells,
    // and the replicas would differ forever.
    private IEnumerable<Cell> CellsToKeep(NodeId sender, Bucket bucket, IGrouping<WorkflowId, Cell> cells, DeltaFrame frame)
    {
        var id = RootOf(cells);
        var kept = cells.Where(cell => !IsReplaced(sender, bucket, id, cell));

        // Only a push has a writer. The rest of this method concerns repair pages.
        if (frame.Writer != 0) return kept;

        var stream = (sender, bucket.Number);

        // The condition also removes the entry, which is added again below if the workflow continues on the next page.
        var isContinuation = _splitWorkflowByStream.GetValueOrDefault(stream) == cells.Key && _splitWorkflowByStream.Remove(stream);
        if (!isContinuation && !cells.Any(cell => cell.Key.Kind == CellKind.Definition && IsReplaced(sender, bucket, id, cell)))
            return cells;

        if (frame.Context is null && frame.Cells[^1].Key.Workflow == cells.Key) _splitWorkflowByStream[stream] = cells.Key;
        return kept;
    }

    private static WorkflowId RootOf(IGrouping<WorkflowId, Cell> cells) =>
        RootOrOwnIdOf(cells.FirstOrDefault(static cell => cell.Key.Kind == CellKind.Lineage, cells.First()));

    private static WorkflowId RootOrOwnIdOf(Cell cell) =>
        cell.Key.Kind == CellKind.Lineage ? CellPayloads.Read(cell, Lineage.Read).Root : cell.Key.Workflow;

    // An old cell belongs to an earlier use only if this node has seen its write, or would have seen it. Otherwise it belongs to the same
    // use, whose submission was repeated during a long partition.
    private bool IsReplaced(NodeId sender, Bucket bucket, WorkflowId id, Cell cell) =>
        cell.Key.Kind != CellKind.Tombstone && FindLaterUse(bucket, id, cell.Timestamp) is { } later && !IsRestamped(bucket, cell)
        && (bucket.Context.Contains(cell.Dot) || WouldHaveBeenSeen(sender, bucket, cell.Timestamp, later));

    // The same write is stored here with another timestamp, because an operator has moved timestamps back.
    private static bool IsRestamped(Bucket bucket, Cell cell) =>
        bucket.Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)?.Dot == cell.Dot;

    // A timestamp from before the first possible writer ID is invalid. No use of a key was deleted at that time, so the sender would never
    // quarantine its cells.
    private WorkflowCells? FindLaterUse(Bucket bucket, WorkflowId id, HlcTimestamp written) =>
        EarlierUseChildren.KeyedRootOf(bucket, id) is { } root
        && IsMoreThanGraceAfter(root.Created, written) && written >= WriterId.TimeOf(0)
            ? root
            : null;

    // Returns true if this node had received every write of that age. That doesn't hold if two clusters have joined since, because each may
    // have used the key.
    private bool WouldHaveBeenSeen(NodeId sender, Bucket bucket, HlcTimestamp written, WorkflowCells later) =>
        written < CompleteUntil(sender, bucket)
        && !store.System.Origins.HasJoinAfter(HlcTimestamp.From(later.Created.PhysicalMs - GraceMs, 0));

    // Returns the time before which this node has seen all of the sender's writes. That is the bucket's low-water mark. A new owner may
    // have no mark, but its garbage collection horizon, which follows from completed repairs, gives the same guarantee for the members that
    // it knows.
    private HlcTimestamp CompleteUntil(NodeId sender, Bucket bucket)
    {
        var lowWaterMark = store.System.Origins.LowWaterMarkOf(bucket);
        var hasHorizon = turn.Placement.Map.IsHomeOwner(bucket.Number, turn.Self) && turn.Placement.OtherHolders.Contains(sender);
        return hasHorizon && store.Writers.Horizon > lowWaterMark ? store.Writers.Horizon : lowWaterMark;
    }

    // A key stays reserved for the grace period after its workflow was deleted.
    private bool IsMoreThanGraceAfter(HlcTimestamp later, HlcTimestamp earlier) => later.PhysicalMs - earlier.PhysicalMs > GraceMs;

    // The earliest submission wins every merge. So if a sender has seen this node's submission but stores a later one, it must have deleted
    // the workflow in between.
    private void QuarantineReplaced(Bucket bucket, DeltaFrame frame, DotContext senderContext)
    {
        if (bucket.Tombstones.QuarantinedCells.Count > 0 && frame.Cells.Count > 0) ResumeInterruptedQuarantine(bucket, frame);
        foreach (var definition in frame.Cells.Where(Replaces)) QuarantineEarlierUse(bucket, definition);

        bool Replaces(Cell cell) =>
            cell.Key.Kind == CellKind.Definition
            && bucket.Find(cell.Key.Workflow) is { Lineage: null, Submission.Key.Length: > 0 } stored
            && stored.Find(CellKind.Definition, default) is { } localDefinition
            && localDefinition.Dot != cell.Dot && senderContext.Contains(localDefinition.Dot)
            && IsMoreThanGraceAfter(cell.Timestamp, localDefinition.Timestamp);
    }

    // A child that arrived before its root can turn out to be older than the root. Other owners skip such a child, so keeping it would make
    // the replicas differ forever.
    private void QuarantineEarlierChildren(Bucket bucket, DotContext senderContext)
    {
        if (!senderContext.SameAs(bucket.Context)) return;
        var earlier = bucket.Workflows.Where(child => EarlierUseChildren.IsFromEarlierUse(turn, child)
            && senderContext.Contains(child.Find(CellKind.Lineage, default)!.Dot));
        EarlierUseChildren.Quarantine(turn, store, [.. earlier.Take(GarbageCollector.CollectsMax)]);
    }

    // Cells of the later use may have arrived before its definition. A child that has only such cells stays, and is planned again under the
    // later root. Other cells of the later use are stored again if they fit in one page. Otherwise repair must find them.
    private void QuarantineEarlierUse(Bucket bucket, Cell definition)
    {
        var tree = bucket.Workflows.Where(cells => cells.RootId == definition.Key.Workflow).ToList();
        var kept = tree.FindAll(cells => cells.All.All(IsLater));
        var earlier = tree.Except(kept).ToList();
        var later = earlier.SelectMany(static cells => cells.All).Where(IsLater).ToList();

        // The record neither raises the low-water mark nor drops tombstones. Its last argument lists the workflows to quarantine.
        store.Purge(new PurgeRecord(bucket.Number, HlcTimestamp.Zero, [], [.. earlier.Select(static cells => cells.Id)]));
        foreach (var cells in earlier) turn.Outbox.Notify(new WorkflowSetAside(cells.Id));

        StoreLaterUse(bucket, definition, later);
        kept.ForEach(store.Reload);

        bool IsLater(Cell cell) => cell.Timestamp >= definition.Timestamp;
    }

    // Quarantining ends a log record, so a crash can leave cells of the later use in quarantine. They are restored when the later
    // definition arrives again.
    private void ResumeInterruptedQuarantine(Bucket bucket, DeltaFrame frame)
    {
        var trees = bucket.Tombstones.QuarantinedCells.GroupBy(static cell => cell.Key.Workflow).ToLookup(RootOf);
        foreach (var definition in frame.Cells.Where(cell => cell.Key.Kind == CellKind.Definition && IsNew(cell.Key.Workflow)))
        {
            var tree = trees[definition.Key.Workflow].SelectMany(static cells => cells).ToList();
            var later = tree.FindAll(cell => cell.Timestamp >= definition.Timestamp);
            if (later.Count > 0 && definition.Timestamp >= bucket.Tombstones.LowWaterMark
                && tree.Exists(old => old.Key == definition.Key && IsMoreThanGraceAfter(definition.Timestamp, old.Timestamp)))
                StoreLaterUse(bucket, definition, later);
        }

        bool IsNew(WorkflowId id) =>
            bucket.Find(id)?.Submission is null && bucket.Tombstones.Find(id) is null && !bucket.MustLoad(id.Place);
    }

    private void StoreLaterUse(Bucket bucket, Cell definition, List<Cell> later)
    {
        store.Merge(DeltaFrame.Repair(bucket.Number, [definition], null));
        if (later.Sum(static cell => (long)DeltaFrame.BytesOf(cell)) <= DeltaFrame.CellsBytesMax)
            store.Merge(DeltaFrame.Repair(bucket.Number, later, null));
    }
}
