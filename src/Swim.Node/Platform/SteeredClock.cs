namespace Swim.Node.Platform;

/// <summary>
/// Gradually adjusts a hardware counter so that it runs at the rate of the wall clock, which a time service corrects. Without that, a
/// counter that is 50 ppm fast would be half a second ahead after three hours. The result never decreases, and doesn't follow jumps of the
/// wall clock. The caller supplies both readings, and must synchronize access.
/// </summary>
/// <param name="wallMs">The wall clock at the start.</param>
/// <param name="counterMs">The counter at the start.</param>
internal sealed class SteeredClock(long wallMs, long counterMs)
{
    /// <summary>At most one millisecond is added or skipped per period, which is 0.5 ms per second.</summary>
    public const long PeriodMs = 2_000;

    /// <summary>A difference of at least this size is treated as a jump of the wall clock instead of drift.</summary>
    public const long StepMs = 500;

    private long _wallOffsetMs = wallMs - counterMs;
    private long _lastAdjustedMs = counterMs;
    private long _correctionMs;

    /// <summary>Returns the adjusted counter for these readings. The raw counter must never be less than in the previous call.</summary>
    public long Read(long wallMs, long counterMs)
    {
        // A whole period has passed for each millisecond that is skipped, so the result can't be less than the previous one.
        var periods = (counterMs - _lastAdjustedMs) / PeriodMs;
        if (periods > 0)
        {
            _lastAdjustedMs += periods * PeriodMs;
            var differenceMs = wallMs - _wallOffsetMs - (counterMs + _correctionMs);
            if (Math.Abs(differenceMs) >= StepMs) _wallOffsetMs += differenceMs;
            else _correctionMs += Math.Clamp(differenceMs, -periods, periods);
        }

        return counterMs + _correctionMs;
    }
}
