using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The first 40 bytes of a checkpoint's shard file, which holds up to 64 buckets. Its little-endian fields, with their sizes in bytes, are
/// the magic (8), the format version (4), the CRC-32C of the rest (4), the owning node (8), the checkpoint's base position (8), the shard
/// (4), and zero (4). The checksum seeds the checksums of the blocks, so a block is valid only in the file to which it was written.
/// </summary>
internal readonly record struct ShardHeader(NodeId Owner, long Position, int Shard)
{
    /// <summary>The header's size on disk.</summary>
    public const int Size = 40;

    private static ReadOnlySpan<byte> Magic => "SWIMPART"u8;

    /// <summary>Writes the header, and returns its checksum.</summary>
    public uint Write(Span<byte> destination)
    {
        Magic.CopyTo(destination);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[8..], CheckpointManifest.Version);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[16..], Owner.Value);
        BinaryPrimitives.WriteInt64LittleEndian(destination[24..], Position);
        BinaryPrimitives.WriteInt64LittleEndian(destination[32..], Shard);
        var checksum = ChecksumOf(destination);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[12..], checksum);
        return checksum;
    }

    /// <summary>
    /// Verifies a file's header, and returns its checksum. Returns null if the header is damaged or differs from
    /// <paramref name="expected"/>. Throws for another format version.
    /// </summary>
    public static uint? TryRead(IDiskFile file, ShardHeader expected)
    {
        Span<byte> bytes = stackalloc byte[Size];
        if (file.Read(0, bytes) < Size || !bytes[..8].SequenceEqual(Magic)) return null;
        var checksum = BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]);
        if (checksum != ChecksumOf(bytes)) return null;
        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]);
        if (version != CheckpointManifest.Version) throw new LogFormatException(file.Name, version, CheckpointManifest.Version);
        var actual = new ShardHeader(
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..])),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]), BinaryPrimitives.ReadInt32LittleEndian(bytes[32..]));
        return actual == expected ? checksum : null;
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> bytes) => Crc32C.Of(bytes[16..Size], Crc32C.Of(bytes[..12]));
}
