using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Execution;

/// <summary>What waits at one planner for an executor's slots, less what it was granted since it said so.</summary>
internal sealed class PlannerBids(NodeId planner, Turns turns)
{
    private (Precedence Precedence, Turns.Share Share, long Left)[] _bids = [];
    private List<ulong>? _served;

    /// <summary>The place of its next task among those of all planners.</summary>
    public QueueOrder Order => OrderOf(Next());

    /// <summary>The planner says what waits; so many credits are on their way or in its hand.</summary>
    public void Renew(IReadOnlyList<Bid> bids, long outstanding)
    {
        var before = _bids;
        // One that does not say takes turns with the others.
        if (bids.Count == 0) bids = [new Bid(new Precedence(Priority.Normal, 0, planner.Value), 0)];
        _bids = [.. bids.Select(bid => (bid.Precedence, turns.Join("", bid.Precedence), (long)bid.Count))];
        foreach (var bid in before) turns.Leave(bid.Share);
        foreach (ref var bid in _bids.AsSpan()) (bid.Left, outstanding) = (bid.Left - outstanding, Math.Max(0, outstanding - bid.Left));
    }

    /// <summary>Nothing waits there.</summary>
    public void Clear()
    {
        foreach (var bid in _bids) turns.Leave(bid.Share);
        _bids = [];
    }

    /// <summary>Its next task gets a credit.</summary>
    public void Serve()
    {
        ref var bid = ref _bids[Next()];
        bid.Left--;
        bid.Share.Charge(bid.Precedence.Weight);
        if (_bids.Length > 1) (_served ??= []).Add(bid.Precedence.Key);
    }

    /// <summary>The keys that were served since the last call.</summary>
    public IReadOnlyList<ulong> TakeServed()
    {
        (var served, _served) = (_served, null);
        return served ?? (IReadOnlyList<ulong>)[];
    }

    // Once all are served, the last stands for those that were not named.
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
