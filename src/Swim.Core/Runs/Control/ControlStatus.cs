using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Control;

/// <summary>
/// The status of a task that the planner runs itself. It has a start and no executor. The first release drops a status with more fields,
/// so the executor's epoch and the time of the retry hold what it follows.
/// </summary>
internal static class ControlStatus
{
    public static TaskStatusDetail OfChild(WorkflowId child, int round) =>
        TaskStatusDetail.Empty with { ExecutorEpoch = child.Content, RetryAtUnixMs = round };

    public static TaskStatusDetail OfWait(ulong after, long deadlineMs) =>
        TaskStatusDetail.Empty with { ExecutorEpoch = after, RetryAtUnixMs = deadlineMs };

    extension(TaskStatus status)
    {
        public bool IsControl => status.Detail.Executor == NodeId.None && status.Detail.StartedUnixMs != 0;

        /// <summary>The generation in which its child was started.</summary>
        public int Round => (int)status.Detail.RetryAtUnixMs;

        /// <summary>When its wait ends at the latest; 0 for never.</summary>
        public long DeadlineMs => status.Detail.RetryAtUnixMs;

        /// <summary>The stamp up to which events do not count for its wait.</summary>
        public ulong EventsAfter => status.Detail.ExecutorEpoch;
    }

    extension(WorkflowCells cells)
    {
        /// <summary>The child that a task follows; null for none.</summary>
        public WorkflowId? ChildIdOf(int task) =>
            cells.StatusOf(task) is { IsControl: true } status && cells.Definition!.Tasks[task].Tool != ControlTools.Wait
                ? new WorkflowId(Lineage.PlaceOf(cells.Id, task, status.Round), status.Detail.ExecutorEpoch)
                : null;

        /// <summary>The IDs of the tasks that lead from the top-level workflow to a task, with slashes.</summary>
        public string PathOf(int task) =>
            (cells.Parent is { } parent ? parent.PathOf(cells.Lineage!.Task) + "/" : "") + cells.Definition!.Tasks[task].Id;

        /// <summary>True for a task of <c>on_failure</c> or <c>finally</c>, and for those of the children that one runs.</summary>
        public bool CleansUp(TaskDefinition task) => task.Flow.Section != Section.Tasks
            || (cells.Parent is { } parent && parent.CleansUp(parent.Definition!.Tasks[cells.Lineage!.Task]));

        /// <summary>The child that a task follows, where it is here.</summary>
        public WorkflowCells? ChildOf(int task) => cells.ChildIdOf(task) is { } id ? cells.Relative(id) : null;

        /// <summary>The workflow, the children that it follows, and theirs.</summary>
        public IEnumerable<WorkflowCells> Tree() => Enumerable.Range(0, cells.Definition!.Tasks.Count)
            .SelectMany(task => cells.ChildOf(task)?.Tree() ?? []).Prepend(cells);
    }
}
