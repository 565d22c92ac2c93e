using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// A task starts only when its rule, its place and its condition let it, and is skipped only when they say so. Owners show what the
/// oracle derives. So <c>finally</c> runs after all else, and always.
/// </summary>
internal sealed class StartRulesHoldChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    public override string Name => "StartRulesHold";

    protected override string? OfWrite(FlowWrite write)
    {
        var (state, task, status, _) = write;
        var isRefusal = status is { State: TaskState.Failed, Detail.Executor.Value: 0 };
        if (state.HasStarted(task) || !(write.IsClaim || isRefusal)) return null;
        if (state.Hindrance(task) is { } hindrance) return $"starts, and must be {hindrance}";
        var (code, due) = (status.Detail.Failure.Code, RefusalOf(write));
        if ((code, due) == ("LOST", "") && write.Written.AtMostOnce && MayHaveStartedElsewhere(write)) return null;
        return code == due ? null : $"starts with the code '{code}' in place of '{due}'";
    }

    protected override string? OfRun(FlowState state) => base.OfRun(state)
        ?? (state.Cells.Run!.Outcome == state.Outcome ? null : $"{state.Run.Id} is {state.Cells.Run!.Outcome}, not {state.Outcome}");

    protected override string? OfEnd(FlowState state, int task)
    {
        var (room, end, run) = (ViewBudget.Full, state[task], state.Cells.Run!);
        var shown = WorkflowViews.TaskOf(state.Cells, run, run.Definition.Tasks[task], ref room);
        if (end.IsOpen) return $"is {shown.State} and must run to an end";
        // What is left of an element that is not needed has that code too.
        var code = end == FlowEnd.Passed && state.Cells.Cause >= StopCause.NotNeeded && shown.Failure?.Code == "NOT_NEEDED"
            ? end.Code
            : shown.Failure?.Code ?? "";
        return (shown.State, code) == (end.State, end.Code) ? null : $"is {shown.State} {code} and must be {end}";
    }

    private static string RefusalOf(FlowWrite write)
    {
        if (write.Written.When is { } when && when.Holds(write.Scope) is not true and var holds)
            return holds is null ? "EXPRESSION_FAILED" : "CONDITION";
        if (write.Written.Action == FlowAction.Fail) return "WRITTEN";
        if (write.Written is not { Body.IsLoop: true, Value: { } list }) return "";
        var value = list.Value(write.Scope);
        return value == Formula.Fails ? "EXPRESSION_FAILED" : value is JsonArray ? "" : "INVALID_ARGUMENT";
    }

    private bool MayHaveStartedElsewhere(FlowWrite write) => Ledger.WasClaimedInOtherChild(write)
        ? Use(Excuse.LostWithReplacedChild, write.State, write.Task)
        : HasDisruptedRival(write) && Use(Excuse.LostBeforeStart, write.State, write.Task);

    private bool HasDisruptedRival(FlowWrite write)
    {
        var (cluster, task) = (Ledger.Work.Cluster, new TaskRef(write.State.Run.Id, write.Task));
        return cluster.Evidence.Writes.Of(write.State.Run.Root).Where(static one => one.Kind == CellKind.ClaimProposal)
            .GroupBy(static proposal => proposal.Cell.Key.Subkey with { C = 0 })
            .Where(rivals => rivals.Any(proposal => ClaimProposalCell.Read(proposal.Cell) == task))
            .SelectMany(static rivals => rivals)
            .Any(rival => rival.Cell.Node != write.Status.Node && cluster.Evidence.WasDisrupted(rival, cluster.Elapsed));
    }
}
