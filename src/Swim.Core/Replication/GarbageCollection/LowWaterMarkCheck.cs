using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;

namespace Swim.Core.Replication.Collection;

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
internal sealed class LowWaterMarkCheck(ReplicaCall call, CellStore store, Predicate<NodeId> hasCopiedFrom)
{
    private readonly EarlierUses _earlierUses = new(call, store, hasCopiedFrom);

    /// <summary>The number of rejected workflows. A workflow that is offered again counts again.</summary>
    public long RefusedCount { get; private set; }

    /// <summary>True if the latest frame had cells that were left out and must not be marked as seen.</summary>
    public bool HasLeftOut { get; private set; }

    /// <summary>Returns the part of a frame that may be merged. The frame's cells must be validated and ordered by key.</summary>
    /// <remarks>
    /// <paramref name="theirs"/> is the sender's context. It is passed separately, because it is needed even when it must not be learned
    /// yet.
    /// </remarks>
    public DeltaFrame Pass(NodeId from, DeltaFrame frame, DotContext? theirs)
    {
        HasLeftOut = false;
        if (store.Find(frame.Bucket) is not { } bucket) return frame;
        var offered = frame.Cells.Count;
        frame = _earlierUses.Separate(from, bucket, frame, theirs);
        HasLeftOut = frame.Cells.Count < offered && !hasCopiedFrom(from);
        if (!IsAboutDeletion(bucket, frame)) return frame;
        DropOutlivedTombstones(bucket, frame, theirs);
        var pass = new Passing(bucket, store.System.Origins.FloorOf(bucket), call.Settings.Forgetting.Grace, isRepair: theirs is not null);
        foreach (var cells in frame.Cells.GroupBy(static cell => cell.Key.Workflow)) pass.Judge([.. cells]);
        Answer(from, bucket, pass);
        HasLeftOut |= !pass.IsWhole;
        if (!pass.IsWhole) return new DeltaFrame(frame.Bucket, 0, 0, 0, pass.Passed, null);
        return pass.Passed.Count == frame.Cells.Count ? frame : frame with { Cells = pass.Passed };
    }

    /// <summary>
    /// Tells another owner which of its workflows were deleted: those that are unknown here but older than the low-water mark, and those
    /// that a later use of their key has replaced.
    /// </summary>
    public void RefuseForgotten(NodeId to, int number, IReadOnlyList<OldWorkflow> workflows)
    {
        if (workflows.Count == 0 || store.Find(number) is not { } bucket) return;
        var floor = store.System.Origins.FloorOf(bucket);
        var forgotten = workflows.Where(workflow => IsBelow(workflow.Created, floor)).Select(static workflow => workflow.Id)
            .Where(id => bucket.Find(id)?.Submission is null && bucket.Forgotten.Find(id) is null && !bucket.MustLoad(id.Place));
        var replaced = workflows.Where(workflow => _earlierUses.IsReplaced(to, bucket, workflow)).Select(static workflow => workflow.Id);
        Refuse(to, number, [.. forgotten, .. replaced]);
    }

    // No clock produces the time zero, so such a timestamp says nothing about age. Owners without a mark accept such a cell, so the other
    // owners must accept it too.
    private static bool IsBelow(HlcTimestamp written, HlcTimestamp floor) => written.PhysicalMs > 0 && written < floor;

    private static bool IsAboutDeletion(Bucket bucket, DeltaFrame frame)
    {
        if (bucket.Forgotten.Floor != HlcTimestamp.Zero || bucket.Forgotten.TombstoneCount > 0) return true;
        for (var at = 0; at < frame.Cells.Count; at++)
        {
            if (frame.Cells[at].Key.Kind == CellKind.Tombstone) return true;
        }

        return false;
    }

    // No owner drops a tombstone within the grace period. Anything written later than that may belong to a new use of the key. A schedule's
    // name is free as soon as the schedule is deleted.
    private static bool Outlives(HlcTimestamp written, Cell tombstone, TimeSpan grace) =>
        ScheduleVersions.IsSchedule(tombstone.Key.Workflow) ? written > tombstone.Timestamp
        : written.PhysicalMs - tombstone.Timestamp.PhysicalMs > grace.TotalMilliseconds;

    // Restamping can move a tombstone and the next use of its key to the same moment, so only a context still shows their order. If a node
    // has seen the deletion and stores a different submission, it accepted that submission after it had dropped the tombstone. But a
    // submission that is much older than the tombstone is a duplicate of the deleted workflow, from an old copy of a data directory.
    private static bool FollowsDeletion(HlcTimestamp submitted, Cell tombstone, DotContext? seenByHolder, TimeSpan grace) =>
        seenByHolder?.Contains(tombstone.Dot) == true && !ScheduleVersions.IsSchedule(tombstone.Key.Workflow)
        && tombstone.Timestamp.PhysicalMs - submitted.PhysicalMs <= grace.TotalMilliseconds
        && submitted != CellPayloads.Tombstone(tombstone).Created;

    private void DropOutlivedTombstones(Bucket bucket, DeltaFrame frame, DotContext? theirs)
    {
        if (bucket.Forgotten.TombstoneCount == 0) return;
        var outlived = frame.Cells
            .Where(cell => bucket.Forgotten.Find(cell.Key.Workflow) is { } tombstone && Replaces(cell, tombstone))
            .Select(static cell => cell.Key.Workflow).Distinct().ToList();
        if (outlived.Count == 0) return;

        // Remaining children of the deleted workflows are quarantined. Their tombstones may never arrive, because those give way to the
        // later use too.
        var children = EarlierUses.ChildrenLeftOf(bucket, outlived).ConvertAll(static child => child.Id);
        store.Forget(new Forgetting(bucket.Number, HlcTimestamp.Zero, outlived, children));

        bool Replaces(Cell cell, Cell tombstone) => cell.Key.Kind switch
        {
            CellKind.Definition => Outlives(cell.Timestamp, tombstone, call.Settings.Forgetting.Grace)
                || FollowsDeletion(cell.Timestamp, tombstone, theirs, call.Settings.Forgetting.Grace),
            CellKind.Lineage => Forgotten.IsOfEarlierTree(tombstone, CreatedOf(CellPayloads.Read(cell, Lineage.Read).Root)),
            _ => ScheduleVersions.IsVersion(cell) && cell.Timestamp > tombstone.Timestamp,
        };

        HlcTimestamp CreatedOf(WorkflowId root) => bucket.Find(root) is { Submission: not null } held
            ? held.Created
            : frame.Cells.FirstOrDefault(cell => cell.Key.Workflow == root && cell.Key.Kind == CellKind.Definition)?.Timestamp ?? default;
    }

    private void Answer(NodeId to, Bucket bucket, Passing pass)
    {
        if (pass.Tombstones.Count > 0) call.Send(to, new PushCells([DeltaFrame.Repair(bucket.Number, pass.Tombstones, null)]));
        Refuse(to, bucket.Number, pass.Refused);
    }

    private void Refuse(NodeId to, int bucket, List<WorkflowId> workflows)
    {
        RefusedCount += workflows.Count;
        foreach (var id in workflows) call.Outbox.Notify(new WorkflowRefused(id, to));
        foreach (var ids in workflows.Chunk(WorkflowsRefused.CountMax))
            call.Send(to, new WorkflowsRefused(bucket, ids) { Origins = store.System.Origins.Digest });
    }

    /// <summary>Sorts the workflows of one frame into accepted cells, tombstones to send back, and rejected workflows.</summary>
    private sealed class Passing(Bucket bucket, HlcTimestamp floor, TimeSpan grace, bool isRepair)
    {
        public List<Cell> Passed { get; } = [];
        public List<Cell> Tombstones { get; } = [];
        public List<WorkflowId> Refused { get; } = [];
        public bool IsWhole { get; private set; } = true;

        public void Judge(IReadOnlyList<Cell> cells)
        {
            var id = cells[0].Key.Workflow;
            if (IsOfEarlierUse(cells[0])) return;
            if (bucket.Forgotten.Find(id) is { } tombstone && cells[0].Key.Kind != CellKind.Tombstone)
            {
                Tombstones.Add(tombstone);
                // Cells of a new use may arrive before their definition. They are neither marked as seen nor acknowledged, so repair brings
                // them again.
                var mayBeOfNewUse = cells.Any(cell => Outlives(cell.Timestamp, tombstone, grace) || NeedsSendersContext(cell));
                if (mayBeOfNewUse) IsWhole = false;
            }

            var isKnown = bucket.Forgotten.Find(id) is not null || FindDated(id) is not null;
            if (isKnown || floor == HlcTimestamp.Zero) Passed.AddRange(cells);
            else JudgeUnknown(id, cells);
        }

        // Unlike repair, a push doesn't show whether its sender has seen the deletion.
        private bool NeedsSendersContext(Cell cell) =>
            !isRepair && !ScheduleVersions.IsSchedule(cell.Key.Workflow) && !bucket.Context.Contains(cell.Dot);

        // Only a workflow's definition, or a schedule's saved version, shows how old it is.
        private WorkflowCells? FindDated(WorkflowId id) =>
            bucket.Find(id) is { } held && (held.Submission is not null || ScheduleVersions.CurrentOf(held) is not null) ? held : null;

        private bool IsOfEarlierUse(Cell cell) => cell.Key.Kind == CellKind.Tombstone
            && FindDated(cell.Key.Workflow) is { } held
            && (Outlives(ScheduleVersions.SavedAt(held), cell, grace) || FollowsDeletion(held.Created, cell, bucket.Context, grace)
                || (held is { Lineage: not null, Root: { Submission: not null } root } && Forgotten.IsOfEarlierTree(cell, root.Created)));

        private void JudgeUnknown(WorkflowId id, IReadOnlyList<Cell> cells)
        {
            // All owners once had this tombstone, and this node has dropped it. It isn't stored again, but its write counts as seen.
            if (cells[0].Key.Kind == CellKind.Tombstone && CellPayloads.Tombstone(cells[0]).Created < floor) return;
            var definition = cells.FirstOrDefault(ScheduleVersions.IsVersion)
                ?? cells.FirstOrDefault(static cell => cell.Key.Kind is CellKind.Definition or CellKind.Tombstone);
            if (definition is not null && !IsBelow(Created(definition), floor))
            {
                Passed.AddRange(cells);
                return;
            }

            // The workflow is too old, or its age is unknown without the definition. It isn't marked as seen, so repair offers it again,
            // definition first.
            IsWhole = false;
            if (definition is not null || cells.Any(cell => IsBelow(cell.Timestamp, floor))) Refused.Add(id);
        }

        private static HlcTimestamp Created(Cell cell) => cell.Key.Kind == CellKind.Tombstone ? CellPayloads.Tombstone(cell).Created : cell.Timestamp;
    }
}
