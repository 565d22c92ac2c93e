using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Queue;

/// <summary>What decides the place of a task in any queue.</summary>
/// <param name="Priority">How urgent it is.</param>
/// <param name="SinceMs">Since when it is ready, by the wall clock.</param>
/// <param name="Key">A hash of its fairness key; 0 for none.</param>
/// <param name="Weight">That of the key.</param>
public readonly record struct Precedence(Priority Priority, long SinceMs, ulong Key = 0, int Weight = 1)
{
    /// <summary>Its priority after waiting: one higher for each <paramref name="aging"/>, up to high.</summary>
    public Priority AgedAt(long nowMs, TimeSpan aging)
    {
        if (Priority == Priority.Critical) return Priority;
        var steps = Math.Max(0, nowMs - SinceMs) / (long)aging.TotalMilliseconds;
        return (Priority)Math.Max((long)Priority.High, (long)Priority - steps);
    }
}

/// <summary>So many tasks wait with the same aged priority and fairness key; the time is that of the oldest.</summary>
public readonly record struct Bid(Precedence Precedence, int Count)
{
    /// <summary>A planner tells an executor its first so many.</summary>
    public const int ToldMax = 16;
}

/// <summary>Who comes first: by priority, then whose turn it is, then who came first. No other place orders waiting tasks.</summary>
internal readonly record struct QueueOrder(Priority Priority, long Turn, long SinceMs, long Number) : IComparable<QueueOrder>
{
    public int CompareTo(QueueOrder other) =>
        ((byte)Priority, Turn, SinceMs, Number).CompareTo(((byte)other.Priority, other.Turn, other.SinceMs, other.Number));
}

/// <summary>A task of a workflow, by its index.</summary>
internal readonly record struct TaskRef(WorkflowId Workflow, int Task);
