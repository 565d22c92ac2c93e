using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// An attempt gets the values that stood at its claim, and a mark for each secret. An end that comes from values which no longer stand is
/// flagged, and is left only as <c>on_winner_change</c> allows.
/// </summary>
internal sealed class ValuesAreRightChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "ValuesAreRight";

    protected override string? OfStart(StartTask task, FlowClaim claim)
    {
        var value = JsonNode.Parse(task.Arguments.Span)!["value"]!;
        var (given, due) = (Formula.TextOf(value["given"]), Formula.TextOf(claim.Written.Value!.Value(claim.Scope)));
        if (given != due) return $"{task.TaskName} of {task.Attempt.Workflow} is given {given} in place of {due}";
        var isMarked = task.Call?.SecretMark is [_, ..] mark && $"{value["secret"]}" == $"{mark}[key]";
        return isMarked == claim.Written.HasSecret ? null : $"{claim.Effect} is given the secret as '{value["secret"]}'";
    }

    protected override string? OfEnd(FlowState state, int task)
    {
        if (state[task].State is not (TaskState.Succeeded or TaskState.Failed) || state.IsOpen) return null;
        if (Ledger.ClaimOf(state, task) is not { } claim) return state[task].IsSuccess ? "has succeeded without a claim" : null;
        var (cells, now) = (state.Cells, state.GivenTo(task));
        var isFlagged = StaleInputs.FindStale(cells, cells.Run!, cells.Definition!.Tasks[task])
            .Any(input => state.Run.NamedBy(task).Contains(input.Task));
        if (isFlagged == (claim.Given == now))
            return $"is {(isFlagged ? "" : "not ")}flagged: it was given {claim.Given}, and {now} stands";

        var policy = Ledger.Work.Find(state.Run.Root)!.Read.OnWinnerChange;
        var fails = policy == WinnerChangePolicy.Fail || claim.Written.AtMostOnce
            || claim.Written.Body?.AllTasks.Any(static inner => inner.AtMostOnce) == true;
        if (!isFlagged || (fails && state[task].IsFailure)) return null;
        var mayStay = (policy == WinnerChangePolicy.Accept && Use(Excuse.StaleInputAccepted, state, task))
            || (state.Stops(0) && Use(Excuse.StaleInputAfterStop, state, task));
        return mayStay ? null : $"stays under {policy}: it was given {claim.Given}, and {now} stands";
    }
}
