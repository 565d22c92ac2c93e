using Swim.Core.Contract;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>A signal or a request for an entity, with the responses that its sender has received.</summary>
internal sealed record EntityMessage(string Id, long SentTrueMs, string Name) : SentEvent(Id, SentTrueMs)
{
    public required TimeSpan SentAt { get; init; }

    public bool IsRequest => Name == EntityDocuments.Ask;

    /// <summary>The step that has sent it, or null if a client has.</summary>
    public MadeMessage? Origin { get; init; }

    /// <summary>True if the client says that it chose the ID, so that later runs must remember it.</summary>
    public bool HasCustomId { get; init; }

    /// <summary>The deadline of a request in Unix milliseconds, or 0 for none.</summary>
    public long DeadlineMs { get; init; }

    /// <summary>True once a client was told that the deadline has passed.</summary>
    public bool HasExpired { get; set; }

    /// <summary>The run that acknowledged it first, or null.</summary>
    public EntityRun? TakenBy { get; set; }

    public List<RequestReply> Replies { get; } = [];

    /// <summary>True once the sender was told that the request was received and will never get a reply.</summary>
    public bool WasUnanswered { get; set; }

    public override string ToString() => $"{Name} {Id}";
}
