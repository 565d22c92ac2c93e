using System.Runtime.CompilerServices;
using Grpc.Core;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>
/// Implements the client's methods that wait for a workflow or stream its changes. It reconnects after failures, until the cluster has been
/// unavailable for <c>SwimClientOptions.FollowPatience</c>.
/// </summary>
internal sealed class Follower(Caller caller, SwimClientOptions options)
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
        Patience? patience = null;
        while (true)
        {
            var asked = options.Clock.GetTimestamp();
            try
            {
                return await send().ConfigureAwait(false);
            }
            catch (SwimException failure) when (failure.MayHaveArrived || patience is not null)
            {
                patience ??= new Patience(options);
                if (!patience.Endures(failure, asked)) throw;
                await patience.PauseAsync(failure, cancel).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Polls until the workflow has finished, and returns it.</summary>
    public async Task<Workflow> WaitAsync(string workflowId, string @namespace, CancellationToken cancel)
    {
        var patience = new Patience(options);
        while (true)
        {
            var asked = options.Clock.GetTimestamp();
            try
            {
                var workflow = await caller.GetAsync(workflowId, @namespace, PollWait, patience.CallTimeout, cancel).ConfigureAwait(false);
                if (workflow.State.HasEnded()) return workflow;
                patience.Answered();
                if (options.Clock.GetElapsedTime(asked) < PauseAfterEarlyAnswer)
                    await Task.Delay(PauseAfterEarlyAnswer, options.Clock, cancel).ConfigureAwait(false);
            }
            catch (SwimException failure) when (patience.Endures(failure, asked))
            {
                await PauseAsync(workflowId, failure, patience, cancel).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Streams the workflow's current state, and then its state after each change, until it has finished.</summary>
    public async IAsyncEnumerable<Workflow> WatchAsync(string workflowId, string @namespace, [EnumeratorCancellation] CancellationToken cancel)
    {
        var follow = new WorkflowFollow(workflowId, @namespace);
        var patience = new Patience(options);
        while (!follow.HasEnded)
        {
            using var stream = await OpenAsync(follow, patience, cancel).ConfigureAwait(false);
            while (stream is not null && await NextAsync(stream, follow, patience, cancel).ConfigureAwait(false) is { } workflow) yield return workflow;
        }
    }

    // Returns null, after a retry delay, if the stream couldn't be opened because of a transient failure.
    private async Task<ServerStream<WatchWorkflowResponse>?> OpenAsync(WorkflowFollow follow, Patience patience, CancellationToken cancel)
    {
        var began = options.Clock.GetTimestamp();
        try
        {
            follow.Begin();
            return await caller.WatchAsync(follow.Request(), cancel).ConfigureAwait(false);
        }
        catch (SwimException failure) when (patience.Endures(failure, began))
        {
            await PauseAsync(follow.WorkflowId, failure, patience, cancel).ConfigureAwait(false);
            return null;
        }
    }

    // Returns null if the stream is over. Either the workflow has finished, or a retry delay has passed and the stream must be reopened.
    private async Task<Workflow?> NextAsync(ServerStream<WatchWorkflowResponse> stream, WorkflowFollow follow, Patience patience, CancellationToken cancel)
    {
        try
        {
            WatchWorkflowResponse? news = null;
            while (news is null)
            {
                if (!await stream.NextAsync(cancel).ConfigureAwait(false)) return follow.HasEnded ? null : throw Senseless("ended the stream before the workflow ended");
                news = follow.Join(stream.Current);
            }

            var workflow = follow.Take(news) ?? throw Senseless("sent an invalid event");
            patience.Answered();
            return workflow;
        }
        catch (SwimException failure) when (Endures(patience, stream, failure))
        {
            await PauseAsync(follow.WorkflowId, failure, patience, cancel).ConfigureAwait(false);
            return null;
        }
    }

    private bool Endures(Patience patience, ServerStream<WatchWorkflowResponse> stream, SwimException failure)
    {
        if (stream.HasStood) patience.Answered();
        return patience.Endures(failure, options.Clock.GetTimestamp());
    }

    private Task PauseAsync(string workflowId, SwimException failure, Patience patience, CancellationToken cancel)
    {
        ClientLog.FollowingOn(caller.Log, workflowId, failure.Code);
        return patience.PauseAsync(failure, cancel);
    }

    private static SwimException Senseless(string what) => new(StatusCode.Internal, "BAD_ANSWER", $"The server {what}.", true);
}
