using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// A swap file for the pages of the index that have no room in memory. It is never synced, and means nothing after its process has ended.
/// Design: docs/internals/history.md.
/// </summary>
public sealed class IndexSwap : IDisposable
{
    internal const string FileName = "index-swap";

    private readonly IDisk _disk;
    private readonly Stack<long> _free = [];
    private IDiskFile? _file;
    private long _length;
    private bool _isClosed;

    /// <summary>Deletes what an earlier process has left. The file is made when the first page needs it.</summary>
    public IndexSwap(IDisk disk)
    {
        _disk = disk;
        DeleteFrom(disk);
    }

    /// <summary>Closes the file, and deletes it if the medium lets it.</summary>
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
            // The next start deletes it.
        }
    }

    internal static void DeleteFrom(IDisk disk)
    {
        if (disk.List().Contains(FileName)) disk.Delete(FileName);
    }

    /// <summary>
    /// Writes a page over its <paramref name="former"/> copy, or into a free slot. All slots have the same size. Null where the medium is
    /// full or has failed: the former copy is gone then.
    /// </summary>
    internal SwappedPage? TryWrite(ReadOnlySpan<byte> page, SwappedPage? former, int slotBytes)
    {
        // The directory may be another node's by now.
        ObjectDisposedException.ThrowIf(_isClosed, this);
        var offset = former?.Offset ?? TakeSlot(slotBytes);
        try
        {
            (_file ??= _disk.Create(FileName, 0)).Write(offset, page);
            return new SwappedPage(offset, page.Length, Crc32C.Of(page));
        }
        catch (DiskException)
        {
            _free.Push(offset);
            return null;
        }
    }

    /// <exception cref="DiskException">It is not as it was written. The process must end, and a start makes the file anew.</exception>
    internal void Read(SwappedPage page, Span<byte> bytes)
    {
        if (_file!.Read(page.Offset, bytes) != page.Bytes || Crc32C.Of(bytes) != page.Checksum)
            throw new DiskException($"{FileName} is damaged. No data is lost: start the node again, and check its disk.");
    }

    internal void Free(SwappedPage page) => _free.Push(page.Offset);

    private long TakeSlot(int bytes)
    {
        if (_free.TryPop(out var free)) return free;
        _length += bytes;
        return _length - bytes;
    }
}

/// <summary>Where a page is in the swap file. Its checksum stays in memory, so that a lost write is noticed too.</summary>
internal readonly record struct SwappedPage(long Offset, int Bytes, uint Checksum);
