using Swim.Core.Primitives;

namespace Swim.Core.Planning.Credits;

/// <summary>Where tasks with one wish may run, the best first. Those of one tier are equally good for the task.</summary>
internal sealed class Candidates(IEnumerable<(Offer Offer, int Tier)> ordered)
{
    private Dictionary<Offer, int>? _tiers;

    public (Offer Offer, int Tier)[] All { get; } = [.. ordered];

    /// <summary>How many tasks have chosen among them by what was learned.</summary>
    public int Uses { get; set; }

    /// <summary>The nodes of the first tier.</summary>
    public SortedSet<NodeId> BestNodes =>
        field ??= [.. All.TakeWhile(one => one.Tier == All[0].Tier).Select(static one => one.Offer.Source.Executor)];

    /// <summary>Null for one that is no candidate.</summary>
    public int? TierOf(Offer offer) => (_tiers ??= All.ToDictionary()).TryGetValue(offer, out var tier) ? tier : null;
}
