using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Control;

/// <summary>What a task that the planner runs itself follows.</summary>
internal abstract record Followed;

/// <summary>A child, and the generation of the task in which it was started.</summary>
internal sealed record FollowedChild(WorkflowId Id, int Round) : Followed;

/// <summary>A wait: the stamp up to which events do not count for it, and when it ends at the latest; 0 for never.</summary>
internal sealed record FollowedWait(ulong EventsAfter, long DeadlineMs) : Followed;

/// <summary>The open steps of a workflow method, between two of its decisions.</summary>
internal sealed record FollowedSteps : Followed;

/// <summary>
/// The codec of a control task's status, which has a start and no executor. What it follows is stored in the fields of the executor's epoch
/// and of the time of a retry, as every release from language level 2 on reads it.
/// </summary>
internal static class ControlStatus
{
    public static TaskStatusDetail Encode(Followed followed) => followed switch
    {
        FollowedChild child => TaskStatusDetail.Empty with { ExecutorEpoch = child.Id.Content, RetryAtUnixMs = child.Round },
        FollowedWait wait => With(TaskStatusDetail.Empty, wait),
        _ => throw new InvariantException("all that can be followed has bytes"),
    };

    public static TaskStatusDetail With(TaskStatusDetail detail, FollowedWait wait) =>
        detail with { ExecutorEpoch = wait.EventsAfter, RetryAtUnixMs = wait.DeadlineMs };

    extension(TaskStatus status)
    {
        public bool IsControl => status.Detail.Executor == NodeId.None && status.Detail.StartedUnixMs != 0;
    }

    extension(WorkflowCells cells)
    {
        /// <summary>What that status of the task follows; null where it is that of an attempt, or missing.</summary>
        public Followed? FollowedBy(int task, TaskStatus? status)
        {
            if (status is not { IsControl: true, Detail: var detail }) return null;
            if (cells.Definition!.Tasks[task].Tool == ControlTools.Wait)
                return new FollowedWait(detail.ExecutorEpoch, detail.RetryAtUnixMs);
            if (cells.Definition.Tasks[task].IsReplayed) return new FollowedSteps();
            var round = (int)detail.RetryAtUnixMs;
            return new FollowedChild(new WorkflowId(Lineage.PlaceOf(cells.Id, task, round), detail.ExecutorEpoch), round);
        }

        /// <summary>The child that a task follows; null for none.</summary>
        public WorkflowId? ChildIdOf(int task) => (cells.FollowedBy(task, cells.StatusOf(task)) as FollowedChild)?.Id;

        /// <summary>The children that its tasks follow, or have followed last.</summary>
        public IEnumerable<WorkflowId> ChildIds() =>
            (cells.Definition?.Tasks ?? []).Select(task => cells.ChildIdOf(task.Index))
                .Concat(cells.Method?.Journal.Steps.Where(static step => step.State != StepState.Stopped).Select(static step => step.Child) ?? [])
                .OfType<WorkflowId>();

        /// <summary>The generation that counts for keys and rounds: that in which its child was started, where it has one.</summary>
        public int RoundOf(int task, TaskStatus status) => (cells.FollowedBy(task, status) as FollowedChild)?.Round ?? status.Generation;

        /// <summary>The IDs of the tasks that lead from the top-level workflow to a task, with slashes.</summary>
        public string PathOf(int task) => cells.IsStep
            ? MethodWords.PathOf(cells.Parent!, cells.Lineage!.Round)
            : (cells.Parent is { } parent ? parent.PathOf(cells.Lineage!.Task) + "/" : "") + cells.Definition!.Tasks[task].Id;

        /// <summary>
        /// True for an undo and a task of <c>on_failure</c> or <c>finally</c>, and for those of the children that one runs.
        /// </summary>
        public bool CleansUp(TaskDefinition task) => task.Flow.Section != Section.Tasks || cells.Lineage is { Covers: not 0 }
            || (cells.Parent is { } parent && parent.CleansUp(parent.Definition!.Tasks[cells.Lineage!.Task]));

        /// <summary>The child that a task follows, where it is here.</summary>
        public WorkflowCells? ChildOf(int task) => cells.ChildIdOf(task) is { } id ? cells.Child(id) : null;

        /// <summary>The child with that ID; null where it is missing, or is not a child of this workflow.</summary>
        public WorkflowCells? Child(WorkflowId id) => cells.Relative(id) is { } child && child.Parent == cells ? child : null;

        /// <summary>The workflow, the children that it follows, and theirs.</summary>
        public IEnumerable<WorkflowCells> Tree() => Enumerable.Range(0, cells.Definition!.Tasks.Count)
            .SelectMany(task => cells.ChildOf(task)?.Tree() ?? [])
            .Concat(cells.StepChildren().SelectMany(static child => child.Tree())).Prepend(cells);
    }
}
