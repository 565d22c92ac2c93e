using System.Globalization;
using Swim.Core.Workflows;

namespace Swim.Cli;

/// <summary>Parses the durations in command-line options such as <c>--timeout</c>.</summary>
public static class Duration
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);

    /// <summary>
    /// Parses a duration in the format of <see cref="DurationText"/>, or a number of seconds without a unit. Returns false unless the
    /// duration is more than zero and at most 7 days.
    /// </summary>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        var isNumber = decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out _);
        return DurationText.TryParse(isNumber ? text + "s" : text, out duration) && duration > TimeSpan.Zero && duration <= MaxDuration;
    }
}
