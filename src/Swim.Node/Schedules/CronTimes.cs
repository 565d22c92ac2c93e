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
    private static readonly long MaxUnixMs = Instant.FromUtc(2499, 1, 1, 0, 0).ToUnixTimeMilliseconds();

    private static readonly OffsetDateTimePattern Rfc3339 = OffsetDateTimePattern.CreateWithInvariantCulture("uuuu-MM-dd'T'HH:mm:sso<m>");

    private static readonly ZoneLocalMappingResolver OccurrenceResolver =
        Resolvers.CreateMappingResolver(Resolvers.ReturnEarlier, Resolvers.ReturnStartOfIntervalAfter);

    /// <summary>Returns the schedule's occurrences, or null if the expression or the time zone is invalid.</summary>
    public static ScheduleTicks? Of(string cron, string zone) => TimeZones.Find(zone) is { } namedZone ? Of(cron, namedZone, out _) : null;

    public static ScheduleTicks? Of(string cron, NamedZone zone, out string error)
    {
        error = "";
        var expression = ScheduleSyntax.Split(cron).Expression;
        var next = ScheduleSyntax.IsNever(expression) ? static _ => null
            : IsPeriod(expression) ? ParsePeriod(expression, out error)
            : ParsePattern(cron, zone.Rules, out error);
        return next is null ? null : new ScheduleTicks(next)
        {
            Zone = zone.Name,
            OffsetMinutesAt = ms => zone.Rules.GetUtcOffset(Instant.FromUnixTimeMilliseconds(ms)).Seconds / NodaConstants.SecondsPerMinute,
        };
    }

    public static bool IsPeriod(string cron) => cron.StartsWith(Timetables.EveryWord + " ", StringComparison.OrdinalIgnoreCase);

    public static string Format(long unixMs, NamedZone zone) =>
        Rfc3339.Format(Instant.FromUnixTimeMilliseconds(unixMs).InZone(zone.Rules).ToOffsetDateTime());

    /// <summary>
    /// Parses a date that starts with the year, with an optional time and offset, and returns null for anything else. During a daylight
    /// saving transition, a local time is resolved in the same way as an occurrence.
    /// </summary>
    public static long? ParseTime(string text, NamedZone zone)
    {
        if (!text.Take(4).All(char.IsAsciiDigit)
            || !DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time)
            || time.Year is < 1971 or > 9000)
            return null;
        var rules = time.Kind == DateTimeKind.Utc ? DateTimeZone.Utc : zone.Rules;
        return rules.ResolveLocal(LocalDateTime.FromDateTime(time), OccurrenceResolver).ToInstant().ToUnixTimeMilliseconds();
    }

    private static Timetable? ParsePeriod(string cron, out string error)
    {
        var longest = DurationText.Of(WorkflowLimits.WaitMax);
        error = DurationText.TryParse(cron[Timetables.EveryWord.Length..], out var period) && period > WorkflowLimits.WaitMax
            ? $"The period is too long: the longest is {longest}."
            : $"Write whole seconds from 1s to {longest}, such as @every 90s.";
        return Timetables.Every(cron);
    }

    private static Timetable? ParsePattern(string cron, DateTimeZone zone, out string error)
    {
        if (CronPattern.TryCreate(cron, out error) is { } pattern)
            return afterMs => afterMs >= MaxUnixMs ? null : NextOccurrence((afterMs / 1_000) + 1, pattern, zone) * 1_000;
        error = CronDialects.ExplainRejection(cron, error);
        return null;
    }

    // Searches the intervals in which the zone has a constant UTC offset, in order. All times are seconds since 1970, and each iteration
    // starts later than the previous one.
    private static long? NextOccurrence(long fromSeconds, ICronPattern pattern, DateTimeZone zone)
    {
        while (true)
        {
            var interval = zone.GetZoneInterval(Instant.FromUnixTimeSeconds(fromSeconds));
            if (pattern.FirstMatchFrom(FirstLocalTime(fromSeconds, interval, pattern, zone)) is not { } local) return null;
            var occurrence = Math.Max(fromSeconds, local - interval.WallOffset.Seconds);
            var end = interval.HasEnd ? interval.End.ToUnixTimeSeconds() : long.MaxValue;
            if (occurrence < end) return occurrence;

            // The match is beyond this interval, so the search can skip to shortly before the match. It doesn't skip if the interval ends
            // soon, because the clocks could then go back over the current local time.
            fromSeconds = end - fromSeconds > TwoDays ? Math.Max(end, occurrence - TwoDays) : end;
        }
    }

    /// <summary>
    /// Returns the local time from which to search for a match, allowing for the transition at the start of the interval.
    /// </summary>
    private static long FirstLocalTime(long fromSeconds, ZoneInterval interval, ICronPattern pattern, DateTimeZone zone)
    {
        var local = fromSeconds + interval.WallOffset.Seconds;
        if (!interval.HasStart) return local;
        var start = interval.Start.ToUnixTimeSeconds();
        var localBeforeTransition = start + zone.GetUtcOffset(interval.Start - Duration.Epsilon).Seconds;

        // The clocks went back, so this local time has already occurred once.
        if (local < localBeforeTransition) return pattern.IsInterval ? local : localBeforeTransition;

        // The local times that the clocks have just skipped are due now.
        return fromSeconds == start ? localBeforeTransition : local;
    }
}
