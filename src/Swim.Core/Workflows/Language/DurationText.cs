using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>A length of time as documents, settings and options write it.</summary>
public static class DurationText
{
    /// <summary>What may be written, to end a message with.</summary>
    public const string Forms = "write a number and ms, s, m, h, d or w, such as 30s, 1h30m or 7d";

    private static readonly (char Unit, long Seconds)[] Units = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];

    /// <summary>Reads <c>90s</c>, <c>1h30m</c>, <c>7 days</c>, <c>PT5M</c> and the like; false on anything else, a number without a unit too.</summary>
    public static bool TryParse(string text, out TimeSpan duration) => DurationReader.TryRead(text, out duration);

    /// <summary>
    /// The shortest whole number with one of s, m, h, d; parts of a second are left out. Canonical documents hold this form, which every version reads.
    /// </summary>
    public static string Of(TimeSpan duration)
    {
        var seconds = duration.Ticks / TimeSpan.TicksPerSecond;
        var (name, unit) = Array.Find(Units, unit => seconds % unit.Seconds == 0 && (seconds > 0 || unit.Seconds == 1));
        return string.Create(CultureInfo.InvariantCulture, $"{seconds / unit}{name}");
    }
}
