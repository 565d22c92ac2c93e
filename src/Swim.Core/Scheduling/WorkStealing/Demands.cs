using Swim.Core.Cells;
using Swim.Core.Ownership;
using Swim.Core.Planning.Queue;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// Tells executors what this planner wants of them: slots for the tasks that wait, and some in reserve, so that a ready task starts at
/// once. All planners together like one in reserve for each slot. Offers that nothing is wanted of cost nothing.
/// </summary>
internal sealed class Demands(ReplicaCall call, CellStore store, Offers offers, SlotQueue queue)
{
    private const int ReserveMax = 256;

    // So many offers are looked after with each change of the queue, and more of them once a period.
    private const int FewMax = 8;

    // What was said is said again after a few seconds at most, however many are asked: it may have been lost.
    private const int SeldomMax = 8;
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan WorkersReserved = TimeSpan.FromSeconds(30);

    private readonly Dictionary<SlotQueue.Line, Search> _searches = [];

    // All of which credits are wanted or in hand; those that are asked; those to look after in this call.
    private readonly HashSet<Offer> _active = [];
    private readonly HashSet<Offer> _asked = [];
    private readonly HashSet<Offer> _due = [];
    private List<Offer> _neighbours = [];
    private Placement? _placement;
    private (long Queue, long Offers) _seen;
    private long _askedDue;
    private long _sweepDue;
    private bool _isBehind;

    /// <summary>True where something may have to be said soon, also without an input.</summary>
    public bool IsUnsettled { get; private set; }

    /// <summary>Follows the members.</summary>
    public void Follow()
    {
        if (!ReferenceEquals(_placement, call.Placement)) OnPlacement(_placement = call.Placement);
        if (_seen.Offers == offers.Version) return;
        (_seen.Offers, _sweepDue) = (offers.Version, 0);
        foreach (var line in _searches.Keys) End(line);
    }

    public Search SearchOf(SlotQueue.Line line) =>
        _searches.GetValueOrDefault(line) ?? (_searches[line] = new Search(line, offers.For(line.Key), offers.Distances));

    /// <summary>Its account has changed.</summary>
    public void Touch(Offer offer) => _due.Add(offer);

    /// <summary>What has changed in the queue must be told in this call.</summary>
    public void Hurry() => _askedDue = 0;

    /// <summary>Tells executors what they do not know yet.</summary>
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

    // Until the cluster uses priorities, planners may be in it whose tasks do not age. They must not be outbid.
    private Bid[] BidsFor(Offer offer)
    {
        if (call.Placement.LevelOf(offer.Source.Executor) < Scheduling.Level) return [];
        if (store.System.Level.Value >= Scheduling.Level) return offer.Bids();
        return Array.ConvertAll(offer.Bids(), static bid => bid with { Precedence = bid.Precedence with { Priority = Priority.Normal } });
    }

    // Half of a node's slots for its own planner, and all of them where there is no other; the rest for those whose neighbour it is.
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
