using System.Globalization;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Identifies one API call that uses a job key, and orders it among the other calls with that key. The caller generates the ID, so a call
/// that is repeated or arrives late has the same position in the order on every owner. See docs/internals/jobs.md.
/// </summary>
/// <param name="UnixUs">The time of the call by the caller's clock, in microseconds since 1970.</param>
/// <param name="Random">Random bits that distinguish calls made in the same microsecond.</param>
internal readonly record struct CallId(long UnixUs, ulong Random) : IComparable<CallId>
{
    public const long UsPerMs = 1_000;

    // The end of the year 9999.
    private const long UnixUsMax = 253_402_300_800_000_000;

    /// <summary>Reads the 32 hexadecimal digits that <see cref="ToString"/> writes.</summary>
    public static bool TryParse(string text, out CallId id)
    {
        // The text has the same format as a workflow ID, which also consists of two 64-bit halves. Here, `Place` holds the time, and
        // `Content` the random bits.
        var isValid = WorkflowId.TryParse(text, out var halves) && halves.Place is > 0 and <= UnixUsMax;
        id = isValid ? new CallId((long)halves.Place, halves.Content) : default;
        return isValid;
    }

    public static CallId Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new CallId(reader.ReadCount(2 * UnixUsMax), reader.ReadUInt64());
    }

    public static CallId Max(CallId first, CallId second) => first > second ? first : second;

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
