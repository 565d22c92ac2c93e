using Swim.Core.Contract;
using Swim.Simulation.Everything;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Sabotage;

/// <summary>A handler that has succeeded runs a second time with another idempotency key, so that no service can deduplicate it.</summary>
internal sealed class DoubleEffect(Simulator cluster) : Saboteur(cluster), IObserver
{
    private Caller? _caller;

    public override void Arm(Caller caller) => _caller = caller;

    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
        if (_caller is null || !MayStrike || outcome.Kind != AttemptOutcomeKind.Succeeded) return;
        Strike($"task {task.Attempt.Task} of", $"{task.Attempt.Workflow}");
        var again = task with { Call = NewKey() };
        _caller.After(TimeSpan.Zero, () =>
        {
            Cluster.World.Observers.OnTaskStarted(node, again);
            Cluster.World.Observers.OnTaskEnded(node, again, outcome);
        });
    }

    public void OnFinished(SimAttempt attempt)
    {
        if (_caller is null || !MayStrike || attempt.Result!.Kind != AttemptOutcomeKind.Succeeded) return;
        if (Cluster.Methods?.Executions.Find(one => one.Attempt == attempt) is not { MadeBy: { } decision } step) return;
        Strike($"step {step.Tool} of", $"{decision.Run}");
        var again = attempt.Assignment with { Dispatch = attempt.Assignment.Dispatch with { Call = NewKey() } };
        Cluster.Methods.OnStep(new SimAttempt(again) { Result = attempt.Result }, receipt: _caller.Prng.NextUInt64());
    }

    private CallTerms NewKey() => new(_caller!.Prng.NextUInt64(), SecretMark: "", Caller.Namespace);
}
