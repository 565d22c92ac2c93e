using System.Text;

namespace Swim.Client.Jobs;

/// <summary>Represents the result of enqueueing a job.</summary>
/// <param name="Id">The job ID, which you can use to cancel or reschedule the job.</param>
/// <param name="Key">The job key, or <see langword="null"/> if you didn't specify one.</param>
/// <param name="IsExisting">
/// <see langword="true"/> if the job was skipped as a duplicate. In that case, <paramref name="Id"/> identifies the existing job.
/// </param>
public sealed record JobInfo(string Id, string? Key = null, bool IsExisting = false)
{
    /// <summary>Gets the job ID, which you can use to cancel or reschedule the job.</summary>
    /// <exception cref="InvalidOperationException">
    /// The job was enqueued inside a <c>TransactionScope</c>, so it was saved in the outbox and has no ID.
    /// </exception>
    public string Id { get => IsInOutbox ? throw WorkflowHandle.CreateNoIdError() : field; init; } = Id;

    /// <summary>
    /// Gets a value indicating whether no majority of the nodes has confirmed the job key yet. If so, the job is stored, and normally
    /// waits for a majority. It is cancelled if a job from the other side of a network partition gets the key.
    /// </summary>
    public bool IsKeyUnconfirmed { get; init; }

    internal bool IsInOutbox { get; init; }

    // Logging the result must not throw.
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append("Id = ").Append(IsInOutbox ? "(in the outbox)" : Id).Append(", Key = ").Append(Key)
            .Append(", IsExisting = ").Append(IsExisting).Append(", IsKeyUnconfirmed = ").Append(IsKeyUnconfirmed);
        return true;
    }
}
