using System.Buffers.Binary;
using System.IO.Compression;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// Reads and writes the container format of a history file, which holds archived workflows: <c>magic, table length, table, blocks, table,
/// table length</c>. The table of contents is stored twice, because no block can be found without it. Each block is compressed and has its
/// own checksum. See docs/internals/protocol.md.
/// </summary>
internal static class HistoryFormat
{
    /// <summary>A block is closed once it reaches this size before compression.</summary>
    public const int BlockBytes = 16 << 10;

    /// <summary>A block that exceeds this size before compression is written and read in pieces of about this size.</summary>
    public const int PieceBytes = 1 << Window;

    /// <summary>
    /// The most memory that the cells of one archive entry can use. A block's length has 31 bits, and an encoded entry is never larger than
    /// its cells in memory.
    /// </summary>
    public const long PackBytesMax = 2_000_000_000;

    public const int BlockHeadBytes = 2 * NumberBytes;
    public const int Quality = 1;
    public const int Window = 18;

    private const int NumberBytes = sizeof(uint);
    private const int FileHeadBytes = 8 + NumberBytes;

    private static ReadOnlySpan<byte> Magic => "SWIMHIST"u8;

    /// <summary>
    /// Encodes a block as it is stored: the CRC-32C of the rest, the uncompressed length, and the Brotli data. <paramref name="number"/>
    /// seeds the checksum, so that a block is valid only in its own file.
    /// </summary>
    public static byte[] Compress(ReadOnlySpan<byte> content, int number)
    {
        var buffer = new byte[BlockHeadBytes + BrotliEncoder.GetMaxCompressedLength(content.Length)];
        var fits = BrotliEncoder.TryCompress(content, buffer.AsSpan(BlockHeadBytes), out var length, Quality, Window);
        Invariant.Holds(fits, "a block fits the room that Brotli asks for");
        var block = buffer[..(BlockHeadBytes + length)];
        BinaryPrimitives.WriteInt32LittleEndian(block.AsSpan(NumberBytes), content.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(block, Crc32C.Of(block.AsSpan(NumberBytes), (uint)number));
        return block;
    }

    /// <summary>
    /// Returns a block's content, or null if the block is damaged or claims to be longer than <paramref name="bytesMax"/>.
    /// </summary>
    public static byte[]? Decompress(ReadOnlySpan<byte> block, int number, int bytesMax = int.MaxValue)
    {
        if (!IsWhole(block, number) || BinaryPrimitives.ReadUInt32LittleEndian(block[NumberBytes..]) > bytesMax) return null;
        var content = new byte[BinaryPrimitives.ReadInt32LittleEndian(block[NumberBytes..])];
        return BrotliDecoder.TryDecompress(block[BlockHeadBytes..], content, out var length) && length == content.Length ? content : null;
    }

    /// <summary>
    /// Writes a file with the blocks of <paramref name="packs"/> followed by the blocks of <paramref name="rows"/>, and makes it durable.
    /// Returns the table as it would be read from the file.
    /// </summary>
    public static HistoryTable Write(IDisk disk, int number, HistoryTable table, IReadOnlyList<PackBlock> packs, IReadOnlyList<byte[]> rows)
    {
        var stored = Compress(CellPayloads.Write(table.Write), number);
        var length = new byte[NumberBytes];
        BinaryPrimitives.WriteInt32LittleEndian(length, stored.Length);
        var offset = 0L;
        using (var file = disk.Create(HistoryFile.NameOf(number), 0))
        {
            Append(file, [Magic.ToArray(), length, stored]);
            var writer = new BlockWriter(number);
            foreach (var block in packs)
            {
                writer.Write(file, offset, block);
                offset += block.StoredBytes;
            }

            Append(file, [.. rows, stored, length]);
            file.SyncData();
        }

        disk.SyncDirectory();
        return table with { BlocksOffset = FileHeadBytes + stored.Length, FileBytes = offset };

        void Append(IDiskFile file, byte[][] parts)
        {
            foreach (var part in parts)
            {
                file.Write(offset, part);
                offset += part.Length;
            }
        }
    }

    /// <summary>Reads a file's table of contents. Returns null if both copies are damaged.</summary>
    public static HistoryTable? ReadTable(IDiskFile file, int number) =>
        TryReadTable(file, number, isAtEnd: false) ?? TryReadTable(file, number, isAtEnd: true);

    /// <summary>Reads a block without decompressing it. The result is shorter if the file is truncated.</summary>
    public static byte[] ReadStored(IDiskFile file, HistoryTable table, int index)
    {
        var (begin, end) = RangeOf(table, index);
        return Read(file, begin, (int)(end - begin));
    }

    /// <summary>
    /// Returns true if a block should be read with <see cref="OpenLarge"/>. If the stored length is damaged, either way of reading detects
    /// that.
    /// </summary>
    public static bool IsLarge(IDiskFile file, HistoryTable table, int index)
    {
        var (begin, end) = RangeOf(table, index);
        return end - begin > PieceBytes || (Read(file, begin, BlockHeadBytes) is { Length: BlockHeadBytes } head
            && BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(NumberBytes)) > PieceBytes);
    }

    /// <summary>Verifies a large block's checksum and opens it for streaming. Returns null if the block is damaged.</summary>
    public static BlockReader? OpenLarge(IDiskFile file, HistoryTable table, int index, int number)
    {
        var (begin, end) = RangeOf(table, index);
        return IsWhole(file, table, index, number) ? new BlockReader(file, begin, end) : null;
    }

    /// <summary>Reads a whole file. Returns true if every checksum is correct.</summary>
    public static bool IsWhole(IDiskFile file, int number)
    {
        if (ReadTable(file, number, isAtEnd: false) is not { } table || ReadTable(file, number, isAtEnd: true) is null) return false;
        return Enumerable.Range(0, table.BlockEnds.Count).All(index => IsWhole(file, table, index, number));
    }

    private static (long Begin, long End) RangeOf(HistoryTable table, int index) =>
        (table.BlocksOffset + (index == 0 ? 0 : table.BlockEnds[index - 1]), table.BlocksOffset + table.BlockEnds[index]);

    private static bool IsWhole(IDiskFile file, HistoryTable table, int index, int number)
    {
        const int StepBytes = 64 << 10;
        var (begin, end) = RangeOf(table, index);
        var piece = Read(file, begin, (int)Math.Min(StepBytes, end - begin));
        if (piece.Length <= BlockHeadBytes) return false;
        var expected = BinaryPrimitives.ReadUInt32LittleEndian(piece);
        var checksum = Crc32C.Of(piece.AsSpan(NumberBytes), (uint)number);
        for (var offset = begin + piece.Length; offset < end; offset += piece.Length)
        {
            var next = piece.AsSpan(0, (int)Math.Min(piece.Length, end - offset));
            if (file.Read(offset, next) < next.Length) return false;
            checksum = Crc32C.Of(next, checksum);
        }

        return checksum == expected;
    }

    private static bool IsWhole(ReadOnlySpan<byte> block, int number) => block.Length > BlockHeadBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(block) == Crc32C.Of(block[NumberBytes..], (uint)number);

    private static HistoryTable? TryReadTable(IDiskFile file, int number, bool isAtEnd)
    {
        try
        {
            return ReadTable(file, number, isAtEnd);
        }
        catch (DiskException)
        {
            return null;
        }
    }

    private static HistoryTable? ReadTable(IDiskFile file, int number, bool isAtEnd)
    {
        const int TableBytesMax = 16 << 20;
        var size = file.Length;
        if (size < FileHeadBytes + NumberBytes) return null;
        var length = BinaryPrimitives.ReadInt32LittleEndian(Read(file, isAtEnd ? size - NumberBytes : Magic.Length, NumberBytes));
        if (length is <= 0 or > TableBytesMax || length > size - FileHeadBytes) return null;
        if (Decompress(Read(file, isAtEnd ? size - NumberBytes - length : FileHeadBytes, length), number) is not { } bytes) return null;
        var reader = new MessagePackReader(bytes);
        return HistoryTable.Read(ref reader) with { BlocksOffset = FileHeadBytes + length, FileBytes = size };
    }

    private static byte[] Read(IDiskFile file, long offset, int length)
    {
        var bytes = new byte[length];
        var read = file.Read(offset, bytes);
        return read == length ? bytes : bytes[..read];
    }
}
