using Swim.Core.Contract.Journals;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>A signal or a request for an entity, with the responses that its sender has received.</summary>
internal sealed record EntityMessage(string Id, long SentTrueMs, string Name) : SentEvent(Id, SentTrueMs)
{
    public required TimeSpan SentAt { get; init; }

    public bool IsRequest => Name == EntityDocuments.Ask;

    /// <summary>The run that acknowledged it first, or null.</summary>
    public EntityRun? TakenBy { get; set; }

    public List<RequestReply> Replies { get; } = [];

    /// <summary>True once the sender was told that the request was received and will never get a reply.</summary>
    public bool WasUnanswered { get; set; }

    public override string ToString() => $"{Name} {Id}";
}
