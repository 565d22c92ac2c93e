using System.Buffers.Binary;
using System.Collections.Immutable;

namespace Swim.Core.Membership;

/// <summary>
/// A node's network coordinate: its position in a space in which distance predicts round-trip time. Nodes exchange coordinates in their
/// acks, so any node can estimate the latency between any two members. A coordinate is only an estimate, and never part of merged state. It
/// is immutable, and its values are always finite and in range.
/// </summary>
/// <remarks>
/// The model is Vivaldi (Dabek, Cox, Kaashoek, Morris 2004). It includes a height for the latency of the node's access link (section 5.4),
/// and an adjustment for errors that no Euclidean space can represent (Lee, Guha, Sahu 2010).
/// </remarks>
internal sealed class Coordinate
{
    /// <summary>The number of dimensions, not counting the height.</summary>
    public const int Dimensions = 8;

    /// <summary>The maximum error, which is that of a node without measurements.</summary>
    public const double ErrorMax = 1.5;

    /// <summary>The encoded size in bytes: the format version, 8 components, the height, the error and the adjustment.</summary>
    public const int EncodedBytes = 1 + 3 * Dimensions + 3 + 2 + 3;

    internal const double HeightMinMs = 0.01;

    // No round trip on earth takes even half this long, so a larger value is bogus.
    private const double MaxMs = 5_000;
    private const byte FormatVersion = 1;
    private const int ErrorUnits = 32_768;
    private const double UnitsPerMs = 1_000;

    private readonly ImmutableArray<double> _components;

    private Coordinate(ImmutableArray<double> components, double heightMs, double error, double adjustmentMs) =>
        (_components, HeightMs, Error, AdjustmentMs) = (components, heightMs, error, adjustmentMs);

    /// <summary>Gets the coordinate of a node without measurements.</summary>
    public static Coordinate Origin { get; } = new([.. new double[Dimensions]], HeightMinMs, ErrorMax, 0);

    /// <summary>
    /// Gets the error of this coordinate's predictions relative to the round-trip time, from 0 to <see cref="ErrorMax"/>.
    /// </summary>
    public double Error { get; }

    /// <summary>The latency of the node's access link, in milliseconds. It is always positive.</summary>
    internal double HeightMs { get; }

    /// <summary>
    /// A correction, in milliseconds, that is added to each predicted round-trip time to or from this node. It can be negative.
    /// </summary>
    internal double AdjustmentMs { get; }

    internal ReadOnlySpan<double> Components => _components.AsSpan();

    /// <summary>Returns the expected round-trip time between two nodes. The result is symmetric.</summary>
    public TimeSpan DistanceTo(Coordinate other)
    {
        var unadjusted = UnadjustedMsTo(other);
        var adjusted = unadjusted + AdjustmentMs + other.AdjustmentMs;
        return TimeSpan.FromMilliseconds(adjusted > 0 ? adjusted : unadjusted);
    }

    /// <summary>The distance without adjustments, in milliseconds.</summary>
    internal double UnadjustedMsTo(Coordinate other)
    {
        var sum = 0.0;
        for (var i = 0; i < Dimensions; i++) sum += (_components[i] - other._components[i]) * (_components[i] - other._components[i]);
        return Math.Sqrt(sum) + HeightMs + other.HeightMs;
    }

    /// <summary>Creates a coordinate, or returns null if a value is NaN or out of range.</summary>
    internal static Coordinate? TryCreate(ReadOnlySpan<double> components, double heightMs, double error, double adjustmentMs)
    {
        // The comparisons are written so that both NaN and infinity fail them.
        foreach (var component in components) if (!(Math.Abs(component) <= MaxMs)) return null;
        var isInRange = heightMs is >= HeightMinMs and <= MaxMs && error is >= 0 and <= ErrorMax && Math.Abs(adjustmentMs) <= MaxMs;
        return isInRange && components.Length == Dimensions ? new Coordinate([.. components], heightMs, error, adjustmentMs) : null;
    }

    /// <summary>
    /// Encodes the distances as whole microseconds in three big-endian bytes each. This format can't represent NaN or infinity.
    /// </summary>
    internal byte[] Encode()
    {
        var bytes = new byte[EncodedBytes];
        bytes[0] = FormatVersion;
        var rest = bytes.AsSpan(1);
        foreach (var component in _components) rest = WriteMs(rest, component);
        rest = WriteMs(rest, HeightMs);
        BinaryPrimitives.WriteUInt16BigEndian(rest, (ushort)Math.Round(Error * ErrorUnits));
        WriteMs(rest[2..], AdjustmentMs);
        return bytes;
    }

    /// <summary>Decodes the output of <see cref="Encode"/>, or returns null if the bytes are invalid.</summary>
    internal static Coordinate? TryDecode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != EncodedBytes || bytes[0] != FormatVersion) return null;
        Span<double> components = stackalloc double[Dimensions];
        for (var i = 0; i < Dimensions; i++) components[i] = ReadMs(bytes[(1 + 3 * i)..]);
        var tail = bytes[(1 + 3 * Dimensions)..];
        return TryCreate(components, ReadMs(tail), BinaryPrimitives.ReadUInt16BigEndian(tail[3..]) / (double)ErrorUnits, ReadMs(tail[5..]));
    }

    private static Span<byte> WriteMs(Span<byte> bytes, double ms)
    {
        var units = (int)Math.Round(ms * UnitsPerMs);
        (bytes[0], bytes[1], bytes[2]) = ((byte)(units >> 16), (byte)(units >> 8), (byte)units);
        return bytes[3..];
    }

    private static double ReadMs(ReadOnlySpan<byte> bytes) => (((sbyte)bytes[0] << 16) | (bytes[1] << 8) | bytes[2]) / UnitsPerMs;
}
