using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The planner's side of locality-aware work stealing. Idle nodes offer credits (promises of free slots) to planners that have a backlog,
/// and a task gets its node only when a credit is spent on it. This class holds the credits that the planner has received, and chooses the
/// best one for each task. Design: docs/internals/execution.md.
/// </summary>
/// <remarks>
/// In classic work stealing, an idle node polls others for tasks. It would rarely find the one planner with a queue, so here the planner
/// advertises its backlog, and idle nodes respond:
/// <list type="number">
/// <item>Tasks that can use the same slots wait in one line of the <c>ReadyQueue</c>. <c>SlotOfferTable.RankingFor</c> ranks the nodes or
/// worker groups that can serve the line by locality.</item>
/// <item><c>LocalitySearch.Widen</c> selects the best few candidates, and <c>BacklogAdvertiser.Flush</c> sends each of them a
/// <c>CreditDemand</c>.</item>
/// <item>An executor with free slots grants them to the planners whose tasks come first (<c>SlotLedger.Grant</c>). Its <c>CreditGrant</c>
/// arrives in <c>OnGrant</c>.</item>
/// <item>While more tasks are waiting than those candidates can take, the search widens to more distant ones.</item>
/// <item><c>HasCreditFor</c> lets the line's first task leave the queue. <c>Choose</c> picks a credit of the best tier, and <c>TryUse</c>
/// spends it on the dispatch. A task that runs away from its home node counts as stolen.</item>
/// <item><c>CreditAccount.Reconcile</c> gives back unneeded credits, except for a small reserve that lets the next task start at once. An
/// executor recalls that reserve when another planner has waiting tasks.</item>
/// <item>If no candidate has a free slot, <c>PreemptionRequester</c> asks one executor to stop an attempt with a lower priority.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>A waiting task isn't bound to any node, so stealing never has to move one.</item>
/// <item>A planner never spends more credits than it was granted, and an executor grants only slots that are free.</item>
/// <item>A credit of a worse tier is spent only if the better tiers can't be expected to take all waiting tasks.</item>
/// <item>Credits are only in memory, and end with the epoch of either node. An executor that has no slot for a dispatch hands it back, so a
/// stale credit only costs time.</item>
/// </list>
/// </remarks>
internal sealed class WorkStealingScheduler(TurnContext turn, SlotOfferTable offers, BacklogAdvertiser advertiser)
{
    // The offers that may have available credits. An offer without any is removed lazily, in BestTier.
    private readonly HashSet<SlotOffer> _offersWithCredits = [];
    private readonly Queue<ulong> _favoredKeys = [];
    private long _placementCount;

    public ToolDurationTracker Durations => advertiser.Durations;

    /// <summary>Returns true if there is a credit that the line's next task should use now, instead of waiting for a better one.</summary>
    public bool HasCreditFor(SlotQueue.Line line) => _offersWithCredits.Count > 0 && advertiser.SearchOf(line) is var search
        && BestTier(search.Candidates, line.First.Order.Priority) is { } tier && search.AllowsTier(turn.Now, tier);

    /// <summary>Returns the next fairness key for which the latest credits were granted, or null if there is none.</summary>
    public ulong? TakeFavoredKey() => _favoredKeys.TryDequeue(out var key) ? key : null;

    /// <summary>Chooses the slot for a task among the available credits of the best tier. At least one such credit must exist.</summary>
    public SlotSource Choose(ulong taskHash, SlotPreference preference, Priority priority, (NodeId Executor, long Group)? preferred = null)
    {
        var candidates = offers.RankingFor(preference);
        var tier = BestTier(candidates, priority);
        var best = new List<SlotOffer>(_offersWithCredits.Count);
        SlotOffer? chosen = null;
        foreach (var offer in _offersWithCredits)
        {
            if (!offer.Account.MaySpendOn(priority) || candidates.TierOf(offer) != tier) continue;
            best.Add(offer);
            if ((offer.Source.Executor, offer.Source.Group) == preferred) chosen = offer;
        }

        chosen ??= ChooseLocalForShortTask(best, preference) ?? ChooseByStrategy(best, taskHash, preference);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                chosen.Account.Available > 0 && candidates.TierOf(chosen) is not null,
                "a task gets only a promised slot that can run it");
        }

        chosen.LastPlacement = ++_placementCount;
        if (preference.Strategy == Strategy.Learned) offers.OnLearnedPlacement(preference, _placementCount);
        return chosen.Source;
    }

    /// <summary>Spends a credit. Returns the new total of used credits, or 0 if none is available.</summary>
    public long TryUse(SlotSource slot) => AccountForUpdate(slot)?.TryUse() ?? 0;

    /// <summary>Reserves a credit for a dispatch that must wait. Returns false if none is available.</summary>
    public bool TryReserve(SlotSource slot)
    {
        if (AccountForUpdate(slot) is not { Available: > 0 } account) return false;
        account.Reserved++;
        return true;
    }

    /// <summary>Spends a reserved credit, and returns the same as <see cref="TryUse"/>.</summary>
    public long UseReserved(SlotSource slot)
    {
        Unreserve(slot);
        return TryUse(slot);
    }

    /// <summary>Makes a reserved credit available again. Does nothing if the offer no longer exists.</summary>
    public void Unreserve(SlotSource slot)
    {
        if (AccountForUpdate(slot) is { } account) account.Reserved = Math.Max(0, account.Reserved - 1);
    }

    /// <summary>Records an executor's grant or recall of credits.</summary>
    public void OnGrant(NodeId executor, CreditGrant grant)
    {
        if (grant.PlannerEpoch != turn.Placement.Epoch) return;
        AccountForUpdate(new SlotSource(executor, grant.ExecutorEpoch, grant.Group))?.OnGrant(turn.Now, grant);
        _favoredKeys.Clear();
        foreach (var key in grant.Keys) _favoredKeys.Enqueue(key);
    }

    /// <summary>Discards the credits of offers that no longer exist.</summary>
    public void OnTick() => _offersWithCredits.RemoveWhere(offer => offers.Find(offer.Source) != offer);

    // Sending a short handler to another node would cost more than running it, so it prefers the planner's own process.
    private SlotOffer? ChooseLocalForShortTask(List<SlotOffer> bestOffers, SlotPreference preference)
    {
        var local = bestOffers.Find(offer => advertiser.ShouldStayIn(offer, preference));
        local?.HasKeptShortTaskWaiting = false;
        return local;
    }

    private SlotOffer ChooseByStrategy(List<SlotOffer> bestOffers, ulong taskHash, SlotPreference preference)
    {
        IEnumerable<SlotOffer> best = preference.Strategy == Strategy.Learned
            ? LearnedRouting.ChoicesAmong([.. bestOffers], preference.Need.Tool, _placementCount)
            : bestOffers;
        return preference.Strategy == Strategy.Weighted ? PlacementStrategies.ChooseWeighted(bestOffers, taskHash)
            : best.MaxBy(offer => PlacementStrategies.ScoreOf(preference.Strategy, offer, taskHash, turn.Placement))!;
    }

    private int? BestTier(LocalityRanking candidates, Priority priority)
    {
        int? best = null;
        foreach (var offer in _offersWithCredits)
        {
            if (offer.Account.Available <= 0) _offersWithCredits.Remove(offer);
            else if (offer.Account.MaySpendOn(priority) && candidates.TierOf(offer) is { } tier) best = Math.Min(tier, best ?? tier);
        }

        return best;
    }

    // The caller is about to change the account, so the offer is marked for the next update to its executor.
    private CreditAccount? AccountForUpdate(SlotSource slot)
    {
        if (offers.Find(slot) is not { } offer) return null;
        _offersWithCredits.Add(offer);
        advertiser.MarkChanged(offer);
        return offer.Account;
    }
}
