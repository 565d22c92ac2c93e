using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Implements the placement strategies, which choose among equally well located offers (nodes or worker groups) that have promised a free
/// slot. <c>WorkStealingScheduler</c> applies the strategy that a task's <c>placement</c> names.
/// </summary>
internal static class PlacementStrategies
{
    /// <summary>Returns an offer's score for a task. The highest score wins, and the hash breaks ties.</summary>
    public static (long, ulong) ScoreOf(Strategy strategy, SlotOffer offer, ulong taskHash, PlacementView placement)
    {
        var (node, _, group) = offer.Source;
        // Rendezvous hashing (Thaler, Ravishankar 1998): one hash for each unit of weight. Group 0 is the node's own slots.
        var (hash, units) = (0UL, strategy == Strategy.Ring && group == 0 ? placement.WeightOf(node) : 1);
        for (var unit = 0; unit < units; unit++) hash = Math.Max(hash, StableHash.Of(node.Value, taskHash, (ulong)(group + unit)));
        return strategy switch
        {
            Strategy.LeastBusy or Strategy.Learned => (((long)offer.Account.Free << 20) / offer.Slots, hash),
            Strategy.RoundRobin => (-offer.LastPlacement, hash),
            _ => (0, hash),
        };
    }

    /// <summary>Chooses an offer with a probability that is proportional to its number of slots.</summary>
    public static SlotOffer ChooseWeighted(IReadOnlyList<SlotOffer> offers, ulong taskHash)
    {
        var remaining = (long)(taskHash % (ulong)offers.Sum(static offer => (long)offer.Slots));
        return offers.First(offer => (remaining -= offer.Slots) < 0);
    }
}
