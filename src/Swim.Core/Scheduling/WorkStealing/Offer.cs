using Swim.Core.Planning.Queue;
using Swim.Core.Pools;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// A planner's dealings with the slots of one node, or of one group of its workers. It lasts as long as those: the executor keeps the
/// same counters.
/// </summary>
internal sealed class Offer(SlotSource source)
{
    public SlotSource Source => source;

    /// <summary>Null for the node's own slots.</summary>
    public WorkerGroup? Group { get; set; }

    /// <summary>How many it has; 0 while its node takes no tasks.</summary>
    public int Slots { get; set; }

    public CreditAccount Account { get; } = new(source.Epoch);

    /// <summary>The lines that it is asked for.</summary>
    public HashSet<SlotQueue.Line> Lines { get; } = [];

    /// <summary>How many credits are liked in hand without a task, and until when.</summary>
    public (int Count, long UntilTicks) Reserve { get; set; }

    /// <summary>The planner's count of tasks when it was given its last.</summary>
    public long LastTurn { get; set; }

    /// <summary>What the planner has learned of it.</summary>
    public ToolCosts Costs => field ??= new();

    /// <summary>How many tasks could start there at once.</summary>
    public int Waiting => Lines.Count == 0 ? 0 : Math.Min(Slots, Lines.Sum(static line => line.Count));

    /// <summary>What waits for it, the most urgent first.</summary>
    public Bid[] Bids()
    {
        if (Lines.Count == 0) return [];
        if (Lines.Count == 1 && Lines.First().OnlyLane is { } only) return [only.Bid];
        var lanes = Lines.SelectMany(static line => line.Lanes.Take(Bid.ToldMax));
        return [.. lanes.GroupBy(static lane => lane.Share!, static lane => lane.Bid)
            .Select(static same => (same.Key.Turn, Bid: Sum(same)))
            .OrderBy(static one => new QueueOrder(one.Bid.Precedence.Priority, one.Turn, one.Bid.Precedence.SinceMs, 0))
            .Take(Bid.ToldMax).Select(static one => one.Bid)];
    }

    private static Bid Sum(IEnumerable<Bid> bids) =>
        bids.MinBy(static bid => bid.Precedence.SinceMs) with { Count = bids.Sum(static bid => bid.Count) };
}
