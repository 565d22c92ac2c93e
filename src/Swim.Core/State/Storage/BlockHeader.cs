using System.Buffers.Binary;

namespace Swim.Core.State;

/// <summary>
/// The header that precedes each block (the state of one bucket) in a checkpoint's shard file. Its little-endian fields, with their sizes
/// in bytes, are the CRC-32C of the next 12 bytes (4), the bucket (4), the block's length (4), and the block's CRC-32C (4). The header has
/// its own checksum, so that a reader can find the next block after a damaged one.
/// </summary>
internal readonly record struct BlockHeader(int Bucket, int Length, uint Checksum)
{
    /// <summary>The header's size on disk.</summary>
    public const int Size = 16;

    /// <summary>Writes the header. <paramref name="seed"/> ties its checksum to one file.</summary>
    public void Write(Span<byte> destination, uint seed)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination[4..], Bucket);
        BinaryPrimitives.WriteInt32LittleEndian(destination[8..], Length);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[12..], Checksum);
        BinaryPrimitives.WriteUInt32LittleEndian(destination, Crc32C.Of(destination[4..Size], seed));
    }

    /// <summary>Reads a header. Returns false if it is damaged.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, uint seed, out BlockHeader header)
    {
        header = new BlockHeader(
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]), BinaryPrimitives.ReadInt32LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]));
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Crc32C.Of(bytes[4..Size], seed);
    }
}
