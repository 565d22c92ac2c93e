using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>Parses and formats durations as they appear in documents, settings and command-line options.</summary>
internal static class DurationText
{
    /// <summary>Describes the accepted formats, for the end of an error message.</summary>
    public const string Forms = "write a number and ms, s, m, h, d or w, such as 30s, 1h30m or 7d";

    private static readonly (char Unit, long Seconds)[] Units = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];

    /// <summary>
    /// Parses a duration such as <c>90s</c>, <c>1h30m</c>, <c>7 days</c> or <c>PT5M</c>. Returns false for any other text, including a
    /// number without a unit.
    /// </summary>
    public static bool TryParse(string text, out TimeSpan duration) => DurationReader.TryRead(text, out duration);

    /// <summary>
    /// Formats a duration as a whole number of the largest unit (d, h, m or s) that divides it. Fractions of a second are dropped.
    /// Canonical documents use this format, which every version can read.
    /// </summary>
    public static string Of(TimeSpan duration)
    {
        var seconds = duration.Ticks / TimeSpan.TicksPerSecond;
        var (name, unit) = Array.Find(Units, unit => seconds % unit.Seconds == 0 && (seconds > 0 || unit.Seconds == 1));
        return string.Create(CultureInfo.InvariantCulture, $"{seconds / unit}{name}");
    }
}
