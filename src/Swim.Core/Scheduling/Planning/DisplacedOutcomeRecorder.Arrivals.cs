using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <content>
/// This part inspects incoming cells before they are merged. It finds the outcomes that the merge would erase without a trace: a skip, an
/// outcome of an earlier generation, and an outcome written by a stand-in (a temporary owner).
/// </content>
internal sealed partial class DisplacedOutcomeRecorder
{
    // The last result of `IsOnlyWriter`, which is valid until the workflow's version changes.
    private (WorkflowId Workflow, long Version, NodeId Writer, bool IsAlone) _singleWriterCache;

    public void BeforeMerge(DeltaFrame frame)
    {
        // Cells that are replayed from the log at startup aren't new arrivals.
        if (turn.Placement is null) return;
        for (var index = 0; index < frame.Cells.Count; index++)
        {
            var cell = frame.Cells[index];
            if (cell.Key.Kind is not (CellKind.Status or CellKind.PhaseEntered or CellKind.ConditionFalse)) continue;
            if (store.Find(cell.Key.Workflow) is not { } cells || cells.OriginalOf(cell) is not null) continue;
            if (cell.Key.Kind == CellKind.Status) OnStatus(cells, cell);
            else if (cell.Key.Kind == CellKind.ConditionFalse) OnCondition(cells, cell);
            else if (cells.Cause == StopCause.Cancelled && cell.Key.Subkey.C == (ulong)StopCause.Timeout) OnTimeout(cells, cell.Node);
        }
    }

    private void OnStatus(WorkflowCells cells, Cell cell)
    {
        var status = cell.Status;

        // Rank 0 is unfinished, rank 1 is FAILED or CANCELLED, and rank 2 is SUCCEEDED. In an active workflow, a first-generation status
        // needs a check only if it has rank 1. Subkey A of a task's cell is the task's index.
        if (status is { Generation: 0, Rank: not 1 } && cells.Phase == WorkflowPhase.Active) return;
        if (cells.Definition?.Tasks.ElementAtOrDefault((int)cell.Key.Subkey.A) is not { } task) return;
        var stored = cells.StatusOf(task.Index);
        if (status.CompareTo(stored) <= 0) OnLosingStatus(cells, task, status, stored!);
        else if (stored is { Rank: 1 } && IsReplacedByDifferentOutcome(task, stored, status)) Record(cells.Id, task.Index, stored);
        // Any other skip is replaced only because an earlier task got a different outcome, which the merge report already shows.
        else if (stored is not { Rank: > 0 } && (status.State == TaskState.Cancelled || IsSkippedByCancellation(cells, task)))
            RecordSkip(cells, task.Index, cell.Node);
    }

    private void OnLosingStatus(WorkflowCells cells, TaskDefinition task, TaskStatus loser, TaskStatus stored)
    {
        if (loser.Rank == 1 && IsFromStandIn(cells, loser.Node, stored)
            && (ResultOrder.ReplacesOutcome(loser, stored) || IsReplacedByDifferentOutcome(task, loser, stored)))
            Record(cells.Id, task.Index, loser);
    }

    private void OnCondition(WorkflowCells cells, Cell cell)
    {
        var task = (int)cell.Key.Subkey.A;
        if (cells.StatusOf(task) is not { State: TaskState.Cancelled } stored || !IsFromStandIn(cells, cell.Node, stored)) return;
        if (cells.Find(cell.Key.Kind, cell.Key.Subkey) is null) Record(cells.Id, task, SkipOf(stored, cell.Timestamp, cell.Node));
    }

    // A stand-in gives its cells to the regular (home) owners and never learns that its outcome lost the merge, so the receiver must record
    // that.
    private bool IsFromStandIn(WorkflowCells cells, NodeId writer, TaskStatus stored) =>
        writer != stored.Node && !turn.Placement.Map.IsHomeOwner(cells.Bucket, writer);

    private void OnTimeout(WorkflowCells cells, NodeId writer)
    {
        foreach (var task in cells.Definition?.Tasks.Where(task => IsSkippedByCancellation(cells, task)) ?? [])
            RecordSkip(cells, task.Index, writer);
    }

    private static bool IsSkippedByCancellation(WorkflowCells cells, TaskDefinition task) =>
        task.Flow.Section == Section.OnFailure && cells.Cause == StopCause.Cancelled;

    // A PENDING status comes from a retry or from 'on_winner_change', not from a conflict. A task that was cancelled as not needed is shown
    // as SKIPPED, so it differs from other cancellations.
    private static bool IsReplacedByDifferentOutcome(TaskDefinition task, TaskStatus stored, TaskStatus next) =>
        stored.Generation < next.Generation
        ? Generations.MayAdvanceAutomatically(task) && next.State != TaskState.Pending
        : (stored.Detail.Failure.Code == FlowCodes.NotNeeded) != (next.Detail.Failure.Code == FlowCodes.NotNeeded);

    private void RecordSkip(WorkflowCells cells, int task, NodeId writer)
    {
        if (cells.Run?[task] != TaskState.Skipped || IsOnlyWriter(cells, writer)) return;
        Record(cells.Id, task, SkipOf(cells.StatusOf(task), writes.NextTimestamp(), turn.Self));
    }

    // SKIPPED is derived and never stored, so a status is made up to represent it.
    private static TaskStatus SkipOf(TaskStatus? stored, HlcTimestamp timestamp, NodeId node) => new(
        stored?.Generation ?? 0, TaskState.Skipped, 0, timestamp, node,
        TaskStatusDetail.Empty with { Failure = new TaskFailure(MergeReports.Skipped, "", false) });

    // If one node wrote everything, there was no conflict: that planner's cells merely arrived in a different order than it wrote them.
    private bool IsOnlyWriter(WorkflowCells cells, NodeId writer)
    {
        if ((_singleWriterCache.Workflow, _singleWriterCache.Version, _singleWriterCache.Writer) == (cells.Id, cells.Version, writer))
            return _singleWriterCache.IsAlone;
        var causes = new[] { CellKind.Status, CellKind.ConditionFalse, CellKind.PhaseEntered }.SelectMany(kind => cells.OfKind(kind));
        _singleWriterCache = (cells.Id, cells.Version, writer, causes.All(cell => cell.Node == writer));
        return _singleWriterCache.IsAlone;
    }
}
