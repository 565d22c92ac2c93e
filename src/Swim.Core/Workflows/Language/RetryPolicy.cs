using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Specifies how a task is retried after its tool reports a failure or an attempt times out. Attempts that are lost, for example in a
/// crash, don't count.
/// </summary>
/// <param name="MaxAttempts">
/// The number of failures after which the task fails. The default of 1 means no retry, and 0 uses the handler's own setting.
/// </param>
/// <param name="Backoff">The delay before the first retry.</param>
/// <param name="MaxBackoff">The longest retry delay, unless a handler requests a longer one.</param>
internal sealed record RetryPolicy(int MaxAttempts, TimeSpan Backoff, TimeSpan MaxBackoff)
{
    /// <summary>How the delay grows with each retry.</summary>
    public BackoffGrowth Growth { get; init; }

    /// <summary>The largest percentage by which each delay is shortened.</summary>
    public int JitterPercent { get; init; }

    /// <summary>The error codes that aren't retried. They are uppercase, in ordinal order, and separated by line breaks.</summary>
    public string FinalCodes { get; init; } = "";

    /// <summary>Returns true if a failure with this code fails the task without a retry.</summary>
    public bool IsFinal(string code) => FinalCodes.Length > 0 && FinalCodes.Split('\n').Contains(code, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the retry delay after the given number of failures. <c>retryAfterMs</c> is a delay that a server requested, as with a
    /// Retry-After header. If it is longer than the policy's own delay, it applies instead, up to <c>MaxBackoff</c>. The jitter is a hash
    /// of <paramref name="key"/> and the number of failures, so every node computes the same delay.
    /// </summary>
    public TimeSpan WaitAfter(int failures, long retryAfterMs, ulong key = 0)
    {
        var ticks = Math.Min(UncappedDelayTicks(failures), MaxBackoff.Ticks);
        var jitterRange = ticks * JitterPercent / 100;
        if (jitterRange > 0) ticks -= (long)(StableHash.Of(key, (ulong)failures) % (ulong)jitterRange);
        var requestedTicks = Math.Min(retryAfterMs, (long)MaxBackoff.TotalMilliseconds) * TimeSpan.TicksPerMillisecond;
        return new TimeSpan(Math.Max(requestedTicks, ticks));
    }

    private long UncappedDelayTicks(int failures)
    {
        var ticks = Backoff.Ticks;
        if (Growth != BackoffGrowth.Exponential) return Growth == BackoffGrowth.Fixed ? ticks : ticks * failures;
        for (var doubled = 1; doubled < failures && ticks < MaxBackoff.Ticks; doubled++) ticks *= 2;
        return ticks;
    }
}

/// <summary>How the delay between attempts grows.</summary>
internal enum BackoffGrowth
{
    /// <summary>The delay doubles with each retry.</summary>
    Exponential,

    /// <summary>The delay grows by the initial delay with each retry.</summary>
    Linear,

    /// <summary>The delay stays the same.</summary>
    Fixed,
}
