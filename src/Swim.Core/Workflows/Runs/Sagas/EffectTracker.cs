using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Tracks the pending compensations (undos) of a top-level workflow and its whole tree. An effect is what a task with <c>compensate</c>
/// did, such as charging a card. The undos are derived from the facts about each effect, which are all stored as cells of the top-level
/// workflow, so every owner derives the same. Effects are grouped into sagas: one for the whole workflow, and one for each loop element or
/// called workflow that rolls back separately, here called an element.
/// </summary>
/// <remarks>
/// A saga is undecided while it runs. If it finishes without success, it becomes due (<c>IsDue</c>), which means that it has to roll back.
/// A manual retry or a merge can still call that off. Once the first undo is claimed for execution, the rollback has started and is
/// irrevocable (<c>RollbackCauseOf</c>). See docs/internals/execution.md.
/// </remarks>
internal sealed class EffectTracker
{
    private const int BytesOfSaga = 700, BytesOfFact = 300;

    private readonly WorkflowCells _root;
    private readonly Func<bool> _hasFailed;
    private readonly SortedDictionary<ulong, Saga> _sagas = new() { [Saga.Whole] = new Saga(Saga.Whole) };

    /// <summary>The idempotency key and the fact of each claimed attempt.</summary>
    private readonly Dictionary<(WorkflowId Workflow, int Task, ulong Token), (ulong Key, AttemptFact Fact)> _claims = [];

    // The saga to which each loser's effect has moved, by the effect's idempotency key.
    private readonly Dictionary<ulong, ulong> _movedTo = [];

    // The totals of the element sagas: of all, of those whose rollback has started, and of those that are due but haven't started.
    private CompensationCounts _allElements, _startedElements, _dueElements;
    private long _factCount;

    /// <param name="root">The top-level workflow.</param>
    /// <param name="hasFailed">Returns true once the workflow's main tasks have finished without success.</param>
    public EffectTracker(WorkflowCells root, Func<bool> hasFailed)
    {
        (_root, _hasFailed) = (root, hasFailed);
        var keys = root.OfKind(CellKind.Effect).Select(static cell => cell.Key).DistinctBy(static key => (key.Subkey.A, key.Subkey.B));
        foreach (var key in keys) OnCell(key);
        foreach (var cell in root.OfKind(CellKind.SagaVerdict).Concat(root.OfKind(CellKind.RollbackBegun))) OnCell(cell.Key);
    }

    /// <summary>The element sagas with effects, for which the planner hasn't decided yet whether they are kept or rolled back.</summary>
    public SortedSet<ulong> Undecided { get; } = [];

    /// <summary>The sagas of losers that have an undo left to run.</summary>
    public SortedSet<ulong> BusyLosers { get; } = [];

    /// <summary>The effects whose undo has failed.</summary>
    public SortedSet<EffectId> Failed { get; } = [];

    /// <summary>The changes that the planner hasn't examined yet.</summary>
    public EffectChanges Changes { get; } = new();

    /// <summary>The time at which an undo last finished, in Unix milliseconds.</summary>
    public long LatestMs { get; private set; }

    /// <summary>The approximate memory that the tracker uses.</summary>
    public long HeldBytes => ((long)_sagas.Count * BytesOfSaga) + (_factCount * BytesOfFact);

    public IEnumerable<Saga> Sagas => _sagas.Values;

    /// <summary>The combined counts of all sagas that are due.</summary>
    public CompensationCounts Counts => (IsWholeDue ? _sagas[Saga.Whole].Counts : default)
        + (AreAllSagasDue ? _allElements : KeepsEffects ? _startedElements : _startedElements + _dueElements);

    /// <summary>
    /// True while an undo can run, or while an undecided saga may still need one. The workflow doesn't finish until this is false.
    /// </summary>
    public bool IsBusy => Counts.Busy > 0 || (Undecided.Count > 0 && !KeepsEffects && !AreAllSagasDue);

    /// <summary>True if the top-level workflow itself has to roll back, or has done so.</summary>
    public bool IsWholeDue => _root.Phase == WorkflowPhase.RollingBack || (!KeepsEffects && _hasFailed());

    /// <summary>The effects of all sagas that are due. An effect that has moved appears only in its new saga.</summary>
    public IEnumerable<Effect> DueEffects => Sagas.Where(IsDue).SelectMany(static saga => saga.Effects)
        .Where(effect => effect.Status != EffectStanding.Waived || Follow(effect) == effect);

    // A manual rollback covers all elements, except in a workflow method. There, a completed child is compensated by the undo of its call,
    // and would otherwise be compensated twice.
    private bool AreAllSagasDue => _root is { Cause: StopCause.RolledBack, Definition.Kind: not WorkflowKind.Method };

    // True if the workflow was stopped with the request to keep its effects. Only rollbacks that have already started continue.
    private bool KeepsEffects => _root.Cause == StopCause.KeepEffects;

    /// <summary>Returns true if the saga has to roll back, whether or not its rollback is already irrevocable.</summary>
    public bool IsDue(Saga saga) => saga.Id == Saga.Whole
        ? IsWholeDue
        : RollbackCauseOf(saga.Id) != StopCause.None || (saga.Decision == SagaVerdict.Due && !KeepsEffects);

    /// <summary>Returns the cause of the saga's rollback once that can no longer be called off, and <c>None</c> until then.</summary>
    public StopCause RollbackCauseOf(ulong saga) => saga == Saga.Whole || AreAllSagasDue
        ? _root.Phase == WorkflowPhase.RollingBack ? _root.Cause : StopCause.None
        : Find(saga)?.RollbackCause ?? StopCause.None;

    /// <summary>Returns true while an undo of this element can run, or may still turn out to be needed.</summary>
    public bool IsCompensating(ulong saga) =>
        Find(saga) is { Counts.Busy: > 0 } found && (IsDue(found) || (Undecided.Contains(saga) && !KeepsEffects));

    public Saga? Find(ulong saga) => _sagas.GetValueOrDefault(saga);

    public Effect? Find(EffectId effect) => Find(effect.Saga)?.Find(effect.Key);

    /// <summary>Returns the effect in the saga to which it has moved as a loser, or else the effect itself.</summary>
    public Effect Follow(Effect effect) =>
        _movedTo.TryGetValue(effect.Id.Key, out var saga) ? Find(effect.Id with { Saga = saga })! : effect;

    /// <summary>
    /// Returns the idempotency key with which the attempt was claimed, and the fact about that claim. Returns null until the fact has
    /// arrived.
    /// </summary>
    public (ulong Key, AttemptFact Fact)? ClaimOf(AttemptId attempt) =>
        _claims.TryGetValue((attempt.Workflow, attempt.Task, attempt.Token), out var claim) ? claim : null;

    /// <summary>Updates the state after a cell with a fact, a saga's decision or the start of a rollback was stored.</summary>
    public void OnCell(in CellKey key)
    {
        // In these cells, `A` is the saga's ID. `B` is the effect's key in an `Effect` cell, and the cause in a `RollbackBegun` cell.
        var id = key.Subkey.A;
        if (id == Saga.Whole && key.Kind != CellKind.Effect) return;
        // Only one subkey is accepted for a saga's decision. With two cells, the result would depend on their order of arrival.
        if (key.Kind == CellKind.SagaVerdict && key.Subkey != new Subkey(id)) return;
        var saga = Find(id) ?? (_sagas[id] = new Saga(id));
        UpdateTotals(saga, -1);
        if (key.Kind == CellKind.Effect) RebuildEffect(saga, new EffectId(id, key.Subkey.B));
        else if (key.Kind == CellKind.SagaVerdict)
            saga.Decision = CellPayloads.Read(_root.Find(key.Kind, key.Subkey)!, SagaVerdictCodec.Read);
        else saga.RollbackCause = (StopCause)Math.Max((byte)saga.RollbackCause, Math.Clamp(key.Subkey.B, 1, byte.MaxValue));
        UpdateTotals(saga, 1);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _startedElements.Pending >= 0 && _dueElements.Pending >= 0
                    && _startedElements.Pending + _dueElements.Pending <= _allElements.Pending,
                "a pending compensation is counted in at most one total");
        }

        Changes.Sagas.Add(id);
    }

    private void RebuildEffect(Saga saga, EffectId id)
    {
        var cells = _root.CellsFrom(CellKind.Effect, new Subkey(id.Saga, id.Key)).TakeWhile(cell => cell.Key.Subkey.B == id.Key);
        var effect = new Effect(id, cells);
        if (effect.Source is null) return;
        _factCount += effect.FactCount - (saga.Find(id.Key)?.FactCount ?? 0);
        saga.Put(effect);
        if (saga.IsOfLosers) _movedTo[id.Key] = id.Saga;
        foreach (var claim in effect.Attempts.Where(fact => fact.Kind == EffectFactKind.Claimed && !saga.IsOfLosers))
            _claims[(claim.Workflow, claim.Task, claim.Token)] = (id.Key, claim);
        if (effect.Status == EffectStanding.Failed) Failed.Add(id);
        else Failed.Remove(id);
        if (effect.HasUndoSucceeded || effect.Status is not (EffectStanding.Owed or EffectStanding.Unknown))
            LatestMs = Math.Max(LatestMs, effect.LatestMs);
        if (effect.AllUndos.Any()) Changes.Effects.Add(id);
    }

    // Adds an element saga to the totals, or subtracts it if `sign` is negative.
    private void UpdateTotals(Saga saga, int sign)
    {
        if (saga.Id == Saga.Whole) return;
        var counts = sign > 0 ? saga.Counts : default(CompensationCounts) - saga.Counts;
        _allElements += counts;
        if (saga.RollbackCause != StopCause.None) _startedElements += counts;
        else if (saga.Decision == SagaVerdict.Due) _dueElements += counts;
        if (sign > 0 && saga is { RollbackCause: StopCause.None, Decision: SagaVerdict.Open } && counts != default) Undecided.Add(saga.Id);
        else Undecided.Remove(saga.Id);
        if (sign > 0 && saga.IsOfLosers && counts.Busy > 0) BusyLosers.Add(saga.Id);
        else BusyLosers.Remove(saga.Id);
    }
}

/// <summary>
/// The parts of an <c>EffectTracker</c> that the planner has to examine. Nothing here is stored, and all of it can be rebuilt from the
/// cells.
/// </summary>
internal sealed class EffectChanges
{
    /// <summary>The IDs of the sagas that have changed.</summary>
    public SortedSet<ulong> Sagas { get; } = [];

    /// <summary>The changed effects for which an undo was started.</summary>
    public SortedSet<EffectId> Effects { get; } = [];

    /// <summary>The sagas whose next undo is waiting for memory.</summary>
    public SortedSet<ulong> Deferred { get; } = [];

    /// <summary>True if everything must be examined, because the phase has changed or another node may have planned.</summary>
    public bool IncludesAll { get; set; } = true;

    /// <summary>
    /// Whether the top-level workflow had finished its main tasks, and whether it was due to roll back, when the planner last checked.
    /// </summary>
    public (bool HasEnded, bool IsDue) LastWholeState { get; set; }

    /// <summary>The version of the top-level workflow when the planner last checked.</summary>
    public long LastVersion { get; set; }

    /// <summary>
    /// The time since which the planner has been waiting for cells to arrive, in Unix milliseconds, or 0 if it isn't waiting.
    /// </summary>
    public long WaitingSinceMs { get; set; }
}
