using System.Diagnostics;
using Grpc.Core;
using Swim.Client.Jobs;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client.Batches;

/// <summary>
/// Stores submissions with as few calls as their number and size allow. What a batch leaves open is sent alone under the same key, so it
/// gets the other servers, the pauses and the business keys of any submission.
/// </summary>
internal sealed class BatchSender(SwimClient client, CancellationToken cancel)
{
    private const int EntriesMax = 1_000;
    private const int BytesMax = 4 << 20;
    private const int FailuresInARowMax = 16;

    // A node answers when its slowest entry is through, and gives up on one after this time.
    private static readonly TimeSpan SlowestEntry = TimeSpan.FromSeconds(5);

    // Once set, nothing more is sent alone: it would meet the same failure, each after its own pauses.
    private volatile SwimException? _givenUp;
    private int _failuresInARow;

    /// <summary>One result for each, in their order. The submissions are sealed.</summary>
    public async Task<BatchResult[]> SendAsync(IReadOnlyList<Submission> submissions)
    {
        var results = new BatchResult[submissions.Count];
        var requests = submissions.Select(static one => one.Request).ToList();
        // An entry that overtook a failed one of its key would be replaced by it when the batch is submitted again.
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

    private static bool IsOpen(Submission submission, BatchResult? result) => result switch
    {
        null => true,
        { Error: { } error } =>
            MayPassSoon(error) || error.Code == CallIds.OutOfOrder || (submission.HasBusinessKey && error.Holder is not null),
        _ => false,
    };

    // A call from a clock that is ahead has to wait for its time, and says nothing about the other entries.
    private static bool MayPassSoon(SwimException failure) => failure is { Retryable: true, Code: not CallIds.Ahead };

    private static BatchEntry EntryOf(Submission submission, SubmissionSpan span) =>
        new() { Request = submission.Request, Traceparent = span.Headers.Parent ?? "", Tracestate = span.Headers.State ?? "" };

    // Each is a child of the caller's span, and not of the one before.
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

    // Null for each that got no answer.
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

    // Null where the call as a whole has failed. A node before version 0.4 does not know it.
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
        // A key that is taken still has to be looked up.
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
