namespace Swim.Core.Primitives;

/// <summary>Why an attempt or a task failed: as its tool or executor reports it, as it is stored, and as it is shown.</summary>
/// <param name="Code">In capitals, for programs: <c>INVALID_ARGUMENT</c>, <c>TIMEOUT</c>, or the tool's own. Empty where there is no
/// failure.</param>
/// <param name="Message">A sentence for people.</param>
/// <param name="Retryable">False: another attempt would fail in the same way, so none is made.</param>
/// <param name="RetryAfter">How long to wait at least before another attempt; zero leaves it to the retry policy. Not stored.</param>
public sealed record TaskFailure(string Code, string Message, bool Retryable, TimeSpan RetryAfter = default)
{
    /// <summary>No failure.</summary>
    public static readonly TaskFailure None = new("", "", false);

    /// <summary>True if the handler has only put its work off for <see cref="RetryAfter"/>. A status does not store it.</summary>
    internal bool IsSnooze { get; init; }
}
