using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace Swim.Core.Primitives;

/// <summary>
/// Computes seeded XxHash64 hashes that are the same on every machine and in every run. Use it for any hash that is stored, sent, or used
/// to place data on the ring. <see cref="object.GetHashCode"/> is unsuitable for that, because it is seeded per process.
/// </summary>
internal static class StableHash
{
    /// <summary>Returns the 64-bit hash of <paramref name="bytes"/>.</summary>
    public static ulong Of(ReadOnlySpan<byte> bytes, ulong seed = 0) => XxHash64.HashToUInt64(bytes, (long)seed);

    /// <summary>Returns the 64-bit hash of the UTF-8 encoding of <paramref name="text"/>.</summary>
    public static ulong Of(string text, ulong seed = 0)
    {
        const int OnStackMax = 128;
        ArgumentNullException.ThrowIfNull(text);
        Span<byte> bytes = stackalloc byte[OnStackMax];
        return Of(Encoding.UTF8.TryGetBytes(text, bytes, out var length) ? bytes[..length] : Encoding.UTF8.GetBytes(text), seed);
    }

    /// <summary>Returns the 64-bit hash of two numbers.</summary>
    public static ulong Of(ulong first, ulong second, ulong seed = 0)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, first);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], second);
        return Of(bytes, seed);
    }

    /// <summary>Returns a 128-bit hash, which consists of two hashes of the same bytes with different seeds.</summary>
    public static UInt128 Of128(ReadOnlySpan<byte> bytes, ulong seed = 0) =>
        new(Of(bytes, seed), Of(bytes, seed ^ 0x9E3779B97F4A7C15UL));
}
