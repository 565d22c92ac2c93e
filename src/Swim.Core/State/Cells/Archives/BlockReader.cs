using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using MessagePack;
using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// Streams the cells of one archive entry (an archived workflow tree) from a large Brotli-compressed block of a history file. It
/// decompresses a piece at a time, so the whole block is never in memory. The caller must verify the block's checksum first.
/// </summary>
internal sealed class BlockReader(IDiskFile file, long offset, long end) : IDisposable
{
    private const int InputBytes = 16 << 10;
    private const int CellBytesMax = Cell.PayloadBytesMax + 256;

    private readonly byte[] _input = new byte[InputBytes];
    private long _offset = offset + HistoryFormat.BlockHeadBytes;
    private BrotliDecoder _decoder;

    // The part of `_input` that has been read from the file but not yet decompressed.
    private ReadOnlyMemory<byte> _compressed;
    private byte[] _window = new byte[HistoryFormat.PieceBytes];

    // The part of `_window` that has been decompressed but not yet parsed.
    private ReadOnlyMemory<byte> _content;
    private bool _isAtEnd;

    /// <summary>
    /// Skips the given number of entries, and moves to the cells of the next entry. Returns that entry's frame header and its size.
    /// </summary>
    public (DeltaFrameCodec.Head Head, int Bytes) Seek(int packsBefore)
    {
        for (; packsBefore > 0; packsBefore--) Skip(ReadLength());
        var bytes = ReadLength();
        for (var wanted = CellBytesMax; ; wanted = 2 * _content.Length)
        {
            if (TryReadHead(wanted) is { } head) return (head, bytes);
        }
    }

    public IEnumerable<Cell> Cells(DeltaFrameCodec.Head head)
    {
        for (var left = head.Cells; left > 0; left--) yield return ReadCell(head);
    }

    public void Dispose() => _decoder.Dispose();

    // Reads the MessagePack binary header that precedes each entry.
    private int ReadLength()
    {
        var head = Peek(1 + sizeof(int)).Span;
        var (length, size) = head switch
        {
            [MessagePackCode.Bin8, var only, ..] => (only, 2),
            [MessagePackCode.Bin16, _, _, ..] => (BinaryPrimitives.ReadUInt16BigEndian(head[1..]), 3),
            [MessagePackCode.Bin32, _, _, _, _, ..] => (BinaryPrimitives.ReadInt32BigEndian(head[1..]), 5),
            _ => throw Damaged(),
        };
        _content = _content[size..];
        return length;
    }

    // A frame header lists all workflows of the entry, and doesn't state its own length. Returns null if the header is longer than the
    // buffered bytes.
    private DeltaFrameCodec.Head? TryReadHead(int bytes)
    {
        var reader = new MessagePackReader(Peek(bytes));
        try
        {
            var head = DeltaFrameCodec.ReadHead(ref reader);
            _content = _content[(int)reader.Consumed..];
            return head;
        }
        catch (EndOfStreamException)
        {
            return _isAtEnd ? throw Damaged() : null;
        }
    }

    private Cell ReadCell(in DeltaFrameCodec.Head head)
    {
        var reader = new MessagePackReader(Peek(CellBytesMax));
        var cell = DeltaFrameCodec.ReadCell(ref reader, head);
        _content = _content[(int)reader.Consumed..];
        return cell;
    }

    private void Skip(int bytes)
    {
        while (bytes > 0)
        {
            var step = Math.Min(bytes, Peek(1).Length);
            if (step == 0) throw Damaged();
            _content = _content[step..];
            bytes -= step;
        }
    }

    // Returns at least the given number of unparsed bytes, unless the block ends first.
    private ReadOnlyMemory<byte> Peek(int bytes)
    {
        if (_content.Length >= bytes || _isAtEnd) return _content;
        if (bytes > _window.Length) _window = new byte[bytes];
        _content.CopyTo(_window);
        var filled = _content.Length;
        while (filled < _window.Length && !_isAtEnd) filled += Decompress(_window.AsSpan(filled));
        return _content = _window.AsMemory(0, filled);
    }

    private int Decompress(Span<byte> room)
    {
        var status = _decoder.Decompress(_compressed.Span, room, out var consumed, out var written);
        _compressed = _compressed[consumed..];
        _isAtEnd = status == OperationStatus.Done;
        if (status == OperationStatus.InvalidData) throw Damaged();
        if (status != OperationStatus.NeedMoreData) return written;
        var read = file.Read(_offset, _input.AsSpan(0, (int)Math.Min(InputBytes, end - _offset)));
        if (read == 0) throw Damaged();
        _offset += read;
        _compressed = _input.AsMemory(0, read);
        return written;
    }

    private DiskException Damaged() => new($"{file.Name} has a block that cannot be read.");
}
