using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client;

/// <content>Calls that cancel jobs by their key, or move them to another time.</content>
public sealed partial class SwimClient
{
    /// <summary>
    /// Cancels the jobs and flows that were enqueued with this key before now, including outbox rows that are still on their way. Returns
    /// the IDs of those that were open. An unknown key is no error.
    /// </summary>
    /// <exception cref="ArgumentException">The text cannot be a key.</exception>
    /// <exception cref="SwimException">A node is older than version 0.5, or no server answered.</exception>
    public async Task<IReadOnlyList<string>> CancelByKeyAsync(string key, string @namespace = "", CancellationToken cancel = default)
    {
        Submission.CheckKeyOfCancel(key);
        Surroundings.Hooks.OnCancelled(key);
        EnqueueWarnings.CheckTransaction("a cancellation");
        var request = new CancelByKeyRequest { Namespace = @namespace, Key = key, CallId = CallIds.Draw(Surroundings), CallIsNew = true };
        return [.. (await SendCancelAsync(request, cancel).ConfigureAwait(false)).WorkflowIds];
    }

    /// <summary>Moves the delay, retry or snooze that a workflow waits for, once however often the call is repeated.</summary>
    /// <exception cref="SwimException">As <c>RescheduleWorkflow</c> in workflows.proto says, or no server answered.</exception>
    public Task<RescheduleWorkflowResponse> RescheduleAsync(RescheduleWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Surroundings.NewKey() };
        var moved = _caller.CallAsync(
            (to, call) => new V1.Workflows.WorkflowsClient(to).RescheduleWorkflowAsync(request, call), TimeSpan.Zero, cancel);
        return OlderNodes.AwaitAsync(moved, "how to move a job");
    }

    /// <summary>Sends a cancel that has its call ID. The request is changed if a node offers another one.</summary>
    internal Task<CancelByKeyResponse> SendCancelAsync(CancelByKeyRequest request, CancellationToken cancel)
    {
        var cancelled = CallIds.SendInOrderAsync(
            () => _caller.CallAsync(
                (to, call) => new V1.Workflows.WorkflowsClient(to).CancelByKeyAsync(request, call), TimeSpan.Zero, cancel),
            offered =>
            {
                request.CallId = offered;
                request.CallIsNew = false;
            });
        return OlderNodes.AwaitAsync(cancelled, "how to cancel by key");
    }
}
