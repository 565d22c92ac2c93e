namespace Swim.Core.Workflows;

/// <summary>
/// Enumerates the occurrences (ticks) of a schedule, in Unix milliseconds. It wraps the host's time library, and guarantees that
/// occurrences are whole seconds and strictly increasing. Every loop over occurrences relies on that, so a bug in the library can't make
/// such a loop endless.
/// </summary>
/// <param name="next">The host's function that computes the next occurrence.</param>
internal sealed class ScheduleTicks(Timetable next)
{
    private const long SecondMs = 1_000;

    // The start of the year 9999. Later times can't be formatted as text.
    private const long EndMs = 253_370_764_800_000;

    // The search distance doubles from one second, so this many tries reach three days ahead. No clock change is that long.
    private const int TriesMax = 20;

    /// <summary>The name of the schedule's time zone, as the host spells it.</summary>
    public string Zone { get; init; } = "UTC";

    /// <summary>Returns the time zone's offset from UTC at a given time, in minutes.</summary>
    public Func<long, int> OffsetMinutesAt { get; init; } = static _ => 0;

    /// <summary>Returns the first occurrence after the given time, or null if there is none.</summary>
    public long? Next(long afterMs)
    {
        if (afterMs >= EndMs) return null;
        var aheadMs = 0L;
        for (var tries = 0; tries < TriesMax; tries++)
        {
            if (next(afterMs + aheadMs) is not { } tick || tick >= EndMs) return null;
            if (tick > afterMs) return (tick + SecondMs - 1) / SecondMs * SecondMs;

            // The host returned a time that isn't later. Ask again from further ahead, so that the schedule doesn't stop.
            aheadMs = Math.Max(SecondMs, 2 * aheadMs);
        }

        return null;
    }

    /// <summary>Enumerates all occurrences after the given time.</summary>
    public IEnumerable<long> After(long afterMs)
    {
        for (var tick = Next(afterMs); tick is { } ms; tick = Next(ms)) yield return ms;
    }
}
