using System.Globalization;
using System.Text.RegularExpressions;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Parses every duration that a user writes, such as <c>30s</c>, <c>1h 30 min</c>, <c>1.5 days</c>, <c>PT5M</c> or <c>00:05:00</c>. Each
/// unit may occur once, and larger units must come first. Months and years are rejected because they have no fixed length, and a bare
/// number is rejected because its unit is ambiguous. Swim.Client compiles this file too.
/// </summary>
internal static partial class DurationReader
{
    private const int LengthMax = 64;

    private static readonly (long Ticks, string[] Names)[] Units =
    [
        (7 * TimeSpan.TicksPerDay, ["w", "wk", "wks", "week", "weeks"]),
        (TimeSpan.TicksPerDay, ["d", "day", "days"]),
        (TimeSpan.TicksPerHour, ["h", "hr", "hrs", "hour", "hours"]),
        (TimeSpan.TicksPerMinute, ["m", "min", "mins", "minute", "minutes"]),
        (TimeSpan.TicksPerSecond, ["s", "sec", "secs", "second", "seconds"]),
        (TimeSpan.TicksPerMillisecond, ["ms", "msec", "msecs", "millis", "millisecond", "milliseconds"]),
    ];

    /// <summary>Returns false if the text isn't a duration. A duration can be zero, but not negative.</summary>
    public static bool TryRead(string text, out TimeSpan duration)
    {
        duration = default;
        text = text.Trim();
        if (text.Length > LengthMax) return false;
        if (TimeSpanPattern().IsMatch(text)) return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out duration);
        var iso = Iso8601().Match(text);
        return TrySum(iso.Success ? (iso.Groups["date"].Value + iso.Groups["time"].Value).ToLowerInvariant() : text, out duration);
    }

    private static bool TrySum(string text, out TimeSpan duration)
    {
        duration = default;
        var (ticks, previousUnit, end) = (0m, long.MaxValue, 0);
        for (var part = PartPattern().Match(text); part.Success; part = part.NextMatch())
        {
            var unit = TicksOf(part.Groups["unit"].Value);
            if (unit == 0 || unit >= previousUnit) return false;
            ticks += unit * decimal.Parse(part.Groups["number"].Value, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);
            (previousUnit, end) = (unit, part.Index + part.Length);
        }

        if (end == 0 || end < text.Length || ticks > long.MaxValue) return false;
        duration = TimeSpan.FromTicks((long)ticks);
        return true;
    }

    // A capital M alone is rejected, because many people use it for months.
    private static long TicksOf(string name) =>
        name == "M" ? 0 : Array.Find(Units, unit => unit.Names.Contains(name, StringComparer.OrdinalIgnoreCase)).Ticks;

    [GeneratedRegex(
        @"\G(?<number>[0-9]{1,12}(\.[0-9]{1,9})?)\s*(?<unit>[A-Za-z]+)\s*", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex PartPattern();

    // Neither the date part nor the time part accepts months or years.
    [GeneratedRegex(@"^P(?<date>([0-9.]+[WD])*)(T(?<time>([0-9.]+[HMS])+))?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Iso8601();

    // The format of TimeSpan. Hours are limited to 23, because TimeSpan.TryParse would read a larger number as days.
    [GeneratedRegex(@"^([0-9]{1,8}\.)?([01]?[0-9]|2[0-3]):[0-9]{2}:[0-9]{2}(\.[0-9]{1,7})?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex TimeSpanPattern();
}
