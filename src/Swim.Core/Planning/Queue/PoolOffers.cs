using Swim.Core.Ownership;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>The groups of workers that a planner knows, and which of them meet a need.</summary>
internal sealed class PoolOffers
{
    private const int RememberedMax = 4_096;

    private readonly SortedList<NodeId, SortedList<long, PoolOffer>> _byNode = [];
    private readonly Dictionary<TaskNeed, List<PoolOffer>> _matches = [];
    private Placement? _placement;

    /// <summary>What the members said last.</summary>
    public PoolDirectory Directory { get; private set; } = PoolDirectory.Empty;

    /// <summary>A member says which workers it has.</summary>
    public void OnCatalog(NodeId node, WorkerCatalog catalog)
    {
        var before = Directory;
        Directory = Directory.With(node, catalog);
        if (!ReferenceEquals(before, Directory)) Refresh(node);
    }

    /// <summary>The members changed.</summary>
    public void Follow(Placement placement)
    {
        (_placement, Directory) = (placement, Directory.Within(placement));
        foreach (var node in _byNode.Keys.ToList()) Refresh(node);
    }

    /// <summary>The group, or null where it is no more.</summary>
    public PoolOffer? Find(SlotSource source) =>
        _byNode.GetValueOrDefault(source.Executor)?.GetValueOrDefault(source.Group) is { } offer && offer.Source == source ? offer : null;

    /// <summary>The usable groups that meet a need. Each planner has another order: its own first, then those of the next nodes.</summary>
    public List<PoolOffer> Meeting(TaskNeed need)
    {
        if (_matches.TryGetValue(need, out var known)) return known;
        if (_matches.Count >= RememberedMax) _matches.Clear();
        var all = _byNode.OrderBy(node => node.Key < _placement!.Self).SelectMany(static node => node.Value.Values);
        return _matches[need] = [.. all.Where(offer => offer.IsUsable && offer.Group.Meets(need))];
    }

    private void Refresh(NodeId node)
    {
        _matches.Clear();
        foreach (var offer in _byNode.GetValueOrDefault(node)?.Values ?? []) offer.IsUsable = false;
        if (Directory.Catalogs.TryGetValue(node, out var catalog)) _byNode[node] = OffersOf(node, catalog);
        else _byNode.Remove(node);
    }

    private SortedList<long, PoolOffer> OffersOf(NodeId node, WorkerCatalog catalog)
    {
        var takesTasks = _placement is not null && _placement.TakesTasks(node) && _placement.EpochOf(node) == catalog.Epoch;
        var offers = new SortedList<long, PoolOffer>();
        foreach (var group in catalog.Groups.Where(static group => group.Number != 0))
        {
            var source = new SlotSource(node, catalog.Epoch, group.Number);
            var offer = offers[group.Number] = Find(source) ?? new PoolOffer(source, group);
            (offer.Group, offer.IsUsable) = (group, takesTasks && group.Slots > 0);
        }

        return offers;
    }
}
