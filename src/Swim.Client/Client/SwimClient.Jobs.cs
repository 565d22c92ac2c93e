using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client;

/// <content>Contains the methods that cancel jobs by job key and reschedule jobs.</content>
public sealed partial class SwimClient
{
    /// <summary>Requests cancellation of all unfinished jobs and flows that have the specified job key.</summary>
    /// <remarks>
    /// The cancellation also applies to continuations with the key, whatever their parent, and to earlier jobs that are still in the
    /// outbox. It doesn't apply to jobs that you enqueue afterward. An unknown job key is not an error.
    /// </remarks>
    /// <param name="key">The job key.</param>
    /// <param name="namespace">The namespace, or an empty string for the default namespace.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The IDs of the unfinished jobs and flows that had the key, or an empty list if there were none.</returns>
    /// <exception cref="ArgumentException">
    /// <paramref name="key"/> is <see langword="null"/> or empty, exceeds 255 bytes of UTF-8, or contains a control character.
    /// </exception>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public async Task<IReadOnlyList<string>> CancelByKeyAsync(string key, string @namespace = "", CancellationToken cancel = default)
    {
        Submission.ValidateKeyToCancel(key);
        Transactions.Reject("cancel a job key", "To cancel it as part of the transaction, call db.Cancel, which uses the outbox.");
        Environment.Hooks.OnCancelled(key);
        var request =
            new CancelByKeyRequest { Namespace = @namespace, Key = key, CallId = CallIds.Generate(Environment), CallIsNew = true };
        return [.. (await SendCancelAsync(request, cancel).ConfigureAwait(false)).WorkflowIds];
    }

    /// <summary>Changes when the delay, retry delay or snooze of a job or workflow ends.</summary>
    /// <remarks>
    /// If <c>RequestId</c> is empty, the client generates one so that its automatic retries take effect only once. Set <c>RequestId</c> if
    /// your own code might repeat the call.
    /// </remarks>
    /// <param name="request">The workflow ID and the new time, up to ten years ahead. A time in the past means now.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// A response whose <c>Moved</c> property is <see langword="false"/> if the workflow wasn't waiting for such a delay.
    /// </returns>
    /// <exception cref="SwimException">The workflow doesn't exist, the time is out of range, or the cluster is unavailable.</exception>
    public Task<RescheduleWorkflowResponse> RescheduleAsync(RescheduleWorkflowRequest request, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        Transactions.Reject("reschedule a job");
        if (request.RequestId.Length == 0) request = new(request) { RequestId = Environment.NewKey() };
        return _caller.CallAsync(
            (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).RescheduleWorkflowAsync(request, call), TimeSpan.Zero, cancel);
    }

    /// <summary>
    /// Sends a cancellation that already has a call ID. If a node offers another call ID, this method updates the request and resends it.
    /// </summary>
    internal Task<CancelByKeyResponse> SendCancelAsync(CancelByKeyRequest request, CancellationToken cancel)
    {
        return CallIds.SendInOrderAsync(
            () => _caller.CallAsync(
                (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).CancelByKeyAsync(request, call), TimeSpan.Zero, cancel),
            offeredCallId =>
            {
                request.CallId = offeredCallId;
                request.CallIsNew = false;
            });
    }
}
