using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Writes the blocks of a history file that hold archive entries (archived workflow trees). It encodes, compresses and writes each block
/// piece by piece, so a large block is never copied in memory. The file's number seeds the checksums.
/// </summary>
internal sealed class BlockWriter(int fileNumber)
{
    private const int OutputBytes = 16 << 10;

    private readonly PieceBuffer _pieces = new();
    private readonly byte[] _output = new byte[OutputBytes];

    /// <summary>
    /// Compresses a block to measure it, because the file begins with a table of all block sizes. The result is kept only if the block was
    /// in one array. Any other block is compressed again when it is written.
    /// </summary>
    public EntryBlock Measure(PendingBlock pending)
    {
        var (entries, content) = pending;
        if (content is not null && HistoryFormat.Compress(content, fileNumber) is var stored)
            return new EntryBlock([], [], stored.Length) { Stored = stored };
        var block = new EntryBlock(entries, [.. entries.Select(EncodedLengthOf)], 0);
        var storedBytes = (long)HistoryFormat.BlockHeaderBytes;
        Compress(block, piece => storedBytes += piece.Length);
        return block with { StoredBytes = storedBytes };
    }

    /// <summary>Writes a measured block. The header is written last, because it contains the checksum.</summary>
    public void Write(IDiskFile file, long offset, EntryBlock block)
    {
        if (block.Stored is { } stored)
        {
            file.Write(offset, stored);
            return;
        }

        var header = new byte[HistoryFormat.BlockHeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(sizeof(uint)), block.ContentBytes);
        var checksum = Crc32C.Of(header.AsSpan(sizeof(uint)), (uint)fileNumber);
        var end = offset + header.Length;
        Compress(block, piece =>
        {
            checksum = Crc32C.Of(piece, checksum);
            file.Write(end, piece);
            end += piece.Length;
        });
        Invariant.Holds(end - offset == block.StoredBytes, "a block is compressed to the same size each time");
        BinaryPrimitives.WriteUInt32LittleEndian(header, checksum);
        file.Write(offset, header);
    }

    private static void Encode(ref MessagePackWriter writer, CompactCells entry)
    {
        if (entry.Frame is { } frame) writer.WriteRaw(frame);
        else DeltaFrameCodec.Write(ref writer, DeltaFrame.Repair(entry.Bucket, entry, null));
    }

    private int EncodedLengthOf(CompactCells entry)
    {
        var length = 0;
        _pieces.Begin((piece, _) => length += piece.Length);
        var writer = new MessagePackWriter(_pieces);
        Encode(ref writer, entry);
        writer.Flush();
        _pieces.End();
        return length;
    }

    private void Compress(EntryBlock block, Action<ReadOnlySpan<byte>> onPiece)
    {
        var encoder = new BrotliEncoder(HistoryFormat.BrotliQuality, HistoryFormat.BrotliWindowBits);
        try
        {
            _pieces.Begin(Feed);
            var writer = new MessagePackWriter(_pieces);
            foreach (var (index, entry) in block.Entries.Index())
            {
                writer.WriteRaw(EntryBlock.BinaryHeaderOf(block.Lengths[index]));
                Encode(ref writer, entry);
            }

            writer.Flush();
            _pieces.End();
        }
        finally
        {
            encoder.Dispose();
        }

        void Feed(ReadOnlySpan<byte> piece, bool isLast)
        {
            var status = OperationStatus.DestinationTooSmall;
            while (status == OperationStatus.DestinationTooSmall)
            {
                status = encoder.Compress(piece, _output, out var consumed, out var written, isLast);
                piece = piece[consumed..];
                if (written > 0) onPiece(_output.AsSpan(0, written));
            }

            Invariant.Holds(status == OperationStatus.Done, "Brotli takes any bytes");
        }
    }

    // A buffer that passes its content to a callback in pieces. Brotli's fast levels compress each piece separately, so a piece is as long
    // as Brotli's window.
    private sealed class PieceBuffer : IBufferWriter<byte>
    {
        private readonly ArrayBufferWriter<byte> _buffer = new();
        private Action<ReadOnlySpan<byte>, bool> _onPiece = static (_, _) => { };

        public void Begin(Action<ReadOnlySpan<byte>, bool> onPiece)
        {
            _onPiece = onPiece;
            _buffer.ResetWrittenCount();
        }

        public void End() => _onPiece(_buffer.WrittenSpan, true);

        public void Advance(int count) => _buffer.Advance(count);

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        // The returned size depends only on the bytes written so far. The piece boundaries, and therefore the compressed size, are then the
        // same in both passes.
        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            const int SizeMin = 1 << 10;
            if (_buffer.WrittenCount >= HistoryFormat.PieceBytes)
            {
                _onPiece(_buffer.WrittenSpan, false);
                _buffer.ResetWrittenCount();
            }

            var size = Math.Max(sizeHint, SizeMin);
            return _buffer.GetMemory(size)[..size];
        }
    }
}

/// <summary>
/// One block of a history file that is about to be written: its archive entries, the encoded length of each entry, and the block's
/// compressed size.
/// </summary>
internal sealed record EntryBlock(IReadOnlyList<CompactCells> Entries, int[] Lengths, long StoredBytes)
{
    /// <summary>The block as it is stored, if that was kept. It then replaces the entries and their lengths.</summary>
    public byte[]? Stored { get; init; }

    /// <summary>The block's size before compression.</summary>
    public int ContentBytes => Lengths.Sum(static length => BinaryHeaderOf(length).Length + length);

    /// <summary>
    /// Returns the header of a MessagePack binary value. The library's writer isn't used, because it would request a buffer for the whole
    /// value.
    /// </summary>
    public static byte[] BinaryHeaderOf(int length) => length switch
    {
        <= byte.MaxValue => [MessagePackCode.Bin8, (byte)length],
        <= ushort.MaxValue => [MessagePackCode.Bin16, (byte)(length >> 8), (byte)length],
        _ => [MessagePackCode.Bin32, (byte)(length >> 24), (byte)(length >> 16), (byte)(length >> 8), (byte)length],
    };
}
