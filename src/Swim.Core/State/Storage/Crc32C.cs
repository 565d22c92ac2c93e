using System.Buffers.Binary;
using System.Numerics;

namespace Swim.Core.State;

/// <summary>
/// Computes CRC-32C checksums (Castagnoli; RFC 3720, section 12.1) for the files on disk. It processes 8 bytes at a time, with a hardware
/// instruction if the processor has one.
/// </summary>
internal static class Crc32C
{
    /// <summary>
    /// Returns the checksum of <paramref name="bytes"/>. Passing another checksum as <paramref name="seed"/> continues that calculation,
    /// which ties the two together.
    /// </summary>
    public static uint Of(ReadOnlySpan<byte> bytes, uint seed = 0)
    {
        var crc = ~seed;
        while (bytes.Length >= 8)
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            bytes = bytes[8..];
        }
        foreach (var value in bytes) crc = BitOperations.Crc32C(crc, value);
        return ~crc;
    }
}
