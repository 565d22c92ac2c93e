using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Runs.Control;

/// <summary>
/// A task that keeps its child in a retry is running at once, whether or not its element has a place in the loop. So it is the tasks of
/// the child that wait for that place.
/// </summary>
internal static class RetriedElements
{
    /// <summary>The stamp since which a retry has the task follow the child of an earlier generation. Null for any other status.</summary>
    public static ulong? ResumedAt(WorkflowCells cells, int task, TaskStatus? status) =>
        status is { State: TaskState.Running, Generation: > 0 } && cells.RoundOf(task, status) < status.Generation
            ? status.Timestamp.Value
            : null;

    /// <summary>The nearest task above this one that lacks a place in its loop. Null where no loop keeps this one from starting.</summary>
    public static (RunState Loop, int Task)? HolderOf(WorkflowCells cells, int task)
    {
        if (!cells.HasRetries || cells.StatusOf(task) is { State: not TaskState.Pending }) return null;
        // A child's timeout counts from the retry, and could pass while it waits. So a child that has one goes on at once.
        while (cells is { Definition.Timeout: null, Lineage: { } lineage, Parent: { Run: { } run } parent })
        {
            if (run.Rules.Elements.HoldsChildOf(lineage.Task)) return (run, lineage.Task);
            cells = parent;
        }

        return null;
    }
}
