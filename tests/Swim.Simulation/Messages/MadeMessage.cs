using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Messages;

/// <summary>A signal, a request or a submission in a decision, with what nodes have done to deliver it.</summary>
internal sealed class MadeMessage(MadeDecision by, DecisionCommand command)
{
    public MadeDecision By => by;

    public int Step => command.Step;

    public OutgoingMessage Outgoing => command.Outgoing!;

    /// <summary>The payload of a signal, or the input of a job. It names the decision, so no other message has the same one.</summary>
    public ReadOnlyMemory<byte> Json => command.Json;

    public long DeadlineMs => command.DeadlineMs;

    /// <summary>The recipient's runs to which a planner has addressed it.</summary>
    public HashSet<WorkflowId> Addressed { get; } = [];

    /// <summary>The error codes with which a planner has given it up. The method may not be waiting for them anymore.</summary>
    public HashSet<string> Errors { get; } = [];

    /// <summary>The jobs that nodes have written for it.</summary>
    public HashSet<WorkflowId> Jobs { get; } = [];

    public bool HasPassed(JsonNode payload) => JsonNode.DeepEquals(MethodJson.Read(Json), payload);

    public override string ToString() => $"step {Step} ({command.Name}) of {by}";
}
