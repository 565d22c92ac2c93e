using System.Globalization;

namespace Swim.Cli;

/// <summary>Parses dates and times that are given on the command line.</summary>
internal static class DateText
{
    /// <summary>
    /// Returns the time in Unix milliseconds (at least 1), or null if the text isn't a date. The year must come first, because 03/04 means
    /// different days in different countries. A time without an offset is UTC, which is also how lists show times.
    /// </summary>
    public static long? ParseUnixMs(string text) => text.Take(4).All(char.IsAsciiDigit)
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? Math.Max(1, time.ToUnixTimeMilliseconds())
            : null;
}
