namespace Swim.Core.State;

/// <summary>
/// A swap file for the pages of the archive index (which maps workflow IDs to history files) that don't fit in memory. The file is never
/// synced, and its content is meaningless once the process has exited. See docs/internals/history.md.
/// </summary>
internal sealed class IndexSwap : IDisposable
{
    internal const string FileName = "index-swap";

    private readonly IDisk _disk;
    private readonly Stack<long> _freeSlots = [];
    private IDiskFile? _file;
    private long _length;
    private bool _isClosed;

    /// <summary>Deletes any swap file that an earlier process has left. The new file is created when the first page is written.</summary>
    public IndexSwap(IDisk disk)
    {
        _disk = disk;
        DeleteFrom(disk);
    }

    /// <summary>Closes the file, and tries to delete it.</summary>
    public void Dispose()
    {
        if (_isClosed) return;
        _isClosed = true;
        if (_file is null) return;
        _file.Dispose();
        try
        {
            DeleteFrom(_disk);
        }
        catch (DiskException)
        {
            // The next startup deletes the file.
        }
    }

    internal static void DeleteFrom(IDisk disk)
    {
        if (disk.List().Contains(FileName)) disk.Delete(FileName);
    }

    /// <summary>
    /// Writes a page over its <paramref name="previous"/> copy, or into a free slot. All slots have the same size. Returns null if the disk
    /// is full or has failed, and the previous copy is then no longer valid.
    /// </summary>
    internal SwappedPage? TryWrite(ReadOnlySpan<byte> page, SwappedPage? previous, int slotBytes)
    {
        // After disposal, another node may be using the directory.
        ObjectDisposedException.ThrowIf(_isClosed, this);
        var offset = previous?.Offset ?? AllocateSlot(slotBytes);
        try
        {
            (_file ??= _disk.Create(FileName, 0)).Write(offset, page);
            return new SwappedPage(offset, page.Length, Crc32C.Of(page));
        }
        catch (DiskException)
        {
            _freeSlots.Push(offset);
            return null;
        }
    }

    /// <exception cref="DiskException">
    /// The page differs from what was written. The process must exit, and the next startup rebuilds the file.
    /// </exception>
    internal void Read(SwappedPage page, Span<byte> bytes)
    {
        if (_file!.Read(page.Offset, bytes) != page.Bytes || Crc32C.Of(bytes) != page.Checksum)
            throw new DiskException($"{FileName} is damaged. No data is lost: start the node again, and check its disk.");
    }

    internal void Free(SwappedPage page) => _freeSlots.Push(page.Offset);

    private long AllocateSlot(int bytes)
    {
        if (_freeSlots.TryPop(out var freeOffset)) return freeOffset;
        _length += bytes;
        return _length - bytes;
    }
}

/// <summary>
/// The location of a page in the swap file. The checksum stays in memory, so that a write that never reached the disk is detected too.
/// </summary>
internal readonly record struct SwappedPage(long Offset, int Bytes, uint Checksum);
