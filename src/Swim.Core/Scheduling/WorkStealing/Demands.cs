using Swim.Core.Cells;
using Swim.Core.Ownership;
using Swim.Core.Planning.Queue;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// Advertises a planner's backlog to executors, so that idle ones can steal its tasks by granting credits (promises of free slots). It
/// requests credits for the waiting tasks, and a small reserve so that a ready task can start at once. The reserves of all planners add up
/// to one credit per slot. An executor from which nothing is wanted gets no messages. <c>WorkStealingScheduler</c> describes the protocol.
/// </summary>
internal sealed class Demands(ReplicaCall call, CellStore store, Offers offers, SlotQueue queue)
{
    private const int ReserveMax = 256;

    // Up to this many executors are updated on every change of the queue. If more are being asked, they are updated periodically.
    private const int FewMax = 8;

    // A demand may have been lost, so it is repeated within a few seconds, however many executors are being asked.
    private const int SeldomMax = 8;
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan WorkersReserved = TimeSpan.FromSeconds(30);

    private readonly Dictionary<SlotQueue.Line, Search> _searches = [];

    // _active has the offers whose credits are wanted or held, _asked those that were told of waiting tasks, and _due those to update in
    // this turn.
    private readonly HashSet<Offer> _active = [];
    private readonly HashSet<Offer> _asked = [];
    private readonly HashSet<Offer> _due = [];
    private List<Offer> _neighbours = [];
    private Placement? _placement;
    private (long Queue, long Offers) _seen;
    private long _askedDue;
    private long _sweepDue;
    private bool _isBehind;

    /// <summary>True if a message may become due soon, even if no input arrives.</summary>
    public bool IsUnsettled { get; private set; }

    /// <summary>Applies changes of members and workers. A change of the offers restarts all searches.</summary>
    public void Follow()
    {
        if (!ReferenceEquals(_placement, call.Placement)) OnPlacement(_placement = call.Placement);
        if (_seen.Offers == offers.Version) return;
        (_seen.Offers, _sweepDue) = (offers.Version, 0);
        foreach (var line in _searches.Keys) End(line);
    }

    public Search SearchOf(SlotQueue.Line line) =>
        _searches.GetValueOrDefault(line) ?? (_searches[line] = new Search(line, offers.For(line.Key), offers.Distances));

    /// <summary>Marks an offer whose account has changed, so that the next flush updates its executor.</summary>
    public void Touch(Offer offer) => _due.Add(offer);

    /// <summary>Makes the next flush send the changes in the queue, without waiting for the update interval.</summary>
    public void Hurry() => _askedDue = 0;

    /// <summary>Widens the searches where necessary, and sends each executor the demand that it doesn't know yet.</summary>
    public void Tell()
    {
        IsUnsettled = false;
        foreach (var line in _searches.Keys)
        {
            if (line.Count == 0) End(line);
        }

        foreach (var line in queue.Lines) Widen(line, SearchOf(line));
        FindDue();
        foreach (var offer in _due) Settle(offer);
        _due.Clear();
        IsUnsettled |= _isBehind && _asked.Count > 0;
    }

    private void FindDue()
    {
        var hasChanged = _seen.Queue != queue.Version;
        (_seen.Queue, _isBehind) = (queue.Version, _isBehind || hasChanged);
        if (_isBehind && (call.Now.Ticks >= _askedDue || (hasChanged && _asked.Count <= FewMax)))
        {
            (_askedDue, _isBehind) = (call.Now.After(CreditAccount.Pause), false);
            _due.UnionWith(_asked);
        }

        if (call.Now.Ticks < _sweepDue) return;
        _sweepDue = call.Now.After(SweepPeriod);
        _due.UnionWith(_active);
    }

    private void Widen(SlotQueue.Line line, Search search)
    {
        foreach (var (offer, _) in search.Widen(call.Now))
        {
            offer.Lines.Add(line);
            _due.Add(offer);
            if (offer.Group is not null && search.Asked.Take(Search.First).Contains(offer))
                offer.Reserve = (offer.Slots / Math.Max(1, call.Placement.LiveMembers), call.Now.After(WorkersReserved));
        }

        IsUnsettled |= !search.IsWide;
    }

    private void End(SlotQueue.Line line)
    {
        _searches.Remove(line, out var search);
        foreach (var offer in search!.Asked)
        {
            offer.Lines.Remove(line);
            _due.Add(offer);
        }
    }

    private void Settle(Offer offer)
    {
        var exists = offers.Find(offer.Source) == offer;
        var isUp = exists && !call.Placement.IsDown(offer.Source.Executor);
        if (isUp) Say(offer);
        _ = exists && !offer.Account.IsAtRest ? _active.Add(offer) : _active.Remove(offer);
        _ = isUp && offer.Account.IsAsking ? _asked.Add(offer) : _asked.Remove(offer);
    }

    private void Say(Offer offer)
    {
        var (node, _, group) = offer.Source;
        var reserve = call.Now.Ticks < offer.Reserve.UntilTicks ? Math.Min(Math.Min(ReserveMax, offer.Slots), offer.Reserve.Count) : 0;
        var wanted = new Wanted(offer.Waiting, reserve, BidsFor(offer));
        if (offer.Account.Settle(call.Now, call.Placement.Epoch, wanted, Math.Min(SeldomMax, 1 + (_asked.Count / FewMax))) is { } demand)
            call.Send(node, demand with { Group = group });
        _isBehind |= offer.Account.IsBehind;
    }

    // Until the cluster's language level has priorities, it may have planners whose tasks don't age. All bids are then normal, so that
    // those planners aren't outbid.
    private Bid[] BidsFor(Offer offer)
    {
        if (call.Placement.LevelOf(offer.Source.Executor) < Scheduling.Level) return [];
        if (store.System.Level.Value >= Scheduling.Level) return offer.Bids();
        return Array.ConvertAll(offer.Bids(), static bid => bid with { Precedence = bid.Precedence with { Priority = Priority.Normal } });
    }

    // Sets the reserves. Half of a node's slots are for its own planner, or all of them if it is alone. The other half is shared by the
    // planners that have the node as a neighbor.
    private void OnPlacement(Placement placement)
    {
        offers.Follow(placement);
        foreach (var former in _neighbours) former.Reserve = default;
        _neighbours = [.. offers.Nodes.Take(Search.First)];
        _due.UnionWith(_neighbours);
        foreach (var offer in _neighbours)
        {
            var (slots, others) = (Math.Min(ReserveMax, offer.Slots), _neighbours.Count - 1);
            var own = others == 0 ? slots : slots - (slots / 2);
            offer.Reserve = (offer.Source.Executor == placement.Self ? own : Math.Max(1, slots / 2 / Math.Max(1, others)), long.MaxValue);
        }
    }
}
