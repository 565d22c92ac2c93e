using Swim.V1;

namespace Swim.Client.Signals;

/// <summary>
/// Sends signals and requests, and follows runs that have continued as new ones. A call keeps one event ID, and never goes back to an
/// earlier run, so exactly one run receives it. Design: docs/internals/entities.md.
/// </summary>
internal sealed class SignalSender(Caller caller, SwimClientOptions options, Func<string> newEventId)
{
    // This is short, so that a request soon leaves a node that has stopped responding.
    private const int ReplyWaitMs = 5_000;

    /// <summary>Sends a signal. If it asks to wait, the response has the reply unless that wait has expired.</summary>
    public Task<SignalWorkflowResponse> SendAsync(SignalWorkflowRequest request, CancellationToken cancel) =>
        FollowAsync(Prepare(request), timeout: null, cancel);

    /// <summary>Sends a request, and repeats it until the response has the reply.</summary>
    public async Task<SignalWorkflowResponse> AskAsync(SignalWorkflowRequest request, CancellationToken cancel)
    {
        request = Prepare(request);
        request.WaitMs = ReplyWaitMs;
        var patience = new Patience(options);
        while (true)
        {
            var began = options.Clock.GetTimestamp();
            try
            {
                var response = await FollowAsync(request, patience.CallTimeout, cancel).ConfigureAwait(false);
                if (response.Reply is not null) return response;
                request.WorkflowId = response.WorkflowId;
                patience.Answered();
            }
            catch (SwimException failure) when (patience.Endures(failure, began))
            {
                await patience.PauseAsync(failure, cancel).ConfigureAwait(false);
            }
        }
    }

    // The node follows the chain for an ID that the application chose, because an earlier call may have used that ID.
    private SignalWorkflowRequest Prepare(SignalWorkflowRequest request) => request.EventId.Length > 0
        ? request.Clone()
        : new SignalWorkflowRequest(request) { EventId = newEventId(), CallerFollows = true };

    // Advances the request's workflow ID, so that a retry continues at the same run.
    private async Task<SignalWorkflowResponse> FollowAsync(SignalWorkflowRequest request, TimeSpan? timeout, CancellationToken cancel)
    {
        var wait = TimeSpan.FromMilliseconds(Math.Clamp(request.WaitMs, 0, SwimClient.WaitMax.TotalMilliseconds));
        while (true)
        {
            // A node in this process may still be reading the message of a call that has timed out.
            var message = request.Clone();
            try
            {
                var response = await caller
                    .CallAsync((to, call) => new V1.Workflows.WorkflowsClient(to).SignalWorkflowAsync(message, call), wait, cancel, timeout)
                    .ConfigureAwait(false);
                if (request.WaitMs == 0 || response.WorkflowId.Length > 0) return response;
                throw OlderNodes.TooOld("requests, so it stored this one as a signal", null, "0.6");
            }
            catch (SwimException ended) when (ended.Successor is { } successor)
            {
                request.WorkflowId = successor;
            }
        }
    }
}
