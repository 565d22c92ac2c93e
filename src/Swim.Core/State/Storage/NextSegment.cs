namespace Swim.Core.State;

/// <summary>
/// The next file of the write-ahead log while it is being preallocated. It is filled with zeros a piece at a time, so that no flush has to
/// wait for the whole file. It has a temporary name until it is used, so a crash leaves only a temporary file.
/// </summary>
internal sealed class NextSegment : IDisposable
{
    /// <summary>The number of bytes that are zeroed and synced at a time.</summary>
    public const int PieceBytes = 1 << 20;

    private static readonly byte[] _zeros = new byte[PieceBytes];
    private readonly IDisk _disk;
    private readonly IDiskFile _file;
    private readonly long _targetBytes;

    /// <summary>Creates the temporary file, which will grow to <paramref name="bytes"/>.</summary>
    public NextSegment(IDisk disk, long bytes)
    {
        Segment.DeleteUnfinished(disk);
        (_disk, _targetBytes) = (disk, bytes);
        _file = disk.Create(Segment.TemporaryName, 0);
    }

    /// <summary>The number of bytes that are zeroed and durable.</summary>
    public long ZeroedBytes { get; private set; }

    /// <summary>Continues until at least <paramref name="bytes"/>, or the whole file, are zeroed and durable.</summary>
    public void ZeroTo(long bytes)
    {
        var end = Math.Min(bytes, _targetBytes);
        while (ZeroedBytes < end)
        {
            var piece = (int)Math.Min(PieceBytes, _targetBytes - ZeroedBytes);
            _file.Write(ZeroedBytes, _zeros.AsSpan(0, piece));
            _file.SyncData();
            ZeroedBytes += piece;
        }
    }

    /// <summary>Zeroes the rest of the file, writes <paramref name="header"/>, and gives the file its final name.</summary>
    public Segment Complete(SegmentHeader header)
    {
        ZeroTo(_targetBytes);
        var seed = Segment.WriteHeader(_file, header);
        _file.Dispose();
        return Segment.Publish(_disk, header, seed);
    }

    /// <summary>Deletes the file, which frees its disk space.</summary>
    public void Discard()
    {
        _file.Dispose();
        Segment.DeleteUnfinished(_disk);
    }

    /// <summary>Closes the file in whatever state it is. The next startup deletes it.</summary>
    public void Dispose() => _file.Dispose();
}
