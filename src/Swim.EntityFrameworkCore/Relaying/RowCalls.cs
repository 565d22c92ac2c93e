using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Keys;
using Swim.EntityFrameworkCore.Ownership;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>The result of sending one outbox row to the cluster.</summary>
/// <param name="Acked">The durability level that the row's job or cancellation has reached, or null if it isn't stored.</param>
/// <param name="WhyKept">The error to record in the row if the row can't be deleted.</param>
internal sealed record RowAnswer(AckLevel? Acked, string WhyKept)
{
    /// <summary>The time until the row will be accepted, if it was rejected because its writer's clock is ahead.</summary>
    public TimeSpan? Early { get; init; }
}

/// <summary>
/// Sends one batch of outbox rows to the cluster, as submissions and cancellations. Rows with the same key are sent in the order of their
/// call IDs, which record when the application made each call.
/// </summary>
internal sealed class RowCalls(SwimClient client, ILogger log, CancellationToken cancel)
{
    private static readonly RowAnswer Damaged = new(null, "Its request is damaged.");

    private readonly BlockedKeys _blocked = new();

    // Set when no node responds. The remaining rows then aren't sent, because each would fail in the same way after its own retries.
    private volatile SwimException? _givenUp;
    private bool _hasLookupFailed;

    public async Task<Dictionary<SwimOutboxRow, RowAnswer>> SendAsync(List<SwimOutboxRow> rows)
    {
        var answers = rows.ToDictionary(static row => row, static _ => Damaged);
        var calls = rows.Select(CallOf).OfType<RowCall>().ToList();
        var requests = calls.ConvertAll(static call => call.Submission.Request);
        var rounds = KeyOrder.RoundsOf(requests, NeedsOrder, static request => request.CallId);

        // Cancellations are also sent first, so that earlier jobs in the same batch don't start. Sending a cancellation twice is harmless.
        await CancelAllAsync([.. rounds.Skip(1).SelectMany(static round => round).Select(at => calls[at]).Where(IsCancel)])
            .ConfigureAwait(false);
        foreach (var positions in rounds)
        {
            var round = positions.Select(at => calls[at]).ToLookup(IsCancel);
            await SubmitAsync([.. round[false]]).ConfigureAwait(false);
            await CancelAllAsync([.. round[true]]).ConfigureAwait(false);
        }

        foreach (var call in calls) answers[call.Row] = call.Answer ?? AnswerOf(_givenUp!);
        return answers;
    }

    private static bool IsCancel(RowCall call) => CancelRows.IsCancel(call.Submission.Request);

    private static bool NeedsOrder(V1.SubmitWorkflowRequest request) => OlderNodes.HasKeyRule(request) || CancelRows.IsCancel(request);

    // Returns null if the row's request can't be parsed.
    private static RowCall? CallOf(SwimOutboxRow row)
    {
        try
        {
            var request = V1.SubmitWorkflowRequest.Parser.ParseFrom(row.Request);
            // Version 0.4 wrote no call ID. Without one, a row that is relayed after a later cancellation would escape that cancellation.
            if (request.CallId.Length == 0 && CancelRows.MayReach(request, row.Id)) request.CallId = CallIds.Of(row.CreatedUnixMs, row.Id);
            return new RowCall(row, new Submission(request)
            {
                Name = row.Name,
                Aliases = RowTag.NamesIn(row.Aliases).Split(' ', StringSplitOptions.RemoveEmptyEntries),
                HasBusinessKey = row.HasBusinessKey,
                Trace = new TraceHeaders(row.TraceParent, row.TraceState),
            });
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static RowAnswer AnswerOf(SwimException failure) =>
        new(null, $"{failure.Code}: {failure.Message}") { Early = failure.Code == CallIds.Ahead ? failure.RetryAfter : null };

    private RowAnswer Refused(SwimException failure)
    {
        if (failure.Code is CallFailure.Unreachable or CallFailure.Timeout) _givenUp = failure;
        return AnswerOf(failure);
    }

    private async Task SubmitAsync(List<RowCall> calls)
    {
        if (_givenUp is not null) return;
        foreach (var call in calls)
        {
            if (_blocked.FailureOf(call.Submission.Request) is { } earlier) call.Answer = AnswerOf(earlier);
        }

        calls.RemoveAll(static call => call.Answer is not null);
        var batch = client.NewBatch();
        foreach (var call in calls) batch.Add(call.Submission);
        foreach (var (call, result) in calls.Zip(await batch.SubmitAsync(cancel).ConfigureAwait(false)))
        {
            call.Answer = result.IsStored
                ? new RowAnswer(result.Workflow.Acked, $"Workflow {result.Workflow.Id} is not on two disks of the cluster yet.")
                : Refused(result.Error);
            _blocked.Note(call.Submission.Request, result.Error);
            if (!result.IsStored) continue;
            if (result.Workflow.Warnings.Contains(CallIds.OvertakenWarning)) OutboxLog.Overtaken(log, call.Row.Name, result.Workflow.Id);
            if (result.Workflow.IsExisting) await WarnIfCancelledAsync(call, result.Workflow).ConfigureAwait(false);
        }
    }

    // The application never sees the response for a row, so only the log can report that a cancelled job still has the row's key.
    private async Task WarnIfCancelledAsync(RowCall call, WorkflowHandle holder)
    {
        var request = call.Submission.Request;
        var isFirstTry = call.Row is { Failures: 0, Error: null };
        if (!isFirstTry || OlderNodes.HasKeyRule(request) || !CancelRows.MayReach(request, call.Row.Id) || _hasLookupFailed) return;
        try
        {
            var run = await call.Submission.HeadOfAsync(client, holder.Id, cancel).ConfigureAwait(false);
            if (run?.State == V1.WorkflowState.Cancelled)
                OutboxLog.KeyOfCancelledJob(log, call.Row.Name, request.IdempotencyKey, holder.Id);
        }
        catch (SwimException)
        {
            // The row is stored, and a warning isn't worth holding up the rest of the batch.
            _hasLookupFailed = true;
        }
    }

    private Task CancelAllAsync(List<RowCall> calls)
    {
        var limit = new ParallelOptions
        {
            MaxDegreeOfParallelism = client.Surroundings.SubmitLimits.Concurrency,
            CancellationToken = cancel,
        };
        return calls.Count == 0 ? Task.CompletedTask : Parallel.ForEachAsync(calls, limit, (call, _) => CancelAsync(call));
    }

    private async ValueTask CancelAsync(RowCall call)
    {
        if (_givenUp is not null) return;
        try
        {
            var done = await client.SendCancelAsync(CancelRows.Read(call.Submission.Request), cancel).ConfigureAwait(false);
            call.Answer = new RowAnswer(done.Acked, "The cancel is not on two disks of the cluster yet.");
        }
        catch (SwimException failure)
        {
            call.Answer = Refused(failure);
        }
    }

    private sealed class RowCall(SwimOutboxRow row, Submission submission)
    {
        public SwimOutboxRow Row => row;

        public Submission Submission => submission;

        /// <summary>The result, or null until the call has been made.</summary>
        public RowAnswer? Answer { get; set; }
    }
}
