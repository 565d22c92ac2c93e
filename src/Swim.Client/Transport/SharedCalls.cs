using Grpc.Core;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>
/// Lets concurrent tries of <c>EnqueueJob</c> on one server share <c>EnqueueJobs</c> calls. Retries, failover and time limits remain with
/// each job's caller. If a shared call is rejected or slow, each job gets a call of its own, so it never fails because of another job. This
/// class is thread-safe.
/// </summary>
/// <param name="server">Returns the invoker for shared calls.</param>
/// <param name="clock">Measures how long jobs wait for each other.</param>
internal sealed class SharedCalls(Func<CallInvoker> server, TimeProvider clock)
{
    // A job waits for others only while this many calls are in flight, and for no longer than `WaitMax`.
    private const int CallsMax = 2;

    // Together, these keep a call far below a node's limits on bytes and entries. A larger job would delay the others.
    private const int JobsMax = 100;
    private const int JobBytesMax = 16 << 10;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(5);

    // A node responds when the slowest job is stored. After this time, each job is sent again by itself.
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(250);

    // That doubles the node's work, so no calls are shared for a while afterward.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // Only the call that has stored a job reports its warnings. If that is the shared call, the job's own call waits this long for it.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private Group? _open;
    private int _calls;
    private long? _pausedAt;

    /// <summary>
    /// Returns false for a job that is large, or that waits for particular nodes or for its result. A job with a job key isn't shared
    /// either: sending it twice would report it as existing, and another call with its key could overtake it.
    /// </summary>
    public static bool CanShare(EnqueueJobRequest job) =>
        job is { KeyIsGenerated: true, After: "", WaitMs: 0 } && job.CalculateSize() <= JobBytesMax;

    /// <summary>
    /// Makes one try of a job for which <see cref="CanShare"/> is true. <paramref name="callAlone"/> starts the job's own call, and always
    /// runs in the caller's execution context. Only the response of the returned call has a meaning.
    /// </summary>
    public AsyncUnaryCall<SubmitWorkflowResponse> Enqueue(
        EnqueueJobRequest job, TraceHeaders trace, CallOptions options, Func<AsyncUnaryCall<SubmitWorkflowResponse>> callAlone)
    {
        if (options.Deadline - DateTime.UtcNow < 2 * Slow) return callAlone();
        var response = TryJoin(job, trace, options) is { } entry ? AwaitAnswerAsync(entry, callAlone) : CallAloneAsync(callAlone, null);
        return new(response, Task.FromResult(Metadata.Empty), static () => default, static () => Metadata.Empty, static () => { });
    }

    // Returns null if the job is to leave at once. Its call is then already counted.
    private Entry? TryJoin(EnqueueJobRequest job, TraceHeaders trace, CallOptions options)
    {
        lock (_lock)
        {
            // A job doesn't wait for those that need more replicas.
            var kind = (job.Ack, job.NeedsMajority);
            if (_calls < CallsMax || (_pausedAt is { } at && clock.GetElapsedTime(at) < Pause) || (_open is not null && _open.Kind != kind))
            {
                _calls++;
                return null;
            }

            if (_open is null)
            {
                // The shared call must not inherit this caller's activity, logging scope or other ambient state.
                _open = new Group(kind);
                ThreadPool.UnsafeQueueUserWorkItem(group => _ = SendAsync(group), _open, preferLocal: false);
            }

            var entry = new Entry(job, trace, options);
            _open.Entries.Add(entry);
            if (_open.Entries.Count == JobsMax) Close(_open);
            return entry;
        }
    }

    // The caller holds the lock.
    private void Close(Group group)
    {
        if (_open != group) return;
        _open = null;
        _calls++;
        group.Closed.SetResult();
    }

    private void OnCallEnded()
    {
        lock (_lock)
        {
            if (--_calls < CallsMax && _open is not null) Close(_open);
        }
    }

    private async Task<SubmitWorkflowResponse> AwaitAnswerAsync(Entry entry, Func<AsyncUnaryCall<SubmitWorkflowResponse>> callAlone)
    {
        var answer = await entry.Answer.Task.WaitAsync(entry.Options.CancellationToken).ConfigureAwait(false);
        if (answer?.Submitted is { } submitted) return submitted;
        if (answer?.Error is { } error) throw CallFailure.RejectionOf((StatusCode)answer.Status, error);
        if (entry.Interruption is { } status) throw new RpcException(status);
        lock (_lock) _calls++;
        return await CallAloneAsync(callAlone, entry.Stored?.Task).ConfigureAwait(false);
    }

    // `stored` completes if a slow shared call turns out to have stored the job.
    private async Task<SubmitWorkflowResponse> CallAloneAsync(
        Func<AsyncUnaryCall<SubmitWorkflowResponse>> callAlone, Task<SubmitWorkflowResponse>? stored)
    {
        try
        {
            using var call = callAlone();
            if (stored is null) return await call.ResponseAsync.ConfigureAwait(false);

            await Task.WhenAny(call.ResponseAsync, stored).ConfigureAwait(false);
            if (call.ResponseAsync.IsCompletedSuccessfully && (await call.ResponseAsync.ConfigureAwait(false)).Existing)
                await WaitAtMostAsync(stored, Grace).ConfigureAwait(false);
            if (!stored.IsCompleted) return await call.ResponseAsync.ConfigureAwait(false);

            _ = ObserveAsync(call.ResponseAsync);
            return await stored.ConfigureAwait(false);
        }
        finally
        {
            OnCallEnded();
        }
    }

    private async Task SendAsync(Group group)
    {
        await WaitAtMostAsync(group.Closed.Task, WaitMax).ConfigureAwait(false);
        lock (_lock) Close(group);
        var entries = group.Entries;
        entries.RemoveAll(static entry => entry.Options.CancellationToken.IsCancellationRequested);
        if (entries.Count > 1)
        {
            var call = CallTogetherAsync(entries);
            await WaitAtMostAsync(call, Slow).ConfigureAwait(false);
            if (!call.IsCompletedSuccessfully) GiveUp(call, entries);
            else foreach (var (entry, answer) in entries.Zip(await call.ConfigureAwait(false))) entry.Answer.SetResult(answer);
        }

        foreach (var entry in entries) entry.Answer.TrySetResult(null);
        OnCallEnded();
    }

    private void GiveUp(Task<IList<BatchAnswer>> call, List<Entry> entries)
    {
        lock (_lock) _pausedAt = clock.GetTimestamp();
        if (call.Exception?.InnerException is not { } failure) _ = PassOnLateAnswersAsync(call, entries);
        else if (failure is RpcException cut && CallFailure.MayHaveArrived(cut)) entries.ForEach(entry => entry.Interruption = cut.Status);
    }

    private async Task<IList<BatchAnswer>> CallTogetherAsync(List<Entry> entries)
    {
        var request = new EnqueueJobsRequest { Jobs = { entries.ConvertAll(static entry => entry.Trace.AddTo(entry.Job)) } };
        var options = new CallOptions(deadline: entries.Max(static entry => entry.Options.Deadline));

        // The call has a trace context only if all jobs have that one, because it applies to those that have none.
        var trace = entries[0].Trace;
        if (entries.TrueForAll(entry => entry.Trace == trace)) options = trace.AddTo(options);
        using var call = new V1.Workflows.WorkflowsClient(server()).EnqueueJobsAsync(request, options);
        return (await call.ResponseAsync.ConfigureAwait(false)).Answers;
    }

    // Unless the shared call has stored a job, the job's own call may do so, and has the last word.
    private static async Task PassOnLateAnswersAsync(Task<IList<BatchAnswer>> call, List<Entry> entries)
    {
        foreach (var entry in entries) entry.Stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await ObserveAsync(call).ConfigureAwait(false);
        if (!call.IsCompletedSuccessfully) return;
        foreach (var (entry, answer) in entries.Zip(await call.ConfigureAwait(false)))
        {
            if (answer.Submitted is { Existing: false } stored) entry.Stored!.SetResult(stored);
        }
    }

    private static async Task ObserveAsync(Task task) => await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Task WaitAtMostAsync(Task task, TimeSpan timeout) => ObserveAsync(task.WaitAsync(timeout, clock));

    /// <summary>The jobs of one shared call. None is added once the group is closed.</summary>
    private sealed class Group((AckLevel, bool) kind)
    {
        public (AckLevel, bool) Kind => kind;

        public List<Entry> Entries { get; } = [];

        public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>One try of one job. The mutable properties are set before <see cref="Answer"/> completes.</summary>
    private sealed record Entry(EnqueueJobRequest Job, TraceHeaders Trace, CallOptions Options)
    {
        /// <summary>Gets the job's answer, which is null if the shared call has none in time.</summary>
        public TaskCompletionSource<BatchAnswer?> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Gets or sets the status of a shared call whose connection broke, so that the job may have arrived.</summary>
        public Status? Interruption { get; set; }

        /// <summary>Gets or sets the response of a slow shared call. It completes only if that call has stored the job.</summary>
        public TaskCompletionSource<SubmitWorkflowResponse>? Stored { get; set; }
    }
}
