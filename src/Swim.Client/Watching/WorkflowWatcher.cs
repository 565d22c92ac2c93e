using System.Runtime.CompilerServices;
using Grpc.Core;
using Swim.Client.Handlers;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>
/// Implements the client's methods that wait for a workflow or stream its changes. It reconnects after failures, until the cluster has been
/// unavailable for <c>SwimClientOptions.FollowPatience</c>.
/// </summary>
internal sealed class WorkflowWatcher(FailoverCaller caller, SwimClientOptions options)
{
    // The duration of one long poll. It is short enough to fail over soon from a node that hangs, and long enough to make waiting cheap.
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(5);

    // A node may answer a long poll early, for example when it has too many waiters. Polling again immediately would keep both sides busy.
    private static readonly TimeSpan PauseAfterEarlyAnswer = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Sends a submission that also waits for the result. If the node fails during that call, the workflow may be stored. The submission is
    /// then repeated with the same key, for as long as a wait for a stored workflow would continue.
    /// </summary>
    public async Task<SubmitWorkflowResponse> SubmitAsync(Func<Task<SubmitWorkflowResponse>> send, CancellationToken cancel)
    {
        OutageBudget? outage = null;
        while (true)
        {
            var startedAt = options.Clock.GetTimestamp();
            try
            {
                return await send().ConfigureAwait(false);
            }
            catch (SwimException failure) when (failure.MayHaveArrived || outage is not null)
            {
                outage ??= new OutageBudget(options);
                if (!outage.ShouldRetry(failure, startedAt)) throw;
                await outage.PauseAsync(failure, cancel).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Polls until the workflow has finished, and returns it.</summary>
    public async Task<Workflow> WaitAsync(string workflowId, string @namespace, CancellationToken cancel)
    {
        var outage = new OutageBudget(options);
        while (true)
        {
            var startedAt = options.Clock.GetTimestamp();
            try
            {
                var workflow = await caller.GetAsync(workflowId, @namespace, PollWait, outage.CallTimeout, cancel).ConfigureAwait(false);
                if (workflow.State.HasEnded()) return workflow;

                // The node has followed the chain, whose earlier runs may expire during the wait.
                if (workflow.Chain is { Followed: true }) workflowId = workflow.WorkflowId;
                outage.OnResponse();
                if (options.Clock.GetElapsedTime(startedAt) < PauseAfterEarlyAnswer)
                    await Task.Delay(PauseAfterEarlyAnswer, options.Clock, cancel).ConfigureAwait(false);
                else await SelfWaitDetector.CheckAsync(caller, workflowId, @namespace, cancel).ConfigureAwait(false);
            }
            catch (SwimException failure) when (outage.ShouldRetry(failure, startedAt))
            {
                await PauseAsync(workflowId, failure, outage, cancel).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Streams the workflow's current state, and then its state after each change, until it has finished.</summary>
    public async IAsyncEnumerable<Workflow> WatchAsync(
        string workflowId, string @namespace, [EnumeratorCancellation] CancellationToken cancel)
    {
        var state = new WatchState(workflowId, @namespace);
        var outage = new OutageBudget(options);
        while (!state.HasEnded)
        {
            using var stream = await OpenAsync(state, outage, cancel).ConfigureAwait(false);
            while (stream is not null && await NextAsync(stream, state, outage, cancel).ConfigureAwait(false) is { } workflow)
                yield return workflow;
        }
    }

    // Returns null, after a retry delay, if the stream couldn't be opened because of a transient failure.
    private async Task<ServerStream<WatchWorkflowResponse>?> OpenAsync(WatchState state, OutageBudget outage, CancellationToken cancel)
    {
        var startedAt = options.Clock.GetTimestamp();
        try
        {
            state.DiscardPartialUpdate();
            return await caller.WatchAsync(state.CreateRequest(), cancel).ConfigureAwait(false);
        }
        catch (SwimException failure) when (outage.ShouldRetry(failure, startedAt))
        {
            await PauseAsync(state.WorkflowId, failure, outage, cancel).ConfigureAwait(false);
            return null;
        }
    }

    // Returns null if the stream is over. Either the workflow has finished, or a retry delay has passed and the stream must be reopened.
    private async Task<Workflow?> NextAsync(
        ServerStream<WatchWorkflowResponse> stream, WatchState state, OutageBudget outage, CancellationToken cancel)
    {
        try
        {
            WatchWorkflowResponse? update = null;
            while (update is null)
            {
                if (!await stream.NextAsync(cancel).ConfigureAwait(false))
                    return state.HasEnded ? null : throw ProtocolError("ended the stream before the workflow ended");
                update = state.Reassemble(stream.Current);
            }

            var workflow = state.ApplyUpdate(update) ?? throw ProtocolError("sent an invalid event");
            outage.OnResponse();
            return workflow;
        }
        catch (SwimException failure) when (ShouldRetry(outage, stream, failure))
        {
            await PauseAsync(state.WorkflowId, failure, outage, cancel).ConfigureAwait(false);
            return null;
        }
    }

    private bool ShouldRetry(OutageBudget outage, ServerStream<WatchWorkflowResponse> stream, SwimException failure)
    {
        if (stream.IsEstablished) outage.OnResponse();
        return outage.ShouldRetry(failure, options.Clock.GetTimestamp());
    }

    private Task PauseAsync(string workflowId, SwimException failure, OutageBudget outage, CancellationToken cancel)
    {
        ClientLog.FollowingOn(caller.Log, workflowId, failure.Code);
        return outage.PauseAsync(failure, cancel);
    }

    // Error: BAD_ANSWER (client). The server sent an invalid response.
    // Remedy: Check that the address belongs to a Swim node, and retry.
    private static SwimException ProtocolError(string problem) => new(StatusCode.Internal, "BAD_ANSWER", $"The server {problem}.", true);
}
