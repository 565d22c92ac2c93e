using Swim.Core.Ownership;
using Swim.Core.Planning.Queue;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// All the nodes and worker groups that could take a planner's tasks, each as a <c>SlotOffer</c>. For each kind of task, it ranks the
/// suitable ones by locality, which gives the order in which work stealing asks them for slots.
/// </summary>
internal sealed class Offers
{
    private const int RememberedMax = 4_096;

    private readonly Dictionary<NodeId, Offer> _ofNodes = [];
    private readonly SortedList<NodeId, SortedList<long, Offer>> _ofWorkers = [];
    private readonly Dictionary<SlotWish, Candidates> _matches = [];
    private Placement _placement = null!;
    private long _turn;

    /// <summary>The latest worker catalog of each member.</summary>
    public PoolDirectory Directory { get; private set; } = PoolDirectory.Empty;

    public Distances Distances { get; } = new();

    /// <summary>A number that increases whenever the set of usable offers may have changed.</summary>
    public long Version { get; private set; }

    /// <summary>
    /// The nodes that have slots: this node first, and then by zone and region. Within each group, every planner starts at a different
    /// node, which spreads the load.
    /// </summary>
    public IEnumerable<Offer> Nodes => Nearest(_placement.Executors).Select(OfNode);

    /// <summary>Records a member's catalog of its workers.</summary>
    public void OnCatalog(NodeId node, WorkerCatalog catalog)
    {
        var before = UsableOn(node).ToList();
        Directory = Directory.With(node, catalog);
        Refresh(node);
        if (!before.SequenceEqual(UsableOn(node))) Renew();
    }

    public void OnRoundTrip(NodeId node, TimeSpan took)
    {
        if (Distances.Note(node, took)) _matches.Clear();
    }

    /// <summary>
    /// Applies a change of the members. An offer is kept until its node's epoch ends, because new counters wouldn't match the executor's.
    /// </summary>
    public void Follow(Placement placement)
    {
        (_placement, Directory) = (placement, Directory.Within(placement));
        foreach (var node in _ofWorkers.Keys.ToList()) Refresh(node);
        foreach (var node in placement.LeftMembers) Distances.Forget(node);
        foreach (var (node, offer) in _ofNodes)
        {
            if (placement.EpochOf(node) != offer.Source.Epoch) _ofNodes.Remove(node);
            offer.Slots = placement.CanRun(node) ? placement.SlotsOf(node) : 0;
        }

        Renew();
    }

    /// <summary>Returns the offer for a source of slots, or null if it no longer exists.</summary>
    public Offer? Find(SlotSource source)
    {
        var (node, _, group) = source;
        var offer = group == 0 ? _ofNodes.GetValueOrDefault(node) : _ofWorkers.GetValueOrDefault(node)?.GetValueOrDefault(group);
        return offer?.Source == source ? offer : null;
    }

    /// <summary>
    /// Ranks the offers that can run a task with this preference. The same object is returned until the ranking may have changed.
    /// </summary>
    public Candidates For(SlotWish wish)
    {
        if (_matches.TryGetValue(wish, out var known)) return known;
        if (_matches.Count >= RememberedMax) _matches.Clear();
        var liked = wish.Prefer.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var meeting = NewEnough([.. Meeting(wish.Need)], wish);
        var avoided = wish.Strategy == Strategy.Learned ? LearnedRouting.Avoided(meeting, wish.Need.Tool, _turn) : [];
        return _matches[wish] = new Candidates(
            from offer in meeting
            let node = offer.Source.Executor
            let distance = wish.Home is { } home ? _placement.Between(home, node) : Locality.Node
            where distance <= wish.Locality
            // Each preferred capability that an offer is missing outweighs any distance from the home node.
            let tier = (liked.Count(word => !Has(offer, word)) * ((int)Locality.Any + 1)) + (int)distance
            orderby tier, avoided.Contains(offer), _placement.Between(_placement.Self, node), Distances.StepOf(node)
            select (offer, tier));
    }

    /// <summary>
    /// Records that a task was placed with the <c>learned</c> strategy. Every few tasks, the ranking is discarded, so that it reflects the
    /// latest costs.
    /// </summary>
    public void Reorder(SlotWish wish, long turn)
    {
        _turn = turn;
        if (++For(wish).Uses >= LearnedRouting.TurnsOfOrder) _matches.Remove(wish);
    }

    /// <summary>
    /// Returns a task's home node: the first node of the best tier on the ring, starting at the given position. The preference must have no
    /// home yet. Returns <c>NodeId.None</c> if no node can run the task.
    /// </summary>
    public NodeId HomeOf(SlotWish wish, ulong place)
    {
        var best = For(wish).BestNodes;
        // A node that has just joined is not on the ring yet.
        return _placement.Map.Next(place, best.Contains) is var home && home != NodeId.None ? home : best.Min;
    }

    // If all workers are too old, one of them still gets the attempt. Its rejection blocks the run, and shows the user the cause.
    private static List<Offer> NewEnough(List<Offer> all, SlotWish wish) =>
        wish.Version > 1 && all.FindAll(offer => offer.Group?.VersionOf(wish.Need.Tool) >= wish.Version) is [_, ..] fit ? fit : all;

    private IEnumerable<Offer> Meeting(TaskNeed need) => need.IsForWorker
        ? Nearest(_ofWorkers.Keys.Where(node => _placement.LevelOf(node) >= need.Level))
            .SelectMany(UsableOn).Where(offer => offer.Group!.Meets(need))
        : Nodes.Where(offer => _placement.MayRun(offer.Source.Executor, need));

    private IEnumerable<NodeId> Nearest(IEnumerable<NodeId> ascending) =>
        ascending.OrderBy(node => (_placement.Between(_placement.Self, node), node < _placement.Self));

    private IEnumerable<Offer> UsableOn(NodeId node) =>
        _ofWorkers.GetValueOrDefault(node)?.Values.Where(static one => one.Slots > 0) ?? [];

    private bool Has(Offer offer, string capability) =>
        offer.Group?.Capabilities.Contains(capability) ?? _placement.Find(offer.Source.Executor)!.Meta.Has(capability);

    private Offer OfNode(NodeId node) => _ofNodes.GetValueOrDefault(node)
        ?? (_ofNodes[node] = new Offer(new SlotSource(node, _placement.EpochOf(node))) { Slots = _placement.SlotsOf(node) });

    private void Renew()
    {
        _matches.Clear();
        Version++;
    }

    private void Refresh(NodeId node)
    {
        if (Directory.Catalogs.TryGetValue(node, out var catalog)) _ofWorkers[node] = OffersOf(node, catalog);
        else _ofWorkers.Remove(node);
    }

    private SortedList<long, Offer> OffersOf(NodeId node, WorkerCatalog catalog)
    {
        var takesTasks = _placement.TakesTasks(node) && _placement.EpochOf(node) == catalog.Epoch;
        var offers = new SortedList<long, Offer>();
        foreach (var group in catalog.Groups.Where(static group => group.Number != 0))
        {
            var source = new SlotSource(node, catalog.Epoch, group.Number);
            var offer = offers[group.Number] = Find(source) ?? new Offer(source);
            (offer.Group, offer.Slots) = (group, takesTasks ? group.Slots : 0);
        }

        return offers;
    }
}
