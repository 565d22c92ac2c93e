using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;
using Swim.Client.Security;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>
/// Makes the client's gRPC calls, with failover and retries. A call starts at the server that responded last, and tries the other servers
/// one at a time while the failures are specific to a server. It then waits and starts another round, until its time or its rounds are used
/// up.
/// </summary>
/// <remarks>
/// With a single server, <c>HedgingInterceptor</c> recovers from a lost response instead. A client with an embedded node returns to that
/// node after a failover, as <c>Failback</c> describes.
/// </remarks>
internal sealed class FailoverCaller : IDisposable
{
    private const int PagingTriesMax = 3;

    // A try with less time than this would hide the real cause behind a timeout.
    private static readonly TimeSpan ShortestTry = TimeSpan.FromMilliseconds(250);

    private readonly SwimClientOptions _options;
    private readonly Backoff _backoff;
    private readonly ServerPool _pool;
    private readonly ILocalNodes? _local;
    private readonly OutageLog[] _outages;
    private readonly Failback _failback;

    // This has one element for each server, or is null if the client doesn't share calls.
    private readonly SharedCalls[]? _shared;
    private Stub? _stub;

    public FailoverCaller(SwimClientOptions options, ILoggerFactory loggers, ILocalNodes? local = null)
    {
        _options = options;
        _local = local;
        _backoff = new Backoff(options.BackoffMin, options.BackoffMax);
        Log = loggers.CreateLogger<SwimClient>();
        _outages = [.. options.Servers.Select(server => new OutageLog(server, Log, options.Clock))];
        _failback = new Failback(options.Clock);
        _pool = new ServerPool(options.Servers, Credential.Of(options), loggers)
        {
            InProcess = (server, closed) => local?.InvokerOf(server, options, closed),
        };

        // A call within the process has no message to save. A token provider may return a different token for each caller.
        if (local is null && options.TokenProvider is null)
            _shared = [.. options.Servers.Select((_, server) => new SharedCalls(() => _pool.InvokerOf(server), options.Clock))];
    }

    private delegate AsyncUnaryCall<T> ServerCall<T>(int server, CallInvoker invoker, CallOptions options);

    /// <summary>Gets the client's logger.</summary>
    public ILogger Log { get; }

    /// <inheritdoc cref="ServerPool.AsksForMasking"/>
    public bool AsksForMasking
    {
        get => _pool.AsksForMasking;
        set => _pool.AsksForMasking = value;
    }

    /// <summary>The index of the server that the next call tries first.</summary>
    public int CurrentServer => _pool.Current;

    // All nodes of a test cluster are in this process, and none is closer than another.
    private bool HasOwnNode => _local is not (null or ISimulatedNodes) && _pool.IsInProcess(Failback.OwnServer);

    /// <summary>
    /// Calls <c>GetWorkflow</c>, and merges all pages of tasks. <c>timeout</c> is the time limit in addition to <c>wait</c>.
    /// </summary>
    public async Task<Workflow> GetAsync(
        string workflowId, string @namespace, TimeSpan wait, TimeSpan? timeout, CancellationToken cancel, string taskId = "",
        bool followsChain = false, bool omitsOutputs = false)
    {
        var request = new GetWorkflowRequest
        {
            WorkflowId = workflowId,
            Namespace = @namespace,
            WaitMs = (int)wait.TotalMilliseconds,
            TaskId = taskId,
            FollowChain = followsChain,
            OmitOutputs = omitsOutputs,
            PageSize = int.MaxValue,
        };
        for (var tries = 1; ; tries++)
        {
            request.PageToken = "";
            var workflow = await GetPageAsync(request, wait, timeout, cancel).ConfigureAwait(false);
            if (workflow.NextPageToken.Length == 0) return workflow;
            while (workflow.NextPageToken.Length > 0)
            {
                (request.WorkflowId, request.PageToken) = (workflow.WorkflowId, workflow.NextPageToken);
                var page = await GetPageAsync(request, TimeSpan.Zero, timeout, cancel).ConfigureAwait(false);
                TaskListMerger.Add(workflow.Tasks, page.Tasks);
                workflow.NextPageToken = page.NextPageToken;
            }

            // Start over if a finished workflow has unfinished tasks, because a later page may have come from a server that is behind.
            if (tries == PagingTriesMax || !workflow.State.HasEnded()
                || workflow.Tasks.All(static task => task.State >= TaskState.Succeeded))
                return workflow;
        }
    }

    /// <summary>Opens a <c>WatchWorkflow</c> stream.</summary>
    public Task<ServerStream<WatchWorkflowResponse>> WatchAsync(WatchWorkflowRequest request, CancellationToken cancel) =>
        OpenAsync((invoker, call) => new V1.Workflows.WorkflowsClient(invoker).WatchWorkflow(request, call), cancel);

    /// <summary>Opens a <c>WatchMembers</c> stream on the first server that accepts it.</summary>
    public Task<ServerStream<WatchMembersResponse>> WatchMembersAsync(CancellationToken cancel) =>
        OpenOnAnyAsync((invoker, call) => new Cluster.ClusterClient(invoker).WatchMembers(new WatchMembersRequest(), call), cancel);

    /// <summary>Opens a stream on the first server that accepts it.</summary>
    public async Task<ServerStream<T>> OpenOnAnyAsync<T>(
        Func<CallInvoker, CallOptions, AsyncServerStreamingCall<T>> call, CancellationToken cancel)
    {
        for (var remaining = _pool.Count - 1; ; remaining--)
        {
            try
            {
                return await OpenAsync(call, cancel).ConfigureAwait(false);
            }
            catch (SwimException failure) when (remaining > 0 && failure.Retryable)
            {
                // The pool has already advanced to the next server.
            }
        }
    }

    /// <summary>
    /// Makes a unary call, until a server responds or rejects it permanently. <paramref name="wait"/> is how long the request asks the
    /// server to wait. <paramref name="timeout"/> is the time limit in addition to that, or null for the limit in the options.
    /// </summary>
    /// <exception cref="SwimException">The call was rejected, or no server responded in time.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The client was disposed before or during the call.</exception>
    public Task<T> CallAsync<T>(
        Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> call, TimeSpan wait, CancellationToken cancel, TimeSpan? timeout = null)
        where T : class =>
        TryServersAsync((_, invoker, options) => call(invoker, options), wait, timeout, cancel);

    private async Task<T> TryServersAsync<T>(ServerCall<T> call, TimeSpan wait, TimeSpan? timeout, CancellationToken cancel)
        where T : class
    {
        var budget = new CallBudget((timeout ?? _options.CallTimeout) + wait, _options.Clock);
        var mayHaveArrived = false;
        SwimException? rejection = null;
        for (var round = 1; ; round++)
        {
            SwimException? failure = null;
            var first = _pool.Current;
            var isTrial = first != Failback.OwnServer && HasOwnNode && _failback.TryBeginTrial();
            for (var step = 0; step < _pool.Count && (step == 0 || budget.Remaining > TimeSpan.Zero); step++)
            {
                var server = isTrial ? Failback.ServerAt(step, first, _pool.Count) : (first + step) % _pool.Count;
                var limit = TimeoutOfTry(round, wait);
                // A failback trial of the embedded node gets at most half of the time, so that if it hangs, the working server can still
                // respond.
                if (isTrial && step == 0) limit = TimeSpan.FromTicks(Math.Min(limit.Ticks, (budget.Remaining + wait).Ticks / 2));
                try
                {
                    var invoker = _pool.Count == 1 ? HedgedInvokerOf(server, wait) : _pool.InvokerOf(server);
                    using var pending = call(server, invoker, OptionsOfTry(budget.DeadlineWithin(limit), cancel));
                    return RecordSuccess(server, await pending.ResponseAsync.ConfigureAwait(false));
                }
                catch (RpcException latest)
                {
                    failure = MergeFailure(failure, latest, server, cancel);
                }
            }

            if (failure!.Code is not (CallFailure.Timeout or CallFailure.Unreachable)) rejection = failure;
            else if (rejection is not null && failure.Code == CallFailure.Timeout)
                failure = CallFailure.TimeoutAfterRejection(rejection, failure);
            mayHaveArrived = failure.MayHaveArrived |= mayHaveArrived;
            var pause = _backoff.After(round, failure.RetryAfter);
            if (!HasRoundAfter(round, failure) || pause + ShortestTry >= budget.Remaining) throw failure;
            ClientLog.Pausing(Log, round, pause, failure.Code);
            await Task.Delay(pause, _options.Clock, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Calls one server without failover, for requests about that server. It is the embedded node if there is one, or else the server that
    /// responded last.
    /// </summary>
    /// <exception cref="SwimException">The call was rejected, or the server didn't respond in time.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<T> CallOneAsync<T>(Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> call, TimeSpan wait, CancellationToken cancel)
        where T : class
    {
        var server = HasOwnNode ? Failback.OwnServer : _pool.Current;
        try
        {
            using var pending = call(HedgedInvokerOf(server, wait), OptionsOfTry(DateTime.UtcNow + _options.CallTimeout + wait, cancel));
            return RecordSuccess(server, await pending.ResponseAsync.ConfigureAwait(false));
        }
        catch (RpcException failure)
        {
            throw RecordFailure(failure, server, $"{_pool.AddressOf(server)}", cancel);
        }
    }

    /// <summary>
    /// Opens a stream on the server that responded last, and waits until the server accepts it. If the stream fails, then or later, the
    /// next call or stream goes to the next server.
    /// </summary>
    /// <exception cref="SwimException">The stream was rejected, or wasn't accepted in time.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    private async Task<ServerStream<T>> OpenAsync<T>(
        Func<CallInvoker, CallOptions, AsyncServerStreamingCall<T>> call, CancellationToken cancel)
    {
        if (_pool.Count > 1) return await OpenWithinAsync(call, _options.ServerTimeout, cancel).ConfigureAwait(false);
        var remainingTime = _options.CallTimeout - _options.ServerTimeout;
        if (remainingTime < _options.ServerTimeout || _options.RoundsMax == 1)
            return await OpenWithinAsync(call, _options.CallTimeout, cancel).ConfigureAwait(false);

        try
        {
            return await OpenWithinAsync(call, _options.ServerTimeout, cancel).ConfigureAwait(false);
        }
        catch (SwimException failure) when (failure.Code == CallFailure.Timeout)
        {
            // The response may be lost. These streams are read-only, so reopening one is safe.
            return await OpenWithinAsync(call, remainingTime, cancel).ConfigureAwait(false);
        }
    }

    private async Task<ServerStream<T>> OpenWithinAsync<T>(
        Func<CallInvoker, CallOptions, AsyncServerStreamingCall<T>> call, TimeSpan timeout, CancellationToken cancel)
    {
        var server = _pool.Current;
        cancel.ThrowIfCancellationRequested();
        AsyncServerStreamingCall<T> started;
        try
        {
            started = call(_pool.InvokerOf(server), new CallOptions(cancellationToken: cancel));
        }
        catch (RpcException failure)
        {
            throw StreamFailed(failure, server, cancel);
        }

        var stream = new ServerStream<T>(started, failure => StreamFailed(failure, server, cancel), _options.Clock)
        {
            OnMessage = _outages[server].OnResponse,
        };
        try
        {
            await stream.AcceptedAsync(timeout, cancel).ConfigureAwait(false);
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    public void Dispose() => _pool.Dispose();

    /// <summary>Gets one page of <c>GetWorkflow</c>.</summary>
    public Task<Workflow> GetPageAsync(GetWorkflowRequest request, TimeSpan wait, TimeSpan? timeout, CancellationToken cancel) =>
        CallAsync((invoker, call) => WorkflowsOf(invoker).GetWorkflowAsync(request, call), wait, cancel, timeout);

    /// <summary>Calls <c>EnqueueJob</c> or <c>SubmitWorkflow</c> with the span's trace context.</summary>
    public Task<SubmitWorkflowResponse> SubmitAsync(ISubmitRequest request, SubmissionSpan span, CancellationToken cancel)
    {
        var wait = TimeSpan.FromMilliseconds(Math.Clamp(request.WaitMs, 0, SwimClient.WaitMax.TotalMilliseconds));
        return TryServersAsync(
            (server, invoker, call) => request switch
            {
                EnqueueJobRequest job when _shared is not null && SharedCalls.CanShare(job) =>
                    EnqueueShared(_shared[server], job, span.Headers, invoker, call),
                EnqueueJobRequest job => WorkflowsOf(invoker).EnqueueJobAsync(job, span.Headers.AddTo(call)),
                _ => WorkflowsOf(invoker).SubmitWorkflowAsync((SubmitWorkflowRequest)request, span.Headers.AddTo(call)),
            },
            wait, null, cancel);
    }

    private AsyncUnaryCall<SubmitWorkflowResponse> EnqueueShared(
        SharedCalls shared, EnqueueJobRequest job, TraceHeaders trace, CallInvoker invoker, CallOptions call) =>
        shared.Enqueue(job, trace, call, () => WorkflowsOf(invoker).EnqueueJobAsync(job, trace.AddTo(call)));

    private bool HasRoundAfter(int round, SwimException failure) => round < _options.RoundsMax
        && (round < SwimClientOptions.FastRoundsMax || CallFailure.IsTransient(failure)) && !CallFailure.NeedsMemberThatIsDown(failure);

    private TimeSpan TimeoutOfTry(int round, TimeSpan wait) =>
        _pool.Count == 1 ? TimeSpan.MaxValue : (_options.ServerTimeout * Math.Pow(2, Math.Min(round - 1, 10))) + wait;

    // Returns the more informative of this failure and the round's earlier one. Throws if any other server would reject the call too.
    private SwimException MergeFailure(SwimException? earlier, RpcException failure, int server, CancellationToken cancel)
    {
        var isServerSpecific = CallFailure.IsServerSpecific(failure);
        var described = RecordFailure(failure, server, isServerSpecific ? _pool.Names : $"{_pool.AddressOf(server)}", cancel);
        if (!isServerSpecific) throw described;
        var mayHaveArrived = earlier?.MayHaveArrived == true || CallFailure.MayHaveArrived(failure);
        var merged = CallFailure.MoreInformative(earlier, described);
        merged.MayHaveArrived = mayHaveArrived;
        return merged;
    }

    private V1.Workflows.WorkflowsClient WorkflowsOf(CallInvoker invoker) =>
        (_stub is { } last && last.Invoker == invoker ? last : _stub = new Stub(invoker, new(invoker))).Client;

    // A call to a node in this process can't lose its response.
    private CallInvoker HedgedInvokerOf(int server, TimeSpan wait)
    {
        var invoker = _pool.InvokerOf(server, out var isInProcess);
        return isInProcess ? invoker : invoker.Intercept(new HedgingInterceptor(invoker, _options, wait, HedgeLoggerOf(server)));
    }

    private Action<string> HedgeLoggerOf(int server) => method => ClientLog.SendingAgain(Log, _pool.AddressOf(server), method);

    private static CallOptions OptionsOfTry(DateTime deadline, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        return new CallOptions(deadline: deadline, cancellationToken: cancel);
    }

    private T RecordSuccess<T>(int server, T response)
    {
        _pool.Prefer(server);
        OnResponse(server);
        return response;
    }

    private void OnResponse(int server)
    {
        _outages[server].OnResponse();
        if (server == Failback.OwnServer) _failback.OnResponse();
    }

    private void OnFailure(int server, string code, Status status)
    {
        _outages[server].OnFailure(code, status);
        if (server == Failback.OwnServer) _failback.OnFailure();
    }

    private SwimException StreamFailed(RpcException failure, int server, CancellationToken cancel)
    {
        var described = RecordFailure(failure, server, $"{_pool.AddressOf(server)}", cancel);
        // This includes a server that is only overloaded, because another server may have less load.
        if (described.Retryable) _pool.MoveOnFrom(server);
        return described;
    }

    /// <summary>
    /// Converts a failure into a <c>SwimException</c>, and records it in the server's health. Throws instead if the cause is disposal or
    /// cancellation.
    /// </summary>
    private SwimException RecordFailure(RpcException failure, int server, string names, CancellationToken cancel)
    {
        _pool.ThrowIfDisposed();
        cancel.ThrowIfCancellationRequested();
        var described = CallFailure.Describe(failure, names, _local?.UnreachableAdvice);
        if (CallFailure.IsServerSpecific(failure)) OnFailure(server, described.Code, failure.Status);
        else OnResponse(server);
        return described;
    }

    private sealed record Stub(CallInvoker Invoker, V1.Workflows.WorkflowsClient Client);
}
