using Swim.Core.Contract;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Checkers.Methods;

/// <summary>Each call and undo has one key of its own. An <c>at_most_once</c> step begins once, and a retracted one never.</summary>
internal sealed class StepHasOneKeyChecker(MethodLedger ledger) : MethodChecker(ledger)
{
    private readonly Dictionary<(MadeDecision History, string Tool, string Number), StepExecution> _byCall = [];
    private readonly Dictionary<ulong, StepExecution> _byKey = [];
    private readonly Dictionary<(MadeDecision History, ulong Key), int> _received = [];
    private readonly HashSet<(ulong Key, int Generation)> _shipped = [];

    public override string Name => "StepHasOneKey";

    protected override string? OfExecution(StepExecution execution, MadeDecision made)
    {
        if (execution.Manner == MethodHandlers.Retracted) return "was cancelled by the decision that made it";
        if (execution.Tool == MethodDocuments.Ship && !MayShip(execution, made)) return "begins again without a retry by hand";
        var call = (made.First, execution.Tool, $"{execution.Call["number"]}");
        if (_byCall.TryAdd(call, execution)) return _byKey.TryAdd(execution.Key, execution) ? null : $"has the key of {_byKey[execution.Key]}";
        return _byCall[call].Key != execution.Key ? $"repeats {_byCall[call]}" : null;
    }

    // Calls with equal arguments can be told apart only by the steps that get their results.
    protected override string? OfDecision(MadeDecision made) => First(
        from input in made.Received
        where input.Kind == InputKind.Succeeded && Ledger.SourceOf(input) is { } source
            && !_received.TryAdd((made.First, source.Key), input.Step) && _received[(made.First, source.Key)] != input.Step
        select $"has a result for step {input.Step} that was made under the key of an earlier step");

    private bool MayShip(StepExecution execution, MadeDecision made) =>
        _shipped.Add((execution.Key, execution.Attempt.Id.Generation))
        && _shipped.Count(one => one.Key == execution.Key) <= 1 + Ledger.Find(made.Run)!.Root.Retries.Count;
}
