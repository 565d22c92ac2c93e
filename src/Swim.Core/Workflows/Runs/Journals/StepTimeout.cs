using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Describes a step that has exceeded its time limit over all attempts. That limit is the <c>timeout</c> of the child workflow that runs
/// the step's task.
/// </summary>
internal static class StepTimeout
{
    private const int CauseBytesMax = 2_048;

    /// <summary>
    /// Returns the failure of a step that has timed out, or null if the child is anything else. An attempt that fails while it is being
    /// stopped leaves its own error in the task's status, but it is the timeout that has prevented its retry.
    /// </summary>
    public static TaskFailure? FailureOf(WorkflowCells child)
    {
        if (child is not { Cause: StopCause.Timeout, IsStep: true, Definition: { Kind: WorkflowKind.Job, Tasks: [var task] } }) return null;
        var message = $"{task.Tool} didn't finish within its TotalTimeout.";

        // Each manual retry is a new generation, so an error from before the retry isn't reported again.
        var generation = child.StatusOf(task.Index)?.Generation ?? 0;
        var dropped = DroppedAttempts.Of(child, task.Index, generation);
        var lastError = child.EndsOf(task.Index, generation)
            .Where(ended => ended.End.IsFailure && (dropped.Failures == 0 || ended.Attempt > dropped.Last))
            .Select(static ended => ended.End.Failure).LastOrDefault();
        if (lastError is not null)
            message += $" Its last error was {lastError.Code}: {CellPayloads.Clip(lastError.Message, CauseBytesMax)}";
        return new TaskFailure(FlowCodes.Timeout, message, Retryable: false);
    }
}
