using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Detects task statuses that no correct planner could have written. Such a status is still merged, so that replicas converge. But the
/// planner doesn't act on it, and leaves its task unchanged. A control task is a task that waits or runs a child workflow, and so has no
/// executor.
/// </summary>
internal static class StatusValidator
{
    extension(WorkflowCells cells)
    {
        /// <summary>
        /// Returns true if the task's status doesn't match the kind of task, or if its generation or attempt number can't be incremented.
        /// </summary>
        public bool HasImpossibleStatus(TaskDefinition task) => cells.StatusOf(task.Index) is { } status && !IsValid(status, task);
    }

    /// <summary>
    /// Returns true if the task can have this many recorded inputs: one for each reference, and one for a failure. A copy of more inputs
    /// might not fit into a cell.
    /// </summary>
    public static bool IsValidInputCount(this TaskDefinition task, int count) => count <= task.Inputs.Count + 1;

    private static bool IsValid(TaskStatus status, TaskDefinition task)
    {
        if (status.Generation == int.MaxValue || status.Attempt == int.MaxValue) return false;
        // A status that waits for the first claim must have attempt 0, or that claim would lose against it in a merge. A control task is
        // claimed only once.
        var awaitsFirstClaim = status.State == TaskState.Pending || (status.State == TaskState.RetryWait && task.IsControl);
        if (awaitsFirstClaim && status.Attempt > 0) return false;
        if (!status.IsControl) return !task.IsControl || status.State is not (TaskState.Claimed or TaskState.Running);
        if (status.State != TaskState.Running && !status.State.IsTerminal()) return false;
        if (task.Tool == ControlTools.Wait) return true;
        // A worker's task can have a child too, if its handler returned one. The status then reuses `RetryAtUnixMs` for the child's round,
        // which is the generation that started the child. That must be a generation that the task has reached.
        var round = status.Detail.RetryAtUnixMs;
        return (task.Tool == ControlTools.Run || task.Need.IsForWorker) && round >= 0 && round <= status.Generation;
    }
}
