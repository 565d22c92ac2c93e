using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The replicated status of a task. When two replicas have different statuses, the greater one wins the merge. Time alone doesn't decide,
/// because a late RUNNING status or a fast clock could then overwrite a result.
/// </summary>
/// <remarks>
/// Statuses are compared by these criteria, until one differs:
/// <list type="number">
/// <item>The higher generation wins.</item>
/// <item>The higher <see cref="Rank"/> wins: SUCCEEDED, then FAILED or CANCELLED, then any unfinished state.</item>
/// <item>If both are finished, the earliest timestamp wins, then the lowest node ID, then the lowest attempt.</item>
/// <item>If both are unfinished, the highest attempt wins, then the highest state, then the latest timestamp, then the highest node
/// ID.</item>
/// </list>
/// </remarks>
/// <param name="Generation">How many times the task has been reopened after it finished. A higher generation always wins.</param>
/// <param name="State">
/// The stored state. It is never <see cref="TaskState.Skipped"/>, and is <see cref="TaskState.Pending"/> only to start a new generation.
/// </param>
/// <param name="Attempt">The attempt's number within the generation, starting at 1.</param>
/// <param name="Timestamp">When the status was written, by the writing node's clock.</param>
/// <param name="Node">The node that wrote the status.</param>
/// <param name="Detail">
/// The executor, and the result or failure. It affects the order only through the cell's final comparison of bytes.
/// </param>
internal sealed record TaskStatus(int Generation, TaskState State, int Attempt, HlcTimestamp Timestamp, NodeId Node, TaskStatusDetail Detail)
    : IComparable<TaskStatus>
{
    /// <summary>
    /// 0 for an unfinished task, 1 for FAILED and CANCELLED, and 2 for SUCCEEDED. Success ranks highest so that a concurrent cancellation
    /// can't hide an effect that has happened.
    /// </summary>
    public int Rank => State switch
    {
        TaskState.Succeeded => 2,
        TaskState.Failed or TaskState.Cancelled => 1,
        _ => 0,
    };

    /// <summary>Compares two statuses in merge order. If they are equal here, their cells break the tie by dot and by bytes.</summary>
    public int CompareTo(TaskStatus? other)
    {
        if (other is null) return 1;
        var order = Generation.CompareTo(other.Generation);
        if (order == 0) order = Rank.CompareTo(other.Rank);
        if (order != 0) return order;
        return Rank > 0 ? CompareTerminal(other) : CompareUnfinished(other);
    }

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <(TaskStatus left, TaskStatus right) => left.CompareTo(right) < 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >(TaskStatus left, TaskStatus right) => left.CompareTo(right) > 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <=(TaskStatus left, TaskStatus right) => left.CompareTo(right) <= 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >=(TaskStatus left, TaskStatus right) => left.CompareTo(right) >= 0;

    private int CompareTerminal(TaskStatus other)
    {
        var order = other.Timestamp.CompareTo(Timestamp);
        if (order == 0) order = other.Node.CompareTo(Node);
        return order != 0 ? order : other.Attempt.CompareTo(Attempt);
    }

    private int CompareUnfinished(TaskStatus other)
    {
        var order = Attempt.CompareTo(other.Attempt);
        if (order == 0) order = (int)State - (int)other.State;
        if (order == 0) order = Timestamp.CompareTo(other.Timestamp);
        return order != 0 ? order : Node.CompareTo(other.Node);
    }
}

/// <summary>The details of a <see cref="TaskStatus"/>. Fields that don't apply to the task's state have their default values.</summary>
/// <param name="Executor">The node that runs or ran the attempt.</param>
/// <param name="ExecutorEpoch">
/// The executor's epoch (its startup counter) when the attempt was assigned. A different epoch means that the executor has restarted and
/// lost the attempt. A task without an executor uses this field to identify the child or the events that it waits for (see
/// <c>ControlStatus</c>).
/// </param>
/// <param name="Result">The dot of the cell that holds the result, or the default value if there is no result.</param>
/// <param name="Failure">Why the task failed or is waiting for a retry, or <see cref="TaskFailure.None"/>.</param>
/// <param name="RetryAtUnixMs">
/// In the state RETRY_WAIT, the earliest wall-clock time of the next attempt. A task without an executor uses this field for the deadline
/// of its wait, or for the generation in which it started its child (see <c>ControlStatus</c>).
/// </param>
/// <param name="StartedUnixMs">When the attempt started, by the executor's clock. It is for display.</param>
internal sealed record TaskStatusDetail(
    NodeId Executor,
    ulong ExecutorEpoch,
    Dot Result,
    TaskFailure Failure,
    long RetryAtUnixMs,
    long StartedUnixMs)
{
    /// <summary>The details in which no field is set.</summary>
    public static readonly TaskStatusDetail Empty = new(NodeId.None, 0, default, TaskFailure.None, 0, 0);

    /// <summary>
    /// The fencing token of an attempt that is running or has failed, and 0 otherwise. A status never has both a token and a result.
    /// </summary>
    public ulong Token { get; init; }
}
