namespace Swim.Core.Scheduling;

/// <summary>
/// A source of slots for work stealing, as one planner sees it: a node's own slots, or one group of its workers. It has the planner's
/// account of credits (promises of free slots), and the lines (sub-queues) of waiting tasks that want these slots. It must live exactly as
/// long as the slots do, because the executor keeps matching counters.
/// </summary>
internal sealed class SlotOffer(SlotSource source)
{
    public SlotSource Source => source;

    /// <summary>The worker group, or null for the node's own slots.</summary>
    public WorkerGroup? Group { get; set; }

    /// <summary>The total number of slots, or 0 while the node takes no tasks.</summary>
    public int Slots { get; set; }

    public CreditAccount Account { get; } = new(source.Epoch);

    /// <summary>The lines of the ready queue whose search includes this offer.</summary>
    public HashSet<SlotQueue.Line> Lines { get; } = [];

    /// <summary>How many credits the planner wants to keep without having a task for them, and until when.</summary>
    public (int Count, long UntilTicks) Reserve { get; set; }

    /// <summary>The kind of task that last renewed the reserve of a worker group. It is null for a node's own slots.</summary>
    public SlotPreference? ReservedFor { get; set; }

    /// <summary>
    /// True if a short task has waited for these local slots in vain, and none has got one since. Long tasks may fill them, so further
    /// short ones don't wait.
    /// </summary>
    public bool HasKeptShortTaskWaiting { get; set; }

    /// <summary>The planner's count of placed tasks when this offer last received one.</summary>
    public long LastPlacement { get; set; }

    /// <summary>The bids that the executor was last sent.</summary>
    public IReadOnlyList<Bid> SentBids { get; set; } = [];

    /// <summary>The cost of each tool on these slots, for the <c>learned</c> strategy.</summary>
    public ToolCostEstimator Costs => field ??= new();

    /// <summary>The number of waiting tasks that could start on these slots at once.</summary>
    public int WaitingCount => Lines.Count == 0 ? 0 : Math.Min(Slots, Lines.Sum(static line => line.Count));

    /// <summary>Summarizes the tasks that are waiting for these slots, most urgent first.</summary>
    public Bid[] Bids()
    {
        if (Lines.Count == 0) return [];
        if (Lines.Count == 1 && Lines.First().OnlyLane is { } onlyLane) return [onlyLane.Bid];

        // A lane has a line's tasks with the same priority and fairness key. Lanes of different lines that share both form one bid.
        var lanes = Lines.SelectMany(static line => line.Lanes.Take(Bid.ToldMax));
        return [.. lanes.GroupBy(static lane => lane.Share!, static lane => lane.Bid)
            .Select(static sameKey => (sameKey.Key.Turn, Bid: Sum(sameKey)))
            .OrderBy(static entry => new QueueOrder(entry.Bid.Precedence.Priority, entry.Turn, entry.Bid.Precedence.SinceMs, 0))
            .Take(Bid.ToldMax).Select(static entry => entry.Bid)];
    }

    private static Bid Sum(IEnumerable<Bid> bids) =>
        bids.MinBy(static bid => bid.Precedence.SinceMs) with { Count = bids.Sum(static bid => bid.Count) };
}
