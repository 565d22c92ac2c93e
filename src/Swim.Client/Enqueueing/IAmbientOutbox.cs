using Swim.V1;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Writes to the transactional outbox for callers that have a <c>TransactionScope</c> but no database context, such as
/// <c>ISwimJobs</c> and the Hangfire adapter. Swim.EntityFrameworkCore implements it, with a new context for each call.
/// </summary>
internal interface IAmbientOutbox
{
    /// <summary>The type of the database context.</summary>
    Type Context { get; }

    /// <summary>Saves submissions that are ready to send as outbox rows, in the ambient transaction.</summary>
    /// <exception cref="NotSupportedException">The context wouldn't take part in the transaction.</exception>
    void Add(IEnumerable<(Guid Row, Submission Submission)> rows);

    /// <summary>Saves the cancellation of a job key in the ambient transaction.</summary>
    /// <exception cref="NotSupportedException">The context wouldn't take part in the transaction.</exception>
    void Cancel(string key);

    /// <summary>Deletes a row in the ambient transaction, if it still exists.</summary>
    /// <exception cref="NotSupportedException">The context wouldn't take part in the transaction.</exception>
    void Remove(Guid rowId);

    /// <summary>Returns the request in a row, or null. The rows of the ambient transaction are visible.</summary>
    SubmitWorkflowRequest? Find(Guid rowId);
}
