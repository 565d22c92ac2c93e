using System.IO.Pipelines;

namespace Swim.Client.Values;

/// <summary>
/// Receives serialized JSON in place of the serializer's own buffer, which is rented. The shared array pool keeps one array of each size
/// for every thread, so a large value would leave megabytes behind on each thread that has written one.
/// </summary>
internal class JsonBuffer : PipeWriter
{
    // Chunks grow with the content, but stay off the large object heap.
    private const int ChunkBytesMax = 64 << 10;

    private List<ReadOnlyMemory<byte>>? _earlierChunks;
    private byte[] _chunk = [];
    private int _chunkLength;
    private long _flushedLength;

    public long Length { get; private set; }

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => Length - _flushedLength;

    public override void Advance(int bytes)
    {
        _chunkLength += bytes;
        Length += bytes;
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        var needed = Math.Max(sizeHint, 1);
        if (_chunk.Length - _chunkLength < needed)
        {
            if (_chunkLength > 0) (_earlierChunks ??= []).Add(_chunk.AsMemory(0, _chunkLength));
            (_chunk, _chunkLength) = (new byte[Math.Max(needed, Math.Min(Length, ChunkBytesMax))], 0);
        }

        return _chunk.AsMemory(_chunkLength);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        _flushedLength = Length;
        return default;
    }

    // A flush never waits, and there is no reader to notify.
    public override void CancelPendingFlush() { }

    public override void Complete(Exception? exception = null) { }

    public byte[] ToArray()
    {
        var content = new byte[Length];
        var rest = content.AsMemory();
        for (var index = 0; index < _earlierChunks?.Count; index++)
        {
            _earlierChunks[index].CopyTo(rest);
            rest = rest[_earlierChunks[index].Length..];
        }

        _chunk.AsMemory(0, _chunkLength).CopyTo(rest);
        return content;
    }

    /// <summary>Discards the content, and keeps at most one small chunk for the next value.</summary>
    public void Clear()
    {
        (_earlierChunks, _chunkLength, _flushedLength, Length) = (null, 0, 0, 0);
        if (_chunk.Length > ChunkBytesMax) _chunk = [];
    }
}
