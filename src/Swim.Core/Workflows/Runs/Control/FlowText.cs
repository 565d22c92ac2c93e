using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the text that users see about control flow: why a task was skipped, stopped or blocked, and the progress of a loop or a wait.
/// Task views and <c>swim explain</c> use it.
/// </summary>
internal static class FlowText
{
    public static readonly TaskFailure NotNeeded = new(FlowCodes.NotNeeded, "Others met the completion rule first.", false);

    public static TaskFailure SkipReasonOf(WorkflowCells cells, TaskDefinition task)
    {
        var (run, rules) = (cells.Run!, cells.Run!.Rules);
        if (rules[task.Index] == FlowOutcome.Failed)
        {
            // A task in a sequential stage can be skipped because of the task before it, without depending on that task.
            var failed = run.FailedDependency(task) ?? run.Definition.Tasks.ElementAtOrDefault(task.Index - 1);

            // Error: DEPENDENCY_FAILED (cancellation). The task was skipped, because a dependency didn't succeed.
            // Remedy: Fix the dependency, and retry the workflow.
            return new TaskFailure("DEPENDENCY_FAILED", $"Dependency {failed?.Id} failed", false);
        }

        if (rules.Elements[task.Index / run.Definition.TasksPerElement] == FlowOutcome.NotNeeded
            || rules[task.Index] == FlowOutcome.NotNeeded)
            return NotNeededIn(cells);
        return new TaskFailure(FlowCodes.Condition, DescribeConditionalSkip(run, task), false);
    }

    /// <summary>Returns the error for the tasks of a stopped workflow, or null for an ordinary cancellation.</summary>
    public static TaskFailure? StopReasonOf(WorkflowCells cells) => cells.Cause switch
    {
        StopCause.NotNeeded => NotNeededIn(cells),
        StopCause.Timeout => new(FlowCodes.Timeout, $"The 'timeout' of {cells.Definition!.Name} has passed.", false),
        StopCause.Failed => new("CANCELLED", "Another task has failed, so the rest is stopped for the rollback.", false),
        StopCause.RolledBack => new("CANCELLED", "Somebody has asked for a rollback.", false),
        StopCause.ParentCancelled =>
            new("PARENT_CANCELLED", $"Workflow {cells.AwaitedParent?.Id}, which it continues, was cancelled.", false),
        StopCause.ParentGone => MissingParentFailureOf(cells.AwaitedParent),
        // Error: SUPERSEDED (cancellation). Another workflow has the same idempotency key or replaced this one, or a newer task took the
        // concurrency key.
        // Remedy: Check the other workflow instead.
        StopCause.Superseded when cells.IsReplaced =>
            new("SUPERSEDED", $"Workflow {cells.SupersededBy} has the same key, and has replaced it.", false),
        StopCause.Superseded => new("SUPERSEDED", "The parent follows another child, which was started with other values.", false),
        _ => null,
    };

    /// <summary>Returns the progress of a running control task, such as a loop or a wait.</summary>
    public static TaskProgress ProgressOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.IsReplayed) return MethodRunText.ProgressOf(cells.Method!.Journal);
        if (cells.TargetOf(task.Index, status) is WaitTarget wait)
            return new TaskProgress(0, CellPayloads.Clip(DescribeWait(cells, task, status, wait), TaskProgress.MessageBytesMax));
        if (cells.ChildOf(task.Index)?.Run!.Rules.Elements is not { Count: > 0, All: var all } elements)
            return new TaskProgress(0, "starting");
        var text = $"{all.Ended} of {elements.Count} ended{(all.Failed > 0 ? $", {all.Failed} failed" : "")}";
        return new TaskProgress((int)((long)TaskProgress.Whole * all.Ended / elements.Count), text);
    }

    /// <summary>
    /// Explains what blocks a pending task whose dependencies have finished. Returns null while a dependency is still open.
    /// </summary>
    public static string? BlockReasonOf(RunState run, TaskDefinition task) => run.Rules switch
    {
        _ when task.DependsOn.Any(other => !run[other].IsTerminal()) => null,
        { Elements: var elements } when !elements.Admits(task.Index) || run.IsHeldByOuterLoop(task) =>
            "Waits for other elements: the loop has a max_concurrency.",
        { HasMainEnded: true, Effects.IsBusy: true } => "Waits for the end of the rollback.",
        _ => "Waits for the end of the tasks before it.",
    };

    /// <summary>Explains which workflow a continuation is waiting for.</summary>
    public static string DescribeParentWait(AwaitedParent parent) => parent.State == ParentState.Failed
        ? $"Waits for workflow {parent.Id}, which has failed. Retry that one, or cancel this one."
        : $"Waits for the end of workflow {parent.Id}.";

    // Error: PARENT_NOT_FOUND (cancellation). The continuation's parent no longer exists on any of its owners.
    // Remedy: Retry the continuation to run it anyway.
    private static TaskFailure MissingParentFailureOf(AwaitedParent? parent) => parent?.State == ParentState.Unknown
        ? new("PARENT_NOT_FOUND", $"Workflow {parent.Id}, which it continues, is on none of its owners. A retry runs it anyway.", false)
        : new("PARENT_FAILED", $"Workflow {parent?.Id}, which it continues, has failed and was deleted. A retry runs it anyway.", false);

    private static string DescribeConditionalSkip(RunState run, TaskDefinition task)
    {
        if (run.Rules.Evaluate(task) == FlowOutcome.Succeeded) return $"'when' is false: {DocumentPath.Shorten(task.Flow.When ?? "")}";
        if (task.FollowsFailure) return "It runs only after a failure.";
        return $"Dependency {run.Definition.Tasks[task.DependsOn.FirstOrDefault(other => run[other] == TaskState.Skipped)].Id} was skipped.";
    }

    private static string DescribeWait(WorkflowCells cells, TaskDefinition task, TaskStatus status, WaitTarget wait) =>
        $"waits{DescribeEvent(cells, task, status)}{(wait.DeadlineMs == 0 ? "" : $" until {Rfc3339Text.Format(wait.DeadlineMs)}")}";

    // A name may be an expression, and a view may have 100,000 waits. So names are omitted once the turn's work budget is exhausted.
    private static string DescribeEvent(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (task.Arguments["event"] is not { } nameTemplate) return "";
        if (cells.OwningBucket!.Budget.IsExhausted && ValueTemplate.IsIn(ValueTemplate.TextOf(nameTemplate))) return " for an event";
        return EventMatcher.NameOf(cells, task, status) is { } name ? $" for the event '{name}'" : "";
    }

    private static TaskFailure NotNeededIn(WorkflowCells cells) => cells.IsSuccessConfirmed
        ? NotNeeded with { Message = "The workflow had already succeeded on the other side of a network partition." }
        : NotNeeded;
}
