using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// A set of effects that roll back together, and the order of their compensations (undos). An effect is what a task with <c>compensate</c>
/// did, such as charging a card, and it begins when an attempt is claimed (assigned to an executor). Undos run in reverse order of time: if
/// effect B was first claimed after effect A first succeeded, the undo of A waits for the undo of B. Effects that overlapped can be
/// compensated in parallel.
/// </summary>
internal sealed class Saga(ulong id)
{
    /// <summary>
    /// The ID of the saga of the whole top-level workflow. Every other saga belongs to an element: a loop iteration or a called workflow
    /// that rolls back separately.
    /// </summary>
    public const ulong Whole = 0;

    private readonly SortedDictionary<ulong, Effect> _effects = [];

    // `_blocking` holds the effects for which earlier undos must wait, because their own undo is pending or has failed (see
    // `Effect.BlocksEarlierUndos`). It is ordered by the timestamp of their first claim. The other two sets are ordered by first success.
    // `_pending` holds the effects with a pending undo (status `Owed`), and `_unstarted` those whose undo hasn't started yet.
    private readonly SortedSet<(ulong Claim, ulong Key)> _blocking = [];
    private readonly SortedSet<(ulong Success, ulong Key)> _pending = [];
    private readonly SortedSet<(ulong Success, ulong Key)> _unstarted = [];
    private CompensationCounts _counts;

    public ulong Id => id;

    /// <summary>For an element, the planner's decision whether it is kept or rolled back.</summary>
    public SagaVerdict Decision { get; set; }

    /// <summary>For an element, the cause of its rollback, or <c>None</c> if the rollback hasn't started.</summary>
    public StopCause RollbackCause { get; set; }

    /// <summary>For an element, the child workflows in which it had effects.</summary>
    public SortedSet<WorkflowId> Children { get; } = [];

    /// <summary>True for a saga to which <c>LoserCompensator</c> has moved effects. No child workflow forms it.</summary>
    public bool IsOfLosers => id != Whole && Children.Count == 0 && _effects.Count > 0;

    public IEnumerable<Effect> Effects => _effects.Values;

    /// <summary>The saga's counts, assuming that it has to roll back.</summary>
    public CompensationCounts Counts => _counts with { Busy = _pending.Count > 0 && MayUndo(_pending.Max.Success) ? 1 : 0 };

    /// <summary>An effect whose undo may start now and hasn't been started, or null.</summary>
    public Effect? NextToUndo => _unstarted.Count > 0 && MayUndo(_unstarted.Max.Success) ? _effects[_unstarted.Max.Key] : null;

    /// <summary>The undo workflows that were started for the pending compensations.</summary>
    public IEnumerable<WorkflowId> StartedUndos =>
        _pending.Count == _unstarted.Count ? [] : _pending.SelectMany(pending => _effects[pending.Key].CurrentUndos);

    public Effect? Find(ulong key) => _effects.GetValueOrDefault(key);

    /// <summary>Adds an effect, or replaces its earlier state.</summary>
    public void Put(Effect effect)
    {
        var key = effect.Id.Key;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _pending.Count == _counts.Pending && _unstarted.Count <= _pending.Count,
                "the index of pending compensations matches their count");
        }

        if (_effects.Remove(key, out var old))
        {
            _blocking.Remove((old.FirstClaim, key));
            _pending.Remove((old.FirstSuccess, key));
            _unstarted.Remove((old.FirstSuccess, key));
            _counts -= CompensationCounts.Of(old.Status);
        }

        _effects[key] = effect;
        _counts += CompensationCounts.Of(effect.Status);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _counts.Undone + _counts.Pending + _counts.Failed + _counts.Unknown == _effects.Count,
                "each effect of a saga is counted in one status");
        }

        Children.UnionWith(effect.Attempts.Select(static attempt => attempt.SagaChild).Where(static child => child != default));
        if (effect.BlocksEarlierUndos) _blocking.Add((effect.FirstClaim, key));
        if (effect.Status != EffectStanding.Owed) return;
        _pending.Add((effect.FirstSuccess, key));
        if (!effect.CurrentUndos.Any()) _unstarted.Add((effect.FirstSuccess, key));
    }

    // An undo may run unless a blocking effect was first claimed after this effect's first success.
    private bool MayUndo(ulong success) => _blocking.Count == 0 || success >= _blocking.Max.Claim;
}

/// <summary>The number of effects in each status. <c>Busy</c> is the number of sagas that have an undo which can run now.</summary>
internal readonly record struct CompensationCounts(int Undone, int Pending, int Failed, int Unknown, int Busy)
{
    public static CompensationCounts operator +(CompensationCounts left, CompensationCounts right) => left.With(right, 1);

    public static CompensationCounts operator -(CompensationCounts left, CompensationCounts right) => left.With(right, -1);

    public static CompensationCounts Of(EffectStanding status) => status switch
    {
        EffectStanding.Owed => new(0, 1, 0, 0, 0),
        EffectStanding.Failed => new(0, 0, 1, 0, 0),
        EffectStanding.Unknown => new(0, 0, 0, 1, 0),
        // A waived undo counts as done, like a successful one.
        _ => new(1, 0, 0, 0, 0),
    };

    private CompensationCounts With(CompensationCounts other, int sign) => new(
        Undone + (sign * other.Undone), Pending + (sign * other.Pending), Failed + (sign * other.Failed), Unknown + (sign * other.Unknown),
        Busy + (sign * other.Busy));
}
