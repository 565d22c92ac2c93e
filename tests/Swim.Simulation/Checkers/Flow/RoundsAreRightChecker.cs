using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// A task with <c>until</c> succeeds only with an output that meets it, and gives up only after its rounds. Its success is not
/// lost to a later round of the other side.
/// </summary>
internal sealed class RoundsAreRightChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "RoundsAreRight";

    /// <summary>How a task stands whose last round ended so.</summary>
    public static FlowEnd AfterUntil(FlowLedger ledger, FlowState state, int task, FlowEnd round)
    {
        if (!round.IsSuccess || ledger.ClaimOf(state, task) is not { Written: { Until: { } until, Id: var id } } claim) return round;
        return until.Holds(claim.Scope.With(id, round)) == true ? round : FlowEnd.Failure("TOO_MANY_ROUNDS");
    }

    protected override string? OfWrite(FlowWrite write) =>
        write.Status is { Detail.Failure.Code: "TOO_MANY_ROUNDS", Generation: < FlowTask.RoundsMax - 1 } ? "gives up too early" : null;

    protected override string? OfEnd(FlowState state, int task)
    {
        if (state.Run[task] is not { Until: not null } written) return null;
        if (state[task].IsSuccess) return AfterUntil(Ledger, state, task, state[task]).IsSuccess ? null : $"has ended with {state[task]}";
        var mayBeReopened = state.Cells.Definition!.OnWinnerChange != WinnerChangePolicy.Accept
            && (written.Body is not null || state.Run.NamedBy(task).Any() || written.RunIf == "any_failed" || written.Section == 1);
        var isLost = state.WantedResults(task).Any() && !(mayBeReopened && UseAfterMerge(Excuse.RoundReopened, state, task));
        return isLost ? $"had met 'until' and is {state[task]}" : null;
    }
}
