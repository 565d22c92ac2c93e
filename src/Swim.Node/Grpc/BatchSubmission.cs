using Grpc.Core;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Serves one <c>SubmitWorkflows</c> or <c>EnqueueJobs</c> call. Each entry is processed as a separate submission with the caller's
/// permissions, so it has its own checks, its own lines in the audit trail and its own result.
/// </summary>
internal sealed class BatchSubmission(IApiNode node, WorkflowsService service, ServerCallContext context)
{
    // A standard gRPC client accepts responses of up to 4 MiB. Once a response exceeds this size, warnings are dropped and errors are
    // shortened.
    private const int TextBytesMax = 1 << 20;
    private const int ShortMessageLength = 200;

    // Entries enter the core one window at a time, so that task results and other calls don't wait behind a whole batch. After this time,
    // all remaining entries enter at once. Otherwise, a slow replica would add its timeout to every window.
    private static readonly TimeSpan PacingMax = TimeSpan.FromMilliseconds(500);

    private readonly ApiCall? _caller = ApiCall.Of(context);

    public Task<SubmitWorkflowsResponse> SubmitAsync(SubmitWorkflowsRequest request) =>
        ServeAllAsync(request.Entries.Count, request.Entries.Select(EntryOf));

    public Task<SubmitWorkflowsResponse> EnqueueAsync(EnqueueJobsRequest request) =>
        ServeAllAsync(request.Jobs.Count, request.Jobs.Select(EntryOf));

    private Entry EntryOf(BatchEntry entry) => new(
        nameof(WorkflowsService.SubmitWorkflow), entry.Request?.WaitMs ?? 0,
        call => service.SubmitWorkflow(entry.Request ?? throw ApiErrors.Invalid("The entry has no request."), call))
    {
        Trace = entry.Traceparent.Length > 0 ? (entry.Traceparent, entry.Tracestate) : null,
    };

    private Entry EntryOf(EnqueueJobRequest job) =>
        new(nameof(WorkflowsService.EnqueueJob), job.WaitMs, call => service.EnqueueJob(job, call))
        {
            Trace = job.Traceparent.Length > 0 ? (job.Traceparent, job.Tracestate) : null,
            OrderKey = job is { Key.Length: > 0, KeyIsGenerated: false } ? (RequestText.OrDefault(job.Namespace), job.Key) : null,
        };

    private async Task<SubmitWorkflowsResponse> ServeAllAsync(int count, IEnumerable<Entry> entries)
    {
        // A call from the same process isn't serialized, so nothing has counted its entries yet.
        if (count > EntryLimits.BatchMax) throw EntryLimits.BatchTooLarge();
        var trace = HttpCall.TraceOf(context);
        using var deadline = new CoreCalls(node).DeadlineOf(context, TimeSpan.Zero);
        var cancel = deadline?.Token ?? context.CancellationToken;
        using var pacing = new CancellationTokenSource(node.HasDeadlines ? PacingMax : Timeout.InfiniteTimeSpan);
        var submissions = new List<Task<BatchAnswer>>(count);
        var latestByKey = new Dictionary<(string, string), Task>();
        foreach (var entry in entries)
        {
            var previous = entry.OrderKey is { } key ? latestByKey.GetValueOrDefault(key) : null;
            submissions.Add(_caller is null
                ? ServeAsync(entry, previous, new DirectContext(entry.Trace ?? trace, cancel))
                : AuthorizeAndServeAsync(entry, previous, entry.Trace ?? trace, _caller, isFirst: submissions.Count == 0, cancel));
            if (entry.OrderKey is { } ownKey) latestByKey[ownKey] = submissions[^1];
            if (submissions.Count < node.BatchConcurrency) continue;
            Task oldest = submissions[^node.BatchConcurrency];
            await oldest.WaitAsync(pacing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var answers = await Task.WhenAll(submissions).ConfigureAwait(false);
        var bytes = 0L;
        foreach (var answer in answers)
        {
            bytes += answer.CalculateSize();
            if (bytes > TextBytesMax) Shorten(answer);
        }

        return new SubmitWorkflowsResponse { Answers = { answers } };
    }

    private static void Shorten(BatchAnswer answer)
    {
        answer.Submitted?.Warnings.Clear();
        if (answer.Error is { } error) error.Message = string.Concat(error.Message.EnumerateRunes().Take(ShortMessageLength));
    }

    private async Task<BatchAnswer> AuthorizeAndServeAsync(
        Entry entry, Task? previous, (string Parent, string State) trace, ApiCall caller, bool isFirst, CancellationToken cancel)
    {
        // The call itself has been counted, and stands for its first entry.
        if (!isFirst && node.Gate?.CountBatchEntry(caller) is { } rateLimited) return AnswerOf(rateLimited.ToException());
        var call = caller.CreatePart(caller.Rule with { Name = entry.Method });
        node.Recorder.Begin(call);
        var answer = call.Denied is { } denial
            ? AnswerOf(denial.ToException())
            : await ServeAsync(entry, previous, new DirectContext(trace, cancel) { Caller = call }).ConfigureAwait(false);
        var wasAbandoned = answer.Error is not null && context.CancellationToken.IsCancellationRequested;
        node.Recorder.End(call, wasAbandoned ? StatusCode.Cancelled : (StatusCode)answer.Status);
        return answer;
    }

    private async Task<BatchAnswer> ServeAsync(Entry entry, Task? previous, ServerCallContext call)
    {
        if (previous is not null) await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            call.CancellationToken.ThrowIfCancellationRequested();
            if (entry.WaitMs != 0) throw ApiErrors.Invalid("wait_ms must be 0 in a batch: wait with GetWorkflow.");
            var submitted = await entry.Submit(call).ConfigureAwait(false);
            return new BatchAnswer { Submitted = submitted };
        }
        catch (Exception exception) when (exception is RpcException or OperationCanceledException)
        {
            // When the node stops, the caller must still learn which entries were stored.
            var rejection = exception as RpcException ?? CoreCalls.Interrupted(node);
            return AnswerOf(rejection);
        }
    }

    private BatchAnswer AnswerOf(RpcException rejection)
    {
        var error = Error.Parser.ParseFrom(rejection.Trailers.GetValueBytes(ApiErrors.Trailer));
        if (context is HttpCall { UsesSettingNames: true } or DirectContext { UsesSettingNames: true })
            error.Message = SettingNames.ReplaceFlags(error.Message);
        return new BatchAnswer { Error = error, Status = (int)rejection.StatusCode };
    }

    /// <summary>One submission of the batch. The audit trail records it as a call to <paramref name="Method"/>.</summary>
    private sealed record Entry(string Method, int WaitMs, Func<ServerCallContext, Task<SubmitWorkflowResponse>> Submit)
    {
        /// <summary>The entry's own trace context, or null to use that of the call.</summary>
        public (string Parent, string State)? Trace { get; init; }

        /// <summary>Entries with the same value are submitted one after another. It is null if the order doesn't matter.</summary>
        public (string Namespace, string Key)? OrderKey { get; init; }
    }
}
