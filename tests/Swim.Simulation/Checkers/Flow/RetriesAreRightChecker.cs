using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Flows;

namespace Swim.Simulation.Checkers.Flow;

/// <summary>
/// A retry by hand is carried out once, reaches every failed tool, and ends a cancel. It keeps the key unless a new one is wanted. A
/// success from before it ends the task if the key is the same, and only then.
/// </summary>
internal sealed class RetriesAreRightChecker(FlowLedger ledger) : FlowChecker(ledger)
{
    private readonly List<string> _toReopen = [];

    // A request is written first, and its retries in the same call.
    private string _request = "";

    public override string Name => "RetriesAreRight";

    protected override string? OfAll(Simulator cluster) =>
        _toReopen is [var task, ..] ? $"{task} had failed, and a retry left it out" : base.OfAll(cluster);

    protected override string? OfCell(FlowState state, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Reopened) return OfReopening(state, (int)cell.Key.Subkey.A, cell.Key.Subkey);
        if (cell.Key.Kind != CellKind.Intervention) return null;
        _request = CellPayloads.Read(cell, Intervention.Read).Reason;
        if (Asks(FlowClients.AllFailed)) _toReopen.AddRange(FailedIn(state));
        return state.Cells.Find(cell.Key.Kind, cell.Key.Subkey) is null ? null : $"a request to {state.Run.Id} is carried out twice";
    }

    protected override string? OfEnd(FlowState state, int task)
    {
        if (state.Run[task] is not { Action: FlowAction.Probe, Until: null } || state.Cells.StatusOf(task) is not { } status) return null;
        var effect = state.EffectOf(task, status.Generation);
        var achieved = state.WantedResults(task).Select(result => Ledger.ClaimOf(state, task, result)?.Effect);
        if (!state[task].IsSuccess) return achieved.Contains(effect) ? "has lost a success" : null;

        // A claim of this generation counts, whichever key its side gave it.
        var claim = Ledger.ClaimOf(state, task)!;
        return claim.Generation == status.Generation || state.EffectOf(task, claim.Generation) == effect
            ? null
            : $"has the success of {claim.Effect} for {effect}";
    }

    private string? OfReopening(FlowState state, int task, Subkey retry)
    {
        _toReopen.Remove(state.NameOf(task));
        if (state.Stops(task)) return $"{state.NameOf(task)} is retried and stays stopped";
        if (state.Run[task].Action != FlowAction.Probe) return null;
        var (generation, effect) = ((int)retry.B, state.Run.EffectOf(task, (int)(retry.C >> 32)));
        var isNew = Asks(FlowClients.NewKey) || (state.Run[task].Section > 0 && state[task].IsSuccess && !NamesHandlerOf(state.Run.Body));
        var due = isNew ? state.Run.EffectOf(task, generation) : state.EffectOf(task, generation - 1);
        return effect == due ? null : $"{state.NameOf(task)} is retried with '{_request}' as {effect} in place of {due}";
    }

    private bool Asks(string word) => _request.Contains(word, StringComparison.Ordinal);

    private bool NamesHandlerOf(FlowBody body) => (body with { Tasks = [.. body.Tasks.Where(static task => task.Section > 0)] })
        .AllTasks.Any(task => task.Id == _request.Split(' ', '.')[0]);

    // A handler that runs a child begins with a new one.
    private IEnumerable<string> FailedIn(FlowState? state) => state?.Run.Tasks
        .Where(task => state[task].State is not (TaskState.Succeeded or TaskState.Skipped))
        .SelectMany(task => state.Run[task] switch
        {
            { Body: null } when state[task].IsFailure => [state.NameOf(task)],
            { Section: 0 } => FailedIn(Ledger.StateOf(state.Cells.ChildOf(task))),
            _ => [],
        }) ?? [];
}
