using System.Buffers;
using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>A duration in an expression. It is stored in nanoseconds, so its range is about 292 years in either direction.</summary>
internal sealed class DurationValue(long nanos) : Value
{
    public const long Millisecond = 1_000_000;
    public const long Second = 1000 * Millisecond;
    public const long Minute = 60 * Second;
    public const long Hour = 60 * Minute;

    private const int LengthMax = 64;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789.");

    public override ValueKinds Kind => ValueKinds.Duration;

    public long Nanos => nanos;

    public static Value Checked(Int128 nanos) =>
        Int128.Abs(nanos) <= long.MaxValue ? new DurationValue((long)nanos) : new ErrorValue("A duration is at most 292 years");

    public static Value Parse(string text)
    {
        var rest = text.AsSpan(text is ['-' or '+', ..] ? 1 : 0);
        if (rest is "0") return new DurationValue(0);
        Int128 sum = 0;
        do
        {
            if (text.Length > LengthMax || ReadPart(ref rest) is not { } part) return ErrorValue.IsNot(text, "a duration like '1h30m'");
            sum += part;
        }
        while (!rest.IsEmpty);
        return Checked(text[0] == '-' ? -sum : sum);
    }

    public override string ToString() => ((decimal)nanos / Second).ToString("0.#########", CultureInfo.InvariantCulture) + "s";

    /// <summary>Reads one number with its unit, such as <c>1.5h</c>, and returns it in nanoseconds, or null if it is invalid.</summary>
    private static Int128? ReadPart(ref ReadOnlySpan<char> rest)
    {
        var digits = rest.IndexOfAnyExcept(Digits);
        if (digits < 0 || !decimal.TryParse(rest[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count))
            return null;
        var (unit, letters) = rest[digits..] switch
        {
            ['n', 's', ..] => (1L, 2),
            ['u' or 'µ', 's', ..] => (1000L, 2),
            ['m', 's', ..] => (Millisecond, 2),
            ['s', ..] => (Second, 1),
            ['m', ..] => (Minute, 1),
            ['h', ..] => (Hour, 1),
            _ => (0L, 0),
        };
        rest = rest[(digits + letters)..];

        // The whole and fractional parts are multiplied separately, so that a huge count can't overflow the decimal.
        return unit == 0 ? null : (Int128)Math.Min(count, ulong.MaxValue) * unit + (Int128)(count % 1 * unit);
    }
}
