namespace Swim.Client;

/// <summary>
/// The exception that a handler throws to fail an attempt with a custom error code, or to control whether and when it is retried.
/// </summary>
/// <remarks>Other exceptions also fail the attempt, with the exception's type name as the error code. See docs/guide/retries.md.</remarks>
/// <param name="code">A machine-readable error code, such as <c>CARD_DECLINED</c>. The stored code is truncated to 64 characters.</param>
/// <param name="message">The message that describes the error. The stored message is truncated to 4 KiB.</param>
/// <param name="innerException">The exception that caused the failure, if any. It is included in the log.</param>
/// <example>
/// <code>
/// throw new TaskFailedException("CARD_DECLINED", "The card was declined.") { Retryable = false };
/// </code>
/// </example>
public sealed class TaskFailedException(string code, string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Gets the error code that is recorded for the attempt.</summary>
    public string Code => code;

    /// <summary>Gets a value indicating whether the task can be retried. The default is <see langword="true"/>.</summary>
    /// <remarks>If the value is <see langword="false"/>, the task fails permanently even if it has attempts left.</remarks>
    public bool Retryable { get; init; } = true;

    /// <summary>
    /// Gets the minimum delay before the next attempt, up to 366 days. The default is zero, which uses the normal retry delay.
    /// </summary>
    /// <remarks>The value can exceed the retry policy's maximum backoff.</remarks>
    public TimeSpan RetryAfter { get; init; }
}
