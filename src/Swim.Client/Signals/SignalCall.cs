using Grpc.Core;
using Swim.V1;

namespace Swim.Client.Signals;

/// <summary>
/// Sends one signal or request to a workflow. If the run has continued as a new run, the node redirects the call, and this class follows.
/// It keeps one event ID and never goes back to an earlier run, so exactly one run receives the signal. See docs/internals/entities.md.
/// </summary>
internal sealed class SignalCall(FailoverCaller caller, SwimClientOptions options, SignalWorkflowRequest request)
{
    // This is short, so that a request soon fails over from a node that has stopped responding.
    private const int ReplyWaitMs = 5_000;

    // The number of messages sent, not counting those that were answered with a redirect.
    private int _tries;

    /// <summary>Gets whether an earlier try may have stored the signal before the last try failed.</summary>
    public bool WasRepeated => _tries > 1;

    /// <summary>
    /// Sends the signal. If the request has a <c>WaitMs</c>, the response contains the reply unless that wait has expired.
    /// </summary>
    public Task<SignalWorkflowResponse> SendAsync(CancellationToken cancel) => FollowAsync(timeout: null, cancel);

    /// <summary>Sends the signal as a request, and repeats it until the response has the reply.</summary>
    public async Task<SignalWorkflowResponse> AskAsync(CancellationToken cancel)
    {
        request.WaitMs = ReplyWaitMs;
        var outage = new OutageBudget(options);
        while (true)
        {
            var startedAt = options.Clock.GetTimestamp();
            try
            {
                var response = await FollowAsync(outage.CallTimeout, cancel).ConfigureAwait(false);
                if (response.Reply is not null) return response;
                request.WorkflowId = response.WorkflowId;
                outage.OnResponse();
            }
            catch (SwimException failure) when (outage.ShouldRetry(failure, startedAt))
            {
                await outage.PauseAsync(failure, cancel).ConfigureAwait(false);
            }
        }
    }

    // Advances the request's workflow ID, so that a retry continues at the same run.
    private async Task<SignalWorkflowResponse> FollowAsync(TimeSpan? timeout, CancellationToken cancel)
    {
        var wait = TimeSpan.FromMilliseconds(Math.Clamp(request.WaitMs, 0, SwimClient.WaitMax.TotalMilliseconds));
        while (true)
        {
            try
            {
                return await caller.CallAsync(Send, wait, cancel, timeout).ConfigureAwait(false);
            }
            catch (SwimException redirect) when (redirect.Successor is { } successor)
            {
                request.WorkflowId = successor;
                _tries--;
            }
        }
    }

    // The message is copied, because a node in this process may still be reading it after its call has timed out.
    private AsyncUnaryCall<SignalWorkflowResponse> Send(CallInvoker invoker, CallOptions call)
    {
        _tries++;
        return new V1.Workflows.WorkflowsClient(invoker).SignalWorkflowAsync(request.Clone(), call);
    }
}
