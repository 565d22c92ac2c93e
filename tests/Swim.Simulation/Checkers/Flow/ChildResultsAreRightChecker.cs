using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>A task that runs a child ends as the completion rule says of the child's winning results.</summary>
internal sealed class ChildResultsAreRightChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "ChildResultsAreRight";

    protected override string? OfEnd(FlowState state, int task)
    {
        if (CompareWithChild(state, task) is not { } wrong) return null;
        var keepsRound = state[task].IsSuccess && state.Run[task].Until is not null && (Accepts(state) || state.Run[task].IsTool);
        return keepsRound && UseAfterMerge(Excuse.SuccessOutlivesMerge, state, task) ? null : wrong;
    }

    private static bool Accepts(FlowState state) => state.Cells.Definition!.OnWinnerChange == WinnerChangePolicy.Accept;

    private string? CompareWithChild(FlowState state, int task)
    {
        var end = state[task];
        if (state.Run[task].Body is not { } body || end.State is not (TaskState.Succeeded or TaskState.Failed)) return null;
        // A success from before a retry by hand spares the handler another call. It was judged when it was first written.
        var mayBeKept = state.Run[task].IsTool && state.Cells.StatusOf(task)!.Generation is var generation
            && Ledger.ClaimOf(state, task) is { } claim && claim.Generation < generation
            && state.EffectOf(task, claim.Generation) == state.EffectOf(task, generation);
        if (state.Cells.ChildIdOf(task) is not { } id)
            return end.IsSuccess && !(mayBeKept && Use(Excuse.SuccessBeforeRetry, state, task)) ? "has succeeded and names no child" : null;
        if (Ledger.StateOf(state.Cells.FindRelative(id)) is not { IsOpen: false } child) return $"has ended, and its child {id} has not";

        var due = RoundsAreRightChecker.AfterUntil(Ledger, state, task, new FlowCompletion(child).End);
        if (end.Seen == due.Seen) return null;
        var isUndone = end.IsSuccess && child.Run.Tasks.Any(at => child[at].State == TaskState.Failed && child.Cells.ResultsOf(at).Any());
        // A rule that one side has met stays met, unless a success is undone.
        var mayStand = end.IsSuccess && !isUndone && (IsStoppedFromOutside(child) || (due.IsFailure && (Accepts(state) || body.EndsEarly)));
        return mayStand && UseAfterMerge(Excuse.SuccessOutlivesMerge, state, task)
            ? null
            : $"is {end}, and by its child {id} must be {due}";
    }

    protected override string? OfWrite(FlowWrite write)
    {
        if (write is not { Child: { } id, End: { State: TaskState.Failed or TaskState.Succeeded } end }) return null;
        if (end.Code == "LOST" && write.Written.AtMostOnce) return null;
        var round = new FlowCompletion(Ledger.StateOf(write.State.Cells.FindRelative(id))!).End;
        var due = RoundsAreRightChecker.AfterUntil(Ledger, write.State, write.Task, round);
        return $"{due}" == $"{end}" ? null : $"ends as {end}, and by its child {id} must be {due}";
    }

    private static bool IsStoppedFromOutside(FlowState child) => child is { IsCutShort: true, Cells.Cause: not StopCause.Timeout }
        || (child.Run.Tasks.Any(task => child[task] == FlowEnd.NotNeeded)
            && !(child.Run.Body.EndsEarly && new FlowCompletion(child).IsMet));
}
