using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// An executor's view of the tasks that are waiting at one planner: the planner's bids, less the credits (promised free slots) granted
/// since it sent them. A bid is a count of tasks with the same priority and fairness key, which identifies a group of tasks that gets a
/// fair share of the slots. <c>SlotLedger</c> compares the bids of all planners to decide which gets the next free slot.
/// </summary>
internal sealed class PlannerBids(NodeId planner, FairShareClock fairShares, SharedAging aging)
{
    // `Share` tracks how much the bid's key has been served, and `Left` is the number of its tasks that have no credit yet.
    private (Precedence Precedence, FairShareClock.Share Share, long Left)[] _bids = [];
    private List<ulong>? _servedKeys;

    /// <summary>The bids as the planner sent them. Unless it sent none, they correspond to <c>_bids</c>.</summary>
    public IReadOnlyList<Bid> Received { get; private set; } = [];

    /// <summary>The position of this planner's next task among the tasks of all planners.</summary>
    public QueueOrder Order => OrderOf(NextIndex());

    /// <summary>
    /// Replaces the bids. The <c>outstanding</c> credits, which the planner has or is about to receive, are deducted from the first bids.
    /// </summary>
    public void Update(IReadOnlyList<Bid> bids, long outstanding)
    {
        var previous = _bids;
        Received = bids;
        // A planner that sends no bids gets a fairness key of its own, so it takes turns with the others.
        if (bids.Count == 0) bids = [new Bid(new Precedence(Priority.Normal, 0, planner.Value), 0)];
        _bids = [.. bids.Select(bid => Rank(bid, bid.Count))];
        foreach (var bid in previous) fairShares.Leave(bid.Share);
        foreach (ref var bid in _bids.AsSpan()) (bid.Left, outstanding) = (bid.Left - outstanding, Math.Max(0, outstanding - bid.Left));
    }

    /// <summary>Removes all bids, because no tasks are waiting at the planner.</summary>
    public void Clear()
    {
        foreach (var bid in _bids) fairShares.Leave(bid.Share);
        (_bids, Received) = ([], []);
    }

    /// <summary>Ranks the bids again after the shared aging has changed.</summary>
    public void Rerank()
    {
        for (var index = 0; index < Received.Count; index++)
        {
            var previous = _bids[index];
            _bids[index] = Rank(Received[index], previous.Left);
            fairShares.Leave(previous.Share);
        }
    }

    /// <summary>
    /// Returns the highest waiting priority as this planner must see it. The planner doesn't know that its first bid has been raised, and
    /// would return the credits that it was granted for it.
    /// </summary>
    public Priority? AsSeenByPlanner(Priority? waiting) =>
        Received is [var first, ..] && _bids[0].Precedence.Priority <= waiting && first.Precedence.Priority > waiting
            ? first.Precedence.Priority
            : waiting;

    /// <summary>Records that the planner's next task was granted a credit.</summary>
    public void Serve()
    {
        ref var bid = ref _bids[NextIndex()];
        bid.Left--;
        bid.Share.Charge(bid.Precedence.Weight);
        if (_bids.Length > 1) (_servedKeys ??= []).Add(bid.Precedence.Key);
    }

    /// <summary>Returns the fairness keys that were served since the last call.</summary>
    public IReadOnlyList<ulong> TakeServed()
    {
        (var served, _servedKeys) = (_servedKeys, null);
        return served ?? (IReadOnlyList<ulong>)[];
    }

    private (Precedence, FairShareClock.Share, long) Rank(Bid bid, long left)
    {
        var precedence = bid.Precedence with { Priority = aging.PriorityOf(bid) };
        return (precedence, fairShares.Join("", precedence), left);
    }

    // Once all bids are served, the last one stands for the tasks that the planner didn't list.
    private int NextIndex()
    {
        var next = -1;
        for (var index = 0; index < _bids.Length; index++)
        {
            if (_bids[index].Left > 0 && (next < 0 || OrderOf(index).CompareTo(OrderOf(next)) < 0)) next = index;
        }

        return next < 0 ? _bids.Length - 1 : next;
    }

    private QueueOrder OrderOf(int index) =>
        new(_bids[index].Precedence.Priority, _bids[index].Share.Turn, _bids[index].Precedence.SinceMs, 0);
}
