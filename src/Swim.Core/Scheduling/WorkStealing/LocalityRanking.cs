using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Ranks the nodes or worker groups that can run the tasks of one <c>SlotPreference</c>, best first. This is the locality-aware part of
/// work stealing. Candidates are grouped into tiers by preferred capabilities, and then by distance from the task's home node. Candidates
/// of one tier are equally good for the task, and those nearer to the planner are listed first.
/// </summary>
internal sealed class LocalityRanking(IEnumerable<(SlotOffer Offer, int Tier)> ordered)
{
    private Dictionary<SlotOffer, int>? _tierByOffer;

    public (SlotOffer Offer, int Tier)[] All { get; } = [.. ordered];

    /// <summary>
    /// How many tasks have been placed from this ranking with the <c>learned</c> strategy. The ranking is rebuilt after a few.
    /// </summary>
    public int UseCount { get; set; }

    /// <summary>The nodes of the best tier.</summary>
    public SortedSet<NodeId> BestNodes =>
        field ??= [.. All.TakeWhile(candidate => candidate.Tier == All[0].Tier)
            .Select(static candidate => candidate.Offer.Source.Executor)];

    /// <summary>Returns an offer's tier, where lower is better, or null if the offer isn't a candidate.</summary>
    public int? TierOf(SlotOffer offer) => (_tierByOffer ??= All.ToDictionary()).TryGetValue(offer, out var tier) ? tier : null;
}
