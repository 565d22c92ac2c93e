using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>Retries of a task after a failure its tool reported, or a timeout. Lost attempts do not count.</summary>
/// <param name="MaxAttempts">Failures after which the task is FAILED; 1 (the default) means no retry, 0 leaves it to the handler.</param>
/// <param name="Backoff">Wait before the first retry.</param>
/// <param name="MaxBackoff">The wait exceeds this only where a handler asks for more.</param>
public sealed record RetryPolicy(int MaxAttempts, TimeSpan Backoff, TimeSpan MaxBackoff)
{
    /// <summary>How the wait grows.</summary>
    public BackoffGrowth Growth { get; init; }

    /// <summary>Each wait is shorter by up to so many in a hundred.</summary>
    public int JitterPercent { get; init; }

    /// <summary>The error codes that are not retried: in upper case and ordinal order, one in each line.</summary>
    public string FinalCodes { get; init; } = "";

    /// <summary>True where a failure with that code ends the task.</summary>
    public bool IsFinal(string code) => FinalCodes.Length > 0 && FinalCodes.Split('\n').Contains(code, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// How long to wait after so many failures. What the tool was told goes before the policy's own wait, but never over its longest.
    /// The jitter is a hash of <paramref name="key"/> and the failures, so every planner finds the same.
    /// </summary>
    public TimeSpan WaitAfter(int failures, long retryAfterMs, ulong key = 0)
    {
        var ticks = Math.Min(Grown(failures), MaxBackoff.Ticks);
        var spread = ticks * JitterPercent / 100;
        if (spread > 0) ticks -= (long)(StableHash.Of(key, (ulong)failures) % (ulong)spread);
        var asked = Math.Min(retryAfterMs, (long)MaxBackoff.TotalMilliseconds) * TimeSpan.TicksPerMillisecond;
        return new TimeSpan(Math.Max(asked, ticks));
    }

    private long Grown(int failures)
    {
        var ticks = Backoff.Ticks;
        if (Growth != BackoffGrowth.Exponential) return Growth == BackoffGrowth.Fixed ? ticks : ticks * failures;
        for (var doubled = 1; doubled < failures && ticks < MaxBackoff.Ticks; doubled++) ticks *= 2;
        return ticks;
    }
}

/// <summary>How the wait between attempts grows.</summary>
public enum BackoffGrowth
{
    /// <summary>It doubles.</summary>
    Exponential,

    /// <summary>By the first wait.</summary>
    Linear,

    /// <summary>Not at all.</summary>
    Fixed,
}
