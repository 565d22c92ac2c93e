using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Enforces a loop's <c>max_concurrency</c> after a manual retry. A retried task that keeps its child workflow counts as running
/// immediately, even if the loop hasn't admitted its element (iteration). The tasks inside that child must therefore wait for the admission
/// instead.
/// </summary>
internal static class RetriedElements
{
    /// <summary>
    /// Returns the timestamp at which a retry resumed the task with the child of an earlier generation. Returns null for any other status.
    /// </summary>
    public static ulong? ResumedAt(WorkflowCells cells, int task, TaskStatus? status) =>
        status is { State: TaskState.Running, Generation: > 0 } && cells.RoundOf(task, status) < status.Generation
            ? status.Timestamp.Value
            : null;

    /// <summary>
    /// Returns the nearest ancestor task whose loop hasn't admitted it yet. Returns null if no loop prevents this task from starting.
    /// </summary>
    public static (RunState Loop, int Task)? FindBlockingLoop(WorkflowCells cells, int task)
    {
        if (!cells.HasRetries || cells.StatusOf(task) is { State: not TaskState.Pending }) return null;
        // A child's timeout counts from the retry, and could expire during the wait. So a child with a timeout continues immediately.
        while (cells is { Definition.Timeout: null, Lineage: { } lineage, Parent: { Run: { } run } parent })
        {
            if (run.Rules.Elements.BlocksChildOf(lineage.Task)) return (run, lineage.Task);
            cells = parent;
        }

        return null;
    }
}
