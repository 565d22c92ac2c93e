using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Runs.Sagas;

/// <summary>
/// What a top-level workflow owes: derived from its own cells, which have the facts of its whole tree. A fact costs a look at its effect.
/// Design: docs/internals/execution.md.
/// </summary>
internal sealed class EffectBook
{
    private const int BytesOfSaga = 700, BytesOfFact = 300;

    private readonly WorkflowCells _root;
    private readonly Func<bool> _hasFailed;
    private readonly SortedDictionary<ulong, Saga> _sagas = new() { [Saga.Whole] = new Saga(Saga.Whole) };
    private readonly Dictionary<(WorkflowId Workflow, int Task, ulong Token), (ulong Key, AttemptFact Fact)> _claims = [];

    // The debts of the elements: of all, of those whose rollback has begun, and of the others that were found due.
    private Debts _ofAll, _ofBegun, _ofDue;
    private long _facts;

    /// <param name="root">The top-level workflow.</param>
    /// <param name="hasFailed">True once its <c>tasks</c> have ended without success.</param>
    public EffectBook(WorkflowCells root, Func<bool> hasFailed)
    {
        (_root, _hasFailed) = (root, hasFailed);
        var keys = root.OfKind(CellKind.Effect).Select(static cell => cell.Key).DistinctBy(static key => (key.Subkey.A, key.Subkey.B));
        foreach (var key in keys) OnCell(key);
        foreach (var cell in root.OfKind(CellKind.SagaVerdict).Concat(root.OfKind(CellKind.RollbackBegun))) OnCell(cell.Key);
    }

    /// <summary>The elements with effects of which nobody has found yet whether they stay.</summary>
    public SortedSet<ulong> Undecided { get; } = [];

    /// <summary>The effects whose undo has failed.</summary>
    public SortedSet<EffectId> Failed { get; } = [];

    /// <summary>What has changed since the planner last looked.</summary>
    public EffectChanges Changes { get; } = new();

    /// <summary>When an undo last came to an end.</summary>
    public long LatestMs { get; private set; }

    /// <summary>About what it takes in memory.</summary>
    public long HeldBytes => ((long)_sagas.Count * BytesOfSaga) + (_facts * BytesOfFact);

    public IEnumerable<Saga> Sagas => _sagas.Values;

    /// <summary>What all sagas that are due owe together.</summary>
    public Debts Debts => (IsWholeDue ? _sagas[Saga.Whole].Debts : default)
        + (IsAllDue ? _ofAll : KeepsEffects ? _ofBegun : _ofBegun + _ofDue);

    /// <summary>True while an undo can run, or may still turn out to be owed.</summary>
    public bool IsBusy => Debts.Busy > 0 || (Undecided.Count > 0 && !KeepsEffects && !IsAllDue);

    /// <summary>True where the top-level workflow itself is to roll back, or has.</summary>
    public bool IsWholeDue => _root.Phase == WorkflowPhase.RollingBack || (!KeepsEffects && _hasFailed());

    /// <summary>The effects of all sagas that are due.</summary>
    public IEnumerable<Effect> DueEffects => Sagas.Where(IsDue).SelectMany(static saga => saga.Effects);

    // What a method's child has completed is undone by the undo of its call, and would otherwise be undone twice.
    private bool IsAllDue => _root is { Cause: StopCause.RolledBack, Definition.Kind: not WorkflowKind.Method };

    private bool KeepsEffects => _root.Cause == StopCause.KeepEffects;

    public bool IsDue(Saga saga) => saga.Id == Saga.Whole
        ? IsWholeDue
        : WhyBegun(saga.Id) != StopCause.None || (saga.Verdict == SagaVerdict.Due && !KeepsEffects);

    /// <summary>Why the rollback of that saga cannot be called off any more; none while it can.</summary>
    public StopCause WhyBegun(ulong saga) => saga == Saga.Whole || IsAllDue
        ? _root.Phase == WorkflowPhase.RollingBack ? _root.Cause : StopCause.None
        : Find(saga)?.Begun ?? StopCause.None;

    /// <summary>True while an undo of that element can run, or may still turn out to be owed.</summary>
    public bool IsSettling(ulong saga) =>
        Find(saga) is { Debts.Busy: > 0 } found && (IsDue(found) || (Undecided.Contains(saga) && !KeepsEffects));

    public Saga? Find(ulong saga) => _sagas.GetValueOrDefault(saga);

    public Effect? Find(EffectId effect) => Find(effect.Saga)?.Find(effect.Key);

    /// <summary>The key with which that attempt was claimed, and its fact; null while that has not arrived.</summary>
    public (ulong Key, AttemptFact Fact)? ClaimOf(AttemptId attempt) =>
        _claims.TryGetValue((attempt.Workflow, attempt.Task, attempt.Token), out var claim) ? claim : null;

    /// <summary>A cell with a fact, a verdict or the begin of a rollback was put.</summary>
    public void OnCell(in CellKey key)
    {
        var id = key.Subkey.A;
        if (id == Saga.Whole && key.Kind != CellKind.Effect) return;
        // A verdict has one place, or which of two counts would depend on the order of their arrival.
        if (key.Kind == CellKind.SagaVerdict && key.Subkey != new Subkey(id)) return;
        var saga = Find(id) ?? (_sagas[id] = new Saga(id));
        Count(saga, -1);
        if (key.Kind == CellKind.Effect) Read(saga, new EffectId(id, key.Subkey.B));
        else if (key.Kind == CellKind.SagaVerdict) saga.Verdict = CellPayloads.Read(_root.Find(key.Kind, key.Subkey)!, SagaVerdicts.Read);
        else saga.Begun = (StopCause)Math.Max((byte)saga.Begun, Math.Clamp(key.Subkey.B, 1, byte.MaxValue));
        Count(saga, 1);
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

/// <summary>What the planner of a top-level workflow has to look at. All of it can be made anew from the cells.</summary>
internal sealed class EffectChanges
{
    public SortedSet<ulong> Sagas { get; } = [];

    /// <summary>Only such as have an undo.</summary>
    public SortedSet<EffectId> Effects { get; } = [];

    /// <summary>The sagas whose next undo waits for memory.</summary>
    public SortedSet<ulong> Deferred { get; } = [];

    /// <summary>True where everything is to be looked at: the phase has changed, or another node may have planned.</summary>
    public bool IsAll { get; set; } = true;

    /// <summary>Whether the top-level workflow had ended its tasks, and was due, at the last look.</summary>
    public (bool HasEnded, bool IsDue) Whole { get; set; }

    /// <summary>Since when the planner waits for cells that are on their way; 0 while it does not.</summary>
    public long WaitsSinceMs { get; set; }
}
