using Grpc.Core;
using Swim.Client.Enqueueing;
using Swim.V1;

namespace Swim.Client.Signals;

/// <summary>
/// Sends a client's signals and requests. It generates an event ID if the caller gave none, so that retries are deduplicated, and sends
/// each as a <see cref="SignalCall"/>.
/// </summary>
internal sealed class SignalSender(FailoverCaller caller, SwimClientOptions options, Func<string> newEventId)
{
    /// <inheritdoc cref="SignalCall.SendAsync"/>
    public Task<SignalWorkflowResponse> SendAsync(SignalWorkflowRequest request, CancellationToken cancel) =>
        CallAsync(request, waitsForReply: false, cancel);

    /// <inheritdoc cref="SignalCall.AskAsync"/>
    public Task<SignalWorkflowResponse> AskAsync(SignalWorkflowRequest request, CancellationToken cancel) =>
        CallAsync(request, waitsForReply: true, cancel);

    private async Task<SignalWorkflowResponse> CallAsync(SignalWorkflowRequest request, bool waitsForReply, CancellationToken cancel)
    {
        KeyText.Validate("event ID", "a signal", request.EventId);
        var message = new SignalWorkflowRequest(request) { CallerFollows = true };
        if (message.EventId.Length == 0) (message.EventId, message.EventIdIsNew) = (newEventId(), true);
        var call = new SignalCall(caller, options, message);
        try
        {
            return await (waitsForReply ? call.AskAsync(cancel) : call.SendAsync(cancel)).ConfigureAwait(false);
        }
        catch (SwimException deleted) when (deleted.Status == StatusCode.NotFound || CallFailure.NeedsMemberThatIsDown(deleted))
        {
            // An earlier try may have delivered the signal before the run was deleted. The caller must then not send it to another run.
            deleted.MayHaveArrived = call.WasRepeated;
            throw;
        }
    }
}
