namespace Swim.Node.Platform;

/// <summary>
/// Makes a counter that runs at the rate of its crystal keep step with the wall clock, which a time service corrects. Unsteered, a
/// crystal that is fast by 50 in a million is half a second ahead after three hours. It never goes back and follows no step of the wall
/// clock. Owned by one caller; it holds no clock itself.
/// </summary>
/// <param name="wallMs">The wall clock at the start.</param>
/// <param name="counterMs">The counter at the start.</param>
internal sealed class SteeredClock(long wallMs, long counterMs)
{
    /// <summary>One millisecond is added or left out in so many at most: 0.5 ms a second.</summary>
    public const long PeriodMs = 2_000;

    /// <summary>A difference of this much or more is a step of the wall clock.</summary>
    public const long StepMs = 500;

    private long _aheadMs = wallMs - counterMs;
    private long _steeredAtMs = counterMs;
    private long _correctionMs;

    /// <summary>The steered counter for these readings. The counter is never less than at the call before.</summary>
    public long Read(long wallMs, long counterMs)
    {
        // A whole period has passed for each millisecond that is left out, so the result cannot be less than the last.
        var periods = (counterMs - _steeredAtMs) / PeriodMs;
        if (periods > 0)
        {
            _steeredAtMs += periods * PeriodMs;
            var differenceMs = wallMs - _aheadMs - (counterMs + _correctionMs);
            if (Math.Abs(differenceMs) >= StepMs) _aheadMs += differenceMs;
            else _correctionMs += Math.Clamp(differenceMs, -periods, periods);
        }

        return counterMs + _correctionMs;
    }
}
