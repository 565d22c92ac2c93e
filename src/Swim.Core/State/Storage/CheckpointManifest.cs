using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The file that lists the shard files of the newest checkpoint. It is replaced atomically, so a checkpoint exists either completely or not
/// at all.
/// </summary>
/// <remarks>
/// Its little-endian fields, with their sizes in bytes, are the magic (8), the format version (4), the CRC-32C of the rest (4), the owner
/// (8), base (8), through (8), the number of shards (4), and the length of the metadata (4). Each shard follows with its number (4), block
/// count (4), position (8) and length (8). The metadata comes last.
/// </remarks>
/// <param name="Owner">The node whose state the checkpoint holds.</param>
/// <param name="Base">
/// The shards contain everything that the log records up to this position wrote, so those records needn't be replayed.
/// </param>
/// <param name="Through">The position up to which the log was durable when the checkpoint was committed.</param>
/// <param name="Shards">The checkpoint's files, by shard. A shard without a file is empty.</param>
/// <param name="Meta">The node-wide state, in a format that the state core defines.</param>
internal sealed record CheckpointManifest(
    NodeId Owner, long Base, long Through, IReadOnlyDictionary<int, ShardEntry> Shards, ReadOnlyMemory<byte> Meta)
{
    /// <summary>The format version of the shard files, and of the manifest unless it <see cref="UsesHistoryFiles"/>.</summary>
    public const uint Version = 1;

    /// <summary>The format version of a manifest that refers to history files, which release 0.3 must reject.</summary>
    public const uint VersionWithHistory = 2;

    /// <summary>The manifest's file name.</summary>
    public const string FileName = "checkpoint";

    /// <summary>The maximum size of <see cref="Meta"/>.</summary>
    public const int MetaBytesMax = 64 << 10;

    private const int HeaderBytes = 48, EntryBytes = 24;

    private static ReadOnlySpan<byte> Magic => "SWIMCKPT"u8;

    /// <summary>True if part of a bucket may be archived in history files.</summary>
    public bool UsesHistoryFiles { get; init; }

    /// <summary>Durably replaces the manifest on disk, which commits the checkpoint.</summary>
    public void Write(IDisk disk)
    {
        Invariant.Holds(Meta.Length <= MetaBytesMax, "the node's part of a checkpoint is small");
        var bytes = new byte[HeaderBytes + (Shards.Count * EntryBytes) + Meta.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), UsesHistoryFiles ? VersionWithHistory : Version);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(16), Owner.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(24), Base);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(32), Through);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(40), Shards.Count);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(44), Meta.Length);
        var offset = HeaderBytes;
        foreach (var (shard, entry) in Shards.OrderBy(static entry => entry.Key))
        {
            entry.Write(bytes.AsSpan(offset), shard);
            offset += EntryBytes;
        }

        Meta.Span.CopyTo(bytes.AsSpan(offset));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), ChecksumOf(bytes));
        AtomicFile.Write(disk, FileName, bytes);
    }

    /// <summary>Returns the manifest, or null if there is none. Throws if it is damaged or has an unknown format version.</summary>
    public static CheckpointManifest? TryRead(IDisk disk)
    {
        if (AtomicFile.TryRead(disk, FileName) is not { } bytes) return null;
        if (bytes.Length < HeaderBytes || !bytes.AsSpan(0, 8).SequenceEqual(Magic))
            throw new CorruptLogException(FileName, 0, "this is not a checkpoint");
        // The checksum is verified first, so that a flipped bit isn't mistaken for another format version.
        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(12)) != ChecksumOf(bytes))
            throw new CorruptLogException(FileName, 0, "the checkpoint has a bad checksum");
        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(8));
        if (version is not (Version or VersionWithHistory)) throw new LogFormatException(FileName, version, VersionWithHistory);
        var (count, metaLength) =
            (BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(40)), BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(44)));
        if (count is < 0 or > Swim.Core.State.Shards.Count || metaLength < 0
            || bytes.Length != HeaderBytes + (count * EntryBytes) + (long)metaLength)
            throw new CorruptLogException(FileName, 40, "the checkpoint has a wrong length");
        var shards = new SortedDictionary<int, ShardEntry>();
        for (var i = 0; i < count; i++) shards[ShardEntry.Read(bytes.AsSpan(HeaderBytes + (i * EntryBytes)), out var entry)] = entry;
        return new CheckpointManifest(
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(16))),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(24)),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(32)), shards, bytes.AsMemory(bytes.Length - metaLength))
        {
            UsesHistoryFiles = version == VersionWithHistory,
        };
    }

    private static uint ChecksumOf(ReadOnlySpan<byte> bytes) => Crc32C.Of(bytes[16..], Crc32C.Of(bytes[..12]));
}

/// <summary>Describes one shard file of a checkpoint.</summary>
/// <param name="Position">The base position of the checkpoint that wrote the file. It is part of the file's name.</param>
/// <param name="Blocks">The number of blocks in the file.</param>
/// <param name="Bytes">The file's length.</param>
internal readonly record struct ShardEntry(long Position, int Blocks, long Bytes)
{
    /// <summary>Writes the 24 bytes of the entry.</summary>
    public void Write(Span<byte> destination, int shard)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination, shard);
        BinaryPrimitives.WriteInt32LittleEndian(destination[4..], Blocks);
        BinaryPrimitives.WriteInt64LittleEndian(destination[8..], Position);
        BinaryPrimitives.WriteInt64LittleEndian(destination[16..], Bytes);
    }

    /// <summary>Reads the form that <see cref="Write"/> writes, and returns the shard's number.</summary>
    public static int Read(ReadOnlySpan<byte> bytes, out ShardEntry entry)
    {
        entry = new ShardEntry(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]), BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]));
        return BinaryPrimitives.ReadInt32LittleEndian(bytes);
    }
}
