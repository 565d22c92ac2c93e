namespace Swim.Client;

/// <summary>
/// Fails an attempt with an error code of your own. Any other exception fails it too, with the name of its type as code.
/// </summary>
/// <param name="code">For programs, such as <c>CARD_DECLINED</c>; cut after 64 characters.</param>
/// <param name="message">For people; cut after 4 KiB.</param>
/// <param name="innerException">The cause, for the log.</param>
public sealed class TaskFailedException(string code, string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>The task's error code.</summary>
    public string Code => code;

    /// <summary>False: no further attempt is made, however many are allowed. Default true.</summary>
    public bool Retryable { get; init; } = true;

    /// <summary>
    /// The shortest wait before the next attempt, up to 366 days. It may exceed the longest backoff. Default: as the retry policy says.
    /// </summary>
    public TimeSpan RetryAfter { get; init; }
}
