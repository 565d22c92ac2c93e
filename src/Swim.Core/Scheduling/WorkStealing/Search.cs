using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// The search for the slots of one line. It asks the best candidates first, and more only for the tasks that those will not take.
/// </summary>
internal sealed class Search(SlotQueue.Line line, Candidates candidates, Distances distances)
{
    /// <summary>So many are asked first, where they are equally good.</summary>
    public const int First = 5;

    // Of each tier two are asked, then six times as many, and so on. Each that is asked in vain sends a credit to and fro.
    private const int OfTierFirst = 2;
    private const int WidenBy = 6;
    private int _tierFrom;
    private int _asked;

    public Candidates Candidates => candidates;

    public IEnumerable<Offer> Asked => candidates.All.Take(_asked).Select(static one => one.Offer);

    /// <summary>True once all candidates are asked.</summary>
    public bool IsWide => _asked == candidates.All.Length;

    /// <summary>Gives those that are asked from now on.</summary>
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

    /// <summary>True when none of those that are asked has a free slot, or may still say so.</summary>
    public bool ExpectsNothing(Now now) => Asked.All(offer => ExpectedOf(now, offer) == 0);

    /// <summary>True when a credit of that tier may be spent: the better ones have no room for all that wait.</summary>
    public bool Allows(Now now, int tier) =>
        Exceeds(now, candidates.All.Length, tier) && (line.Key.Strategy == Strategy.Ring || HasChoice(now));

    // The other strategies compare: they wait until the first few have each given a credit, or have none, or are all needed.
    private bool HasChoice(Now now) =>
        _asked > 0 && (Asked.Take(First).All(offer => HasAnswered(now, offer)) || Exceeds(now, Math.Min(First, _asked), int.MaxValue));

    private bool HasAnswered(Now now, Offer offer) =>
        !offer.Account.IsAwaited(now, distances.To(offer.Source.Executor)) && (offer.Account.Available > 0 || ExpectedOf(now, offer) == 0);

    private int ExpectedOf(Now now, Offer offer) => offer.Account.Expected(now, offer.Slots, distances.To(offer.Source.Executor));

    // True when more tasks wait than the first so many candidates may still take.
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
