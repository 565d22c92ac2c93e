using System.Globalization;

namespace Swim.Cli.Output;

/// <summary>Formats timestamps for text output, in UTC.</summary>
public static class UtcTimestamp
{
    /// <summary>
    /// Formats a timestamp with a precision of seconds. A value outside the range of dates is shown as a number, because a node can send
    /// any value.
    /// </summary>
    public static string Text(long unixMs)
    {
        try
        {
            return DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        }
        catch (ArgumentOutOfRangeException)
        {
            return unixMs.ToString(CultureInfo.InvariantCulture);
        }
    }
}
