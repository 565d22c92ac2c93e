using System.Transactions;
using Swim.Client;
using Swim.Client.Enqueueing;

namespace Swim.Hangfire.Jobs;

/// <summary>Saves calls from inside a <see cref="TransactionScope"/> in the outbox. A job's ID is also the ID of its row.</summary>
internal sealed class TransactionOutbox(HangfireJobsOptions options, IEnumerable<IAmbientOutbox> outboxes)
{
    private const string Alternatives = "To take effect immediately instead, make the call outside the scope, or set IgnoreTransactions.";

    private readonly List<IAmbientOutbox> _candidates =
        [.. outboxes.Where(outbox => options.OutboxContext is null || outbox.Context == options.OutboxContext)];

    public bool IsInTransaction => !options.IgnoreTransactions && Transaction.Current is not null;

    public void Add(string id, Submission job, Submission? link) => Save(outbox =>
    {
        var rows = new List<(Guid, Submission)> { (JobIds.GuidOf(id)!.Value, ForRow(job)) };
        if (link is not null) rows.Add((Guid.NewGuid(), ForRow(link)));
        outbox.Add(rows);
    });

    public void Cancel(string id) => Save(outbox => outbox.Cancel(JobIds.KeyOf(id)));

    public void Remove(string id) => Save(outbox => outbox.Remove(JobIds.GuidOf(id)!.Value));

    public JobPayload? Find(string id) =>
        _candidates is [var outbox] && JobIds.GuidOf(id) is { } row && outbox.Find(row) is { } request
        && request.IdempotencyKey == JobIds.KeyOf(id) ? StoredJson.ReadInput<JobPayload>(request.InputJson) : null;

    /// <summary>Rejects a change that couldn't be rolled back with the caller's transaction.</summary>
    public void RequireNoTransaction(string change)
    {
        if (IsInTransaction) throw new UnsupportedException($"{change} inside a TransactionScope", Alternatives);
    }

    private static Submission ForRow(Submission submission) => submission.AsDocument();

    private void Save(Action<IAmbientOutbox> save)
    {
        const string Feature = "this call inside a TransactionScope";
        if (_candidates is not [var outbox])
        {
            var remedy = _candidates.Count == 0
                ? "Call AddOutbox for the transaction's DbContext."
                : "Set OutboxContext to choose an outbox.";
            throw new UnsupportedException(Feature, $"{remedy} {Alternatives}");
        }

        try
        {
            save(outbox);
        }
        catch (NotSupportedException error)
        {
            throw new UnsupportedException(Feature, $"{error.Message} {Alternatives}");
        }
    }
}
