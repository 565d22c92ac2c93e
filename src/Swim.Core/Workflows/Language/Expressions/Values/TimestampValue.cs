using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// A timestamp in an expression, between the years 1 and 9999. It is stored as nanoseconds since the start of the year 1 in UTC, and is
/// parsed and formatted as RFC 3339.
/// </summary>
internal sealed class TimestampValue(Int128 nanos) : Value
{
    private const long Day = 24 * DurationValue.Hour;
    private const long UnixEpochSeconds = 62_135_596_800;
    private const int FractionDigits = 9;

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    public override ValueKinds Kind => ValueKinds.Timestamp;

    public Int128 Nanos => nanos;

    public DateOnly Date => DateOnly.FromDayNumber((int)(nanos / Day));

    public TimeOnly Time => new((long)(nanos % Day) / TimeSpan.NanosecondsPerTick);

    public long UnixSeconds => (long)(nanos / DurationValue.Second) - UnixEpochSeconds;

    public static Value Checked(Int128 nanos) => nanos >= 0 && nanos < (Int128)Day * (DateOnly.MaxValue.DayNumber + 1)
        ? new TimestampValue(nanos)
        : new ErrorValue("A timestamp must be in the years 1 to 9999");

    public static Value FromUnix(long seconds) => Checked(((Int128)seconds + UnixEpochSeconds) * DurationValue.Second);

    public static Value Parse(string text) =>
        Read(text) is { } nanos ? Checked(nanos) : ErrorValue.IsNot(text, "a timestamp like '2030-01-31T12:00:00Z'");

    /// <summary>
    /// Parses an offset such as <c>+02:00</c>, <c>-02:00</c> or <c>02:00</c>, and returns it in nanoseconds east of UTC. Returns null for
    /// any other text.
    /// </summary>
    public static long? ReadOffset(ReadOnlySpan<char> text) =>
        ReadTime(text is ['+' or '-', ..] ? text[1..] : text, "HH:mm") * (text is ['-', ..] ? -1 : 1);

    public override string ToString()
    {
        var fraction = string.Create(Culture, $".{(long)(nanos % DurationValue.Second):D9}").TrimEnd('0').TrimEnd('.');
        return string.Create(Culture, $"{Date:yyyy-MM-dd}T{Time:HH:mm:ss}{fraction}Z");
    }

    private static Int128? Read(ReadOnlySpan<char> text)
    {
        if (text.Length < 20 || text[10] is not ('T' or 't')) return null;
        if (!DateOnly.TryParseExact(text[..10], "yyyy-MM-dd", Culture, DateTimeStyles.None, out var date)) return null;
        var rest = text[19..];
        var zone = rest.IndexOfAny("Zz+-");
        if (zone < 0) return null;
        var offset = rest[zone..] is "Z" or "z" ? 0 : ReadOffset(rest[zone..]);

        // If any part is invalid, it is null, which makes the whole sum null.
        return (Int128)date.DayNumber * Day + (ReadTime(text[11..19], "HH:mm:ss") + ReadFraction(rest[..zone]) - offset);
    }

    private static long? ReadTime(ReadOnlySpan<char> text, string layout) =>
        TimeOnly.TryParseExact(text, layout, Culture, DateTimeStyles.None, out var time) ? time.Ticks * TimeSpan.NanosecondsPerTick : null;

    private static long? ReadFraction(ReadOnlySpan<char> text)
    {
        if (text.IsEmpty) return 0;
        if (text is not ['.', _, ..] || text[1..].ContainsAnyExceptInRange('0', '9')) return null;
        return long.Parse(text[1..].ToString().PadRight(FractionDigits, '0').AsSpan(0, FractionDigits), Culture);
    }
}
