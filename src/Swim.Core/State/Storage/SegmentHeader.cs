using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.Storage;

/// <summary>
/// The first 32 bytes of every log file. Its little-endian fields, with their sizes in bytes, are the magic (8), the format version (4),
/// the CRC-32C of the rest (4), the owning node (8), and the position of the first record (8). The checksum seeds the checksums of the
/// records, so a record is valid only in the file to which it was written.
/// </summary>
internal readonly record struct SegmentHeader(NodeId Owner, long FirstPosition)
{
    /// <summary>The header's size on disk.</summary>
    public const int Size = 32;

    /// <summary>The only format version that this release reads and writes.</summary>
    public const uint Version = 2;

    private static ReadOnlySpan<byte> Magic => "SWIMCELL"u8;

    /// <summary>Writes the header, and returns its checksum.</summary>
    public uint Write(Span<byte> destination)
    {
        Magic.CopyTo(destination);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[8..], Version);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[16..], Owner.Value);
        BinaryPrimitives.WriteInt64LittleEndian(destination[24..], FirstPosition);
        var checksum = ChecksumOf(destination);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[12..], checksum);
        return checksum;
    }

    /// <summary>
    /// Returns true if <paramref name="file"/> begins with this header. Returns false if the file's header is damaged, which loses nothing
    /// because its content is already known. If the header is intact but different, throws <see cref="LogFormatException"/> for another
    /// version, or <see cref="CorruptLogException"/> for another node or position.
    /// </summary>
    public bool IsAtStartOf(IDiskFile file)
    {
        Span<byte> bytes = stackalloc byte[Size];
        if (TryRead(file, bytes) is not { } actual) return false;
        if (actual.FirstPosition != FirstPosition)
            throw new CorruptLogException(file.Name, 0, $"the file starts with record {actual.FirstPosition}");
        if (actual.Owner != Owner)
            throw new CorruptLogException(file.Name, 0, $"the file was written by node {actual.Owner}, this is node {Owner}");
        return true;
    }

    /// <summary>
    /// Reads the header of <paramref name="file"/>, or returns null if it is damaged. Throws for another format version, which is
    /// detectable because the header's own layout never changes.
    /// </summary>
    public static SegmentHeader? TryRead(IDiskFile file)
    {
        Span<byte> bytes = stackalloc byte[Size];
        return TryRead(file, bytes);
    }

    private static SegmentHeader? TryRead(IDiskFile file, Span<byte> bytes)
    {
        if (file.Read(0, bytes) < Size || !bytes[..8].SequenceEqual(Magic)) return null;
        // The checksum is verified first, so that a flipped bit isn't mistaken for another format version.
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) != ChecksumOf(bytes)) return null;
        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]);
        if (version != Version) throw new LogFormatException(file.Name, version, Version);
        return new SegmentHeader(
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..])),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]));
    }

    /// <summary>The header's checksum, which seeds the checksums of the records.</summary>
    public uint Seed => Write(stackalloc byte[Size]);

    private static uint ChecksumOf(ReadOnlySpan<byte> bytes) => Crc32C.Of(bytes[16..Size], Crc32C.Of(bytes[..12]));
}
