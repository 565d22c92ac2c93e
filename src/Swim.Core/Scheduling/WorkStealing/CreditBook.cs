using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>The slots that executors promised this planner: a claim is written only against one in hand.</summary>
internal sealed class CreditBook(ReplicaCall call, Offers offers, Demands demands)
{
    private readonly HashSet<Offer> _inHand = [];
    private readonly Queue<ulong> _favoured = [];
    private long _turns;

    public ToolTimes Times { get; } = new();

    /// <summary>True when a slot is in hand that the next task of the line should take.</summary>
    public bool HasFor(SlotQueue.Line line) => _inHand.Count > 0 && demands.SearchOf(line) is var search
        && BestTier(search.Candidates, line.First.Order.Priority) is { } tier && search.Allows(call.Now, tier);

    /// <summary>The fairness key for which the next of the credits that just came was granted, if any.</summary>
    public ulong? TakeFavoured() => _favoured.TryDequeue(out var key) ? key : null;

    /// <summary>Whose slot a task gets, of those in hand. There must be one.</summary>
    public SlotSource Choose(ulong taskHash, SlotWish wish, Priority priority, (NodeId Executor, long Group)? preferred = null)
    {
        var candidates = offers.For(wish);
        var tier = BestTier(candidates, priority);
        var best = new List<Offer>(_inHand.Count);
        Offer? chosen = null;
        foreach (var offer in _inHand)
        {
            if (!offer.Account.MaySpendOn(priority) || candidates.TierOf(offer) != tier) continue;
            best.Add(offer);
            if ((offer.Source.Executor, offer.Source.Group) == preferred) chosen = offer;
        }

        chosen ??= OwnForBrief(best, wish) ?? ByStrategy(best, taskHash, wish);
        chosen.LastTurn = ++_turns;
        if (wish.Strategy == Strategy.Learned) offers.Reorder(wish, _turns);
        return chosen.Source;
    }

    /// <summary>Uses a slot; gives the count of used ones, this one included, or 0 when there is none.</summary>
    public long TryUse(SlotSource slot) => Touch(slot)?.TryUse() ?? 0;

    /// <summary>Sets a slot aside, to be used or let go later; false when there is none.</summary>
    public bool TryHold(SlotSource slot)
    {
        if (Touch(slot) is not { Available: > 0 } account) return false;
        account.Held++;
        return true;
    }

    /// <summary>Uses a slot that was set aside; as <see cref="TryUse"/>.</summary>
    public long UseHeld(SlotSource slot)
    {
        Unhold(slot);
        return TryUse(slot);
    }

    /// <summary>A slot that was set aside is free again; nothing where its account has ended.</summary>
    public void Unhold(SlotSource slot)
    {
        if (Touch(slot) is { } account) account.Held = Math.Max(0, account.Held - 1);
    }

    /// <summary>An executor promises slots, or asks for some back.</summary>
    public void OnGrant(NodeId executor, CreditGrant grant)
    {
        if (grant.PlannerEpoch != call.Placement.Epoch) return;
        Touch(new SlotSource(executor, grant.ExecutorEpoch, grant.Group))?.OnGrant(call.Now, grant);
        _favoured.Clear();
        foreach (var key in grant.Keys) _favoured.Enqueue(key);
    }

    /// <summary>Forgets the credits of offers that are no more.</summary>
    public void Tend() => _inHand.RemoveWhere(offer => offers.Find(offer.Source) != offer);

    private Offer? OwnForBrief(List<Offer> equals, SlotWish wish) =>
        wish is { Strategy: Strategy.Ring, Home: null } && Times.IsBrief(wish.Need.Tool)
            ? equals.Find(offer => offer.Source.Executor == call.Self && offer.Group is { IsInProcess: true })
            : null;

    private Offer ByStrategy(List<Offer> equals, ulong taskHash, SlotWish wish)
    {
        IEnumerable<Offer> best = wish.Strategy == Strategy.Learned ? LearnedRouting.Choice([.. equals], wish.Need.Tool, _turns) : equals;
        return wish.Strategy == Strategy.Weighted ? Strategies.BySlots(equals, taskHash)
            : best.MaxBy(offer => Strategies.ScoreOf(wish.Strategy, offer, taskHash, call.Placement))!;
    }

    private int? BestTier(Candidates candidates, Priority priority)
    {
        int? best = null;
        foreach (var offer in _inHand)
        {
            if (offer.Account.Available <= 0) _inHand.Remove(offer);
            else if (offer.Account.MaySpendOn(priority) && candidates.TierOf(offer) is { } tier) best = Math.Min(tier, best ?? tier);
        }

        return best;
    }

    // The account is about to change.
    private CreditAccount? Touch(SlotSource slot)
    {
        if (offers.Find(slot) is not { } offer) return null;
        _inHand.Add(offer);
        demands.Touch(offer);
        return offer.Account;
    }
}
