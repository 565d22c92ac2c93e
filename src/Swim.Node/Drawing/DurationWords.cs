using System.Globalization;

namespace Swim.Node.Drawing;

/// <summary>Formats durations in words, such as "3 days".</summary>
internal static class DurationWords
{
    private const long Second = 1_000;

    private static readonly (string Name, long Ms)[] Units =
        [("day", 86_400_000), ("hour", 3_600_000), ("minute", 60_000), ("second", Second), ("millisecond", 1)];

    /// <summary>Formats a duration without rounding, such as "1 hour 30 minutes".</summary>
    public static string Exact(long milliseconds)
    {
        var (parts, remaining) = (new List<string>(), milliseconds);
        foreach (var (name, ms) in Units)
        {
            if (remaining >= ms) parts.Add(Count(remaining / ms, name));
            remaining %= ms;
        }

        return parts.Count > 0 ? string.Join(' ', parts) : Count(0, "second");
    }

    /// <summary>Rounds a duration to the largest unit of which it has at least about two: "90 minutes", but "2 hours".</summary>
    public static string Approximate(long milliseconds)
    {
        var (name, ms) = Array.Find(Units, unit => unit.Ms == Second || milliseconds >= unit.Ms * 7 / 4);
        return Count((Math.Max(0, milliseconds) + (ms / 2)) / ms, name);
    }

    private static string Count(long count, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {unit}{(count == 1 ? "" : "s")}");
}
