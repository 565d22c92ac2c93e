using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The thing that a running control task is waiting for. A control task is one that the planner runs itself, without an executor.
/// </summary>
internal abstract record ControlTarget;

/// <summary>A child workflow. <c>Round</c> is the generation of the task in which the child was started.</summary>
internal sealed record ChildTarget(WorkflowId Id, int Round) : ControlTarget;

/// <summary>
/// An event or a delay. Only events with a timestamp above <c>EventsAfter</c> count. <c>DeadlineMs</c> is the time at which the wait ends
/// at the latest, or 0 if it has no deadline.
/// </summary>
internal sealed record WaitTarget(ulong EventsAfter, long DeadlineMs) : ControlTarget;

/// <summary>The open steps of a workflow method, between two of its decisions.</summary>
internal sealed record StepsTarget : ControlTarget;

/// <summary>
/// Encodes and decodes the status of a control task, and navigates from a workflow to the children that its control tasks run. Such a
/// status has a start time but no executor. Its target is stored in two otherwise unused fields, <c>ExecutorEpoch</c> and
/// <c>RetryAtUnixMs</c>, where every release since language level 2 expects it.
/// </summary>
internal static class ControlStatus
{
    public static TaskStatusDetail Encode(ControlTarget target) => target switch
    {
        // A workflow ID has two halves. Only the `Content` half is stored, because `TargetOf` can derive the `Place` half (the placement
        // hash).
        ChildTarget child => TaskStatusDetail.Empty with { ExecutorEpoch = child.Id.Content, RetryAtUnixMs = child.Round },
        WaitTarget wait => With(TaskStatusDetail.Empty, wait),
        _ => throw new InvariantException("all that can be followed has bytes"),
    };

    public static TaskStatusDetail With(TaskStatusDetail detail, WaitTarget wait) =>
        detail with { ExecutorEpoch = wait.EventsAfter, RetryAtUnixMs = wait.DeadlineMs };

    extension(TaskStatus status)
    {
        public bool IsControl => status.Detail.Executor == NodeId.None && status.Detail.StartedUnixMs != 0;
    }

    extension(WorkflowCells cells)
    {
        /// <summary>
        /// Returns the target in a status of the task. Returns null if the status is missing, or belongs to an ordinary attempt.
        /// </summary>
        public ControlTarget? TargetOf(int task, TaskStatus? status)
        {
            if (status is not { IsControl: true, Detail: var detail }) return null;
            if (cells.Definition!.Tasks[task].Tool == ControlTools.Wait)
                return new WaitTarget(detail.ExecutorEpoch, detail.RetryAtUnixMs);
            if (cells.Definition.Tasks[task].IsReplayed) return new StepsTarget();
            var round = (int)detail.RetryAtUnixMs;
            return new ChildTarget(new WorkflowId(Lineage.PlaceOf(cells.Id, task, round), detail.ExecutorEpoch), round);
        }

        /// <summary>Returns the ID of the task's child workflow, or null if the task has none.</summary>
        public WorkflowId? ChildIdOf(int task) => (cells.TargetOf(task, cells.StatusOf(task)) as ChildTarget)?.Id;

        /// <summary>Returns the IDs of the current or latest child of each task, and of a method's calls that weren't stopped.</summary>
        public IEnumerable<WorkflowId> ChildIds() =>
            (cells.Definition?.Tasks ?? []).Select(task => cells.ChildIdOf(task.Index))
                .Concat(cells.Method?.Journal.Steps.Where(static step => step.State != StepState.Stopped).Select(static step => step.Child)
                    ?? [])
                .OfType<WorkflowId>();

        /// <summary>
        /// Returns the generation that counts for idempotency keys and rounds. For a task with a child, that is the generation in which the
        /// child was started.
        /// </summary>
        public int RoundOf(int task, TaskStatus status) => (cells.TargetOf(task, status) as ChildTarget)?.Round ?? status.Generation;

        /// <summary>
        /// Returns the task's path: the IDs of the tasks that lead to it from the top-level workflow, separated by slashes.
        /// </summary>
        public string PathOf(int task) => cells.IsStep
            // For a step of a workflow method, `Lineage.Round` holds the step's number.
            ? MethodRunText.PathOf(cells.Parent!, cells.Lineage!.Round)
            : (cells.Parent is { } parent ? parent.PathOf(cells.Lineage!.Task) + "/" : "") + cells.Definition!.Tasks[task].Id;

        /// <summary>
        /// Returns true for a compensation (a child with a nonzero <c>Lineage.Covers</c>) or a task in <c>on_failure</c> or <c>finally</c>,
        /// and for all tasks in their child workflows.
        /// </summary>
        public bool IsCleanup(TaskDefinition task) => task.Flow.Section != Section.Tasks || cells.Lineage is { Covers: not 0 }
            || (cells.Parent is { } parent && parent.IsCleanup(parent.Definition!.Tasks[cells.Lineage!.Task]));

        /// <summary>Returns the task's child workflow, or null if the task has none or this node doesn't have it.</summary>
        public WorkflowCells? ChildOf(int task) => cells.ChildIdOf(task) is { } id ? cells.Child(id) : null;

        /// <summary>Returns the child with this ID. Returns null if it is missing, or isn't a child of this workflow.</summary>
        public WorkflowCells? Child(WorkflowId id) => cells.FindRelative(id) is { } child && child.Parent == cells ? child : null;

        /// <summary>Returns the workflow, followed by its current children and all of their descendants.</summary>
        public IEnumerable<WorkflowCells> Tree() => Enumerable.Range(0, cells.Definition!.Tasks.Count)
            .SelectMany(task => cells.ChildOf(task)?.Tree() ?? [])
            .Concat(cells.StepChildren().SelectMany(static child => child.Tree())).Prepend(cells);
    }
}
