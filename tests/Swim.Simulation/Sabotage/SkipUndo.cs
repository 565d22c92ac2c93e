using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Simulation.Everything;
using Swim.Simulation.Methods;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Sabotage;

/// <summary>Every attempt to refund one successful charge reports success without running its handler.</summary>
internal sealed class SkipUndo(Simulator cluster) : Saboteur(cluster), IObserver
{
    // The idempotency keys of the tasks that have succeeded, and of those whose refund has begun.
    private readonly HashSet<ulong> _succeeded = [];
    private readonly HashSet<ulong> _refunded = [];
    private ulong? _skipped;

    public void OnTaskStarted(int node, StartTask task) => _refunded.Add(ChargeIn(task.Arguments));

    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
        if (outcome.Kind == AttemptOutcomeKind.Succeeded) _succeeded.Add(task.IdempotencyKey);
    }

    public void OnFinished(SimAttempt attempt)
    {
        var given = attempt.Assignment.Dispatch;
        if (attempt.Result!.Kind == AttemptOutcomeKind.Succeeded) _succeeded.Add(given.Call?.IdempotencyKey ?? attempt.Id.IdempotencyKey);
    }

    public override void Arm(Caller caller) => Cluster.World.SkipsHandler = arguments =>
    {
        var charge = ChargeIn(arguments);
        if (MayStrike && _succeeded.Contains(charge) && !WasRefunded(charge))
        {
            _skipped = charge;
            Strike("the charge", $"{charge:x16}", alias: MethodJson.Read(arguments)["call"]?.ToJsonString());
        }

        return charge == _skipped;
    };

    // Returns zero for a task that is no refund.
    private static ulong ChargeIn(ReadOnlyMemory<byte> json)
    {
        var arguments = MethodJson.Read(json);
        return MethodJson.Hex(arguments["charge"] ?? (arguments["value"] as JsonObject)?["key"]);
    }

    private bool WasRefunded(ulong charge) => _refunded.Contains(charge)
        || Cluster.Methods?.Executions.Exists(step => MethodJson.Hex(step.Arguments["charge"]) == charge) == true;
}
