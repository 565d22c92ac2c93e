using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides which executors may steal the tasks of one line of the ready queue, which holds the tasks that can use the same slots. Executors
/// take tasks by granting credits (promises of free slots). The search starts with the best tier of equally ranked candidates, and widens
/// to more distant ones only while more tasks are waiting than those can take. Tasks therefore stay local under light load, and spread
/// across the cluster under heavy load.
/// </summary>
/// <remarks>
/// Sending a short handler to another node costs more than running it. So if the line has a <paramref name="localOffer"/>, the search
/// includes only that one until a task has waited for <see cref="LocalWaitMs"/>.
/// </remarks>
internal sealed class LocalitySearch(SlotQueue.Line line, LocalityRanking candidates, RoundTripTable roundTrips, SlotOffer? localOffer)
{
    private const int LocalWaitMs = 25;

    /// <summary>The number of candidates that are asked first, if that many are in the best tier.</summary>
    public const int InitialCount = 5;

    // In each further tier, two candidates are asked first, then six times as many, and so on. Asking one needlessly costs a credit's round
    // trip.
    private const int InitialCountPerTier = 2;
    private const int WideningFactor = 6;

    // The first `_askedCount` candidates are being asked, and the last tier among them begins at the index `_tierStart`.
    private int _tierStart;
    private int _askedCount;

    // The first task of the line, and when it became the first. This bounds the local wait if its timestamp is ahead of this node's clock.
    private (long Number, long SinceTicks)? _head;

    public LocalityRanking Candidates => candidates;

    public IEnumerable<SlotOffer> Asked => candidates.All.Take(_askedCount).Select(static candidate => candidate.Offer);

    /// <summary>True once all candidates are being asked.</summary>
    public bool IncludesAll => _askedCount == candidates.All.Length;

    /// <summary>Widens the search as far as the backlog requires, and returns the candidates that were added.</summary>
    public ReadOnlySpan<(SlotOffer Offer, int Tier)> Widen(Now now)
    {
        var (all, before) = (candidates.All, _askedCount);
        if (OnlyOffer(now) is not null) return all.AsSpan(before..(_askedCount = 1));
        if (_askedCount == 1) localOffer?.HasKeptShortTaskWaiting = true;
        while (!IncludesAll && BacklogExceeds(now, _askedCount, int.MaxValue))
        {
            if (all[_askedCount].Tier != all[_tierStart].Tier) _tierStart = _askedCount;
            var end = _askedCount == 0
                ? InitialCount
                : _tierStart + Math.Max(InitialCountPerTier, (_askedCount - _tierStart) * WideningFactor);
            while (_askedCount < end && !IncludesAll && all[_askedCount].Tier == all[_tierStart].Tier) _askedCount++;
        }

        return all.AsSpan(before.._askedCount);
    }

    /// <summary>Returns true if none of the asked candidates has a free slot, or may still report one.</summary>
    public bool ExpectsNoCredits(Now now) => Asked.All(offer => ExpectedOf(now, offer) == 0);

    /// <summary>Returns true if a credit of this tier may be spent, because the better tiers can't take all waiting tasks.</summary>
    public bool AllowsTier(Now now, int tier) =>
        OnlyOffer(now)?.Account.Available is null or > 0 && BacklogExceeds(now, candidates.All.Length, tier)
        && (line.Key.Strategy == Strategy.Ring || HasChoice(now));

    // Returns the offer in this process while the line may use no other, or else null. Once widened, a search stays so.
    private SlotOffer? OnlyOffer(Now now)
    {
        if (localOffer is null || _askedCount > 1 || line.First.Order is not { Priority: not Priority.Critical } first) return null;
        if (localOffer is { HasKeptShortTaskWaiting: true, Account.Available: <= 0 }) return null;

        // With several priorities or fairness keys, the first task needn't be the oldest, so a new one doesn't restart the wait.
        if (_head is null || (_head.Value.Number != first.Number && line.OnlyLane is not null)) _head = (first.Number, now.Ticks);
        var waitedMs = Math.Max(now.WallMs - first.SinceMs, now.Since(_head.Value.SinceTicks).TotalMilliseconds);
        return waitedMs < LocalWaitMs ? localOffer : null;
    }

    // Strategies other than `Ring` compare candidates. So they wait until each of the first few has granted a credit or has none, unless
    // all of those are needed anyway.
    private bool HasChoice(Now now) =>
        _askedCount > 0 && (Asked.Take(InitialCount).All(offer => HasReplied(now, offer))
            || BacklogExceeds(now, Math.Min(InitialCount, _askedCount), int.MaxValue));

    private bool HasReplied(Now now, SlotOffer offer) =>
        !offer.Account.AwaitsReply(now, roundTrips.To(offer.Source.Executor))
            && (offer.Account.Available > 0 || ExpectedOf(now, offer) == 0);

    private int ExpectedOf(Now now, SlotOffer offer) =>
        offer.Account.ExpectedCredits(now, offer.Slots, roundTrips.To(offer.Source.Executor));

    // Returns true if more tasks are waiting than the first `count` candidates can be expected to take. Only tiers better than `belowTier`
    // count.
    private bool BacklogExceeds(Now now, int count, int belowTier)
    {
        var remaining = (long)line.Count;
        foreach (var (offer, tier) in candidates.All.AsSpan(0, count))
        {
            if (tier >= belowTier || remaining <= 0) break;
            remaining -= ExpectedOf(now, offer);
        }

        return remaining > 0;
    }
}
