using System.Globalization;
using Microsoft.AspNetCore.Http;
using NodaTime;
using Swim.Node.Calls;
using Swim.Node.Drawing;
using Swim.Node.Schedules;

namespace Swim.Node.Web;

/// <summary>Formats and parses all times on a dashboard page, in the time zone that the user has chosen.</summary>
internal sealed class PageClock(NamedZone zone, long nowMs)
{
    private const int ZoneLengthMax = 64;
    private static readonly long MaxUnixMs = new DateTimeOffset(9999, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();

    public string Zone => zone.Name;

    public long NowMs => nowMs;

    /// <summary>Creates a clock for the time zone in the cookie that the page's script sets, or else for UTC.</summary>
    public static PageClock Of(HttpRequest request, long nowMs)
    {
        var preferred = request.Cookies["swim-zone"] is { Length: <= ZoneLengthMax } name ? TimeZones.Find(name) : null;
        return new PageClock(preferred ?? TimeZones.Find("UTC")!, nowMs);
    }

    /// <summary>Formats a time, with its date unless that is today. Returns an empty string for 0.</summary>
    public string Text(long unixMs) => unixMs == 0 ? ""
        : Format(unixMs, LocalOf(unixMs).Date == LocalOf(nowMs).Date ? "HH:mm:ss" : "yyyy-MM-dd HH:mm:ss");

    public string DateAndTime(long unixMs) => Format(unixMs, "yyyy-MM-dd HH:mm:ss");

    public string PreciseTime(long unixMs) => Format(unixMs, "HH:mm:ss.fff");

    public string Minute(long unixMs) => Format(unixMs, "HH:mm");

    /// <summary>Formats the duration between two times. An end of 0 means now.</summary>
    public string Duration(long fromMs, long toMs)
    {
        var ms = (toMs == 0 ? nowMs : toMs) - fromMs;
        return ms < 2 * TimeSpan.MillisecondsPerDay ? ElapsedText.Of(ms) : DurationWords.Approximate(ms);
    }

    /// <summary>Formats a time relative to now, such as "in 3 days" or "5 seconds ago".</summary>
    public string Relative(long unixMs)
    {
        var aheadMs = Math.Clamp(unixMs, 0, MaxUnixMs) - nowMs;
        return aheadMs >= 0 ? $"in {DurationWords.Approximate(aheadMs)}" : $"{DurationWords.Approximate(-aheadMs)} ago";
    }

    /// <summary>
    /// Parses user input to Unix milliseconds. The input is a duration relative to now, or a date with the year first. Returns 0 for an
    /// empty string.
    /// </summary>
    public long Parse(string field, string text, bool isFuture)
    {
        if (text.Length == 0) return 0;
        if (RelativeTime.ParseUnixMs(text, nowMs, isFuture) is { } relative) return relative;
        var invariant = CultureInfo.InvariantCulture;
        if (!text.Take(4).All(char.IsAsciiDigit) || !DateTime.TryParse(text, invariant, DateTimeStyles.AdjustToUniversal, out var time))
            throw ApiErrors.Invalid($"{field}: '{text}' is not a time. Write 90m, 1d, 2027-01-31 or 2027-01-31 08:00.");
        var unixMs = new DateTimeOffset(time.Ticks, TimeSpan.Zero).ToUnixTimeMilliseconds();
        if (time.Kind == DateTimeKind.Utc || unixMs < 0 || unixMs > MaxUnixMs) return Math.Max(1, unixMs);
        return Math.Max(1, zone.Rules.AtLeniently(LocalDateTime.FromDateTime(time)).ToInstant().ToUnixTimeMilliseconds());
    }

    private string Format(long unixMs, string pattern) => LocalOf(unixMs).ToString(pattern, CultureInfo.InvariantCulture);

    private DateTime LocalOf(long unixMs) =>
        Instant.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, MaxUnixMs)).InZone(zone.Rules).ToDateTimeUnspecified();
}
