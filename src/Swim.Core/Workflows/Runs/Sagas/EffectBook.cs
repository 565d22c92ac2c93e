using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Sagas;

/// <summary>
/// Tracks the pending compensations (undos) of a top-level workflow and its whole tree. They are derived from the facts about each effect,
/// which are all stored as cells of the top-level workflow, so every owner derives the same. Effects are grouped into sagas: one for the
/// whole workflow, and one for each loop element or called workflow that rolls back separately, here called an element. A saga is due if it
/// has to roll back. See docs/internals/execution.md.
/// </summary>
internal sealed class EffectBook
{
    private const int BytesOfSaga = 700, BytesOfFact = 300;

    private readonly WorkflowCells _root;
    private readonly Func<bool> _hasFailed;
    private readonly SortedDictionary<ulong, Saga> _sagas = new() { [Saga.Whole] = new Saga(Saga.Whole) };
    private readonly Dictionary<(WorkflowId Workflow, int Task, ulong Token), (ulong Key, AttemptFact Fact)> _claims = [];

    // The totals of the element sagas: of all, of those whose rollback has started, and of those that are due but haven't started.
    private Debts _ofAll, _ofBegun, _ofDue;
    private long _facts;

    /// <param name="root">The top-level workflow.</param>
    /// <param name="hasFailed">Returns true once the workflow's main tasks have finished without success.</param>
    public EffectBook(WorkflowCells root, Func<bool> hasFailed)
    {
        (_root, _hasFailed) = (root, hasFailed);
        var keys = root.OfKind(CellKind.Effect).Select(static cell => cell.Key).DistinctBy(static key => (key.Subkey.A, key.Subkey.B));
        foreach (var key in keys) OnCell(key);
        foreach (var cell in root.OfKind(CellKind.SagaVerdict).Concat(root.OfKind(CellKind.RollbackBegun))) OnCell(cell.Key);
    }

    /// <summary>The element sagas with effects, for which the planner hasn't decided yet whether they are kept or rolled back.</summary>
    public SortedSet<ulong> Undecided { get; } = [];

    /// <summary>The effects whose undo has failed.</summary>
    public SortedSet<EffectId> Failed { get; } = [];

    /// <summary>The changes that the planner hasn't examined yet.</summary>
    public EffectChanges Changes { get; } = new();

    /// <summary>The time at which an undo last finished, in Unix milliseconds.</summary>
    public long LatestMs { get; private set; }

    /// <summary>The approximate memory that the tracker uses.</summary>
    public long HeldBytes => ((long)_sagas.Count * BytesOfSaga) + (_facts * BytesOfFact);

    public IEnumerable<Saga> Sagas => _sagas.Values;

    /// <summary>The combined counts of all sagas that are due.</summary>
    public Debts Debts => (IsWholeDue ? _sagas[Saga.Whole].Debts : default)
        + (IsAllDue ? _ofAll : KeepsEffects ? _ofBegun : _ofBegun + _ofDue);

    /// <summary>
    /// True while an undo can run, or while an undecided saga may still need one. The workflow doesn't finish until this is false.
    /// </summary>
    public bool IsBusy => Debts.Busy > 0 || (Undecided.Count > 0 && !KeepsEffects && !IsAllDue);

    /// <summary>True if the top-level workflow itself has to roll back, or has done so.</summary>
    public bool IsWholeDue => _root.Phase == WorkflowPhase.RollingBack || (!KeepsEffects && _hasFailed());

    /// <summary>The effects of all sagas that are due.</summary>
    public IEnumerable<Effect> DueEffects => Sagas.Where(IsDue).SelectMany(static saga => saga.Effects);

    // A manual rollback covers all elements, except in a workflow method. There, a completed child is compensated by the undo of its call,
    // and would otherwise be compensated twice.
    private bool IsAllDue => _root is { Cause: StopCause.RolledBack, Definition.Kind: not WorkflowKind.Method };

    private bool KeepsEffects => _root.Cause == StopCause.KeepEffects;

    public bool IsDue(Saga saga) => saga.Id == Saga.Whole
        ? IsWholeDue
        : WhyBegun(saga.Id) != StopCause.None || (saga.Verdict == SagaVerdict.Due && !KeepsEffects);

    /// <summary>Returns the cause of the saga's rollback once that can no longer be called off, and <c>None</c> until then.</summary>
    public StopCause WhyBegun(ulong saga) => saga == Saga.Whole || IsAllDue
        ? _root.Phase == WorkflowPhase.RollingBack ? _root.Cause : StopCause.None
        : Find(saga)?.Begun ?? StopCause.None;

    /// <summary>Returns true while an undo of this element can run, or may still turn out to be needed.</summary>
    public bool IsSettling(ulong saga) =>
        Find(saga) is { Debts.Busy: > 0 } found && (IsDue(found) || (Undecided.Contains(saga) && !KeepsEffects));

    public Saga? Find(ulong saga) => _sagas.GetValueOrDefault(saga);

    public Effect? Find(EffectId effect) => Find(effect.Saga)?.Find(effect.Key);

    /// <summary>
    /// Returns the idempotency key with which the attempt was claimed, and the fact about that claim. Returns null until the fact has
    /// arrived.
    /// </summary>
    public (ulong Key, AttemptFact Fact)? ClaimOf(AttemptId attempt) =>
        _claims.TryGetValue((attempt.Workflow, attempt.Task, attempt.Token), out var claim) ? claim : null;

    /// <summary>Updates the state after a cell with a fact, a saga's decision or the start of a rollback was stored.</summary>
    public void OnCell(in CellKey key)
    {
        var id = key.Subkey.A;
        if (id == Saga.Whole && key.Kind != CellKind.Effect) return;
        // Only one subkey is accepted for a saga's decision. With two cells, the result would depend on their order of arrival.
        if (key.Kind == CellKind.SagaVerdict && key.Subkey != new Subkey(id)) return;
        var saga = Find(id) ?? (_sagas[id] = new Saga(id));
        Count(saga, -1);
        if (key.Kind == CellKind.Effect) Read(saga, new EffectId(id, key.Subkey.B));
        else if (key.Kind == CellKind.SagaVerdict) saga.Verdict = CellPayloads.Read(_root.Find(key.Kind, key.Subkey)!, SagaVerdicts.Read);
        else saga.Begun = (StopCause)Math.Max((byte)saga.Begun, Math.Clamp(key.Subkey.B, 1, byte.MaxValue));
        Count(saga, 1);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _ofBegun.Owed >= 0 && _ofDue.Owed >= 0 && _ofBegun.Owed + _ofDue.Owed <= _ofAll.Owed,
                "a pending compensation is counted in at most one total");
        }
        Changes.Sagas.Add(id);
    }

    private void Read(Saga saga, EffectId id)
    {
        var cells = _root.From(CellKind.Effect, new Subkey(id.Saga, id.Key)).TakeWhile(cell => cell.Key.Subkey.B == id.Key);
        var effect = new Effect(id, cells);
        if (effect.Source is null) return;
        _facts += effect.FactCount - (saga.Find(id.Key)?.FactCount ?? 0);
        saga.Put(effect);
        foreach (var claim in effect.Attempts.Where(static fact => fact.Kind == EffectFactKind.Claimed))
            _claims[(claim.Workflow, claim.Task, claim.Token)] = (id.Key, claim);
        if (effect.Standing == EffectStanding.Failed) Failed.Add(id);
        else Failed.Remove(id);
        if (effect.HasUndoSucceeded || effect.Standing is not (EffectStanding.Owed or EffectStanding.Unknown))
            LatestMs = Math.Max(LatestMs, effect.LatestMs);
        if (effect.Children.Any()) Changes.Effects.Add(id);
    }

    // Adds an element saga to the totals, or subtracts it if `sign` is negative.
    private void Count(Saga saga, int sign)
    {
        if (saga.Id == Saga.Whole) return;
        var debts = sign > 0 ? saga.Debts : default(Debts) - saga.Debts;
        _ofAll += debts;
        if (saga.Begun != StopCause.None) _ofBegun += debts;
        else if (saga.Verdict == SagaVerdict.Due) _ofDue += debts;
        if (sign > 0 && saga is { Begun: StopCause.None, Verdict: SagaVerdict.Open } && debts != default) Undecided.Add(saga.Id);
        else Undecided.Remove(saga.Id);
    }
}

/// <summary>
/// The parts of an <c>EffectTracker</c> that the planner has to examine. Nothing here is stored, and all of it can be rebuilt from the
/// cells.
/// </summary>
internal sealed class EffectChanges
{
    public SortedSet<ulong> Sagas { get; } = [];

    /// <summary>The changed effects for which an undo was started.</summary>
    public SortedSet<EffectId> Effects { get; } = [];

    /// <summary>The sagas whose next undo is waiting for memory.</summary>
    public SortedSet<ulong> Deferred { get; } = [];

    /// <summary>True if everything must be examined, because the phase has changed or another node may have planned.</summary>
    public bool IsAll { get; set; } = true;

    /// <summary>Whether the top-level workflow had finished its tasks and was due to roll back, when the planner last checked.</summary>
    public (bool HasEnded, bool IsDue) Whole { get; set; }

    /// <summary>
    /// The time since which the planner has been waiting for cells to arrive, in Unix milliseconds, or 0 if it isn't waiting.
    /// </summary>
    public long WaitsSinceMs { get; set; }
}
