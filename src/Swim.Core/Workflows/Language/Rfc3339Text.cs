using System.Globalization;
using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Converts between RFC 3339 timestamps and Unix milliseconds. The core must be deterministic, so this class avoids the types that can read
/// a clock or the machine's time zone.
/// </summary>
internal static partial class Rfc3339Text
{
    private static readonly DateOnly Epoch = new(1970, 1, 1);

    /// <summary>Formats a time in UTC.</summary>
    public static string Format(long unixMs)
    {
        var (days, ms) = Math.DivRem(Math.Max(0, unixMs), TimeSpan.MillisecondsPerDay);
        var date = DateOnly.FromDayNumber((int)Math.Min(Epoch.DayNumber + days, DateOnly.MaxValue.DayNumber));
        return string.Create(CultureInfo.InvariantCulture, $"{date:O}T{new TimeOnly(ms * TimeSpan.TicksPerMillisecond):HH:mm:ss.FFF}Z");
    }

    /// <summary>Formats a time as the local time at the given offset from UTC, followed by that offset.</summary>
    public static string Format(long unixMs, int offsetMinutes)
    {
        var (hours, minutes) = Math.DivRem(Math.Abs(offsetMinutes), 60);
        var local = Format(unixMs + (offsetMinutes * TimeSpan.MillisecondsPerMinute)).TrimEnd('Z');
        return string.Create(CultureInfo.InvariantCulture, $"{local}{(offsetMinutes < 0 ? '-' : '+')}{hours:00}:{minutes:00}");
    }

    /// <summary>Parses a timestamp. Returns null unless it has a date, a time and an offset.</summary>
    public static long? Parse(string text)
    {
        var (parts, invariant) = (Pattern().Match(text.Trim()).Groups, CultureInfo.InvariantCulture);
        if (!DateOnly.TryParse(parts["date"].Value, invariant, out var date)
            || !TimeOnly.TryParse(parts["time"].Value, invariant, out var time))
            return null;

        // The leading zero turns a missing group into 0.
        var offset = new TimeSpan(int.Parse($"0{parts["hours"]}", invariant), int.Parse($"0{parts["minutes"]}", invariant), 0);
        var sinceEpoch = TimeSpan.FromDays(date.DayNumber - Epoch.DayNumber) + time.ToTimeSpan();
        return (long)(parts["sign"].Value == "-" ? sinceEpoch + offset : sinceEpoch - offset).TotalMilliseconds;
    }

    [GeneratedRegex(
        "^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})[T ](?<time>[0-9]{1,2}:[0-9:.]{2,15}) ?"
            + "(Z|UTC|(?<sign>[+-])(?<hours>[01][0-9])(:?(?<minutes>[0-5][0-9]))?)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
