using Swim.Core.Workflows;

namespace Swim.Node.Drawing;

/// <summary>Parses the relative times in the filters of the dashboard and the CLI.</summary>
internal static class RelativeTime
{
    /// <summary>
    /// Parses <c>now</c>, <c>-1h</c>, <c>+1h</c> or <c>1h</c>, and returns null for anything else. A duration without a sign is in the past
    /// unless <paramref name="isFuture"/> is set. The result is never 0, which would mean no bound.
    /// </summary>
    public static long? ParseUnixMs(string text, long nowMs, bool isFuture)
    {
        if (text.Equals("now", StringComparison.OrdinalIgnoreCase)) return nowMs;
        var (isAhead, duration) = text is ['+' or '-', .. var rest] ? (text[0] == '+', rest) : (isFuture, text);
        return DurationText.TryParse(duration, out var span) ? Math.Max(1, nowMs + (long)(isAhead ? span : -span).TotalMilliseconds) : null;
    }
}
