namespace Swim.Node.Platform;

/// <summary>Applies the deadline of a call to a cancellation source.</summary>
internal static class Deadlines
{
    // A timer throws for any longer delay, which is about 49 days.
    private static readonly TimeSpan TimerDelayMax = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    /// <summary>
    /// Cancels the source at a UTC time. A time that is too far away for a timer, such as <see cref="DateTime.MaxValue"/>, means never.
    /// </summary>
    public static void CancelAt(CancellationTokenSource source, DateTime deadline)
    {
        var remaining = deadline - DateTime.UtcNow;
        if (remaining <= TimerDelayMax) source.CancelAfter(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero);
    }
}
