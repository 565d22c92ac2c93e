using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning;

/// <content>
/// This part inspects incoming cells before they are merged. It finds the outcomes that the merge would erase without a trace: a skip, an
/// outcome of an earlier generation, and an outcome written by a stand-in (a temporary owner).
/// </content>
internal sealed partial class DisplacedEnds
{
    private (WorkflowId Workflow, long Version, NodeId Writer, bool IsAlone) _lastAsked;

    public void BeforeMerge(DeltaFrame frame)
    {
        // Cells that are replayed from the log at startup aren't new arrivals.
        if (call.Placement is null) return;
        for (var at = 0; at < frame.Cells.Count; at++)
        {
            var cell = frame.Cells[at];
            if (cell.Key.Kind is not (CellKind.Status or CellKind.PhaseEntered or CellKind.ConditionFalse)) continue;
            if (store.Find(cell.Key.Workflow) is not { } cells) continue;
            if (cell.Key.Kind == CellKind.Status) OnStatus(cells, cell);
            else if (cell.Key.Kind == CellKind.ConditionFalse) OnCondition(cells, cell);
            else if (cells.Cause == StopCause.Cancelled && cell.Key.Subkey.C == (ulong)StopCause.Timeout) OnTimeout(cells, cell.Node);
        }
    }

    private void OnStatus(WorkflowCells cells, Cell cell)
    {
        var status = cell.Status;

        // A status of rank 1 is FAILED or CANCELLED. Any other first-generation status of an active workflow needs no check here.
        if (status is { Generation: 0, Rank: not 1 } && cells.Phase == WorkflowPhase.Active) return;
        if (cells.Definition?.Tasks.ElementAtOrDefault((int)cell.Key.Subkey.A) is not { } task) return;
        var held = cells.StatusOf(task.Index);
        if (status.CompareTo(held) <= 0) OnLoser(cells, task, status, held!);
        else if (held is { Rank: 1 } && IsOtherEnd(task, held, status)) Note(cells.Id, task.Index, held);
        // Any other skip is replaced only because an earlier task got a different outcome, which the merge report already shows.
        else if (held is not { Rank: > 0 } && (status.State == TaskState.Cancelled || IsLeftOut(cells, task)))
            NoteSkip(cells, task.Index, cell.Node);
    }

    private void OnLoser(WorkflowCells cells, TaskDefinition task, TaskStatus loser, TaskStatus held)
    {
        if (loser.Rank == 1 && IsOfStandIn(cells, loser.Node, held) && (RunOrder.IsFlip(loser, held) || IsOtherEnd(task, loser, held)))
            Note(cells.Id, task.Index, loser);
    }

    private void OnCondition(WorkflowCells cells, Cell cell)
    {
        var task = (int)cell.Key.Subkey.A;
        if (cells.StatusOf(task) is not { State: TaskState.Cancelled } held || !IsOfStandIn(cells, cell.Node, held)) return;
        if (cells.Find(cell.Key.Kind, cell.Key.Subkey) is null) Note(cells.Id, task, SkipOf(held, cell.Timestamp, cell.Node));
    }

    // A stand-in hands its cells over and never learns that they lost, so the receiver must record that.
    private bool IsOfStandIn(WorkflowCells cells, NodeId writer, TaskStatus held) =>
        writer != held.Node && !call.Placement.Map.IsHomeOwner(cells.Bucket, writer);

    private void OnTimeout(WorkflowCells cells, NodeId writer)
    {
        foreach (var task in cells.Definition?.Tasks.Where(task => IsLeftOut(cells, task)) ?? []) NoteSkip(cells, task.Index, writer);
    }

    private static bool IsLeftOut(WorkflowCells cells, TaskDefinition task) =>
        task.Flow.Section == Section.OnFailure && cells.Cause == StopCause.Cancelled;

    // A PENDING status comes from a retry or from 'on_winner_change', not from a conflict. A task that was cancelled as not needed is shown
    // as SKIPPED, so it differs from other cancellations.
    private static bool IsOtherEnd(TaskDefinition task, TaskStatus held, TaskStatus next) => held.Generation < next.Generation
        ? Generations.MayRiseUnasked(task) && next.State != TaskState.Pending
        : (held.Detail.Failure.Code == FlowCodes.NotNeeded) != (next.Detail.Failure.Code == FlowCodes.NotNeeded);

    private void NoteSkip(WorkflowCells cells, int task, NodeId writer)
    {
        if (cells.Run?[task] != TaskState.Skipped || HasWrittenAlone(cells, writer)) return;
        Note(cells.Id, task, SkipOf(cells.StatusOf(task), writes.Tick(), call.Self));
    }

    // SKIPPED is derived and never stored, so a status is made up to represent it.
    private static TaskStatus SkipOf(TaskStatus? held, HlcTimestamp stamp, NodeId node) => new(
        held?.Generation ?? 0, TaskState.Skipped, 0, stamp, node,
        TaskStatusDetail.Empty with { Failure = new TaskFailure(MergeReports.Skipped, "", false) });

    // If one node wrote everything, there was no conflict: that planner's cells merely arrived in a different order than it wrote them.
    private bool HasWrittenAlone(WorkflowCells cells, NodeId writer)
    {
        if ((_lastAsked.Workflow, _lastAsked.Version, _lastAsked.Writer) == (cells.Id, cells.Version, writer)) return _lastAsked.IsAlone;
        var causes = new[] { CellKind.Status, CellKind.ConditionFalse, CellKind.PhaseEntered }.SelectMany(kind => cells.OfKind(kind));
        _lastAsked = (cells.Id, cells.Version, writer, causes.All(cell => cell.Node == writer));
        return _lastAsked.IsAlone;
    }
}
