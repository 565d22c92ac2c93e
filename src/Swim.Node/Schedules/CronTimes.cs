using System.Globalization;
using NodaTime;
using NodaTime.Text;
using NodaTime.TimeZones;
using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>
/// Computes the occurrences of a schedule's cron expression in its time zone, including daylight saving transitions. A local time that
/// doesn't exist runs at the next time that does. A local time that occurs twice runs the first time, and runs again only if the expression
/// is an interval such as <c>*/15 * * * *</c>.
/// </summary>
internal static class CronTimes
{
    // This is an upper bound for the difference between any two UTC offsets, in seconds.
    private const long TwoDays = 2 * NodaConstants.SecondsPerDay;

    // Searches stop at this time, so that every result is within the date ranges of both Cronos and Noda Time.
    private static readonly long LastMs = Instant.FromUtc(2499, 1, 1, 0, 0).ToUnixTimeMilliseconds();

    private static readonly OffsetDateTimePattern Rfc3339 = OffsetDateTimePattern.CreateWithInvariantCulture("uuuu-MM-dd'T'HH:mm:sso<m>");

    private static readonly ZoneLocalMappingResolver AsTicks =
        Resolvers.CreateMappingResolver(Resolvers.ReturnEarlier, Resolvers.ReturnStartOfIntervalAfter);

    /// <summary>Returns the schedule's occurrences, or null if the expression or the time zone is invalid.</summary>
    public static ScheduleTicks? Of(string cron, string zone) => TimeZones.Find(zone) is { } found ? Of(cron, found, out _) : null;

    public static ScheduleTicks? Of(string cron, NamedZone zone, out string fault)
    {
        fault = "";
        var expression = ScheduleSyntax.Split(cron).Expression;
        var next = ScheduleSyntax.IsNever(expression) ? static _ => null
            : IsPeriod(expression) ? OfPeriod(expression, out fault)
            : OfPattern(cron, zone.Rules, out fault);
        return next is null ? null : new ScheduleTicks(next)
        {
            Zone = zone.Name,
            OffsetMinutesAt = ms => zone.Rules.GetUtcOffset(Instant.FromUnixTimeMilliseconds(ms)).Seconds / NodaConstants.SecondsPerMinute,
        };
    }

    public static bool IsPeriod(string cron) => cron.StartsWith(Timetables.EveryWord + " ", StringComparison.OrdinalIgnoreCase);

    public static string TextOf(long unixMs, NamedZone zone) =>
        Rfc3339.Format(Instant.FromUnixTimeMilliseconds(unixMs).InZone(zone.Rules).ToOffsetDateTime());

    /// <summary>
    /// Parses a date that starts with the year, with an optional time and offset, and returns null for anything else. During a daylight
    /// saving transition, a local time is resolved in the same way as an occurrence.
    /// </summary>
    public static long? TimeOf(string text, NamedZone zone)
    {
        if (!text.Take(4).All(char.IsAsciiDigit)
            || !DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time)
            || time.Year is < 1971 or > 9000)
            return null;
        var rules = time.Kind == DateTimeKind.Utc ? DateTimeZone.Utc : zone.Rules;
        return rules.ResolveLocal(LocalDateTime.FromDateTime(time), AsTicks).ToInstant().ToUnixTimeMilliseconds();
    }

    private static Timetable? OfPeriod(string cron, out string fault)
    {
        var longest = DurationText.Of(WorkflowLimits.WaitMax);
        fault = DurationText.TryParse(cron[Timetables.EveryWord.Length..], out var period) && period > WorkflowLimits.WaitMax
            ? $"The period is too long: the longest is {longest}."
            : $"Write whole seconds from 1s to {longest}, such as @every 90s.";
        return Timetables.Every(cron);
    }

    private static Timetable? OfPattern(string cron, DateTimeZone zone, out string fault)
    {
        if (CronPattern.Read(cron, out fault) is { } pattern)
            return afterMs => afterMs >= LastMs ? null : FirstFrom((afterMs / 1_000) + 1, pattern, zone) * 1_000;
        fault = CronDialects.WhyRefused(cron, fault);
        return null;
    }

    // Searches the intervals in which the zone has a constant UTC offset, in order. All times are seconds since 1970, and each iteration
    // starts later than the previous one.
    private static long? FirstFrom(long at, ICronPattern pattern, DateTimeZone zone)
    {
        while (true)
        {
            var stretch = zone.GetZoneInterval(Instant.FromUnixTimeSeconds(at));
            if (pattern.FirstFrom(FirstLocalTime(at, stretch, pattern, zone)) is not { } local) return null;
            var tick = Math.Max(at, local - stretch.WallOffset.Seconds);
            var end = stretch.HasEnd ? stretch.End.ToUnixTimeSeconds() : long.MaxValue;
            if (tick < end) return tick;

            // The match is beyond this interval, so the search can skip to shortly before the match. It doesn't skip if the interval ends
            // soon, because the clocks could then go back over the current local time.
            at = end - at > TwoDays ? Math.Max(end, tick - TwoDays) : end;
        }
    }

    /// <summary>
    /// Returns the local time from which to search for a match, allowing for the transition at the start of the interval.
    /// </summary>
    private static long FirstLocalTime(long at, ZoneInterval stretch, ICronPattern pattern, DateTimeZone zone)
    {
        var local = at + stretch.WallOffset.Seconds;
        if (!stretch.HasStart) return local;
        var start = stretch.Start.ToUnixTimeSeconds();
        var leftOff = start + zone.GetUtcOffset(stretch.Start - Duration.Epsilon).Seconds;

        // The clocks went back, so this local time has already occurred once.
        if (local < leftOff) return pattern.IsInterval ? local : leftOff;

        // The local times that the clocks have just skipped are due now.
        return at == start ? leftOff : local;
    }
}
