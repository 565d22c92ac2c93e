using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Messages;

namespace Swim.Simulation.Methods;

/// <summary>An answer that a worker has given, whether or not a node has stored it.</summary>
internal sealed class MadeDecision(WorkflowId run, DecisionRequest request, MadeDecision? before, TimeSpan at)
{
    public WorkflowId Run => run;

    public DecisionRequest Request => request;

    public MadeDecision? Before => before;

    /// <summary>The first decision of its history. It tells the uses of a key apart.</summary>
    public MadeDecision First => before?.First ?? this;

    public TimeSpan At => at;

    public required IReadOnlyList<DecisionCommand> Commands { get; init; }

    /// <summary>The ends of steps that the code has seen.</summary>
    public required IReadOnlyList<DecisionInput> Received { get; init; }

    /// <summary>True once a worker or a client has seen something that follows from it.</summary>
    public bool IsCarriedOut { get; set; }

    /// <summary>Its history from the first decision up to itself.</summary>
    public IEnumerable<MadeDecision> Chain => before?.Chain.Append(this) ?? [this];

    /// <summary>The IDs of the events that were delivered up to and including this decision.</summary>
    public List<string> ReceivedEventIds =>
        [.. from made in Chain from input in made.Request.Inputs where input.Kind == InputKind.Event select input.EventId];

    /// <summary>The ID of the event that this decision was given, or null.</summary>
    public string? ReceivedEventId => request.Inputs is [{ Kind: InputKind.Event } input, ..] ? input.EventId : null;

    /// <summary>True if it asks to continue as a new run. A cancellation may still void that.</summary>
    public bool Continues => Commands is [.., { Kind: CommandKind.Continue }, _];

    /// <summary>True once a node has written the run that it continues as.</summary>
    public bool HasSuccessor { get; set; }

    public bool Replies => Commands.Any(static command => command.Kind == CommandKind.Reply);

    /// <summary>True if it starts a call, sends a message or replies to a request.</summary>
    public bool HasEffects => Calls.Count > 0 || Messages.Count > 0 || Replies;

    public DecisionCommand? End => Commands is [.., { EndsRun: true } end] ? end : null;

    /// <summary>True if the method has finished because a poll found nothing.</summary>
    public bool EndsDrain => End is not null && Chain.SelectMany(static made => made.Commands)
        .Any(wait => wait.IsPoll && Received.Any(input => input.Kind == InputKind.Due && input.Step == wait.Step));

    /// <summary>The calls that it starts. Those of a last decision never begin.</summary>
    public IReadOnlyList<MadeCall> Calls =>
        field ??= [.. Commands.Where(command => command.Kind == CommandKind.Call && End is null).Select(command => new MadeCall(this, command))];

    /// <summary>The messages that it sends. Unlike calls, those of a last decision take effect too.</summary>
    public IReadOnlyList<MadeMessage> Messages =>
        field ??= [.. Commands.Where(static command => command.Kind == CommandKind.Send).Select(command => new MadeMessage(this, command))];

    /// <summary>Returns the message that its history has sent as this step, or null.</summary>
    public MadeMessage? FindMessage(int step) => Messages.FirstOrDefault(message => message.Step == step) ?? before?.FindMessage(step);

    /// <summary>Returns the decision of its history in which the code has seen the step end, with that end.</summary>
    public (MadeDecision In, DecisionInput End)? FindEnd(int step) =>
        Received.FirstOrDefault(input => input.Step == step) is { } end ? (this, end) : before?.FindEnd(step);

    public DecisionCommand OpeningOf(int step) =>
        Chain.SelectMany(static made => made.Commands).First(command => command.OpensStep && command.Step == step);

    public override string ToString() => $"decision {request.Id:x} of {run}, made at {at.TotalSeconds:0.000} s,";
}
