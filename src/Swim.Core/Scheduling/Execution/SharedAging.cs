using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps one tenant's old backlog on one planner from outranking another tenant's new task on another planner. Where tasks have fairness
/// keys, a key whose bids are all younger gets the aged priority of the oldest bid with the same original priority.
/// </summary>
/// <remarks>
/// A key that already has any bid at that priority isn't raised, because it gets its turns through that bid. A planner doesn't know that
/// its bid was raised, so raising as few as possible keeps its order and the executor's in step.
/// </remarks>
internal sealed class SharedAging
{
    private Dictionary<(Priority Original, ulong Key), Priority> _raised = [];

    /// <summary>True while some bids are ranked by the age of others.</summary>
    public bool IsActive => _raised.Count > 0;

    public Priority PriorityOf(Bid bid) =>
        _raised.TryGetValue((bid.OriginalPriority, bid.Precedence.Key), out var raised) && raised < bid.Precedence.Priority
            ? raised
            : bid.Precedence.Priority;

    /// <summary>Takes in the current bids of all planners. Returns true if that changes any priority.</summary>
    public bool Update(IEnumerable<Bid> bids)
    {
        var hasEffect = bids.Any(static bid => bid.AgedBy > 0) && bids.Any(static bid => bid.Precedence.Key != 0);
        if (!hasEffect && !IsActive) return false;
        var raised = new Dictionary<(Priority Original, ulong Key), Priority>();
        foreach (var peers in bids.GroupBy(static bid => bid.OriginalPriority))
        {
            var highest = peers.Min(static bid => bid.Precedence.Priority);
            var represented = bids.Where(bid => bid.Precedence.Priority <= highest).Select(static bid => bid.Precedence.Key);
            foreach (var key in peers.Select(static bid => bid.Precedence.Key).Except(represented)) raised[(peers.Key, key)] = highest;
        }

        var hasChanged = raised.Count != _raised.Count || raised.Except(_raised).Any();
        _raised = raised;
        return hasChanged;
    }
}
