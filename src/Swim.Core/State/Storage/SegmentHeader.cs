using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The first 32 bytes of every log file. Its little-endian fields, with their sizes in bytes, are the magic (8), the format version (4),
/// the CRC-32C of the rest (4), the owning node (8), and the position of the first record (8). The owner and the position seed the
/// checksums of the records, so a record is valid only in the file to which it was written.
/// </summary>
internal readonly record struct SegmentHeader(NodeId Owner, long FirstPosition, uint Version = SegmentHeader.FirstVersion)
{
    /// <summary>The header's size on disk.</summary>
    public const int Size = 32;

    /// <summary>The format version of a log whose cluster uses language level 6 or less.</summary>
    public const uint FirstVersion = 2;

    private const int LastLevelOfFirstVersion = 6;

    private static ReadOnlySpan<byte> Magic => "SWIMCELL"u8;

    /// <summary>
    /// Returns the format version for a language level. The versions don't differ in their layout. Each level has its own, so that a
    /// release refuses a log whose records it could misread.
    /// </summary>
    public static uint VersionOf(int level) => FirstVersion + (uint)Math.Max(0, level - LastLevelOfFirstVersion);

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
    /// Returns the format version of <paramref name="file"/>, which must begin with this owner and position. Returns null if the file's
    /// header is damaged, which loses no record. If the header is intact but different, throws <see cref="LogFormatException"/> for a
    /// version that <paramref name="level"/> doesn't support, or <see cref="CorruptLogException"/> for another node or position.
    /// </summary>
    public uint? ReadVersion(IDiskFile file, int level = ClusterVersion.Latest)
    {
        if (TryRead(file, level) is not { } actual) return null;
        if (actual.FirstPosition != FirstPosition)
            throw new CorruptLogException(file.Name, 0, $"the file starts with record {actual.FirstPosition}");
        if (actual.Owner != Owner)
            throw new CorruptLogException(file.Name, 0, $"the file was written by node {actual.Owner}, this is node {Owner}");
        return actual.Version;
    }

    /// <summary>
    /// Reads the header of <paramref name="file"/>, or returns null if it is damaged. Throws for an unsupported format version, which
    /// is detectable because the header's own layout never changes.
    /// </summary>
    public static SegmentHeader? TryRead(IDiskFile file, int level = ClusterVersion.Latest)
    {
        Span<byte> bytes = stackalloc byte[Size];
        if (file.Read(0, bytes) < Size || !bytes[..8].SequenceEqual(Magic)) return null;
        // The checksum is verified first, so that a flipped bit isn't mistaken for another format version.
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) != ChecksumOf(bytes)) return null;
        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]);
        if (version < FirstVersion || version > VersionOf(level)) throw new LogFormatException(file.Name, version, VersionOf(level));
        return new SegmentHeader(
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..])),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]), version);
    }

    /// <summary>
    /// The value that seeds the checksums of the records. It is the header's checksum in the first version, so that the records of a file
    /// with a damaged header can be read without knowing its version.
    /// </summary>
    public uint Seed => (this with { Version = FirstVersion }).Write(stackalloc byte[Size]);

    private static uint ChecksumOf(ReadOnlySpan<byte> bytes) => Crc32C.Of(bytes[16..Size], Crc32C.Of(bytes[..12]));
}
