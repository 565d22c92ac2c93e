using Swim.Core.Placement;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Advertises a planner's backlog to executors, so that idle ones can steal its tasks by granting credits (promises of free slots). It
/// requests credits for the waiting tasks, and a small reserve so that a ready task can start at once. The reserves of all planners add up
/// to one credit per slot. An executor from which nothing is wanted gets no messages. <c>WorkStealingScheduler</c> describes the protocol.
/// </summary>
internal sealed class BacklogAdvertiser(TurnContext turn, SlotOfferTable offers, SlotQueue queue)
{
    private const int ReserveMax = 256;

    // Up to this many executors are updated on every change of the queue. If more are being asked, they are updated periodically.
    private const int EagerOffersMax = 8;

    // A demand may have been lost, so it is repeated within a few seconds, however many executors are being asked.
    private const int RefreshFactorMax = 8;
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan WorkerReserveDuration = TimeSpan.FromSeconds(30);

    // The search for executors of each line. A line is the part of the ready queue whose tasks can use the same slots.
    private readonly Dictionary<SlotQueue.Line, LocalitySearch> _searches = [];

    // An offer stands for the slots of one node or worker group. `_active` has the offers whose credits are wanted or held, `_asked` those
    // that were told of waiting tasks, and `_due` those to update in this turn.
    private readonly HashSet<SlotOffer> _active = [];
    private readonly HashSet<SlotOffer> _asked = [];
    private readonly HashSet<SlotOffer> _due = [];

    // The nearest nodes, starting with this one, on which this planner keeps a permanent reserve.
    private List<SlotOffer> _neighbors = [];
    private PlacementView? _placement;
    private (long Queue, long Offers) _seenVersions;
    private long _nextUpdateTicks;
    private long _nextSweepTicks;
    private bool _hasPendingUpdates;

    public ToolDurationTracker Durations { get; } = new();

    /// <summary>True if a message may become due soon, even if no input arrives.</summary>
    public bool NeedsTimer { get; private set; }

    /// <summary>Applies changes of members and workers. A change of the offers restarts all searches.</summary>
    public void Refresh()
    {
        if (!ReferenceEquals(_placement, turn.Placement)) OnPlacementChanged(_placement = turn.Placement);
        if (_seenVersions.Offers == offers.Version) return;
        (_seenVersions.Offers, _nextSweepTicks) = (offers.Version, 0);
        foreach (var line in _searches.Keys) EndSearch(line);
    }

    public LocalitySearch SearchOf(SlotQueue.Line line) => _searches.GetValueOrDefault(line) ?? (_searches[line] = BeginSearch(line));

    /// <summary>Returns true if the offer is in this process, and the task is so short that it should run there.</summary>
    public bool ShouldStayIn(SlotOffer offer, SlotPreference preference) =>
        offer.Source.Executor == turn.Self && IsShortInProcess(offer, preference);

    /// <summary>Marks an offer whose account has changed, so that the next flush updates its executor.</summary>
    public void MarkChanged(SlotOffer offer) => _due.Add(offer);

    /// <summary>Makes the next flush send the changes in the queue, without waiting for the update interval.</summary>
    public void Expedite() => _nextUpdateTicks = 0;

    /// <summary>Widens the searches where necessary, and sends each executor the demand that it doesn't know yet.</summary>
    public void Flush()
    {
        NeedsTimer = false;
        foreach (var line in _searches.Keys)
        {
            if (line.Count == 0) EndSearch(line);
        }

        foreach (var line in queue.Lines) Widen(line, SearchOf(line));
        CollectDueOffers();
        foreach (var offer in _due) Update(offer);
        _due.Clear();
        NeedsTimer |= _hasPendingUpdates && _asked.Count > 0;
    }

    private LocalitySearch BeginSearch(SlotQueue.Line line)
    {
        var ranking = offers.RankingFor(line.Key);
        var localOffer = ranking.All is [var (best, _), _, ..] && ShouldStayIn(best, line.Key) ? best : null;
        return new LocalitySearch(line, ranking, offers.RoundTrips, localOffer);
    }

    private bool IsShortInProcess(SlotOffer offer, SlotPreference preference) => offer.Group is { IsInProcess: true }
        && preference is { Strategy: Strategy.Ring, Home: null } && Durations.IsShort(preference.Need.Tool);

    // The planners share a worker's slots equally. But short handlers run where they are planned, so those slots go to the local planner.
    private int ReserveOf(SlotOffer offer)
    {
        if (offer.ReservedFor is not { } preference || !IsShortInProcess(offer, preference)) return offer.Reserve.Count;
        return offer.Source.Executor == turn.Self ? offer.Slots : 0;
    }

    private void CollectDueOffers()
    {
        var hasChanged = _seenVersions.Queue != queue.Version;
        (_seenVersions.Queue, _hasPendingUpdates) = (queue.Version, _hasPendingUpdates || hasChanged);
        if (_hasPendingUpdates && (turn.Now.Ticks >= _nextUpdateTicks || (hasChanged && _asked.Count <= EagerOffersMax)))
        {
            (_nextUpdateTicks, _hasPendingUpdates) = (turn.Now.After(CreditAccount.UpdateInterval), false);
            _due.UnionWith(_asked);
        }

        if (turn.Now.Ticks < _nextSweepTicks) return;
        _nextSweepTicks = turn.Now.After(SweepPeriod);
        _due.UnionWith(_active);
    }

    private void Widen(SlotQueue.Line line, LocalitySearch search)
    {
        foreach (var (offer, _) in search.Widen(turn.Now))
        {
            offer.Lines.Add(line);
            _due.Add(offer);
            if (offer.Group is null || !search.Asked.Take(LocalitySearch.InitialCount).Contains(offer)) continue;
            offer.Reserve = (offer.Slots / Math.Max(1, turn.Placement.LiveMembers), turn.Now.After(WorkerReserveDuration));
            offer.ReservedFor = line.Key;
        }

        NeedsTimer |= !search.IncludesAll;
    }

    private void EndSearch(SlotQueue.Line line)
    {
        _searches.Remove(line, out var search);
        foreach (var offer in search!.Asked)
        {
            offer.Lines.Remove(line);
            _due.Add(offer);
        }
    }

    private void Update(SlotOffer offer)
    {
        var exists = offers.Find(offer.Source) == offer;
        var isUp = exists && !turn.Placement.IsDown(offer.Source.Executor);
        if (isUp) SendDemand(offer);
        _ = exists && !offer.Account.IsIdle ? _active.Add(offer) : _active.Remove(offer);
        _ = isUp && offer.Account.HasAdvertisedDemand ? _asked.Add(offer) : _asked.Remove(offer);
    }

    private void SendDemand(SlotOffer offer)
    {
        var (node, _, group) = offer.Source;
        var reserve = turn.Now.Ticks < offer.Reserve.UntilTicks ? Math.Min(Math.Min(ReserveMax, offer.Slots), ReserveOf(offer)) : 0;
        var need = new CreditNeed(offer.WaitingCount, reserve, offer.Bids());

        // The executor would keep granting credits for a fairness key that has no tasks left here, and the planner's other keys would get
        // those turns. With a factor of 0, the demand is sent at once.
        var refreshFactor = HasKeyRunOut(offer.SentBids, need.Bids) ? 0 : Math.Min(RefreshFactorMax, 1 + (_asked.Count / EagerOffersMax));
        if (offer.Account.Reconcile(turn.Now, turn.Placement.Epoch, need, refreshFactor) is { } demand)
        {
            offer.SentBids = demand.Bids;
            turn.Send(node, demand with { Group = group });
        }

        _hasPendingUpdates |= offer.Account.HasDeferredUpdate;
    }

    // Returns true if a key had a backlog at the highest waiting priority, and has none now. Keys with a single task come and go too often
    // for a message each, and a full list of bids may omit a key that is still waiting.
    private static bool HasKeyRunOut(IReadOnlyList<Bid> sent, Bid[] bids)
    {
        if (bids.Length is 0 or >= Bid.ToldMax) return false;
        var priority = bids[0].Precedence.Priority;
        for (var index = 0; index < sent.Count; index++)
        {
            var (precedence, count) = sent[index];
            if (count > 1 && precedence.Priority == priority && !HasBidFor(bids, precedence)) return true;
        }

        return false;
    }

    private static bool HasBidFor(Bid[] bids, Precedence wanted)
    {
        foreach (var (precedence, _) in bids)
        {
            if ((precedence.Priority, precedence.Key) == (wanted.Priority, wanted.Key)) return true;
        }

        return false;
    }

    // Sets the reserves. Half of a node's slots are for its own planner, or all of them if it is alone. The other half is shared by the
    // planners that have the node as a neighbor.
    private void OnPlacementChanged(PlacementView placement)
    {
        offers.OnPlacementChanged(placement);
        foreach (var previous in _neighbors) previous.Reserve = default;
        _neighbors = [.. offers.Nodes.Take(LocalitySearch.InitialCount)];
        _due.UnionWith(_neighbors);
        foreach (var offer in _neighbors)
        {
            var (slots, others) = (Math.Min(ReserveMax, offer.Slots), _neighbors.Count - 1);
            var localReserve = others == 0 ? slots : slots - (slots / 2);
            offer.Reserve =
                (offer.Source.Executor == placement.Self ? localReserve : Math.Max(1, slots / 2 / Math.Max(1, others)), long.MaxValue);
        }
    }
}
