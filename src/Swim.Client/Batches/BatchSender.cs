using System.Diagnostics;
using Grpc.Core;
using Swim.Client.Jobs;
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
    private const int FailuresInARowMax = 16;

    // A node responds to a batch call when its slowest entry has finished, and gives up on an entry after this time.
    private static readonly TimeSpan SlowestEntry = TimeSpan.FromSeconds(5);

    // The failure that made this sender give up, or null. Once it is set, entries are no longer retried individually, because each would
    // meet the same failure after its own retry delays.
    private volatile SwimException? _givenUp;
    private int _failuresInARow;

    /// <summary>Returns one result for each submission, in the same order. The submissions must already be finalized.</summary>
    public async Task<BatchResult[]> SendAsync(IReadOnlyList<Submission> submissions)
    {
        var results = new BatchResult[submissions.Count];
        var requests = submissions.Select(static one => one.Request).ToList();
        // After a transient failure, later entries with the same job key aren't sent. Otherwise, submitting the batch again would let the
        // failed, older entry replace them.
        var blocked = new BlockedKeys();
        foreach (var round in KeyOrder.RoundsOf(requests, OlderNodes.HasKeyRule))
        {
            foreach (var at in round)
            {
                if (blocked.FailureOf(requests[at]) is { } earlier) results[at] = new BatchResult(earlier);
            }

            round.RemoveAll(at => results[at] is not null);
            var ofRound = new List<BatchResult>(round.Count);
            foreach (var part in PartsOf(round.ConvertAll(at => submissions[at])))
                ofRound.AddRange(await SendPartAsync(part).ConfigureAwait(false));
            foreach (var (at, result) in round.Zip(ofRound))
            {
                results[at] = result;
                blocked.Note(requests[at], result.Error);
            }
        }

        return results;
    }

    /// <summary>Splits the submissions into chunks that each fit into one batch call.</summary>
    private static IEnumerable<List<Submission>> PartsOf(IReadOnlyList<Submission> submissions)
    {
        var (part, bytes) = (new List<Submission>(), 0L);
        foreach (var submission in submissions)
        {
            var size = submission.Request.Size;
            if (part.Count == EntriesMax || (part.Count > 0 && bytes + size > BytesMax))
            {
                yield return part;
                (part, bytes) = ([], 0);
            }

            part.Add(submission);
            bytes += size;
        }

        if (part.Count > 0) yield return part;
    }

    /// <summary>Returns true if the entry got no response, or got an error that an individual submission may overcome.</summary>
    private static bool IsOpen(Submission submission, BatchResult? result) => result switch
    {
        null => true,
        { Error: { } error } =>
            MayPassSoon(error) || error.Code == CallIds.OutOfOrder || (submission.HasBusinessKey && error.Holder is not null),
        _ => false,
    };

    // `CALL_AHEAD` means that this entry's call ID is in the future. That entry must wait, but the error says nothing about the others.
    private static bool MayPassSoon(SwimException failure) => failure is { Retryable: true, Code: not CallIds.Ahead };

    private static BatchEntry EntryOf(Submission submission, SubmissionSpan span) =>
        new() { Request = submission.Request, Traceparent = span.Headers.Parent ?? "", Tracestate = span.Headers.State ?? "" };

    // Starting a span makes it the current one. This is undone, so that each span is a child of the caller's span, not of its predecessor.
    private static SubmissionSpan SpanOf(Submission submission)
    {
        var current = Activity.Current;
        var span = new SubmissionSpan(submission.Name, submission.Trace);
        Activity.Current = current;
        return span;
    }

    private async Task<BatchResult[]> SendPartAsync(List<Submission> part)
    {
        var results = part.Count == 1 ? new BatchResult?[1] : await SendTogetherAsync(part).ConfigureAwait(false);
        var limit = new ParallelOptions
        {
            MaxDegreeOfParallelism = client.Surroundings.SubmitLimits.Concurrency,
            CancellationToken = cancel,
        };
        var open = Enumerable.Range(0, part.Count).Where(at => IsOpen(part[at], results[at])).ToList();
        await Parallel.ForEachAsync(
            open, limit, async (at, _) => results[at] = await SendAloneAsync(part[at], results[at]).ConfigureAwait(false))
            .ConfigureAwait(false);
        return results!;
    }

    // Sends the chunk in one call. The result is null for each entry that got no response.
    private async Task<BatchResult?[]> SendTogetherAsync(List<Submission> part)
    {
        var spans = part.ConvertAll(SpanOf);
        try
        {
            var request = new SubmitWorkflowsRequest { Entries = { part.Zip(spans, EntryOf) } };
            var answers = _givenUp?.Code is CallFailure.Unreachable or CallFailure.Timeout
                ? null
                : await CallAsync(request).ConfigureAwait(false);
            return [.. part.Select((one, at) => answers?.ElementAtOrDefault(at) is { } answer ? ResultOf(one, answer, spans[at]) : null)];
        }
        finally
        {
            spans.ForEach(static span => span.Dispose());
        }
    }

    // Returns null if the call as a whole failed. For example, nodes before version 0.4 don't have this call.
    private async Task<IList<BatchAnswer>?> CallAsync(SubmitWorkflowsRequest request)
    {
        try
        {
            var response = await client.Caller.CallAsync(Send, SlowestEntry, cancel).ConfigureAwait(false);
            return response.Answers;
        }
        catch (SwimException failure)
        {
            if (failure.Code == CallFailure.Unreachable) _givenUp = failure;
            return null;
        }

        AsyncUnaryCall<SubmitWorkflowsResponse> Send(CallInvoker to, CallOptions call) =>
            new V1.Workflows.WorkflowsClient(to).SubmitWorkflowsAsync(to is IAcceptsJobs ? request : request.ToWire(), call);
    }

    private BatchResult? ResultOf(Submission submission, BatchAnswer answer, SubmissionSpan span)
    {
        if (answer.Submitted is { } submitted)
        {
            span.Succeeded(submitted.WorkflowId);
            return new BatchResult(submission.HandleOf(client, submitted));
        }

        if (answer.Error is not { } error) return null;
        var refusal = CallFailure.Describe((StatusCode)answer.Status, error);
        refusal = OlderNodes.ExplainFormat(refusal, submission.Request.Format) ?? refusal;
        span.Failed(refusal);
        return new BatchResult(refusal);
    }

    private async Task<BatchResult> SendAloneAsync(Submission submission, BatchResult? earlier)
    {
        // Even after giving up, an entry with a non-retryable error is sent, because the job that has taken its key must be looked up.
        if (_givenUp is { } last && earlier is not { Error.Retryable: false }) return earlier ?? new BatchResult(last);
        try
        {
            var workflow = await submission.StartAsync(client, cancel).ConfigureAwait(false);
            Volatile.Write(ref _failuresInARow, 0);
            return new BatchResult(workflow);
        }
        catch (SwimException failure)
        {
            if (MayPassSoon(failure) && Interlocked.Increment(ref _failuresInARow) >= FailuresInARowMax) _givenUp = failure;
            return new BatchResult(failure);
        }
    }
}
