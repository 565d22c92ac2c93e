using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Identifies an effect within its top-level workflow, by its saga and its idempotency key.</summary>
internal readonly record struct EffectId(ulong Saga, ulong Key) : IComparable<EffectId>
{
    /// <summary>Returns the ID under which a loser's effect is compensated apart from its saga, with the others of its group.</summary>
    public EffectId MovedTo(ulong group) => this with { Saga = Math.Max(1, StableHash.Of(Saga, group)) };

    public int CompareTo(EffectId other) => (Saga, Key).CompareTo((other.Saga, other.Key));
}

/// <summary>
/// The compensation state of one effect. An effect is what a task with <c>compensate</c> did under one idempotency key, such as charging a
/// card, and an undo is the child workflow that compensates it. The state is derived from facts, which are cells that record each claim,
/// each success, and each start and outcome of an undo. It is immutable, and <c>EffectTracker</c> rebuilds it when a fact is added.
/// </summary>
internal sealed class Effect
{
    private readonly List<UndoFact> _undoFacts;

    public Effect(EffectId id, IEnumerable<Cell> cells)
    {
        Id = id;
        var facts = cells.OrderBy(static cell => (cell.Timestamp, cell.Key.Subkey.C))
            .Select(static cell => (Cell: cell, Fact: CellPayloads.Read(cell, EffectFact.Read))).ToList();
        var attempts = facts.FindAll(static entry => entry.Fact is AttemptFact);
        var success = attempts.Find(static entry => entry.Fact.Kind == EffectFactKind.Succeeded);
        Attempts = attempts.ConvertAll(static entry => (AttemptFact)entry.Fact);
        Source = (AttemptFact?)success.Fact ?? (Attempts is [.., var last] ? last : null);
        FirstClaim = attempts.Count == 0 ? 0 : attempts[0].Cell.Timestamp.Value;
        FirstSuccess = success.Fact is null ? ulong.MaxValue : success.Cell.Timestamp.Value;
        LatestMs = facts[^1].Cell.Timestamp.PhysicalMs;

        // Without a success, the hash covers all known claims. Setting bit 1 keeps it distinct from 0 and from `CoversSuccess`.
        Covers = HasSucceeded
            ? UndoFact.CoversSuccess
            : Attempts.Aggregate(0UL, static (sum, claim) => sum + StableHash.Of(claim.Token, claim.Workflow.Content)) | 2;
        _undoFacts = [.. facts.Select(static entry => entry.Fact).OfType<UndoFact>()];
        var lastDropped = CurrentFactsOf(EffectFactKind.UndoDropped).Select(static undo => undo.Number).DefaultIfEmpty().Max();
        UndoNumber = Math.Min(lastDropped, int.MaxValue - 1) + 1;
        Status = DetermineStatus();
    }

    public EffectId Id { get; }

    public int FactCount => Attempts.Count + _undoFacts.Count;

    /// <summary>The facts about the effect's claims and successes, oldest first.</summary>
    public IReadOnlyList<AttemptFact> Attempts { get; }

    /// <summary>The earliest success, or else the latest claim. Null while only facts about the undo have arrived.</summary>
    public AttemptFact? Source { get; }

    /// <summary>The timestamp of the first claim.</summary>
    public ulong FirstClaim { get; }

    /// <summary>The timestamp of the first success, or <c>ulong.MaxValue</c> if there is none.</summary>
    public ulong FirstSuccess { get; }

    /// <summary>The time of the latest fact, in Unix milliseconds.</summary>
    public long LatestMs { get; }

    public bool HasSucceeded => FirstSuccess != ulong.MaxValue;

    /// <summary>
    /// Identifies the attempts that an undo must cover to count. It changes with each new claim of an effect without a success. For
    /// example, a refund may find nothing to refund, and a later attempt may then still charge the card, which needs a new undo.
    /// </summary>
    public ulong Covers { get; }

    /// <summary>
    /// The number of the current undo, starting at 1. It increases when an undo is dropped, for example by a manual retry.
    /// </summary>
    public int UndoNumber { get; }

    /// <summary>
    /// The effect's status, assuming that its saga has to roll back. <c>Owed</c> means that the undo is pending, and <c>Unknown</c> that
    /// the effect may or may not have happened.
    /// </summary>
    public EffectStanding Status { get; }

    /// <summary>True if an undo has succeeded since the effect's latest attempt started or finished.</summary>
    public bool HasUndoSucceeded => CurrentFactsOf(EffectFactKind.Undone).Any();

    public bool IsWaived => CurrentFactsOf(EffectFactKind.Waived).Any();

    /// <summary>
    /// True while the undos of earlier effects must wait for this effect. That is so while its undo is pending. It is also so if the effect
    /// succeeded and its undo failed, unless the failure's code is one of <c>ValueFailures</c>.
    /// </summary>
    public bool BlocksEarlierUndos => Status == EffectStanding.Owed
        || (Status == EffectStanding.Failed && HasSucceeded && !ValueFailures.Contains(Failure!.Code));

    /// <summary>The failure of the current undo, or null if that hasn't failed.</summary>
    public UndoFact? Failure => CurrentFactsOf(EffectFactKind.UndoFailed).LastOrDefault(undo => undo.Number >= UndoNumber);

    /// <summary>The child workflows that were started as the current undo. Each side of a partition may have started one.</summary>
    public IEnumerable<WorkflowId> CurrentUndos =>
        CurrentFactsOf(EffectFactKind.UndoStarted).Where(undo => undo.Number == UndoNumber).Select(static undo => undo.Child);

    /// <summary>All undo workflows that were ever started for the effect, oldest first.</summary>
    public IEnumerable<WorkflowId> AllUndos =>
        _undoFacts.Where(static undo => undo.Kind == EffectFactKind.UndoStarted).Select(static undo => undo.Child);

    /// <summary>Returns true if this fact is already recorded, ignoring its error code and message.</summary>
    public bool HasFact(UndoFact fact) =>
        _undoFacts.Exists(undo => (undo.Kind, undo.Covers, undo.Number, undo.Child) == (fact.Kind, fact.Covers, fact.Number, fact.Child));

    private IEnumerable<UndoFact> CurrentFactsOf(EffectFactKind kind) =>
        _undoFacts.Where(undo => undo.Kind == kind && undo.Covers == Covers);

    // Returns true if an attempt hasn't reported its end. Such an attempt, which was abandoned or lost, may still take effect after the
    // undo has run.
    private bool MayStillHappen()
    {
        var ended = EndedAttempts();
        return Attempts.Any(fact => fact.End == ClaimEndState.Awaited && !ended.Contains((fact.Workflow, fact.Token)));
    }

    // Returns true if the only results are from handlers that returned early, and a later attempt may have continued their work.
    private bool MayHaveUnreportedWork()
    {
        if (!Attempts.Any(static fact => fact.End == ClaimEndState.Ended)) return false;
        var ended = EndedAttempts();
        var results = Attempts.Where(static fact => fact.Kind == EffectFactKind.Succeeded).ToList();
        return results.TrueForAll(fact => ended.Contains((fact.Workflow, fact.Token)))
            && Attempts.Max(static fact => fact.Token) > results.Max(static fact => fact.Token);
    }

    private HashSet<(WorkflowId, ulong)> EndedAttempts() =>
        [.. Attempts.Where(static fact => fact.End == ClaimEndState.Ended).Select(static fact => (fact.Workflow, fact.Token))];

    // An effect needs an undo if it has succeeded, or if its outcome is unknown and its task asks for an undo in that case. A successful
    // undo settles the effect, unless an attempt without a result may have done more than the undo has reversed.
    private EffectStanding DetermineStatus()
    {
        if (HasUndoSucceeded && !(HasSucceeded ? MayHaveUnreportedWork() : MayStillHappen())) return EffectStanding.Undone;
        if (IsWaived) return EffectStanding.Waived;
        if (HasUndoSucceeded) return EffectStanding.Unknown;
        var needsUndo = HasSucceeded || Source?.IsUndoneIfUnknown == true;
        return !needsUndo ? EffectStanding.Unknown : Failure is null ? EffectStanding.Owed : EffectStanding.Failed;
    }
}
