namespace Swim.Core.Workflows;

/// <summary>
/// The ticks of a schedule, in milliseconds since 1970. They are whole seconds and always rise, whatever the host's time library says.
/// Every loop over ticks relies on that.
/// </summary>
/// <param name="next">The ticks as the host has them.</param>
public sealed class ScheduleTicks(Timetable next)
{
    private const long SecondMs = 1_000;

    // The beginning of the year 9999. Later times cannot be written as text.
    private const long EndMs = 253_370_764_800_000;

    // Doubling from a second, this reaches three days ahead. No change of clocks is that long.
    private const int TriesMax = 20;

    /// <summary>The name of its time zone, as the host spells it.</summary>
    public string Zone { get; init; } = "UTC";

    /// <summary>How many minutes the clocks of that zone are ahead of UTC at a time.</summary>
    public Func<long, int> OffsetMinutesAt { get; init; } = static _ => 0;

    /// <summary>The first tick after a time; null where none follows.</summary>
    public long? Next(long afterMs)
    {
        if (afterMs >= EndMs) return null;
        var aheadMs = 0L;
        for (var tries = 0; tries < TriesMax; tries++)
        {
            if (next(afterMs + aheadMs) is not { } tick || tick >= EndMs) return null;
            if (tick > afterMs) return (tick + SecondMs - 1) / SecondMs * SecondMs;

            // The host stands still or goes back here, so it is asked from further on. That keeps the schedule alive.
            aheadMs = Math.Max(SecondMs, 2 * aheadMs);
        }

        return null;
    }

    /// <summary>All ticks after a time.</summary>
    public IEnumerable<long> After(long afterMs)
    {
        for (var tick = Next(afterMs); tick is { } ms; tick = Next(ms)) yield return ms;
    }
}
