namespace Swim.Core.Primitives;

/// <summary>The state of a task.</summary>
internal enum TaskState : byte
{
    /// <summary>The task is waiting for its dependencies or for a slot.</summary>
    Pending = 1,

    /// <summary>The task has been assigned to an executor, which may not have received it yet.</summary>
    Claimed = 2,

    /// <summary>The executor has reported that the task is running.</summary>
    Running = 3,

    /// <summary>The task is waiting for its next attempt, typically after a failure.</summary>
    RetryWait = 4,

    /// <summary>The task has finished with a result. This final state outranks the other final states in a merge.</summary>
    Succeeded = 5,

    /// <summary>The task has finished without a result. This state is final.</summary>
    Failed = 6,

    /// <summary>The task has finished because its workflow was cancelled. This state is final.</summary>
    Cancelled = 7,

    /// <summary>
    /// The task won't run, because a dependency didn't succeed, its condition is false, or it is no longer needed. This state is derived,
    /// and never stored.
    /// </summary>
    Skipped = 8,
}

/// <summary>The state of a workflow. A final state is derived from the workflow's tasks instead of being stored.</summary>
internal enum WorkflowState : byte
{
    /// <summary>Some task may still run.</summary>
    Running = 1,

    /// <summary>Cancellation has been requested.</summary>
    Cancelling = 2,

    /// <summary>Compensations are running.</summary>
    RollingBack = 3,

    /// <summary>The workflow has finished, and no task failed.</summary>
    Succeeded = 4,

    /// <summary>The workflow has finished. Some tasks succeeded, and some failed.</summary>
    Partial = 5,

    /// <summary>The workflow has failed. For example, tasks failed and none succeeded, it timed out, or a compensation failed.</summary>
    Failed = 6,

    /// <summary>The workflow was cancelled before all of its tasks had finished.</summary>
    Cancelled = 7,
}

/// <summary>Extension methods for task and workflow states.</summary>
internal static class States
{
    /// <summary>
    /// Returns true if the task has finished. It can then run again only in a new generation, such as after a manual retry.
    /// </summary>
    public static bool IsTerminal(this TaskState state) => state >= TaskState.Succeeded;

    /// <summary>
    /// Returns true if the workflow has finished. It can then continue only in a new generation, such as after a manual retry.
    /// </summary>
    public static bool IsTerminal(this WorkflowState state) => state >= WorkflowState.Succeeded;
}
