using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// Decides which executors may steal the tasks of one line of the ready queue. The search starts with the best-ranked candidates, and
/// widens to more distant ones only while more tasks are waiting than those can take. Tasks therefore stay local under light load, and
/// spread across the cluster under heavy load.
/// </summary>
internal sealed class Search(SlotQueue.Line line, Candidates candidates, Distances distances)
{
    /// <summary>The number of candidates that are asked first, if that many are in the best tier.</summary>
    public const int First = 5;

    // In each further tier, two candidates are asked first, then six times as many, and so on. Asking one needlessly costs a credit's round
    // trip.
    private const int OfTierFirst = 2;
    private const int WidenBy = 6;
    private int _tierFrom;
    private int _asked;

    public Candidates Candidates => candidates;

    public IEnumerable<Offer> Asked => candidates.All.Take(_asked).Select(static one => one.Offer);

    /// <summary>True once all candidates are being asked.</summary>
    public bool IsWide => _asked == candidates.All.Length;

    /// <summary>Widens the search as far as the backlog requires, and returns the candidates that were added.</summary>
    public ReadOnlySpan<(Offer Offer, int Tier)> Widen(Now now)
    {
        var (all, before) = (candidates.All, _asked);
        while (!IsWide && Exceeds(now, _asked, int.MaxValue))
        {
            if (all[_asked].Tier != all[_tierFrom].Tier) _tierFrom = _asked;
            var end = _asked == 0 ? First : _tierFrom + Math.Max(OfTierFirst, (_asked - _tierFrom) * WidenBy);
            while (_asked < end && !IsWide && all[_asked].Tier == all[_tierFrom].Tier) _asked++;
        }

        return all.AsSpan(before.._asked);
    }

    /// <summary>Returns true if none of the asked candidates has a free slot, or may still report one.</summary>
    public bool ExpectsNothing(Now now) => Asked.All(offer => ExpectedOf(now, offer) == 0);

    /// <summary>Returns true if a credit of this tier may be spent, because the better tiers can't take all waiting tasks.</summary>
    public bool Allows(Now now, int tier) =>
        Exceeds(now, candidates.All.Length, tier) && (line.Key.Strategy == Strategy.Ring || HasChoice(now));

    // The other strategies compare candidates. So they wait until each of the first few has granted a credit or has none, unless all of
    // those are needed anyway.
    private bool HasChoice(Now now) =>
        _asked > 0 && (Asked.Take(First).All(offer => HasAnswered(now, offer)) || Exceeds(now, Math.Min(First, _asked), int.MaxValue));

    private bool HasAnswered(Now now, Offer offer) =>
        !offer.Account.IsAwaited(now, distances.To(offer.Source.Executor)) && (offer.Account.Available > 0 || ExpectedOf(now, offer) == 0);

    private int ExpectedOf(Now now, Offer offer) => offer.Account.Expected(now, offer.Slots, distances.To(offer.Source.Executor));

    // Returns true if more tasks are waiting than the first `count` candidates can be expected to take. Only tiers better than `belowTier`
    // count.
    private bool Exceeds(Now now, int count, int belowTier)
    {
        var left = (long)line.Count;
        foreach (var (offer, tier) in candidates.All.AsSpan(0, count))
        {
            if (tier >= belowTier || left <= 0) break;
            left -= ExpectedOf(now, offer);
        }

        return left > 0;
    }
}
