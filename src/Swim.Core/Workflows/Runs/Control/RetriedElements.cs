using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>Enforces a loop's <c>max_concurrency</c> after a manual retry.</summary>
/// <remarks>
/// A loop normally enforces its limit by not starting the tasks of an element (iteration). A manual retry can bypass that. If an element's
/// task ran a child workflow, the retry <em>resumes</em> the task: the task keeps its child, so that the work that succeeded there isn't
/// repeated, and is <c>Running</c> immediately. Retrying 100 such elements would run all 100 children at once. So the tasks inside each
/// child wait until the loop admits its element.
/// </remarks>
internal static class RetriedElements
{
    /// <summary>
    /// Returns the timestamp at which a retry resumed the task, or null if the task isn't resumed. A loop admits resumed elements in this
    /// order.
    /// </summary>
    public static ulong? ResumedAt(WorkflowCells cells, int task, TaskStatus? status) =>
        status is { State: TaskState.Running, Generation: > 0 } && KeepsEarlierChild(cells, task, status) ? status.Timestamp.Value : null;

    /// <summary>
    /// Returns the nearest resumed task above this one whose element isn't admitted yet, together with that task's loop. Returns null if no
    /// loop prevents this task from starting.
    /// </summary>
    public static (RunState Loop, int Task)? FindBlockingLoop(WorkflowCells cells, int task)
    {
        if (!cells.HasRetries || cells.StatusOf(task) is { State: not TaskState.Pending }) return null;

        // A child's timeout counts from the retry, and could expire during the wait. So the search ends at a child with a timeout.
        var child = cells;
        while (child is { Definition.Timeout: null, Lineage.Task: var parentTask, Parent: { Run: { } parentRun } parent })
        {
            if (parentRun.Rules.Elements.BlocksChildOf(parentTask)) return (parentRun, parentTask);
            child = parent;
        }

        return null;
    }

    // No cell says "resumed". A task records the generation in which it started its child. A retry gives the task the next generation,
    // and `TaskReopener` copies that record if the task keeps the child. So the child is older than the task's generation.
    private static bool KeepsEarlierChild(WorkflowCells cells, int task, TaskStatus status) =>
        cells.TargetOf(task, status) is ChildTarget { Round: var childGeneration } && childGeneration < status.Generation;
}
