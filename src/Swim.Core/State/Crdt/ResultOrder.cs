namespace Swim.Core.State;

/// <summary>
/// Decides between several executions of the same task, which can exist after a partition. It applies the order of <see cref="TaskStatus"/>
/// to result cells, and detects when a merge replaces a task's outcome.
/// </summary>
internal static class ResultOrder
{
    /// <summary>
    /// Sorts result cells so that the winner comes first: by highest generation, and then by earliest timestamp, lowest node ID, lowest
    /// attempt and dot.
    /// </summary>
    public static readonly IComparer<Cell> WinnerFirst = Comparer<Cell>.Create(static (leftCell, rightCell) =>
    {
        var (left, right) = (RunPayloads.Result(leftCell), RunPayloads.Result(rightCell));
        var order = right.Generation.CompareTo(left.Generation);
        if (order == 0) order = leftCell.Timestamp.CompareTo(rightCell.Timestamp);
        if (order == 0) order = leftCell.Node.CompareTo(rightCell.Node);
        if (order == 0) order = left.Attempt.CompareTo(right.Attempt);
        return order != 0 ? order : leftCell.ResultTag.CompareTo(rightCell.ResultTag);
    });

    /// <summary>
    /// Returns true if one final status replaces a different final status of the same generation. That matters because a client may have
    /// seen the replaced outcome.
    /// </summary>
    public static bool ReplacesOutcome(TaskStatus before, TaskStatus after) =>
        // A status has a rank above 0 exactly if it is final.
        before.Rank > 0 && after.Rank > 0 && before.Generation == after.Generation
        && (before.State, before.Attempt, before.Detail.Executor) != (after.State, after.Attempt, after.Detail.Executor);
}
