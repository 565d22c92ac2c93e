using System.Diagnostics;
using Grpc.Core;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client.Batches;

/// <summary>
/// Submits the entries of a <c>SwimBatch</c> with as few batch calls as their number and size allow. If a batch call leaves an entry
/// unresolved, that entry is sent again individually, with the same idempotency key. The entry then gets the failover, retries and job key
/// lookup of an ordinary submission.
/// </summary>
internal sealed class BatchSender(SwimClient client, CancellationToken cancel)
{
    private const int EntriesMax = 1_000;
    private const int BytesMax = 4 << 20;
    private const int ConsecutiveFailuresMax = 16;

    // A node responds to a batch call when its slowest entry has finished, and gives up on an entry after this time.
    private static readonly TimeSpan EntryTimeout = TimeSpan.FromSeconds(5);

    // The failure that made this sender give up, or null. Once it is set, entries are no longer retried individually, because each would
    // meet the same failure after its own retry delays.
    private volatile SwimException? _abortCause;
    private int _consecutiveFailures;

    private delegate AsyncUnaryCall<SubmitWorkflowsResponse> BatchCall(CallInvoker invoker, CallOptions call);

    /// <summary>Returns one result for each submission, in the same order. The submissions must already be finalized.</summary>
    public async Task<BatchResult[]> SendAsync(IReadOnlyList<Submission> submissions)
    {
        var results = new BatchResult[submissions.Count];
        var requests = submissions.Select(static submission => submission.Message).ToList();
        // After a transient failure, later entries with the same job key aren't sent. Otherwise, submitting the batch again would let the
        // failed, older entry replace them.
        var blocked = new BlockedKeys();
        foreach (var round in KeyOrder.RoundsOf(requests, static request => request.HasKeyRule))
        {
            foreach (var index in round)
            {
                if (blocked.FailureOf(requests[index]) is { } earlier) results[index] = new BatchResult(earlier);
            }

            round.RemoveAll(index => results[index] is not null);
            // Jobs and documents need different calls, so each kind is kept together.
            List<int> ordered = [.. round.Where(index => submissions[index].IsJob), .. round.Where(index => !submissions[index].IsJob)];
            var roundResults = new List<BatchResult>(round.Count);
            foreach (var chunk in SplitIntoChunks(ordered.ConvertAll(index => submissions[index])))
                roundResults.AddRange(await SendChunkAsync(chunk).ConfigureAwait(false));
            foreach (var (index, result) in ordered.Zip(roundResults))
            {
                results[index] = result;
                blocked.RecordResult(requests[index], result.Error);
            }
        }

        return results;
    }

    /// <summary>Splits the submissions into chunks that each fit into one batch call.</summary>
    private static IEnumerable<List<Submission>> SplitIntoChunks(IReadOnlyList<Submission> submissions)
    {
        var (chunk, bytes) = (new List<Submission>(), 0L);
        foreach (var submission in submissions)
        {
            var size = submission.Message.CalculateSize();
            if (chunk.Count == EntriesMax || (chunk.Count > 0 && (bytes + size > BytesMax || chunk[0].IsJob != submission.IsJob)))
            {
                yield return chunk;
                (chunk, bytes) = ([], 0);
            }

            chunk.Add(submission);
            bytes += size;
        }

        if (chunk.Count > 0) yield return chunk;
    }

    /// <summary>Returns true if the entry got no response, or got an error that an individual submission may overcome.</summary>
    private static bool IsUnresolved(Submission submission, BatchResult? result) => result switch
    {
        null => true,
        { Error: { } error } =>
            IsTransient(error) || error.Code == CallIds.OutOfOrder || (submission.LooksUpHolder && error.Holder is not null),
        _ => false,
    };

    // `CALL_AHEAD` means that this entry's call ID is in the future. That entry must wait, but the error says nothing about the others.
    private static bool IsTransient(SwimException failure) => failure is { Retryable: true, Code: not CallIds.Ahead };

    private static BatchEntry EntryOf(Submission submission, SubmissionSpan span) =>
        new() { Request = submission.Request, Traceparent = span.Headers.Parent ?? "", Tracestate = span.Headers.State ?? "" };

    private static EnqueueJobRequest JobOf(Submission submission, SubmissionSpan span) =>
        span.Headers.AddTo((EnqueueJobRequest)submission.Message);

    private static BatchCall CallOf(List<Submission> chunk, List<SubmissionSpan> spans)
    {
        if (!chunk[0].IsJob)
        {
            var documents = new SubmitWorkflowsRequest { Entries = { chunk.Zip(spans, EntryOf) } };
            return (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).SubmitWorkflowsAsync(documents, call);
        }

        // A node of release 0.7 ignores each job's own trace context, and continues that of the call.
        var (jobs, trace) = (new EnqueueJobsRequest { Jobs = { chunk.Zip(spans, JobOf) } }, TraceHeaders.Current);
        return (invoker, call) => new V1.Workflows.WorkflowsClient(invoker).EnqueueJobsAsync(jobs, trace.AddTo(call));
    }

    // Starting a span makes it the current one. This is undone, so that each span is a child of the caller's span, not of its predecessor.
    private static SubmissionSpan StartSpan(Submission submission)
    {
        var current = Activity.Current;
        var span = new SubmissionSpan(submission.Name, submission.Trace);
        Activity.Current = current;
        return span;
    }

    private async Task<BatchResult[]> SendChunkAsync(List<Submission> chunk)
    {
        var results = chunk.Count == 1 ? new BatchResult?[1] : await SendTogetherAsync(chunk).ConfigureAwait(false);
        var parallelism = new ParallelOptions
        {
            MaxDegreeOfParallelism = client.Environment.SubmitLimits.Concurrency,
            CancellationToken = cancel,
        };
        var unresolved = Enumerable.Range(0, chunk.Count).Where(index => IsUnresolved(chunk[index], results[index])).ToList();
        await Parallel.ForEachAsync(
            unresolved, parallelism,
            async (index, _) => results[index] = await SendIndividuallyAsync(chunk[index], results[index]).ConfigureAwait(false))
            .ConfigureAwait(false);
        return results!;
    }

    // Sends the chunk in one call. The result is null for each entry that got no response.
    private async Task<BatchResult?[]> SendTogetherAsync(List<Submission> chunk)
    {
        var spans = chunk.ConvertAll(StartSpan);
        try
        {
            var answers = _abortCause?.Code is CallFailure.Unreachable or CallFailure.Timeout
                ? null
                : await CallAsync(CallOf(chunk, spans)).ConfigureAwait(false);
            return [.. chunk.Select((submission, index) => answers?.ElementAtOrDefault(index) is { } answer
                ? ResultOf(submission, answer, spans[index])
                : null)];
        }
        finally
        {
            spans.ForEach(static span => span.Dispose());
        }
    }

    // Returns null if the call as a whole failed.
    private async Task<IList<BatchAnswer>?> CallAsync(BatchCall send)
    {
        try
        {
            var response = await client.Caller.CallAsync(send.Invoke, EntryTimeout, cancel).ConfigureAwait(false);
            return response.Answers;
        }
        catch (SwimException failure)
        {
            if (failure.Code == CallFailure.Unreachable) _abortCause = failure;
            return null;
        }
    }

    private BatchResult? ResultOf(Submission submission, BatchAnswer answer, SubmissionSpan span)
    {
        if (answer.Submitted is { } submitted)
        {
            span.Succeeded(submitted.WorkflowId);
            return new BatchResult(submission.HandleOf(client, submitted));
        }

        if (answer.Error is not { } error) return null;
        var rejection = CallFailure.Describe((StatusCode)answer.Status, error);
        span.Failed(rejection);
        client.RecordRejection(rejection);
        return new BatchResult(rejection);
    }

    private async Task<BatchResult> SendIndividuallyAsync(Submission submission, BatchResult? earlier)
    {
        // Even after giving up, an entry with a non-retryable error is sent, because the job that has taken its key must be looked up.
        if (_abortCause is { } abortCause && earlier is not { Error.Retryable: false }) return earlier ?? new BatchResult(abortCause);
        try
        {
            var workflow = await submission.StartAsync(client, cancel).ConfigureAwait(false);
            Volatile.Write(ref _consecutiveFailures, 0);
            return new BatchResult(workflow);
        }
        catch (SwimException failure)
        {
            if (IsTransient(failure) && Interlocked.Increment(ref _consecutiveFailures) >= ConsecutiveFailuresMax) _abortCause = failure;
            return new BatchResult(failure);
        }
    }
}
