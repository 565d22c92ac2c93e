using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>Orders equally good slots.</summary>
internal static class Strategies
{
    /// <summary>The highest wins; a hash decides between equals.</summary>
    public static (long, ulong) ScoreOf(Strategy strategy, Offer offer, ulong taskHash, Placement placement)
    {
        var (node, _, group) = offer.Source;
        // Rendezvous hashing (Thaler, Ravishankar 1998): one hash for each unit of weight.
        var (hash, units) = (0UL, strategy == Strategy.Ring && group == 0 ? placement.WeightOf(node) : 1);
        for (var unit = 0; unit < units; unit++) hash = Math.Max(hash, StableHash.Of(node.Value, taskHash, (ulong)(group + unit)));
        return strategy switch
        {
            Strategy.LeastBusy or Strategy.Learned => (((long)offer.Account.Free << 20) / offer.Slots, hash),
            Strategy.RoundRobin => (-offer.LastTurn, hash),
            _ => (0, hash),
        };
    }

    /// <summary>One of them, in proportion to their slots.</summary>
    public static Offer BySlots(IReadOnlyList<Offer> offers, ulong taskHash)
    {
        var left = (long)(taskHash % (ulong)offers.Sum(static offer => (long)offer.Slots));
        return offers.First(offer => (left -= offer.Slots) < 0);
    }
}
