using System.Diagnostics.CodeAnalysis;

namespace Swim.Client;

/// <summary>The exception that is thrown when not all entries of a <see cref="SwimBatch"/> are confirmed as stored.</summary>
/// <remarks>
/// <see cref="SwimException.Code"/> and <see cref="SwimException.Retryable"/> describe the first transient error, or else the first error.
/// So if the exception is retryable, submitting the same batch again may store more of its entries.
/// </remarks>
/// <example>
/// <code>
/// var batch = swim.NewBatch();
/// batch.Enqueue&lt;Mailer&gt;(m => m.SendWelcomeAsync(7));
///
/// try
/// {
///     await batch.SubmitAsync();
/// }
/// catch (SwimBatchException exception)
/// {
///     logger.LogError(exception, "Enqueued only {Count} emails", exception.Results.Count(result => result.IsStored));
/// }
/// </code>
/// </example>
[SuppressMessage("Design", "CA1032", Justification = "The exception has no meaning without the results of a batch.")]
public sealed class SwimBatchException : SwimException
{
    private SwimBatchException(IReadOnlyList<BatchResult> results, SwimException cause, string message)
        : base(cause.Status, cause.Code, message, cause.Retryable, cause.RetryAfter, cause) => Results = results;

    /// <summary>Gets one result per entry, in the order in which the entries were added to the batch.</summary>
    public IReadOnlyList<BatchResult> Results { get; }

    /// <summary>Returns the exception for these results, or null if all entries are stored.</summary>
    internal static SwimBatchException? For(IReadOnlyList<BatchResult> results)
    {
        var failed = results.Index().Where(static entry => !entry.Item.IsStored).ToList();
        if (failed.Count == 0) return null;
        var (index, result) = failed.FirstOrDefault(static entry => entry.Item.Error!.Retryable, failed[0]);
        return new(results, result.Error!, $"The cluster hasn't confirmed {failed.Count} of the batch's {results.Count} entries. "
            + $"The entry at index {index} failed with {result.Error!.Code}: {result.Error.Message}");
    }
}
