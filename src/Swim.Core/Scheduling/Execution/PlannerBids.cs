using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Execution;

/// <summary>
/// An executor's view of the tasks that are waiting at one planner: the planner's bids, less the credits granted since it sent them. A bid
/// is a count of tasks with the same priority and fairness key. <c>SlotLedger</c> compares the bids of all planners to decide which gets
/// the next free slot.
/// </summary>
internal sealed class PlannerBids(NodeId planner, Turns turns)
{
    private (Precedence Precedence, Turns.Share Share, long Left)[] _bids = [];
    private List<ulong>? _served;

    /// <summary>The position of this planner's next task among the tasks of all planners.</summary>
    public QueueOrder Order => OrderOf(Next());

    /// <summary>
    /// Replaces the bids. The <c>outstanding</c> credits, which the planner has or is about to receive, are deducted from the first bids.
    /// </summary>
    public void Renew(IReadOnlyList<Bid> bids, long outstanding)
    {
        var before = _bids;
        // A planner that sends no bids gets a fairness key of its own, so it takes turns with the others.
        if (bids.Count == 0) bids = [new Bid(new Precedence(Priority.Normal, 0, planner.Value), 0)];
        _bids = [.. bids.Select(bid => (bid.Precedence, turns.Join("", bid.Precedence), (long)bid.Count))];
        foreach (var bid in before) turns.Leave(bid.Share);
        foreach (ref var bid in _bids.AsSpan()) (bid.Left, outstanding) = (bid.Left - outstanding, Math.Max(0, outstanding - bid.Left));
    }

    /// <summary>Removes all bids, because no tasks are waiting at the planner.</summary>
    public void Clear()
    {
        foreach (var bid in _bids) turns.Leave(bid.Share);
        _bids = [];
    }

    /// <summary>Records that the planner's next task was granted a credit.</summary>
    public void Serve()
    {
        ref var bid = ref _bids[Next()];
        bid.Left--;
        bid.Share.Charge(bid.Precedence.Weight);
        if (_bids.Length > 1) (_served ??= []).Add(bid.Precedence.Key);
    }

    /// <summary>Returns the fairness keys that were served since the last call.</summary>
    public IReadOnlyList<ulong> TakeServed()
    {
        (var served, _served) = (_served, null);
        return served ?? (IReadOnlyList<ulong>)[];
    }

    // Once all bids are served, the last one stands for the tasks that the planner didn't list.
    private int Next()
    {
        var next = -1;
        for (var at = 0; at < _bids.Length; at++)
        {
            if (_bids[at].Left > 0 && (next < 0 || OrderOf(at).CompareTo(OrderOf(next)) < 0)) next = at;
        }

        return next < 0 ? _bids.Length - 1 : next;
    }

    private QueueOrder OrderOf(int at) => new(_bids[at].Precedence.Priority, _bids[at].Share.Turn, _bids[at].Precedence.SinceMs, 0);
}
