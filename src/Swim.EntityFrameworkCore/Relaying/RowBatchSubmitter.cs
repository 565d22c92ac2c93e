using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Keys;
using Swim.EntityFrameworkCore.Ownership;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>The result of sending one outbox row to the cluster.</summary>
/// <param name="Acked">The durability level that the row's job or cancellation has reached, or null if it isn't stored.</param>
/// <param name="ReasonKept">The error to record in the row if the row can't be deleted.</param>
internal sealed record RowResult(AckLevel? Acked, string ReasonKept)
{
    /// <summary>The time until the row will be accepted, if it was rejected because its writer's clock is ahead.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>True if the cluster was unavailable or overloaded, so that any other row would have failed too.</summary>
    public bool IsTransient { get; init; }

    /// <summary>True if the row's job is stored, and takes the place of the earlier <c>Replace</c> calls with its key.</summary>
    public bool ReplacesEarlier { get; init; }
}

/// <summary>
/// Sends one batch of outbox rows to the cluster, as submissions and cancellations. Rows with the same key are sent in the order of their
/// call IDs, which record when the application made each call.
/// </summary>
internal sealed class RowBatchSubmitter(SwimClient client, ILogger log, CancellationToken cancel)
{
    private static readonly RowResult Damaged = new(null, "Its request is damaged.");

    private readonly BlockedKeys _blocked = new();

    // The results of the cancellations that have failed. A later row would be skipped in favor of the job to cancel.
    private readonly Dictionary<(string Namespace, string Key), RowResult> _failedCancellations = [];

    // Set when no node responds. The remaining rows then aren't sent, because each would fail in the same way after its own retries.
    private volatile SwimException? _connectionFailure;

    /// <summary>The rows for which <see cref="RowResult.ReplacesEarlier"/> must be determined.</summary>
    public required IReadOnlyCollection<SwimOutboxRow> Replacements { get; init; }

    public async Task<Dictionary<SwimOutboxRow, RowResult>> SendAsync(List<SwimOutboxRow> rows)
    {
        var results = rows.ToDictionary(static row => row, static _ => Damaged);
        var calls = rows.Select(TryReadCall).OfType<RowCall>().ToList();
        var requests = calls.ConvertAll(static call => call.Submission.Request);
        var rounds = KeyOrder.RoundsOf(requests, NeedsOrder, static request => request.CallId);

        // Cancellations are also sent first, so that earlier jobs in the same batch don't start. Sending a cancellation twice is harmless.
        await CancelAllAsync([.. rounds.Skip(1).SelectMany(static round => round).Select(index => calls[index]).Where(IsCancel)])
            .ConfigureAwait(false);
        foreach (var positions in rounds)
        {
            var round = positions.Select(index => calls[index]).ToLookup(IsCancel);
            await SubmitAsync([.. round[false]]).ConfigureAwait(false);
            await CancelAllAsync([.. round[true]]).ConfigureAwait(false);
            foreach (var call in round[true])
            {
                if (call.Result is { Acked: null } failed) _failedCancellations[KeyOrder.KeyOf(call.Submission.Request)] = failed;
            }
        }

        foreach (var call in calls) results[call.Row] = call.Result ?? ResultOf(_connectionFailure!);
        return results;
    }

    private static bool IsCancel(RowCall call) => CancelRows.IsCancel(call.Submission.Request);

    private static bool NeedsOrder(V1.SubmitWorkflowRequest request) =>
        request.HasKeyRule || CancelRows.IsCancel(request);

    // Returns null if the row's request can't be parsed.
    private static RowCall? TryReadCall(SwimOutboxRow row)
    {
        try
        {
            var request = V1.SubmitWorkflowRequest.Parser.ParseFrom(row.Request);
            request.FromOutbox = true;
            // Version 0.4 wrote no call ID. Without one, a row that is relayed after a later cancellation would escape that cancellation.
            if (request.CallId.Length == 0 && CancelRows.IsCancellableByKey(request, row.Id))
                request.CallId = CallIds.Of(row.CreatedUnixMs, row.Id);
            return new RowCall(row, new Submission(request)
            {
                Name = row.Name,
                Aliases = RowTag.AliasesWithoutTag(row.Aliases).Split(' ', StringSplitOptions.RemoveEmptyEntries),
                HasBusinessKey = row.HasBusinessKey,
                HasOutboxKey = request.IdempotencyKey == CancelRows.GeneratedKeyOf(row.Id),
                Trace = new TraceHeaders(row.TraceParent, row.TraceState),
            });
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static RowResult ResultOf(SwimException failure) => new(null, $"{failure.Code}: {failure.Message}")
    {
        RetryAfter = failure.Code == CallIds.Ahead ? failure.RetryAfter : null,
        IsTransient = failure.Code is CallFailure.Unreachable or CallFailure.Timeout
            || (failure.Retryable && failure.Code != CallIds.Ahead),
    };

    private RowResult RecordFailure(SwimException failure)
    {
        if (failure.Code is CallFailure.Unreachable or CallFailure.Timeout) _connectionFailure = failure;
        return ResultOf(failure);
    }

    private async Task SubmitAsync(List<RowCall> calls)
    {
        if (_connectionFailure is not null) return;
        foreach (var call in calls)
        {
            var request = call.Submission.Request;
            if (_blocked.FailureOf(request) is { } earlier) call.Result = ResultOf(earlier);
            else if (request.IfKeyExists != V1.IfKeyExists.Replace)
                call.Result = _failedCancellations.GetValueOrDefault(KeyOrder.KeyOf(request));
        }

        calls.RemoveAll(static call => call.Result is not null);
        var batch = client.NewBatch();
        foreach (var call in calls) batch.Add(call.Submission);
        foreach (var (call, result) in calls.Zip(await batch.TrySubmitAsync(cancel).ConfigureAwait(false)))
        {
            call.Result = result.IsStored
                ? new RowResult(result.Workflow.Acked, $"Workflow {result.Workflow.Id} is not on two disks of the cluster yet.")
                : RecordFailure(result.Error);
            _blocked.RecordResult(call.Submission.Request, result.Error);
            if (!result.IsStored) continue;
            if (result.Workflow.Warnings.Contains(CallIds.OvertakenWarning)) OutboxLog.Overtaken(log, call.Row.Name, result.Workflow.Id);
            if (Replacements.Contains(call.Row))
                call.Result =
                    call.Result with { ReplacesEarlier = await ReplacesEarlierAsync(call, result.Workflow).ConfigureAwait(false) };
        }
    }

    // A job that a cancelled job enqueues under its own key is cancelled on arrival, and leaves the other calls with that key in effect.
    private async Task<bool> ReplacesEarlierAsync(RowCall call, WorkflowHandle stored)
    {
        if (call.Submission.Request.EnqueuedBy.Length == 0) return true;
        try
        {
            var run = await call.Submission.GetOverviewAsync(client, stored.Id, cancel).ConfigureAwait(false);
            return run?.State != V1.WorkflowState.Cancelled;
        }
        catch (SwimException)
        {
            // Submitting the earlier calls is always safe.
            return false;
        }
    }

    private Task CancelAllAsync(List<RowCall> calls)
    {
        var parallelism = new ParallelOptions
        {
            MaxDegreeOfParallelism = client.Environment.SubmitLimits.Concurrency,
            CancellationToken = cancel,
        };
        return calls.Count == 0 ? Task.CompletedTask : Parallel.ForEachAsync(calls, parallelism, (call, _) => CancelAsync(call));
    }

    private async ValueTask CancelAsync(RowCall call)
    {
        if (_connectionFailure is not null) return;
        try
        {
            var response = await client.SendCancelAsync(CancelRows.Read(call.Submission.Request), cancel).ConfigureAwait(false);
            call.Result = new RowResult(response.Acked, "The cancel is not on two disks of the cluster yet.");
        }
        catch (SwimException failure)
        {
            call.Result = RecordFailure(failure);
        }
    }

    private sealed class RowCall(SwimOutboxRow row, Submission submission)
    {
        public SwimOutboxRow Row => row;

        public Submission Submission => submission;

        /// <summary>The result, or null until the call has been made.</summary>
        public RowResult? Result { get; set; }
    }
}
