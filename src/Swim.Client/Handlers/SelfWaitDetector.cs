using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Handlers;

/// <summary>
/// Fails a handler that waits for a workflow which needs a concurrency limit that only this handler's own attempt holds. That workflow
/// can't continue until the handler returns, so both would otherwise hang until the attempt's timeout.
/// </summary>
internal static class SelfWaitDetector
{
    private static readonly AsyncLocal<Attempt?> Current = new();

    /// <summary>Makes the attempt the ambient one for the rest of the calling async method.</summary>
    public static void Enter(Assignment task) => Current.Value = new(task.Tool, task.TaskId, task.WorkflowId);

    /// <summary>Checks a workflow that is still unfinished after a long poll. Outside a handler, this method does nothing.</summary>
    /// <exception cref="TaskFailedException">The workflow waits for the calling attempt.</exception>
    public static async Task CheckAsync(FailoverCaller caller, string workflowId, string @namespace, CancellationToken cancel)
    {
        if (Current.Value is not { } attempt) return;

        // Nodes report the holders of a limit only as text. The period shows that there is no other holder, which could free a permit.
        var soleHolder = $"Held by {attempt.TaskId} of workflow {attempt.WorkflowId}.";
        var tasks = await ExplainAsync(caller, new() { WorkflowId = workflowId, Namespace = @namespace }, cancel).ConfigureAwait(false);
        var blocked = tasks.FirstOrDefault(
            task => task.Reason == WaitReason.Limit && task.Text.Contains(soleHolder, StringComparison.Ordinal));
        if (blocked is null) return;
        var message = $"{attempt.Tool} waits for workflow {workflowId}, which needs a concurrency limit that {attempt.Tool} itself holds. "
            + $"Don't wait for the result in this handler, or make both calls from a workflow method. Task {blocked.Task}: {blocked.Text}";
        throw new TaskFailedException(SwimErrorCodes.WaitsForOwnLimit, message) { Retryable = false };
    }

    private static async Task<IEnumerable<TaskExplanation>> ExplainAsync(
        FailoverCaller caller, ExplainWorkflowRequest request, CancellationToken cancel)
    {
        try
        {
            var explaining = caller.CallAsync(
                (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).ExplainWorkflowAsync(request, call), TimeSpan.Zero, cancel);
            return (await explaining.ConfigureAwait(false)).Tasks;
        }
        catch (SwimException)
        {
            // The wait has its own handling of outages, and the check is repeated after its next poll.
            return [];
        }
    }

    private sealed record Attempt(string Tool, string TaskId, string WorkflowId);
}
