using Swim.V1;
using Task = Swim.V1.Task;

namespace Swim.Client;

/// <summary>
/// The exception that is thrown when you await the result of a job or workflow that failed, partially succeeded or was cancelled.
/// </summary>
/// <remarks>The message identifies the first task that failed, its attempt number and its error.</remarks>
public sealed class WorkflowFailedException : Exception
{
    /// <summary>Initializes a new instance of the <see cref="WorkflowFailedException"/> class.</summary>
    /// <param name="workflow">The workflow that finished without succeeding.</param>
    public WorkflowFailedException(Workflow workflow)
        : base(MessageOf(workflow) + DescribeRollback(workflow.Rollback)) => (Workflow, FailedTask) = (workflow, FirstFailed(workflow));

    /// <summary>Gets the finished workflow, including the outputs of the tasks that succeeded.</summary>
    public Workflow Workflow { get; }

    /// <summary>Gets the workflow's final state: <c>Failed</c>, <c>Partial</c> or <c>Cancelled</c>.</summary>
    public WorkflowState State => Workflow.State;

    /// <summary>
    /// Gets the task that failed earliest, or <see langword="null"/> if no task failed, for example because the workflow was cancelled.
    /// </summary>
    public Task? FailedTask { get; }

    /// <summary>Gets the number of the last attempt of <see cref="FailedTask"/>, starting at 1, or 0 if there is no such attempt.</summary>
    public int Attempt => FailedTask?.Attempt ?? 0;

    /// <summary>Gets the error of <see cref="FailedTask"/>, or <see langword="null"/> if no task failed or no error was recorded.</summary>
    public Error? Error => FailedTask?.Error;

    private static Task? FirstFailed(Workflow workflow)
    {
        ArgumentNullException.ThrowIfNull(workflow);
        return workflow.Tasks.Where(static task => task.State == TaskState.Failed).MinBy(static task => task.FinishedUnixMs);
    }

    private static string DescribeRollback(Rollback? rollback) => rollback switch
    {
        null => "",
        { Failed: > 0, Effects: [{ Error: { } error } first, ..] } =>
            $" ROLLBACK_FAILED: the undo of '{first.Task}' failed with {error.Code}: {error.Message}",
        _ => $" Effects undone: {rollback.Undone}; unknown: {rollback.Unknown}.",
    };

    private static string MessageOf(Workflow workflow)
    {
        var first = FirstFailed(workflow);
        var outcome = $"Workflow {workflow.WorkflowId} ({workflow.Name}) ended {CallFailure.NameOf(workflow.State)}";
        if (first is null)
            return workflow.SupersededBy is [_, ..] holder ? $"{outcome}. Workflow {holder} has replaced it." : $"{outcome}.";
        var otherFailures = workflow.Tasks.Count(static task => task.State == TaskState.Failed) - 1;
        var error = first.Error is { } taskError ? $"{taskError.Code}: {taskError.Message}" : "no reason given";
        var subject = first.Id == Jobs.JobDocument.TaskId ? "its handler" : $"task '{first.Id}'";
        var more = otherFailures > 0 ? $" (and {otherFailures} more)" : "";
        return $"{outcome}: {subject} failed in attempt {first.Attempt}: {error}{more}";
    }
}
