using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// Streams the cells of one archive entry (an archived workflow tree) from a large Brotli-compressed block of a history file. It
/// decompresses a piece at a time, so the whole block is never in memory. The caller must verify the block's checksum first.
/// </summary>
internal sealed class BlockReader(IDiskFile file, long offset, long end) : IDisposable
{
    private const int InputBytes = 16 << 10;
    private const int CellBytesMax = Cell.PayloadBytesMax + 256;

    private readonly byte[] _input = new byte[InputBytes];
    private long _offset = offset + HistoryFormat.BlockHeaderBytes;
    private BrotliDecoder _decoder;

    // The part of `_input` that has been read from the file but not yet decompressed.
    private ReadOnlyMemory<byte> _compressed;
    private byte[] _window = new byte[HistoryFormat.PieceBytes];

    // The part of `_window` that has been decompressed but not yet parsed.
    private ReadOnlyMemory<byte> _unparsed;
    private bool _isAtEnd;

    /// <summary>
    /// Skips the given number of entries, and moves to the cells of the next entry. Returns that entry's frame header and its size.
    /// </summary>
    public (DeltaFrameCodec.Header Head, int Bytes) Seek(int entriesToSkip)
    {
        for (; entriesToSkip > 0; entriesToSkip--) Skip(ReadLength());
        var bytes = ReadLength();
        for (var wanted = CellBytesMax; ; wanted = 2 * _unparsed.Length)
        {
            if (TryReadHeader(wanted) is { } header) return (header, bytes);
        }
    }

    public IEnumerable<Cell> ReadCells(DeltaFrameCodec.Header header)
    {
        for (var remaining = header.CellCount; remaining > 0; remaining--) yield return ReadCell(header);
    }

    public void Dispose() => _decoder.Dispose();

    // Reads the MessagePack binary header that precedes each entry.
    private int ReadLength()
    {
        var header = Peek(1 + sizeof(int)).Span;
        var (length, size) = header switch
        {
            [MessagePackCode.Bin8, var only, ..] => (only, 2),
            [MessagePackCode.Bin16, _, _, ..] => (BinaryPrimitives.ReadUInt16BigEndian(header[1..]), 3),
            [MessagePackCode.Bin32, _, _, _, _, ..] => (BinaryPrimitives.ReadInt32BigEndian(header[1..]), 5),
            _ => throw DamagedException(),
        };
        _unparsed = _unparsed[size..];
        return length;
    }

    // A frame header lists all workflows of the entry, and doesn't state its own length. Returns null if the header is longer than the
    // buffered bytes.
    private DeltaFrameCodec.Header? TryReadHeader(int bytes)
    {
        var reader = new MessagePackReader(Peek(bytes));
        try
        {
            var header = DeltaFrameCodec.ReadHeader(ref reader);
            _unparsed = _unparsed[(int)reader.Consumed..];
            return header;
        }
        catch (EndOfStreamException)
        {
            return _isAtEnd ? throw DamagedException() : null;
        }
    }

    private Cell ReadCell(in DeltaFrameCodec.Header header)
    {
        var reader = new MessagePackReader(Peek(CellBytesMax));
        var cell = DeltaFrameCodec.ReadCell(ref reader, header);
        _unparsed = _unparsed[(int)reader.Consumed..];
        return cell;
    }

    private void Skip(int bytes)
    {
        while (bytes > 0)
        {
            var step = Math.Min(bytes, Peek(1).Length);
            if (step == 0) throw DamagedException();
            _unparsed = _unparsed[step..];
            bytes -= step;
        }
    }

    // Returns at least the given number of unparsed bytes, unless the block ends first.
    private ReadOnlyMemory<byte> Peek(int bytes)
    {
        if (_unparsed.Length >= bytes || _isAtEnd) return _unparsed;
        if (bytes > _window.Length) _window = new byte[bytes];
        _unparsed.CopyTo(_window);
        var filled = _unparsed.Length;
        while (filled < _window.Length && !_isAtEnd) filled += Decompress(_window.AsSpan(filled));
        return _unparsed = _window.AsMemory(0, filled);
    }

    private int Decompress(Span<byte> destination)
    {
        var status = _decoder.Decompress(_compressed.Span, destination, out var consumed, out var written);
        _compressed = _compressed[consumed..];
        _isAtEnd = status == OperationStatus.Done;
        if (status == OperationStatus.InvalidData) throw DamagedException();
        if (status != OperationStatus.NeedMoreData) return written;
        var read = file.Read(_offset, _input.AsSpan(0, (int)Math.Min(InputBytes, end - _offset)));
        if (read == 0) throw DamagedException();
        _offset += read;
        _compressed = _input.AsMemory(0, read);
        return written;
    }

    private DiskException DamagedException() => new($"{file.Name} has a block that cannot be read.");
}
