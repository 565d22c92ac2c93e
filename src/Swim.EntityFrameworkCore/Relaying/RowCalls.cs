using Google.Protobuf;
using Swim.Client;
using Swim.Client.Keys;
using Swim.EntityFrameworkCore.Ownership;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>What the cluster has answered for a row.</summary>
/// <param name="Acked">The level that the row's job or cancel has reached, or null if it is not stored.</param>
/// <param name="WhyKept">The error to note in the row if it cannot be deleted.</param>
internal sealed record RowAnswer(AckLevel? Acked, string WhyKept)
{
    /// <summary>For a row from a clock that is ahead, the time until it will be accepted.</summary>
    public TimeSpan? Early { get; init; }
}

/// <summary>Makes the calls that rows stand for. Those with one key are made in the order of their call IDs.</summary>
internal sealed class RowCalls(SwimClient client, CancellationToken cancel)
{
    private static readonly RowAnswer Damaged = new(null, "Its request is damaged.");

    private readonly BlockedKeys _blocked = new();

    // Once no node has answered, the remaining rows would meet the same failure, each after its own pauses.
    private volatile SwimException? _givenUp;

    public async Task<Dictionary<SwimOutboxRow, RowAnswer>> SendAsync(List<SwimOutboxRow> rows)
    {
        var answers = rows.ToDictionary(static row => row, static _ => Damaged);
        var calls = rows.Select(CallOf).OfType<RowCall>().ToList();
        var requests = calls.ConvertAll(static call => call.Submission.Request);
        foreach (var positions in KeyOrder.RoundsOf(requests, NeedsOrder, static request => request.CallId))
        {
            var round = positions.Select(at => calls[at]).ToLookup(static call => CancelRows.IsCancel(call.Submission.Request));
            await SubmitAsync([.. round[false]]).ConfigureAwait(false);
            var limit = new ParallelOptions
            {
                MaxDegreeOfParallelism = client.Surroundings.SubmitLimits.Concurrency,
                CancellationToken = cancel,
            };
            if (round.Contains(true)) await Parallel.ForEachAsync(round[true], limit, (call, _) => CancelAsync(call)).ConfigureAwait(false);
        }

        foreach (var call in calls) answers[call.Row] = call.Answer ?? AnswerOf(_givenUp!);
        return answers;
    }

    private static bool NeedsOrder(V1.SubmitWorkflowRequest request) => OlderNodes.HasKeyRule(request) || CancelRows.IsCancel(request);

    // Null where its request cannot be read.
    private static RowCall? CallOf(SwimOutboxRow row)
    {
        try
        {
            var request = V1.SubmitWorkflowRequest.Parser.ParseFrom(row.Request);
            // Version 0.4 wrote no call ID. Without one, a cancel would spare the row for being relayed after it.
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
        }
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

        /// <summary>Null until the call has been made.</summary>
        public RowAnswer? Answer { get; set; }
    }
}
