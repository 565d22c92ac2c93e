using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Sagas;

/// <summary>
/// A set of effects that roll back together, and the order of their compensations (undos). Undos run in reverse order of time: if effect B
/// was first claimed after effect A first succeeded, the undo of A waits for the undo of B. Effects that overlapped can be compensated in
/// parallel.
/// </summary>
internal sealed class Saga(ulong id)
{
    /// <summary>
    /// The ID of the saga of the whole top-level workflow. Every other saga belongs to an element: a loop iteration or a called workflow
    /// that rolls back separately.
    /// </summary>
    public const ulong Whole = 0;

    private readonly SortedDictionary<ulong, Effect> _effects = [];

    // The effects that block earlier undos, by their first claim. The next two sets are ordered by first success, and hold the effects with
    // a pending undo and those whose pending undo hasn't started.
    private readonly SortedSet<(ulong Claim, ulong Key)> _holding = [];
    private readonly SortedSet<(ulong Success, ulong Key)> _owed = [];
    private readonly SortedSet<(ulong Success, ulong Key)> _unstarted = [];
    private Debts _counts;

    public ulong Id => id;

    /// <summary>For an element, the planner's decision whether it is kept or rolled back.</summary>
    public SagaVerdict Verdict { get; set; }

    /// <summary>For an element, the cause of its rollback, or <c>None</c> if the rollback hasn't started.</summary>
    public StopCause Begun { get; set; }

    /// <summary>For an element, the child workflows in which it had effects.</summary>
    public SortedSet<WorkflowId> Children { get; } = [];

    public IEnumerable<Effect> Effects => _effects.Values;

    /// <summary>The saga's counts, assuming that it has to roll back.</summary>
    public Debts Debts => _counts with { Busy = _owed.Count > 0 && HasTurn(_owed.Max.Success) ? 1 : 0 };

    /// <summary>An effect whose undo may start now and hasn't been started, or null.</summary>
    public Effect? Next => _unstarted.Count > 0 && HasTurn(_unstarted.Max.Success) ? _effects[_unstarted.Max.Key] : null;

    /// <summary>The undo workflows that were started for the pending compensations.</summary>
    public IEnumerable<WorkflowId> Started =>
        _owed.Count == _unstarted.Count ? [] : _owed.SelectMany(owed => _effects[owed.Key].Started);

    public Effect? Find(ulong key) => _effects.GetValueOrDefault(key);

    /// <summary>Adds an effect, or replaces its earlier state.</summary>
    public void Put(Effect effect)
    {
        var key = effect.Id.Key;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _owed.Count == _counts.Owed && _unstarted.Count <= _owed.Count,
                "the index of pending compensations matches their count");
        }
        if (_effects.Remove(key, out var old))
        {
            _holding.Remove((old.FirstClaim, key));
            _owed.Remove((old.FirstSuccess, key));
            _unstarted.Remove((old.FirstSuccess, key));
            _counts -= Debts.Of(old.Standing);
        }

        _effects[key] = effect;
        _counts += Debts.Of(effect.Standing);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _counts.Undone + _counts.Owed + _counts.Failed + _counts.Unknown == _effects.Count,
                "each effect of a saga is counted in one status");
        }
        Children.UnionWith(effect.Attempts.Select(static attempt => attempt.SagaChild).Where(static child => child != default));
        if (effect.HoldsBack) _holding.Add((effect.FirstClaim, key));
        if (effect.Standing != EffectStanding.Owed) return;
        _owed.Add((effect.FirstSuccess, key));
        if (!effect.Started.Any()) _unstarted.Add((effect.FirstSuccess, key));
    }

    // An undo may run unless a blocking effect was first claimed after this effect's first success.
    private bool HasTurn(ulong success) => _holding.Count == 0 || success >= _holding.Max.Claim;
}

/// <summary>The number of effects in each status. <c>Busy</c> is the number of sagas that have an undo which can run now.</summary>
internal readonly record struct Debts(int Undone, int Owed, int Failed, int Unknown, int Busy)
{
    public static Debts operator +(Debts left, Debts right) => left.With(right, 1);

    public static Debts operator -(Debts left, Debts right) => left.With(right, -1);

    public static Debts Of(EffectStanding standing) => standing switch
    {
        EffectStanding.Owed => new(0, 1, 0, 0, 0),
        EffectStanding.Failed => new(0, 0, 1, 0, 0),
        EffectStanding.Unknown => new(0, 0, 0, 1, 0),
        _ => new(1, 0, 0, 0, 0),
    };

    private Debts With(Debts other, int sign) => new(
        Undone + (sign * other.Undone), Owed + (sign * other.Owed), Failed + (sign * other.Failed), Unknown + (sign * other.Unknown),
        Busy + (sign * other.Busy));
}
