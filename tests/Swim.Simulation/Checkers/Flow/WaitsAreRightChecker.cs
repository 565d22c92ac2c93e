using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// No wait ends before its time. One for an event ends with the earliest that was stamped in time, on whichever side. In another round it
/// needs a later event.
/// </summary>
internal sealed class WaitsAreRightChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    // By the path of the wait: which event met which round, as which copy of the workflow had it.
    private readonly Dictionary<string, List<(WorkflowCells Root, string Round, ulong Stamp)>> _met = [];

    public override string Name => "WaitsAreRight";

    protected override string? OfWrite(FlowWrite write)
    {
        var (state, task, status, wallMs) = write;
        if (write.Written.Action is not (FlowAction.Delay or FlowAction.Time or FlowAction.Event)) return null;
        if (write.IsClaim) return OfClaim(write);
        if (Ledger.ClaimOf(state, task) is not { } claim || status.State is TaskState.Cancelled or TaskState.Pending) return null;
        if (status.Detail.Failure.Code == "WINNER_CHANGED" || IsOfEarlierRound(write)) return null;
        if (EventFor(state, task, claim) is not var (stamp, _))
            return wallMs + WaitForKeyMs(state, task, claim) >= DeadlineOf(claim) ? null : "ends before its time";
        MetOf(write).Add((state.Cells.Root!, RoundOf(state, state.Cells.StatusOf(task)!.Generation), stamp));
        return status.State.IsTerminal() ? Compare(write.End, DueOf(state, task, claim)) : null;
    }

    protected override string? OfEnd(FlowState state, int task)
    {
        if (state[task].State is not (TaskState.Succeeded or TaskState.Failed)) return null;
        if (Ledger.ClaimOf(state, task) is not { Written.Action: FlowAction.Event } claim) return null;
        // A success from before a retry was judged when it was first written.
        if (!state.Cells.StatusOf(task)!.IsControl) return null;
        // What has met 'until' stands.
        var due = DueOf(state, task, claim);
        if (Compare(state[task], due) is not { } wrong) return null;

        // So does what an event has met, if a merge brings an earlier copy of that event.
        var hasCopies = state.Cells.Root!.OfKind(CellKind.Event).GroupBy(static cell => (cell.Key.Subkey.A, cell.Key.Subkey.B))
            .Any(static copies => copies.Count() > 1);
        var stands = claim.Written.Until is not null || (hasCopies && EventFor(state, task, claim) is null);
        return stands && state[task].IsSuccess && UseAfterMerge(Excuse.SuccessOutlivesMerge, state, task) ? null : wrong;
    }

    private static string? Compare(FlowEnd end, FlowEnd due) => $"{end}" == $"{due}" ? null : $"is {end} and must be {due}";

    private static bool Rejects(JsonNode payload) => !(payload["approved"] ?? payload["Approved"])!.GetValue<bool>();

    private static bool IsOfEarlierRound(FlowWrite write) => write.Status.State == TaskState.Succeeded
        && write.Status.Detail.StartedUnixMs != write.State.Cells.StatusOf(write.Task)!.Detail.StartedUnixMs;

    // A workflow's first delay counts from its submission, even if the workflow has waited for its key.
    private static long WaitForKeyMs(FlowState state, int task, FlowClaim claim) =>
        claim.Written.Action == FlowAction.Delay && state.Cells is { IsKeyGuarded: true, Generation: 0 } cells
        && cells.Definition!.Tasks[task].IsInitialDelay
            ? Math.Max(0, claim.WallMs - cells.Created.PhysicalMs)
            : 0;

    private static long DeadlineOf(FlowClaim claim) =>
        claim.Written.Action == FlowAction.Time ? claim.Written.Ms
        : claim.Written.Ms == 0 ? long.MaxValue : claim.WallMs + claim.Written.Ms;

    private static ulong EventsAfter(FlowState state, int task, Core.State.TaskStatus? status) =>
        (state.Cells.TargetOf(task, status) as WaitTarget)?.EventsAfter ?? 0;

    private static string RoundOf(FlowState state, int generation) => $"{state.Run.Rounds}/{generation}";

    private static (ulong Stamp, JsonNode Payload)? EventFor(FlowState state, int task, FlowClaim claim) => (
        from cell in state.Cells.Root!.OfKind(CellKind.Event)
        let sent = CellPayloads.Read(cell, EventValue.Read)
        where sent.Name == claim.Written.Value?.Value(claim.Scope)!.ToString()
        group (cell.Timestamp, sent.Payload) by sent.Id into copies
        let stamp = copies.Min(static copy => copy.Timestamp)
        where stamp.Value > EventsAfter(state, task, state.Cells.StatusOf(task)) && stamp.PhysicalMs < DeadlineOf(claim)
        orderby stamp
        select ((ulong, JsonNode)?)(stamp.Value, JsonNode.Parse(copies.MinBy(static copy => StableHash.Of(copy.Payload)).Payload)!))
        .FirstOrDefault();

    private string? OfClaim(FlowWrite write)
    {
        var (round, after) = (RoundOf(write.State, write.Status.Generation), EventsAfter(write.State, write.Task, write.Status));
        var others = MetOf(write).FindAll(met => met.Round != round);
        if (others.Exists(met => met.Root == write.State.Cells.Root && met.Stamp > after)) return "counts an event that has met it before";
        return after > 0 && others.Count == 0 ? "passes over events, and none has met it in another round" : null;
    }

    private FlowEnd DueOf(FlowState state, int task, FlowClaim claim) =>
        EventFor(state, task, claim) is not var (_, payload) ? FlowEnd.Failure("TIMEOUT")
        : claim.Written.Until is null && Rejects(payload) ? FlowEnd.Failure("REJECTED")
        : RoundsAreRightChecker.AfterUntil(Ledger, state, task, FlowEnd.Success(payload));

    private List<(WorkflowCells Root, string Round, ulong Stamp)> MetOf(FlowWrite write)
    {
        var path = write.State.Run.PathOf(write.Task);
        return _met.GetValueOrDefault(path) ?? (_met[path] = []);
    }
}
