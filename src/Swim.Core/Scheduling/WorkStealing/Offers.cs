using Swim.Core.Ownership;
using Swim.Core.Planning.Queue;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>The nodes and groups of workers that a planner knows, and which of them suit a wish.</summary>
internal sealed class Offers
{
    private const int RememberedMax = 4_096;

    private readonly Dictionary<NodeId, Offer> _ofNodes = [];
    private readonly SortedList<NodeId, SortedList<long, Offer>> _ofWorkers = [];
    private readonly Dictionary<SlotWish, Candidates> _matches = [];
    private Placement _placement = null!;
    private long _turn;

    /// <summary>What the members said last of their workers.</summary>
    public PoolDirectory Directory { get; private set; } = PoolDirectory.Empty;

    public Distances Distances { get; } = new();

    /// <summary>Grows when others may run tasks than before.</summary>
    public long Version { get; private set; }

    /// <summary>The nodes with slots: this one, then by zone and region. Within those each planner begins with another.</summary>
    public IEnumerable<Offer> Nodes => Nearest(_placement.Executors).Select(OfNode);

    /// <summary>A member says which workers it has.</summary>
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

    /// <summary>The members changed. An offer ends only with its node's epoch: new counters would not fit the executor's.</summary>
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

    /// <summary>The offer, or null where it is no more.</summary>
    public Offer? Find(SlotSource source)
    {
        var (node, _, group) = source;
        var offer = group == 0 ? _ofNodes.GetValueOrDefault(node) : _ofWorkers.GetValueOrDefault(node)?.GetValueOrDefault(group);
        return offer?.Source == source ? offer : null;
    }

    /// <summary>Where a task with that wish may run; the same object until that changes.</summary>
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
            let tier = (liked.Count(word => !Has(offer, word)) * ((int)Locality.Any + 1)) + (int)distance
            orderby tier, avoided.Contains(offer), _placement.Between(_placement.Self, node), Distances.StepOf(node)
            select (offer, tier));
    }

    /// <summary>A task with that wish had that turn. Now and then, what was learned changes whom its like asks first.</summary>
    public void Reorder(SlotWish wish, long turn)
    {
        _turn = turn;
        if (++For(wish).Uses >= LearnedRouting.TurnsOfOrder) _matches.Remove(wish);
    }

    /// <summary>The first node from that place on the ring that suits a wish without a home best; none where no node does.</summary>
    public NodeId HomeOf(SlotWish wish, ulong place)
    {
        var best = For(wish).BestNodes;
        // A node that has just joined is not on the ring yet.
        return _placement.Map.Next(place, best.Contains) is var home && home != NodeId.None ? home : best.Min;
    }

    // If all workers are too old, one of them gets the attempt. Its refusal blocks the run, and names the cause.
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
