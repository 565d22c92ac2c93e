using System.Buffers.Binary;
using System.IO.Compression;
using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// The frame of a history file: <c>magic, length, table, blocks, table, length</c>. The table is there twice, since without it every pack
/// would be lost. Format: docs/internals/protocol.md.
/// </summary>
internal static class HistoryFormat
{
    /// <summary>A block is closed once it has so many bytes before compression.</summary>
    public const int BlockBytes = 16 << 10;

    private const int NumberBytes = sizeof(uint);
    private const int BlockHeadBytes = 2 * NumberBytes;
    private const int FileHeadBytes = 8 + NumberBytes;
    private const int Quality = 1;
    private const int Window = 18;

    private static ReadOnlySpan<byte> Magic => "SWIMHIST"u8;

    /// <summary>A block as it is stored: CRC-32C of the rest, length before compression, Brotli. The file's number seeds the CRC.</summary>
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

    /// <summary>Null where the block is damaged, or says that it has more than <paramref name="bytesMax"/>.</summary>
    public static byte[]? Decompress(ReadOnlySpan<byte> block, int number, int bytesMax = int.MaxValue)
    {
        if (!IsWhole(block, number) || BinaryPrimitives.ReadUInt32LittleEndian(block[NumberBytes..]) > bytesMax) return null;
        var content = new byte[BinaryPrimitives.ReadInt32LittleEndian(block[NumberBytes..])];
        return BrotliDecoder.TryDecompress(block[BlockHeadBytes..], content, out var length) && length == content.Length ? content : null;
    }

    /// <summary>Writes a file and makes it durable. Gives its table as a start would read it.</summary>
    public static HistoryTable Write(IDisk disk, int number, HistoryTable table, IReadOnlyList<byte[]> blocks)
    {
        var stored = Compress(CellPayloads.Write(table.Write), number);
        var length = new byte[NumberBytes];
        BinaryPrimitives.WriteInt32LittleEndian(length, stored.Length);
        byte[][] parts = [Magic.ToArray(), length, stored, .. blocks, stored, length];
        var offset = 0L;
        using (var file = disk.Create(HistoryFile.NameOf(number), 0))
        {
            foreach (var part in parts)
            {
                file.Write(offset, part);
                offset += part.Length;
            }

            file.SyncData();
        }

        disk.SyncDirectory();
        return table with { BlocksOffset = FileHeadBytes + stored.Length, FileBytes = offset };
    }

    /// <summary>Null where both copies are damaged.</summary>
    public static HistoryTable? ReadTable(IDiskFile file, int number) =>
        TryReadTable(file, number, isAtEnd: false) ?? TryReadTable(file, number, isAtEnd: true);

    /// <summary>A block as it is stored. It is cut short where the file is.</summary>
    public static byte[] ReadStored(IDiskFile file, HistoryTable table, int index)
    {
        var begin = index == 0 ? 0 : table.BlockEnds[index - 1];
        return Read(file, table.BlocksOffset + begin, (int)(table.BlockEnds[index] - begin));
    }

    /// <summary>Reads all of a file, and checks every checksum.</summary>
    public static bool IsWhole(IDiskFile file, int number)
    {
        if (ReadTable(file, number, isAtEnd: false) is not { } table || ReadTable(file, number, isAtEnd: true) is null) return false;
        return Enumerable.Range(0, table.BlockEnds.Count).All(index => IsWhole(ReadStored(file, table, index), number));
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
