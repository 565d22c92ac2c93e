using System.Globalization;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Names one call with a key, and orders it among the other calls with that key. The caller draws it, so a call that is repeated or
/// arrives late keeps its rank on every owner. Design: docs/internals/jobs.md.
/// </summary>
/// <param name="UnixUs">The time of the call by the caller's clock, in microseconds since 1970.</param>
/// <param name="Random">Tells calls of the same microsecond apart.</param>
internal readonly record struct CallId(long UnixUs, ulong Random) : IComparable<CallId>
{
    public const long UsPerMs = 1_000;

    // This is the end of the year 9999.
    private const long UnixUsMax = 253_402_300_800_000_000;

    /// <summary>Reads the 32 hexadecimal digits that <see cref="ToString"/> writes.</summary>
    public static bool TryParse(string text, out CallId id)
    {
        var isValid = WorkflowId.TryParse(text, out var halves) && halves.Place is > 0 and <= UnixUsMax;
        id = isValid ? new CallId((long)halves.Place, halves.Content) : default;
        return isValid;
    }

    public static CallId Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new CallId(reader.ReadCount(2 * UnixUsMax), reader.ReadUInt64());
    }

    public static CallId Max(CallId one, CallId other) => one > other ? one : other;

    public static bool operator <(CallId left, CallId right) => left.CompareTo(right) < 0;

    public static bool operator >(CallId left, CallId right) => left.CompareTo(right) > 0;

    public static bool operator <=(CallId left, CallId right) => left.CompareTo(right) <= 0;

    public static bool operator >=(CallId left, CallId right) => left.CompareTo(right) >= 0;

    public int CompareTo(CallId other) => (UnixUs, Random).CompareTo((other.UnixUs, other.Random));

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(UnixUs);
        writer.Write(Random);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{UnixUs:x16}{Random:x16}");
}
