using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Keeps deleted workflows from coming back, by filtering received cells before <c>FrameIntake</c> merges them. A bucket's low-water mark
/// is the time before which this node has seen every submission. So an unknown workflow that is older than the mark must have been deleted.
/// </summary>
/// <remarks>
/// The filter applies these rules:
/// <list type="bullet">
/// <item>Cells of a workflow that has a tombstone here are answered with that tombstone.</item>
/// <item>An unknown workflow that was submitted before the mark is rejected, and its sender is notified.</item>
/// <item>If any cell is rejected, no write of the frame is marked as seen, so that the causal context never gets ahead of the cells.</item>
/// <item>A key that is reused yields the same ID, while other owners may still have the old tombstone. That tombstone gives way to the new
/// workflow.</item>
/// </list>
/// </remarks>
internal sealed class LowWaterMarkCheck(TurnContext turn, CellStore store, Predicate<NodeId> hasRepairedWith)
{
    private readonly KeyReuseFilter _keyReuse = new(turn, store, hasRepairedWith);

    /// <summary>The number of rejected workflows. A workflow that is offered again counts again.</summary>
    public long RejectedCount { get; private set; }

    /// <summary>True if the latest frame had cells that were left out and must not be marked as seen.</summary>
    public bool HasRejectedCells { get; private set; }

    /// <summary>Called before a tombstone deletes a top-level workflow. Returns true if the workflow's work isn't lost.</summary>
    public Func<WorkflowCells, TombstoneValue, bool>? TrySave { get; set; }

    /// <summary>Returns the part of a frame that may be merged. The frame's cells must be validated and ordered by key.</summary>
    /// <remarks>
    /// <paramref name="senderContext"/> is the sender's context. It is passed separately, because it is needed even when it must not be
    /// learned yet.
    /// </remarks>
    public DeltaFrame Filter(NodeId from, DeltaFrame frame, DotContext? senderContext)
    {
        HasRejectedCells = false;
        if (store.Find(frame.Bucket) is not { } bucket) return frame;
        var offered = frame.Cells.Count;
        frame = _keyReuse.Filter(from, bucket, frame, senderContext);
        HasRejectedCells = frame.Cells.Count < offered && !hasRepairedWith(from);
        if (!InvolvesDeletion(bucket, frame)) return frame;
        DropOutlivedTombstones(bucket, frame, senderContext);
        var evaluation = new FrameEvaluation(
            bucket, store.System.Origins.LowWaterMarkOf(bucket), turn.Settings.Forgetting.Grace, isRepair: senderContext is not null);
        foreach (var cells in frame.Cells.GroupBy(static cell => cell.Key.Workflow)) evaluation.Evaluate([.. cells]);
        Respond(from, bucket, evaluation);
        ReportDoubtfulDeletions(from, bucket, evaluation.Accepted);
        HasRejectedCells |= !evaluation.MayMarkSeen;

        // Without a writer, a sequence range or a context, the frame marks no write as seen.
        if (!evaluation.MayMarkSeen) return new DeltaFrame(frame.Bucket, 0, 0, 0, evaluation.Accepted, null);
        return evaluation.Accepted.Count == frame.Cells.Count ? frame : frame with { Cells = evaluation.Accepted };
    }

    /// <summary>
    /// Tells another owner which of its workflows were deleted: those that are unknown here but older than the low-water mark, and those
    /// that a later use of their key has replaced.
    /// </summary>
    public void RejectPurged(NodeId to, int bucketNumber, IReadOnlyList<OldWorkflow> workflows)
    {
        if (workflows.Count == 0 || store.Find(bucketNumber) is not { } bucket) return;
        var lowWaterMark = store.System.Origins.LowWaterMarkOf(bucket);
        var purged = workflows.Where(workflow => IsBelow(workflow.Created, lowWaterMark)).Select(static workflow => workflow.Id)
            .Where(id => bucket.Find(id)?.Submission is null && bucket.Tombstones.Find(id) is null && !bucket.MustLoad(id.Place));
        var replaced = workflows.Where(workflow => _keyReuse.IsReplaced(to, bucket, workflow)).Select(static workflow => workflow.Id);
        Reject(to, bucketNumber, [.. purged, .. replaced]);
    }

    // No clock produces the time zero, so such a timestamp says nothing about age. Owners without a mark accept such a cell, so the other
    // owners must accept it too.
    private static bool IsBelow(HlcTimestamp written, HlcTimestamp lowWaterMark) => written.PhysicalMs > 0 && written < lowWaterMark;

    private static bool InvolvesDeletion(Bucket bucket, DeltaFrame frame)
    {
        if (bucket.Tombstones.LowWaterMark != HlcTimestamp.Zero || bucket.Tombstones.Count > 0) return true;
        for (var index = 0; index < frame.Cells.Count; index++)
        {
            if (frame.Cells[index].Key.Kind == CellKind.Tombstone) return true;
        }

        return false;
    }

    // No owner drops a tombstone within the grace period. Anything written later than that may belong to a new use of the key. A schedule's
    // name is free as soon as the schedule is deleted.
    private static bool Outlives(HlcTimestamp written, Cell tombstone, TimeSpan grace) =>
        ScheduleVersions.IsSchedule(tombstone.Key.Workflow) ? written > tombstone.Timestamp
        : written.PhysicalMs - tombstone.Timestamp.PhysicalMs > grace.TotalMilliseconds;

    // An operator can move timestamps back (`swim log restamp`), so that a tombstone and the next use of its key get the same time. Only a
    // causal context then shows their order. If a node has seen the deletion and stores a different submission, it accepted that submission
    // after it had dropped the tombstone. But a submission that is much older than the tombstone is a duplicate of the deleted workflow,
    // from an old copy of a data directory.
    private static bool FollowsDeletion(HlcTimestamp submitted, Cell tombstone, DotContext? seenByHolder, TimeSpan grace) =>
        seenByHolder?.Contains(tombstone.Dot) == true && !ScheduleVersions.IsSchedule(tombstone.Key.Workflow)
        && tombstone.Timestamp.PhysicalMs - submitted.PhysicalMs <= grace.TotalMilliseconds
        && submitted != CellPayloads.Tombstone(tombstone).Created;

    private void DropOutlivedTombstones(Bucket bucket, DeltaFrame frame, DotContext? senderContext)
    {
        if (bucket.Tombstones.Count == 0) return;
        var outlived = frame.Cells
            .Where(cell => bucket.Tombstones.Find(cell.Key.Workflow) is { } tombstone && Replaces(cell, tombstone))
            .Select(static cell => cell.Key.Workflow).Distinct().ToList();
        if (outlived.Count == 0) return;

        // Remaining children of the deleted workflows are quarantined. Their tombstones may never arrive, because those give way to the
        // later use too.
        var children = KeyReuseFilter.RemainingChildrenOf(bucket, outlived).ConvertAll(static child => child.Id);
        store.Purge(new PurgeRecord(bucket.Number, HlcTimestamp.Zero, outlived, children));

        bool Replaces(Cell cell, Cell tombstone) => cell.Key.Kind switch
        {
            CellKind.Definition => Outlives(cell.Timestamp, tombstone, turn.Settings.Forgetting.Grace)
                || FollowsDeletion(cell.Timestamp, tombstone, senderContext, turn.Settings.Forgetting.Grace),
            CellKind.Lineage => TombstoneTable.IsOfEarlierTree(tombstone, CreatedOf(CellPayloads.Read(cell, Lineage.Read).Root)),
            _ => ScheduleVersions.IsVersion(cell) && cell.Timestamp > tombstone.Timestamp,
        };

        HlcTimestamp CreatedOf(WorkflowId root) => bucket.Find(root) is { Submission: not null } stored
            ? stored.Created
            : frame.Cells.FirstOrDefault(cell => cell.Key.Workflow == root && cell.Key.Kind == CellKind.Definition)?.Timestamp ?? default;
    }

    // A tombstone with another creation time belongs either to a duplicate of the same submission or to an earlier use of the key. The
    // two can't be told apart, so the tombstone applies, and the operator is told if unfinished work is lost.
    private void ReportDoubtfulDeletions(NodeId from, Bucket bucket, List<Cell> accepted)
    {
        foreach (var cell in accepted)
        {
            if (cell.Key.Kind != CellKind.Tombstone || ScheduleVersions.IsSchedule(cell.Key.Workflow)) continue;
            if (bucket.Find(cell.Key.Workflow) is not { Submission: not null, Lineage: null } stored) continue;
            var tombstone = CellPayloads.Tombstone(cell);
            if (TrySave?.Invoke(stored, tombstone) != true && stored.Created != tombstone.Created && stored.IsOpen)
                turn.Outbox.Notify(new UnfinishedWorkflowDeleted(stored.Id, from));
        }
    }

    private void Respond(NodeId to, Bucket bucket, FrameEvaluation evaluation)
    {
        if (evaluation.Tombstones.Count > 0) turn.Send(to, new PushCells([DeltaFrame.Repair(bucket.Number, evaluation.Tombstones, null)]));
        Reject(to, bucket.Number, evaluation.Rejected);
    }

    private void Reject(NodeId to, int bucket, List<WorkflowId> workflows)
    {
        RejectedCount += workflows.Count;
        foreach (var id in workflows) turn.Outbox.Notify(new WorkflowRefused(id, to));
        foreach (var ids in workflows.Chunk(WorkflowsRefused.CountMax))
            turn.Send(to, new WorkflowsRefused(bucket, ids) { Origins = store.System.Origins.Digest });
    }

    /// <summary>Sorts the workflows of one frame into accepted cells, tombstones to send back, and rejected workflows.</summary>
    private sealed class FrameEvaluation(Bucket bucket, HlcTimestamp lowWaterMark, TimeSpan grace, bool isRepair)
    {
        public List<Cell> Accepted { get; } = [];
        public List<Cell> Tombstones { get; } = [];
        public List<WorkflowId> Rejected { get; } = [];

        /// <summary>False if some cell must be offered again, so that none of the frame's writes may be marked as seen.</summary>
        public bool MayMarkSeen { get; private set; } = true;

        public void Evaluate(IReadOnlyList<Cell> cells)
        {
            var id = cells[0].Key.Workflow;
            if (IsOfEarlierUse(cells[0])) return;
            if (bucket.Tombstones.Find(id) is { } tombstone && cells[0].Key.Kind != CellKind.Tombstone)
            {
                Tombstones.Add(tombstone);
                // Cells of a new use may arrive before their definition. They are neither marked as seen nor acknowledged, so repair brings
                // them again.
                var mayBeOfNewUse = cells.Any(cell => Outlives(cell.Timestamp, tombstone, grace) || NeedsSendersContext(cell));
                if (mayBeOfNewUse) MayMarkSeen = false;
            }

            var isKnown = bucket.Tombstones.Find(id) is not null || FindWithKnownAge(id) is not null;
            if (isKnown || lowWaterMark == HlcTimestamp.Zero) Accepted.AddRange(cells);
            else EvaluateUnknown(id, cells);
        }

        // Unlike repair, a push doesn't show whether its sender has seen the deletion.
        private bool NeedsSendersContext(Cell cell) =>
            !isRepair && !ScheduleVersions.IsSchedule(cell.Key.Workflow) && !bucket.Context.Contains(cell.Dot);

        // Only a workflow's definition, or a schedule's saved version, shows how old it is.
        private WorkflowCells? FindWithKnownAge(WorkflowId id) =>
            bucket.Find(id) is { } stored && (stored.Submission is not null || ScheduleVersions.CurrentOf(stored) is not null)
                ? stored
                : null;

        // Returns true for a tombstone of an earlier use of the key, which must not delete the workflow that is stored here.
        private bool IsOfEarlierUse(Cell cell) => cell.Key.Kind == CellKind.Tombstone
            && FindWithKnownAge(cell.Key.Workflow) is { } stored
            && (Outlives(ScheduleVersions.SavedAt(stored), cell, grace) || FollowsDeletion(stored.Created, cell, bucket.Context, grace)
                || (stored is { Lineage: not null, Root: { Submission: not null } root }
                    && TombstoneTable.IsOfEarlierTree(cell, root.Created)));

        private void EvaluateUnknown(WorkflowId id, IReadOnlyList<Cell> cells)
        {
            // All owners once had this tombstone, and this node has dropped it. It isn't stored again, but its write counts as seen.
            if (cells[0].Key.Kind == CellKind.Tombstone && CellPayloads.Tombstone(cells[0]).Created < lowWaterMark) return;
            var definition = cells.FirstOrDefault(ScheduleVersions.IsVersion)
                ?? cells.FirstOrDefault(static cell => cell.Key.Kind is CellKind.Definition or CellKind.Tombstone);
            if (definition is not null && !IsBelow(SubmissionTimeOf(definition), lowWaterMark))
            {
                Accepted.AddRange(cells);
                return;
            }

            // The workflow is too old, or its age is unknown without the definition. It isn't marked as seen, so repair offers it again,
            // definition first.
            MayMarkSeen = false;
            if (definition is not null || cells.Any(cell => IsBelow(cell.Timestamp, lowWaterMark))) Rejected.Add(id);
        }

        private static HlcTimestamp SubmissionTimeOf(Cell cell) =>
            cell.Key.Kind == CellKind.Tombstone ? CellPayloads.Tombstone(cell).Created : cell.Timestamp;
    }
}
