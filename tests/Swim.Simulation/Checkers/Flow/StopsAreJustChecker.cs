using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>A workflow is stopped only for a cause that holds, and a task only with its workflow. Nothing stops <c>finally</c>.</summary>
internal sealed class StopsAreJustChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "StopsAreJust";

    protected override string? OfWrite(FlowWrite write)
    {
        if (write.State.Stops(write.Task)) return write.IsClaim ? "starts after its workflow was stopped" : null;
        // A submission that has lost its key before it started runs nothing, not even `finally`.
        if (write.State.Cells is { AwaitsKey: true, RivalHolder: not null }) return write.IsClaim ? "starts without its key" : null;
        // The stop of a child may arrive before that of its parent.
        var isChildStopped = write.Written.Section == 0 && write.State.Cells.ChildOf(write.Task)?.Cause == StopCause.Cancelled;
        return write.Status.State == TaskState.Cancelled && !isChildStopped ? "is cancelled, and nothing stops it" : null;
    }

    protected override string? OfCell(FlowState state, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.SuccessConfirmed && state.Outcome != WorkflowState.Succeeded)
            return $"{state.Run.Id} is recorded as succeeded, but is {state.Outcome}";
        var cause = cell.Key.Kind == CellKind.PhaseEntered ? (StopCause)cell.Key.Subkey.C : StopCause.None;
        return Holds(cause, state, now) ? null : $"{state.Run.Id} is stopped as {cause} without that cause";
    }

    private bool Holds(StopCause cause, FlowState state, Now now) => cause switch
    {
        StopCause.None => true,
        StopCause.Timeout => now.WallMs >= state.DeadlineMs || Ledger.IsTrulyOverdue(state),
        StopCause.Superseded => state.Parent is { } parent && parent.Cells.ChildIdOf(state.Run.Task) != state.Run.Id,
        _ when state.Parent?.Stops(state.Run.Task) == true => true,
        StopCause.NotNeeded => state.Cells.IsSuccessConfirmed || (state.Run.Body.EndsEarly && new FlowCompletion(state).IsMet),
        _ => Ledger.Work.Submissions.Any(one => one.Id == state.Run.Id && Cancellations.HasCause(Ledger.Work, one)),
    };
}
