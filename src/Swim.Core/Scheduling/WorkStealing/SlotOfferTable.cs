using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// All the nodes and worker groups that could take a planner's tasks, each as a <c>SlotOffer</c>. For each kind of task, it ranks the
/// suitable ones by locality, which gives the order in which work stealing asks them for slots.
/// </summary>
internal sealed class SlotOfferTable
{
    private const int CachedRankingsMax = 4_096;

    private readonly Dictionary<NodeId, SlotOffer> _nodeOffers = [];
    private readonly SortedList<NodeId, SortedList<long, SlotOffer>> _workerOffers = [];
    private readonly Dictionary<SlotPreference, LocalityRanking> _rankings = [];
    private PlacementView _placement = null!;

    // The number of tasks that the planner had placed at the last `learned` placement. It is unrelated to `_placement`, the member view.
    private long _placementCount;

    /// <summary>The latest worker catalog of each member.</summary>
    public PoolDirectory Directory { get; private set; } = PoolDirectory.Empty;

    public RoundTripTable RoundTrips { get; } = new();

    /// <summary>A number that increases whenever the set of usable offers may have changed.</summary>
    public long Version { get; private set; }

    /// <summary>
    /// The nodes that have slots: this node first, and then by zone and region. Within each group, every planner starts at a different
    /// node, which spreads the load.
    /// </summary>
    public IEnumerable<SlotOffer> Nodes => Nearest(_placement.Executors).Select(OfferOfNode);

    /// <summary>Records a member's catalog of its workers.</summary>
    public void OnCatalog(NodeId node, WorkerCatalog catalog)
    {
        var before = UsableOn(node).ToList();
        Directory = Directory.With(node, catalog);
        RefreshWorkerOffers(node);
        if (!before.SequenceEqual(UsableOn(node))) InvalidateRankings();
    }

    public void OnRoundTrip(NodeId node, TimeSpan roundTrip)
    {
        if (RoundTrips.Record(node, roundTrip)) _rankings.Clear();
    }

    /// <summary>
    /// Applies a change of the members. An offer is kept until its node's epoch ends, because new counters wouldn't match the executor's.
    /// </summary>
    public void OnPlacementChanged(PlacementView placement)
    {
        (_placement, Directory) = (placement, Directory.WithoutDepartedMembers(placement));
        foreach (var node in _workerOffers.Keys.ToList()) RefreshWorkerOffers(node);
        foreach (var node in placement.LeftMembers) RoundTrips.Remove(node);
        foreach (var (node, offer) in _nodeOffers)
        {
            if (placement.EpochOf(node) != offer.Source.Epoch) _nodeOffers.Remove(node);
            offer.Slots = placement.CanRun(node) ? placement.SlotsOf(node) : 0;
        }

        InvalidateRankings();
    }

    /// <summary>Returns the offer for a source of slots, or null if it no longer exists.</summary>
    public SlotOffer? Find(SlotSource source)
    {
        var (node, _, group) = source;
        var offer = group == 0 ? _nodeOffers.GetValueOrDefault(node) : _workerOffers.GetValueOrDefault(node)?.GetValueOrDefault(group);
        return offer?.Source == source ? offer : null;
    }

    /// <summary>
    /// Ranks the offers that can run a task with this preference. The same object is returned until the ranking may have changed.
    /// </summary>
    public LocalityRanking RankingFor(SlotPreference preference)
    {
        if (_rankings.TryGetValue(preference, out var cached)) return cached;
        if (_rankings.Count >= CachedRankingsMax) _rankings.Clear();
        var preferred = preference.Prefer.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var capable = WithRequiredVersion([.. CapableOf(preference.Need)], preference);
        var avoided = preference.Strategy == Strategy.Learned ? LearnedRouting.Avoided(capable, preference.Need.Tool, _placementCount) : [];
        return _rankings[preference] = new LocalityRanking(
            from offer in capable
            let node = offer.Source.Executor
            let distance = preference.Home is { } home ? _placement.Between(home, node) : Locality.Node
            where distance <= preference.Locality
            // Each preferred capability that an offer is missing outweighs any distance from the home node.
            let tier = (preferred.Count(capability => !HasCapability(offer, capability)) * ((int)Locality.Any + 1)) + (int)distance
            orderby tier, avoided.Contains(offer), _placement.Between(_placement.Self, node), RoundTrips.DistanceClassOf(node)
            select (offer, tier));
    }

    /// <summary>
    /// Records that a task was placed with the <c>learned</c> strategy. Every few tasks, the ranking is discarded, so that it reflects the
    /// latest costs.
    /// </summary>
    public void OnLearnedPlacement(SlotPreference preference, long placementCount)
    {
        _placementCount = placementCount;
        if (++RankingFor(preference).UseCount >= LearnedRouting.PlacementsPerRanking) _rankings.Remove(preference);
    }

    /// <summary>
    /// Returns a task's home node: the first node of the best tier on the ring, starting at the given position. The preference must have no
    /// home yet. Returns <c>NodeId.None</c> if no node can run the task.
    /// </summary>
    public NodeId HomeOf(SlotPreference preference, ulong affinity)
    {
        var best = RankingFor(preference).BestNodes;
        // A node that has just joined is not on the ring yet.
        return _placement.Map.Next(affinity, best.Contains) is var home && home != NodeId.None ? home : best.Min;
    }

    // If all workers are too old, one of them still gets the attempt. Its rejection blocks the run, and shows the user the cause.
    private static List<SlotOffer> WithRequiredVersion(List<SlotOffer> all, SlotPreference preference) =>
        preference.Version > 1
            && all.FindAll(offer => offer.Group?.VersionOf(preference.Need.Tool) >= preference.Version) is [_, ..] compatible
                ? compatible
                : all;

    private IEnumerable<SlotOffer> CapableOf(TaskNeed need) => need.IsForWorker
        ? Nearest(_workerOffers.Keys).SelectMany(UsableOn).Where(offer => offer.Group!.Meets(need))
        : Nodes.Where(offer => _placement.MayRun(offer.Source.Executor, need));

    private IEnumerable<NodeId> Nearest(IEnumerable<NodeId> ascending) =>
        ascending.OrderBy(node => (_placement.Between(_placement.Self, node), node < _placement.Self));

    private IEnumerable<SlotOffer> UsableOn(NodeId node) =>
        _workerOffers.GetValueOrDefault(node)?.Values.Where(static offer => offer.Slots > 0) ?? [];

    private bool HasCapability(SlotOffer offer, string capability) =>
        offer.Group?.Capabilities.Contains(capability) ?? _placement.Find(offer.Source.Executor)!.Meta.Has(capability);

    private SlotOffer OfferOfNode(NodeId node) => _nodeOffers.GetValueOrDefault(node)
        ?? (_nodeOffers[node] = new SlotOffer(new SlotSource(node, _placement.EpochOf(node))) { Slots = _placement.SlotsOf(node) });

    private void InvalidateRankings()
    {
        _rankings.Clear();
        Version++;
    }

    private void RefreshWorkerOffers(NodeId node)
    {
        if (Directory.Catalogs.TryGetValue(node, out var catalog)) _workerOffers[node] = OffersOf(node, catalog);
        else _workerOffers.Remove(node);
    }

    private SortedList<long, SlotOffer> OffersOf(NodeId node, WorkerCatalog catalog)
    {
        var takesTasks = _placement.TakesTasks(node) && _placement.EpochOf(node) == catalog.Epoch;
        var offers = new SortedList<long, SlotOffer>();
        foreach (var group in catalog.Groups.Where(static group => group.Number != 0))
        {
            var source = new SlotSource(node, catalog.Epoch, group.Number);
            var offer = offers[group.Number] = Find(source) ?? new SlotOffer(source);
            (offer.Group, offer.Slots) = (group, takesTasks ? group.Slots : 0);
        }

        return offers;
    }
}
