using Swim.Core.Crdt;

namespace Swim.Core.Cells;

/// <summary>
/// Decides between several executions of the same task, which can exist after a partition. It applies the order of <see cref="TaskStatus"/>
/// to result cells, and detects when a merge replaces a task's outcome.
/// </summary>
internal static class RunOrder
{
    /// <summary>
    /// Sorts result cells so that the winner comes first: by highest generation, and then by earliest timestamp, lowest node ID, lowest
    /// attempt and dot.
    /// </summary>
    public static readonly IComparer<Cell> OfResults = Comparer<Cell>.Create(static (one, other) =>
    {
        var (left, right) = (RunPayloads.Result(one), RunPayloads.Result(other));
        var order = right.Generation.CompareTo(left.Generation);
        if (order == 0) order = one.Timestamp.CompareTo(other.Timestamp);
        if (order == 0) order = one.Node.CompareTo(other.Node);
        if (order == 0) order = left.Attempt.CompareTo(right.Attempt);
        return order != 0 ? order : one.Dot.CompareTo(other.Dot);
    });

    /// <summary>
    /// Returns true if one final status replaces a different final status of the same generation. That matters because a client may have
    /// seen the replaced outcome.
    /// </summary>
    public static bool IsFlip(TaskStatus before, TaskStatus after) =>
        before.Rank > 0 && after.Rank > 0 && before.Generation == after.Generation
        && (before.State, before.Attempt, before.Detail.Executor) != (after.State, after.Attempt, after.Detail.Executor);
}
