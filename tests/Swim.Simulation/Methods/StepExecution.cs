using System.Text.Json.Nodes;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Methods;

/// <summary>A handler has begun a step or an undo. Its effect counts from then on, and its receipt is new each time.</summary>
internal sealed record StepExecution(SimAttempt Attempt, JsonObject Arguments, ulong Receipt, TimeSpan At)
{
    public string Tool => Attempt.Assignment.Dispatch.Tool;

    public bool IsUndo => Tool is MethodDocuments.Refund or MethodDocuments.Revoke;

    public ulong Key => Attempt.Assignment.Dispatch.Call?.IdempotencyKey ?? Attempt.Id.IdempotencyKey;

    /// <summary>What the method has passed.</summary>
    public JsonObject Call { get; } = Arguments["call"] as JsonObject ?? [];

    public string Manner => $"{Call["manner"]}";

    /// <summary>The decision that has made the call. It is null for a <see cref="Statement.Repeat"/>.</summary>
    public MadeDecision? MadeBy { get; init; }

    public override string ToString() =>
        $"{Tool} {Call["number"]} of {MadeBy?.Run} in {Attempt.Id.Workflow}, begun at {At.TotalSeconds:0.000} s with the key {Key:x16},";
}
