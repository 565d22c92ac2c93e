using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// A task with <c>at_most_once</c> is not run again by a node that knows of a lost attempt, nor by <c>on_winner_change</c>. A task
/// without a priority has that of the handler which returned it.
/// </summary>
internal sealed class AttemptSettingsHoldChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "AttemptSettingsHold";

    protected override string? OfWrite(FlowWrite write) => write switch
    {
        { Status.State: TaskState.Pending } when !IsByHand(write) && HasRunOnce(write.State, write.Task) => "is opened again",
        { Status.State: TaskState.RetryWait, Written.AtMostOnce: true } when IsAfterNoFailure(write) => "is to run a second time",
        { Status.State: TaskState.Claimed, Written.AtMostOnce: true } when IsAfterOpenAttempt(write) => "runs a second time",
        { Status.State: TaskState.Claimed } => OfPriority(write),
        _ => null,
    };

    private static bool IsAfterNoFailure(FlowWrite write) => write.Status is { Attempt: > 0, Detail.Failure.Code: "" };

    private static bool IsAfterOpenAttempt(FlowWrite write) =>
        write.State.Cells.StatusOf(write.Task) is { State: TaskState.Claimed or TaskState.Running } before
        && before.Attempt < write.Status.Attempt;

    private static bool IsByHand(FlowWrite write) =>
        write.State.Cells.OfTask(CellKind.Reopened, write.Task).Any(cell => (int)cell.Key.Subkey.B == write.Status.Generation);

    private bool HasRunOnce(FlowState state, int task) => state.Run[task].AtMostOnce
        || Ledger.TreeOf(Ledger.StateOf(state.Cells.ChildOf(task)))
            .Any(static child => child.Run.Tasks.Any(inner => child.Run[inner].AtMostOnce && child.HasStarted(inner)));

    private static string PriorityOf(FlowRun? run, int task) =>
        run is null ? "normal" : run[task].Priority ?? PriorityOf(run.Parent, run.Task);

    private static string? OfPriority(FlowWrite write)
    {
        var has = EnumName.Lower(write.State.Cells.Definition!.Tasks[write.Task].Scheduling.Priority);
        return PriorityOf(write.State.Run, write.Task) is var due && has == due ? null : $"has the priority {has} in place of {due}";
    }
}
