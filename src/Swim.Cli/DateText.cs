using System.Globalization;

namespace Swim.Cli;

/// <summary>Reads a date of the command line.</summary>
internal static class DateText
{
    /// <summary>
    /// The year must come first, since 03/04 is another day in each country. Without an offset it is UTC, as lists show it.
    /// </summary>
    public static long? UnixMsOf(string given) => given.Take(4).All(char.IsAsciiDigit)
        && DateTimeOffset.TryParse(given, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? Math.Max(1, time.ToUnixTimeMilliseconds())
            : null;
}
