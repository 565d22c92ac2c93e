using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Sagas;

/// <summary>
/// The effects that roll back together, and whose turn it is. Undos go backwards in time: if B was first claimed after A first
/// succeeded, the undo of A waits for that of B.
/// </summary>
internal sealed class Saga(ulong id)
{
    /// <summary>The ID of the saga that is the top-level workflow.</summary>
    public const ulong Whole = 0;

    private readonly SortedDictionary<ulong, Effect> _effects = [];
    private readonly SortedSet<(ulong Claim, ulong Key)> _holding = [];
    private readonly SortedSet<(ulong Success, ulong Key)> _owed = [];
    private readonly SortedSet<(ulong Success, ulong Key)> _unstarted = [];
    private Debts _counts;

    public ulong Id => id;

    /// <summary>Of an element.</summary>
    public SagaVerdict Verdict { get; set; }

    /// <summary>Of an element: why its rollback has begun; none while it has not.</summary>
    public StopCause Begun { get; set; }

    /// <summary>Of an element: the children in which it had effects.</summary>
    public SortedSet<WorkflowId> Children { get; } = [];

    public IEnumerable<Effect> Effects => _effects.Values;

    /// <summary>What it owes if it is due.</summary>
    public Debts Debts => _counts with { Busy = _owed.Count > 0 && HasTurn(_owed.Max.Success) ? 1 : 0 };

    /// <summary>An effect whose turn it is, and for which no undo is started; null for none.</summary>
    public Effect? Next => _unstarted.Count > 0 && HasTurn(_unstarted.Max.Success) ? _effects[_unstarted.Max.Key] : null;

    /// <summary>The undos that were started for what is owed.</summary>
    public IEnumerable<WorkflowId> Started =>
        _owed.Count == _unstarted.Count ? [] : _owed.SelectMany(owed => _effects[owed.Key].Started);

    public Effect? Find(ulong key) => _effects.GetValueOrDefault(key);

    /// <summary>Takes the place of what was known of that effect.</summary>
    public void Put(Effect effect)
    {
        var key = effect.Id.Key;
        if (_effects.Remove(key, out var old))
        {
            _holding.Remove((old.FirstClaim, key));
            _owed.Remove((old.FirstSuccess, key));
            _unstarted.Remove((old.FirstSuccess, key));
            _counts -= Debts.Of(old.Standing);
        }

        _effects[key] = effect;
        _counts += Debts.Of(effect.Standing);
        Children.UnionWith(effect.Attempts.Select(static attempt => attempt.SagaChild).Where(static child => child != default));
        if (effect.HoldsBack) _holding.Add((effect.FirstClaim, key));
        if (effect.Standing != EffectStanding.Owed) return;
        _owed.Add((effect.FirstSuccess, key));
        if (!effect.Started.Any()) _unstarted.Add((effect.FirstSuccess, key));
    }

    private bool HasTurn(ulong success) => _holding.Count == 0 || success >= _holding.Max.Claim;
}

/// <summary>Effects by where they stand, and how many sagas have an undo that can run.</summary>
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
