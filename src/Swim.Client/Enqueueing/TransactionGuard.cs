using System.Transactions;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Keeps a call inside a <see cref="TransactionScope"/> from taking effect if the transaction rolls back. New jobs and flows are saved in
/// the outbox, and every other change is rejected.
/// </summary>
/// <remarks>
/// A scope without asynchronous flow is visible only on its own thread, so a call must use this class before it awaits anything.
/// </remarks>
/// <param name="client">The client that makes the calls.</param>
/// <param name="isEnabled">False for Swim's own calls, which are no part of any transaction that they happen to inherit.</param>
internal sealed class TransactionGuard(SwimClient client, bool isEnabled)
{
    private const string Alternatives = "Make the call after the scope is disposed or, if it should take effect regardless, inside "
        + "'new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled)'.";

    private static bool HasAmbientTransaction
    {
        get
        {
            try
            {
                return Transaction.Current is not null;
            }
            catch (InvalidOperationException)
            {
                // The getter throws between Complete() and Dispose(), when the commit can still fail.
                return true;
            }
        }
    }

    /// <summary>Gets whether the caller is inside a transaction that this client honors.</summary>
    public bool IsActive => isEnabled && HasAmbientTransaction;

    /// <summary>Hides the ambient transaction until the result is disposed. Returns null if there is none.</summary>
    public static TransactionScope? Suppress() =>
        HasAmbientTransaction ? new(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled) : null;

    /// <summary>Throws if the caller is inside a transaction. <paramref name="change"/> is a phrase such as "send a signal".</summary>
    /// <exception cref="InvalidOperationException">The caller is inside a transaction.</exception>
    public void Reject(string change, string? remedy = null)
    {
        if (IsActive) throw CreateError(change, remedy);
    }

    /// <summary>Saves the submissions in the outbox, in the ambient transaction. The returned handles have no ID.</summary>
    /// <exception cref="InvalidOperationException">No outbox can take part in the transaction, or a submission is a document.</exception>
    public List<WorkflowHandle> Save(IReadOnlyList<Submission> submissions)
    {
        if (submissions.Count == 0) return [];
        if (submissions.Any(static submission => submission.Name is null)) throw CreateError("start a YAML or JSON workflow", null);
        var (change, environment) = ($"enqueue {submissions[0].Name}", client.Environment);
        if (environment.Outboxes is not [var outbox])
        {
            throw CreateError(change, environment.Outboxes.Count == 0
                ? "To enqueue it as part of the transaction, call AddOutbox for the transaction's DbContext."
                : "The application has several outboxes, so call db.Enqueue on the transaction's DbContext.");
        }

        try
        {
            // Reading the transaction throws if its scope has been completed, after which nothing can join it.
            _ = Transaction.Current;
            outbox.Add([.. submissions.Select(submission => (environment.NewGuid(), ForRow(submission)))]);
        }
        catch (NotSupportedException error)
        {
            throw CreateError(change, $"{error.Message} To use its outbox, call db.Enqueue.", error);
        }

        return [.. submissions.Select(submission => new WorkflowHandle(client, null, submission.Message.Namespace))];
    }

    private static Submission ForRow(Submission submission)
    {
        submission.ValidateKeys();
        var row = submission.AsDocument();
        // A row can arrive long after it was written, so a node must not give it a newer call ID.
        row.Request.CallIsNew = false;
        return row;
    }

    private static InvalidOperationException CreateError(string change, string? remedy, Exception? inner = null) => new(
        $"Swim can't {change} inside a TransactionScope, because a rollback wouldn't undo it. {remedy}".TrimEnd() + $" {Alternatives}",
        inner);
}
