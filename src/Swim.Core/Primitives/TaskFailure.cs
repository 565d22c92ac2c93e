namespace Swim.Core.Primitives;

/// <summary>
/// Describes why an attempt or a task failed. The same type is used when a tool or executor reports the failure, when it is stored, and
/// when it is displayed.
/// </summary>
/// <param name="Code">
/// An error code for programs, such as <c>INVALID_ARGUMENT</c>, <c>TIMEOUT</c>, or the tool's own code. It is empty if there is no failure.
/// </param>
/// <param name="Message">A human-readable description.</param>
/// <param name="Retryable">False if another attempt would fail in the same way, so the task isn't retried.</param>
/// <param name="RetryAfter">
/// The minimum delay before the next attempt, or zero to leave the delay to the retry policy. It isn't stored.
/// </param>
internal sealed record TaskFailure(string Code, string Message, bool Retryable, TimeSpan RetryAfter = default)
{
    /// <summary>The value that stands for no failure.</summary>
    public static readonly TaskFailure None = new("", "", false);

    /// <summary>
    /// True if the handler has only postponed (snoozed) its work for <see cref="RetryAfter"/>, which isn't a real failure. A task's status
    /// doesn't store this flag.
    /// </summary>
    internal bool IsSnooze { get; init; }
}
