using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>The values that determine a task's position in any queue.</summary>
/// <param name="Priority">The task's priority.</param>
/// <param name="SinceMs">The wall-clock time since which the task has been ready.</param>
/// <param name="Key">A hash of the task's fairness key, or 0 if it has none.</param>
/// <param name="Weight">The weight of the fairness key.</param>
internal readonly record struct Precedence(Priority Priority, long SinceMs, ulong Key = 0, int Weight = 1)
{
    /// <summary>Returns the priority after waiting. It rises by one level for each <paramref name="aging"/> period, up to high.</summary>
    public Priority AgedAt(long nowMs, TimeSpan aging)
    {
        if (Priority == Priority.Critical) return Priority;
        var steps = Math.Max(0, nowMs - SinceMs) / (long)aging.TotalMilliseconds;
        return (Priority)Math.Max((long)Priority.High, (long)Priority - steps);
    }
}

/// <summary>
/// Tells an executor how many of a planner's tasks are waiting with the same aged priority and fairness key. The time is that of the oldest
/// task. Executors use bids to order the tasks of all planners.
/// </summary>
internal readonly record struct Bid(Precedence Precedence, int Count)
{
    /// <summary>The maximum number of bids that a planner sends to an executor.</summary>
    public const int ToldMax = 16;

    /// <summary>The number of levels by which aging has raised the tasks' priority.</summary>
    internal int AgedBy { get; init; }

    internal Priority OriginalPriority => (Priority)Math.Min((int)Precedence.Priority + AgedBy, (int)Priority.Background);
}

/// <summary>
/// The sort key for waiting tasks: priority first, then the virtual time of the fairness key (<c>Turn</c>), then arrival. Planners,
/// executors and limit owners all use this order.
/// </summary>
internal readonly record struct QueueOrder(Priority Priority, long Turn, long SinceMs, long Number) : IComparable<QueueOrder>
{
    public int CompareTo(QueueOrder other) =>
        ((byte)Priority, Turn, SinceMs, Number).CompareTo(((byte)other.Priority, other.Turn, other.SinceMs, other.Number));
}

/// <summary>Identifies a task by its workflow and its index.</summary>
internal readonly record struct TaskRef(WorkflowId Workflow, int Task);
