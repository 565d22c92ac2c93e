using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Whether an honest planner can have written a status. One that none can is merged all the same, so that replicas converge, but nothing
/// is built on it: its task is left as it is.
/// </summary>
internal static class PossibleStatus
{
    extension(WorkflowCells cells)
    {
        /// <summary>True where the status of the task does not fit its kind, or no generation or attempt can follow it.</summary>
        public bool HasImpossibleStatus(TaskDefinition task) => cells.StatusOf(task.Index) is { } status && !Fits(status, task);
    }

    /// <summary>True for no more ends than its inputs and a failure. A copy of more might not fit into a cell.</summary>
    public static bool MayBeGiven(this TaskDefinition task, int ends) => ends <= task.Inputs.Count + 1;

    private static bool Fits(TaskStatus status, TaskDefinition task)
    {
        if (status.Generation == int.MaxValue || status.Attempt == int.MaxValue) return false;
        // The first claim, which is the only one of a control task, would lose against it.
        var awaitsFirst = status.State == TaskState.Pending || (status.State == TaskState.RetryWait && task.IsControl);
        if (awaitsFirst && status.Attempt > 0) return false;
        if (!status.IsControl) return !task.IsControl || status.State is not (TaskState.Claimed or TaskState.Running);
        if (status.State != TaskState.Running && !status.State.IsTerminal()) return false;
        if (task.Tool == ControlTools.Wait) return true;
        // A handler may have returned a child. The round of a child is a generation that its task has had.
        var round = status.Detail.RetryAtUnixMs;
        return (task.Tool == ControlTools.Run || task.Need.IsForWorker) && round >= 0 && round <= status.Generation;
    }
}
