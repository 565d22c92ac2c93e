using System.Buffers.Binary;
using System.IO.Compression;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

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
    public const int PieceBytes = 1 << BrotliWindowBits;

    /// <summary>
    /// The most memory that the cells of one archive entry can use. A block's length has 31 bits, and an encoded entry is never larger than
    /// its cells in memory.
    /// </summary>
    public const long EntryBytesMax = 2_000_000_000;

    public const int BlockHeaderBytes = 2 * FieldBytes;
    public const int BrotliQuality = 1;
    public const int BrotliWindowBits = 18;

    private const int FieldBytes = sizeof(uint);
    private const int FileHeaderBytes = 8 + FieldBytes;

    private static ReadOnlySpan<byte> Magic => "SWIMHIST"u8;

    /// <summary>
    /// Encodes a block as it is stored: the CRC-32C of the rest, the uncompressed length, and the Brotli data. <paramref name="seed"/>
    /// seeds the checksum, so that a block is valid only in its own file.
    /// </summary>
    public static byte[] Compress(ReadOnlySpan<byte> content, int seed)
    {
        var buffer = new byte[BlockHeaderBytes + BrotliEncoder.GetMaxCompressedLength(content.Length)];
        var fits = BrotliEncoder.TryCompress(content, buffer.AsSpan(BlockHeaderBytes), out var length, BrotliQuality, BrotliWindowBits);
        Invariant.Holds(fits, "a block fits the room that Brotli asks for");
        var block = buffer[..(BlockHeaderBytes + length)];
        BinaryPrimitives.WriteInt32LittleEndian(block.AsSpan(FieldBytes), content.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(block, Crc32C.Of(block.AsSpan(FieldBytes), (uint)seed));
        return block;
    }

    /// <summary>
    /// Returns a block's content, or null if the block is damaged or claims to be longer than <paramref name="bytesMax"/>.
    /// </summary>
    public static byte[]? Decompress(ReadOnlySpan<byte> block, int seed, int bytesMax = int.MaxValue)
    {
        if (!IsIntact(block, seed) || BinaryPrimitives.ReadUInt32LittleEndian(block[FieldBytes..]) > bytesMax) return null;
        var content = new byte[BinaryPrimitives.ReadInt32LittleEndian(block[FieldBytes..])];
        return BrotliDecoder.TryDecompress(block[BlockHeaderBytes..], content, out var length) && length == content.Length ? content : null;
    }

    /// <summary>
    /// Writes a file and makes it durable. <paramref name="entryBlocks"/> holds the archived cells, and is followed by
    /// <paramref name="rowBlocks"/>, the already compressed summary rows that searches read. Returns the table as it would be read from the
    /// file.
    /// </summary>
    public static HistoryTable Write(
        IDisk disk, int fileNumber, HistoryTable table, IReadOnlyList<EntryBlock> entryBlocks, IReadOnlyList<byte[]> rowBlocks)
    {
        var storedTable = Compress(CellPayloads.Write(table.Write), fileNumber);
        var length = new byte[FieldBytes];
        BinaryPrimitives.WriteInt32LittleEndian(length, storedTable.Length);
        var offset = 0L;
        using (var file = disk.Create(HistoryFile.NameOf(fileNumber), 0))
        {
            Append(file, [Magic.ToArray(), length, storedTable]);
            var writer = new BlockWriter(fileNumber);
            foreach (var block in entryBlocks)
            {
                writer.Write(file, offset, block);
                offset += block.StoredBytes;
            }

            Append(file, [.. rowBlocks, storedTable, length]);
            file.SyncData();
        }

        disk.SyncDirectory();
        return table with { BlocksOffset = FileHeaderBytes + storedTable.Length, FileBytes = offset };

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
    public static HistoryTable? ReadTable(IDiskFile file, int fileNumber) =>
        TryReadTable(file, fileNumber, isAtEnd: false) ?? TryReadTable(file, fileNumber, isAtEnd: true);

    /// <summary>Reads a block without decompressing it. The result is shorter if the file is truncated.</summary>
    public static byte[] ReadCompressed(IDiskFile file, HistoryTable table, int blockIndex)
    {
        var (begin, end) = RangeOf(table, blockIndex);
        return Read(file, begin, (int)(end - begin));
    }

    /// <summary>
    /// Returns true if a block should be read with <see cref="OpenLarge"/>. If the stored length is damaged, either way of reading detects
    /// that.
    /// </summary>
    public static bool IsLarge(IDiskFile file, HistoryTable table, int blockIndex)
    {
        var (begin, end) = RangeOf(table, blockIndex);
        return end - begin > PieceBytes || (Read(file, begin, BlockHeaderBytes) is { Length: BlockHeaderBytes } header
            && BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(FieldBytes)) > PieceBytes);
    }

    /// <summary>Verifies a large block's checksum and opens it for streaming. Returns null if the block is damaged.</summary>
    public static BlockReader? OpenLarge(IDiskFile file, HistoryTable table, int blockIndex, int fileNumber)
    {
        var (begin, end) = RangeOf(table, blockIndex);
        return IsIntact(file, table, blockIndex, fileNumber) ? new BlockReader(file, begin, end) : null;
    }

    /// <summary>Reads a whole file. Returns true if every checksum is correct.</summary>
    public static bool IsIntact(IDiskFile file, int fileNumber)
    {
        if (ReadTable(file, fileNumber, isAtEnd: false) is not { } table || ReadTable(file, fileNumber, isAtEnd: true) is null)
            return false;
        return Enumerable.Range(0, table.BlockEnds.Count).All(blockIndex => IsIntact(file, table, blockIndex, fileNumber));
    }

    private static (long Begin, long End) RangeOf(HistoryTable table, int blockIndex) =>
        (table.BlocksOffset + (blockIndex == 0 ? 0 : table.BlockEnds[blockIndex - 1]), table.BlocksOffset + table.BlockEnds[blockIndex]);

    private static bool IsIntact(IDiskFile file, HistoryTable table, int blockIndex, int fileNumber)
    {
        const int StepBytes = 64 << 10;
        var (begin, end) = RangeOf(table, blockIndex);
        var piece = Read(file, begin, (int)Math.Min(StepBytes, end - begin));
        if (piece.Length <= BlockHeaderBytes) return false;
        var expected = BinaryPrimitives.ReadUInt32LittleEndian(piece);
        var checksum = Crc32C.Of(piece.AsSpan(FieldBytes), (uint)fileNumber);
        for (var offset = begin + piece.Length; offset < end; offset += piece.Length)
        {
            var next = piece.AsSpan(0, (int)Math.Min(piece.Length, end - offset));
            if (file.Read(offset, next) < next.Length) return false;
            checksum = Crc32C.Of(next, checksum);
        }

        return checksum == expected;
    }

    private static bool IsIntact(ReadOnlySpan<byte> block, int seed) => block.Length > BlockHeaderBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(block) == Crc32C.Of(block[FieldBytes..], (uint)seed);

    private static HistoryTable? TryReadTable(IDiskFile file, int fileNumber, bool isAtEnd)
    {
        try
        {
            return ReadTable(file, fileNumber, isAtEnd);
        }
        catch (DiskException)
        {
            return null;
        }
    }

    private static HistoryTable? ReadTable(IDiskFile file, int fileNumber, bool isAtEnd)
    {
        const int TableBytesMax = 16 << 20;
        var size = file.Length;
        if (size < FileHeaderBytes + FieldBytes) return null;
        var length = BinaryPrimitives.ReadInt32LittleEndian(Read(file, isAtEnd ? size - FieldBytes : Magic.Length, FieldBytes));
        if (length is <= 0 or > TableBytesMax || length > size - FileHeaderBytes) return null;
        if (Decompress(Read(file, isAtEnd ? size - FieldBytes - length : FileHeaderBytes, length), fileNumber) is not { } bytes)
            return null;
        var reader = new MessagePackReader(bytes);
        return HistoryTable.Read(ref reader) with { BlocksOffset = FileHeaderBytes + length, FileBytes = size };
    }

    private static byte[] Read(IDiskFile file, long offset, int length)
    {
        var bytes = new byte[length];
        var read = file.Read(offset, bytes);
        return read == length ? bytes : bytes[..read];
    }
}
