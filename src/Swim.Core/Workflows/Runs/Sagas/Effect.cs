using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Sagas;

/// <summary>Names an effect in its top-level workflow.</summary>
internal readonly record struct EffectId(ulong Saga, ulong Key) : IComparable<EffectId>
{
    public int CompareTo(EffectId other) => (Saga, Key).CompareTo((other.Saga, other.Key));
}

/// <summary>What the facts of one effect come to. Made anew from the cells when one is added.</summary>
internal sealed class Effect
{
    private readonly List<UndoFact> _undos;

    public Effect(EffectId id, IEnumerable<Cell> cells)
    {
        Id = id;
        var facts = cells.OrderBy(static cell => (cell.Timestamp, cell.Key.Subkey.C))
            .Select(static cell => (Cell: cell, Fact: CellPayloads.Read(cell, EffectFact.Read))).ToList();
        var attempts = facts.FindAll(static one => one.Fact is AttemptFact);
        var success = attempts.Find(static one => one.Fact.Kind == EffectFactKind.Succeeded);
        Attempts = attempts.ConvertAll(static one => (AttemptFact)one.Fact);
        Source = (AttemptFact?)success.Fact ?? (Attempts is [.., var last] ? last : null);
        FirstClaim = attempts.Count == 0 ? 0 : attempts[0].Cell.Timestamp.Value;
        FirstSuccess = success.Fact is null ? ulong.MaxValue : success.Cell.Timestamp.Value;
        LatestMs = facts[^1].Cell.Timestamp.PhysicalMs;
        Covers = IsDone
            ? UndoFact.CoversSuccess
            : Attempts.Aggregate(0UL, static (sum, claim) => sum + StableHash.Of(claim.Token, claim.Workflow.Content)) | 2;
        _undos = [.. facts.Select(static one => one.Fact).OfType<UndoFact>()];
        var dropped = Of(EffectFactKind.UndoDropped).Select(static undo => undo.Number).DefaultIfEmpty().Max();
        Number = Math.Min(dropped, int.MaxValue - 1) + 1;
        Standing = Judge();
    }

    public EffectId Id { get; }

    public int FactCount => Attempts.Count + _undos.Count;

    /// <summary>Its claims and successes.</summary>
    public IReadOnlyList<AttemptFact> Attempts { get; }

    /// <summary>The earliest success, or else the latest claim. Null while only facts about its undo are here.</summary>
    public AttemptFact? Source { get; }

    public ulong FirstClaim { get; }

    /// <summary>Later than any stamp where it has none.</summary>
    public ulong FirstSuccess { get; }

    public long LatestMs { get; }

    public bool IsDone => FirstSuccess != ulong.MaxValue;

    /// <summary>What an undo must cover to settle it. Another claim may charge after a refund has found nothing.</summary>
    public ulong Covers { get; }

    /// <summary>Of the undo that counts now.</summary>
    public int Number { get; }

    /// <summary>Where it stands if its saga is due.</summary>
    public EffectStanding Standing { get; }

    /// <summary>True where an undo has succeeded since its latest attempt began or ended.</summary>
    public bool HasUndoSucceeded => Of(EffectFactKind.Undone).Any();

    /// <summary>True while the undos of earlier effects wait for it.</summary>
    public bool HoldsBack => Standing == EffectStanding.Owed
        || (Standing == EffectStanding.Failed && IsDone && !ValueFailures.Has(Failure!.Code));

    /// <summary>Why the undo that counts has failed; null where it has not.</summary>
    public UndoFact? Failure => Of(EffectFactKind.UndoFailed).LastOrDefault(undo => undo.Number >= Number);

    /// <summary>The children that were started as the undo that counts. Each side of a partition may have one.</summary>
    public IEnumerable<WorkflowId> Started =>
        Of(EffectFactKind.UndoStarted).Where(undo => undo.Number == Number).Select(static undo => undo.Child);

    /// <summary>All that were ever started for it, the earliest first.</summary>
    public IEnumerable<WorkflowId> Children =>
        _undos.Where(static undo => undo.Kind == EffectFactKind.UndoStarted).Select(static undo => undo.Child);

    /// <summary>True where it has that fact, whatever its code and message.</summary>
    public bool HasNoted(UndoFact fact) =>
        _undos.Exists(undo => (undo.Kind, undo.Covers, undo.Number, undo.Child) == (fact.Kind, fact.Covers, fact.Number, fact.Child));

    private IEnumerable<UndoFact> Of(EffectFactKind kind) => _undos.Where(undo => undo.Kind == kind && undo.Covers == Covers);

    // An attempt that was given up or lost may charge after the undo has found nothing.
    private bool MayStillHappen()
    {
        var ended = Attempts.Where(static fact => fact.End == ClaimEnd.Ended).Select(static fact => (fact.Workflow, fact.Token)).ToHashSet();
        return Attempts.Any(fact => fact.End == ClaimEnd.Awaited && !ended.Contains((fact.Workflow, fact.Token)));
    }

    private EffectStanding Judge()
    {
        if (HasUndoSucceeded && (IsDone || !MayStillHappen())) return EffectStanding.Undone;
        if (Of(EffectFactKind.Waived).Any()) return EffectStanding.Waived;
        if (HasUndoSucceeded) return EffectStanding.Unknown;
        var isWanted = IsDone || Source?.IsUndoneIfUnknown == true;
        return !isWanted ? EffectStanding.Unknown : Failure is null ? EffectStanding.Owed : EffectStanding.Failed;
    }
}
