using System.Globalization;
using Cronos;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Node.Schedules;

/// <summary>
/// Cron expressions in the time zones of this machine. A local time that does not exist runs at the next one that does. One that occurs
/// twice runs once, unless the expression is an interval such as <c>*/15 * * * *</c>.
/// </summary>
internal static class CronTimes
{
    // Cronos knows no later years.
    private static readonly long LastMs = new DateTimeOffset(2499, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();

    /// <summary>Null where either cannot be read.</summary>
    public static Timetable? Of(string cron, string zone) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(zone, out var rules) ? Of(cron, rules, out _) : null;

    public static Timetable? Of(string cron, TimeZoneInfo zone, out string fault)
    {
        fault = "Write whole seconds, such as @every 90s.";
        if (cron.StartsWith(Timetables.EveryWord + " ", StringComparison.OrdinalIgnoreCase)) return Timetables.Every(cron);
        try
        {
            var all = Alternatives(cron.Split(' ')).Select(Parse).ToList();
            return afterMs => afterMs >= LastMs ? null
                : all.Min(one => one.GetNextOccurrence(DateTimeOffset.FromUnixTimeMilliseconds(afterMs), zone)?.ToUnixTimeMilliseconds());
        }
        catch (Exception wrong) when (wrong is FormatException or ArgumentException or MissingSeedException)
        {
            fault = $"{wrong.Message} Write minute, hour, day, month and weekday, such as \"0 2 * * *\".";
            return null;
        }
    }

    /// <summary>The zone of that name, in any letter case; else null, and what was probably meant.</summary>
    public static TimeZoneInfo? ZoneOf(string name, out string advice)
    {
        advice = "";
        if (name.Length == 0 || name.Equals("UTC", StringComparison.OrdinalIgnoreCase)) return TimeZoneInfo.Utc;
        var known = TimeZoneInfo.GetSystemTimeZones(skipSorting: true).Select(static zone => zone.Id).Order(StringComparer.Ordinal)
            .ToList();
        var id = known.Find(one => one.Equals(name.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase)) ?? name;
        // The zone of one machine is not that of the next.
        if (id != "localtime" && id.Length < 64 && TimeZoneInfo.TryFindSystemTimeZoneById(id, out var found)) return found;
        var city = known.Find(one => one.EndsWith("/" + name, StringComparison.OrdinalIgnoreCase));
        advice = known.Count < 2 ? " This node has no time zones: install tzdata." : NearestName.Suggest(city ?? name, known);
        return null;
    }

    public static string TextOf(long unixMs, TimeZoneInfo zone) =>
        TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeMilliseconds(unixMs), zone)
            .ToString("yyyy-MM-dd'T'HH:mm:sszzz", CultureInfo.InvariantCulture);

    /// <summary>A date with the year first, and maybe a time and an offset; null for anything else.</summary>
    public static long? TimeOf(string text, TimeZoneInfo zone)
    {
        if (!text.Take(4).All(char.IsAsciiDigit)
            || !DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time)
            || time.Year is < 1971 or > 9000)
            return null;
        return new DateTimeOffset(time, time.Kind == DateTimeKind.Utc ? TimeSpan.Zero : zone.GetUtcOffset(time)).ToUnixTimeMilliseconds();
    }

    // In a crontab a day and a weekday mean either; Cronos takes both.
    private static IEnumerable<string[]> Alternatives(string[] fields) =>
        fields is [.. var time, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday]
            ? [[.. time, day, month, "*"], [.. time, "*", month, weekday]]
            : [fields];

    private static CronExpression Parse(string[] fields) =>
        CronExpression.Parse(string.Join(' ', fields), fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
}
