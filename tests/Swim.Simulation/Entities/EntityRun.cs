using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>One run in a chain. A successor shares the submission of its first run.</summary>
internal sealed class EntityRun(Entity entity, SubmitCommand submit) : SubmittedRun(submit)
{
    public Entity Entity => entity;

    /// <summary>The previous run and its decision to continue. It is null for a first run.</summary>
    public (EntityRun Run, MadeDecision Decision)? Previous { get; init; }

    /// <summary>The runs that nodes have written as its successor. There must be at most one.</summary>
    public List<EntityRun> Successors { get; } = [];

    public EntityRun First => field ??= Previous?.Run.First ?? this;

    /// <summary>True if the journal that was read ends with the decision to continue.</summary>
    public bool HasContinued => Journal is [.., { Commands: [.., { Kind: CommandKind.Continue }, _] }];

    /// <summary>The signals that a run of its chain has acknowledged.</summary>
    public IEnumerable<EntityMessage> AcknowledgedInChain => entity.Messages.Where(message => message.TakenBy?.First == First);

    public override IEnumerable<SentEvent> ReceivableEvents => entity.Messages;

    public override IEnumerable<WorkflowId> RunsOfKey => entity.Runs.Select(static run => run.Id);

    public override bool IsSettled => IsMissing || (HasEnded && HasContinued && Status is not null);

    private int Number => 1 + (Previous?.Run.Number ?? 0);

    private List<string> ReceivedEarlier => field ??= Previous is var (run, decision) ? run.ReceivedUpTo(decision) : [];

    /// <summary>Returns the IDs of the signals that the chain has received, up to and including a decision of this run.</summary>
    public List<string> ReceivedUpTo(MadeDecision? decision) => [.. ReceivedEarlier, .. decision?.ReceivedEventIds ?? []];

    public override string ToString() => $"{Id} (run {Number} of {entity})";
}
