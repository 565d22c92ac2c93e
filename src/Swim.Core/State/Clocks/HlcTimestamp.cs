using System.Globalization;

namespace Swim.Core.State;

/// <summary>
/// A timestamp of the hybrid logical clock (Kulkarni et al. 2014, section 3). It packs 48 bits of milliseconds since 1970 and a 16-bit
/// counter into one number, so timestamps compare as plain integers.
/// </summary>
internal readonly record struct HlcTimestamp(ulong Value) : IComparable<HlcTimestamp>
{
    /// <summary>A timestamp that is earlier than every timestamp that a clock issues.</summary>
    public static readonly HlcTimestamp Zero;

    /// <summary>Creates a timestamp from its two parts. The counter must fit in 16 bits.</summary>
    public static HlcTimestamp From(long physicalMs, int logical) => new(((ulong)physicalMs << 16) | (ushort)logical);

    /// <summary>The physical part: milliseconds since 1970-01-01 UTC.</summary>
    public long PhysicalMs => (long)(Value >> 16);

    /// <summary>The logical part, a counter that orders events within the same millisecond.</summary>
    public int Logical => (int)(Value & 0xFFFF);

    /// <summary>Returns the next timestamp. If the counter overflows, it carries into the milliseconds.</summary>
    public HlcTimestamp Next() => new(Value + 1);

    /// <inheritdoc/>
    public int CompareTo(HlcTimestamp other) => Value.CompareTo(other.Value);

    /// <summary>Orders by time.</summary>
    public static bool operator <(HlcTimestamp left, HlcTimestamp right) => left.Value < right.Value;

    /// <summary>Orders by time.</summary>
    public static bool operator >(HlcTimestamp left, HlcTimestamp right) => left.Value > right.Value;

    /// <summary>Orders by time.</summary>
    public static bool operator <=(HlcTimestamp left, HlcTimestamp right) => left.Value <= right.Value;

    /// <summary>Orders by time.</summary>
    public static bool operator >=(HlcTimestamp left, HlcTimestamp right) => left.Value >= right.Value;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{PhysicalMs}.{Logical}");
}
