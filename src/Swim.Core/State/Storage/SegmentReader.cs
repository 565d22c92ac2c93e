using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>
/// Reads the records of one log file through a sliding buffer. It allocates only for lengths that it has checked against the file's size
/// and the record size limit, so a damaged file can't cause a huge allocation.
/// </summary>
internal sealed class SegmentReader(IDiskFile file, uint seed)
{
    private const int WindowBytes = 1 << 20;

    private readonly long _length = file.Length;
    private byte[] _window = [];
    private long _windowStart;
    private int _windowLength;

    /// <summary>The file's name.</summary>
    public string Name => file.Name;

    /// <summary>The file's length.</summary>
    public long Length => _length;

    /// <summary>
    /// Reads the record header at <paramref name="offset"/>. Returns false if it is invalid, or if its record would extend beyond the file.
    /// </summary>
    public bool TryReadHeader(long offset, out RecordHeader header) =>
        RecordHeader.TryRead(Peek(offset, RecordHeader.SizeMax).Span, seed, out header) && header.Length <= _length - offset - header.Size;

    /// <summary>
    /// Reads the record whose header is at <paramref name="offset"/>. Returns false if the record is damaged. The bytes are valid until the
    /// next call.
    /// </summary>
    public bool TryReadRecord(long offset, in RecordHeader header, out ReadOnlyMemory<byte> record)
    {
        var bytes = Peek(offset, header.TotalSize);
        record = bytes.Length < header.TotalSize ? default : bytes[header.Size..];
        return bytes.Length == header.TotalSize && Crc32C.Of(record.Span, seed) == header.Checksum;
    }

    /// <summary>
    /// Returns the buckets that the header at <paramref name="offset"/> lists. That header must have been read successfully.
    /// </summary>
    public TouchedBuckets BucketsAt(long offset) => RecordHeader.BucketsIn(Peek(offset, RecordHeader.SizeMax).Span);

    /// <summary>
    /// Searches for intact headers at any offset from <paramref name="offset"/> up to <paramref name="end"/>, because lengths can't be
    /// trusted after damage. It returns only headers whose position is plausible, given that the record at position
    /// <paramref name="missingPosition"/> couldn't be read.
    /// </summary>
    public IEnumerable<(long Offset, RecordHeader Header)> FindHeaders(long offset, long end, long missingPosition)
    {
        for (; (offset = FindMagic(offset, end)) < end; offset++)
        {
            if (TryReadHeader(offset, out var header) && header.Position >= missingPosition && header.Position - missingPosition <= _length)
                yield return (offset, header);
        }
    }

    /// <summary>Returns the offset after the last nonzero byte, or <paramref name="offset"/> if only zeros follow it.</summary>
    public long EndOfData(long offset)
    {
        var end = offset;
        while (offset < _length)
        {
            var chunk = Peek(offset, (int)Math.Min(WindowBytes, _length - offset)).Span;
            if (chunk.IsEmpty) break;
            var last = chunk.LastIndexOfAnyExcept((byte)0);
            if (last >= 0) end = offset + last + 1;
            offset += chunk.Length;
        }
        return end;
    }

    // Returns the offset of the next magic bytes, or `end` if there are none.
    private long FindMagic(long offset, long end)
    {
        while (offset < end)
        {
            var chunk = Peek(offset, (int)Math.Min(WindowBytes, end - offset)).Span;
            var index = chunk.IndexOf(RecordHeader.Magic);
            if (index >= 0) return offset + index;
            if (chunk.Length < RecordHeader.Magic.Length) break;
            offset += chunk.Length - RecordHeader.Magic.Length + 1;
        }
        return end;
    }

    // Returns `count` bytes at the offset, or fewer at the end of the file. They are valid until the next call.
    private ReadOnlyMemory<byte> Peek(long offset, int count)
    {
        if (offset < _windowStart || offset + count > _windowStart + _windowLength) Fill(offset, count);
        var index = (int)(offset - _windowStart);
        return _window.AsMemory(index, Math.Max(0, Math.Min(count, _windowLength - index)));
    }

    private void Fill(long offset, int count)
    {
        var wanted = (int)Math.Min(Math.Max(count, WindowBytes), Math.Max(0, _length - offset));
        if (_window.Length < wanted) _window = new byte[wanted];
        _windowStart = offset;
        _windowLength = wanted == 0 ? 0 : file.Read(offset, _window.AsSpan(0, wanted));
    }
}
