using System.Diagnostics.CodeAnalysis;
using MessagePack;
using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// Reads the history files (the compressed files of archived workflows) in a data directory, and caches recently read blocks. Each thread
/// that runs <see cref="HistoryJob"/> instances has its own instance, because the class isn't thread-safe.
/// </summary>
/// <param name="disk">The data directory. Other threads can use its other files at the same time.</param>
/// <param name="cacheBytes">The maximum size of the cache of decompressed blocks.</param>
public sealed class HistoryDisk(IDisk disk, long cacheBytes)
{
    private readonly Dictionary<(HistoryFile File, int Index), byte[]> _cache = [];
    private readonly Queue<(HistoryFile File, int Index)> _cached = [];
    private long _bytes;

    internal IDisk Disk => disk;

    /// <summary>Returns the history files in the directory, each with its table of contents.</summary>
    internal IEnumerable<HistoryFile> ReadTables()
    {
        foreach (var number in disk.List().Select(HistoryFile.NumberOf).OfType<int>())
        {
            using var file = disk.Open(HistoryFile.NameOf(number));
            yield return new HistoryFile(number, HistoryFormat.ReadTable(file, number));
        }
    }

    /// <exception cref="UnreadableHistoryException">The block is damaged.</exception>
    internal byte[] ReadBlock(HistoryFile file, int index) =>
        Read(file, opened => HistoryFormat.Decompress(HistoryFormat.ReadStored(opened, file.Table!, index), file.Number));

    /// <summary>
    /// Opens a file and passes it to <paramref name="read"/>. The file counts as damaged if it is missing, if reading fails, or if the
    /// callback returns null. An existing file that can't be opened doesn't count as damaged, because the process may be out of file
    /// descriptors.
    /// </summary>
    /// <exception cref="UnreadableHistoryException">The file is damaged.</exception>
    internal T Read<T>(HistoryFile file, Func<IDiskFile, T?> read)
        where T : class
    {
        IDiskFile? opened = null;
        try
        {
            opened = disk.Open(file.Name);
            return read(opened) ?? throw new DiskException($"{file.Name} has a bad checksum.");
        }
        catch (DiskException failure)
        {
            if (opened is null && disk.List().Contains(file.Name)) throw;
            throw new UnreadableHistoryException(file, failure);
        }
        finally
        {
            opened?.Dispose();
        }
    }

    /// <summary>Reads an archive entry (an archived workflow tree). Returns null if the entry can't be read.</summary>
    internal Pack? ReadPack(PackAddress address) => ReadPack(address, null, long.MaxValue)?.Pack;

    /// <summary>
    /// Reads an archive entry, but keeps its cells only if one of them is wanted and they fit in <paramref name="roomBytes"/>. Returns null
    /// if the entry can't be read.
    /// </summary>
    internal PackFound? ReadPack(PackAddress address, Func<Cell, bool>? isWanted, long roomBytes) =>
        Scan(address, (cells, bytes) => PackFound.Of(address, cells, bytes, isWanted, roomBytes));

    /// <summary>Computes an entry's outline without holding all of its cells in memory. Returns null if the entry can't be read.</summary>
    internal PackOutline? ReadOutline(PackAddress address) => Scan(address, static (cells, _) => PackOutline.Of(cells));

    /// <summary>
    /// Streams an entry's cells to <paramref name="take"/>, together with the entry's uncompressed size. The callback can enumerate the
    /// cells only once. Returns the callback's result, or null if the entry can't be read.
    /// </summary>
    internal T? Scan<T>(PackAddress address, Func<IEnumerable<Cell>, int, T> take)
        where T : class
    {
        if (address.File.Table is not { } table || address.Ordinal >= table.Packs) return null;

        // Find the block that contains the entry, and the number of entries that precede it in that block.
        var found = Array.BinarySearch(table.FirstPacks, address.Ordinal);
        var index = found >= 0 ? found : ~found - 1;
        var before = address.Ordinal - table.FirstPacks[index];
        if (_cache.TryGetValue((address.File, index), out var cached)) return FromBlock(cached);
        try
        {
            return Read(address.File, opened =>
                HistoryFormat.IsLarge(opened, table, index) ? FromPieces(opened) : FromBlock(ReadIntoCache(opened, address.File, index)));
        }
        catch (UnreadableHistoryException)
        {
            return null;
        }

        T? FromBlock(byte[]? block)
        {
            if (block is null) return null;
            var reader = new MessagePackReader(block);
            for (var left = before; left > 0; left--) reader.Skip();
            var bytes = reader.ReadBytes()!.Value;
            var inner = new MessagePackReader(bytes);
            var frame = DeltaFrameCodec.Read(ref inner);
            return frame.Bucket == address.Bucket ? take(frame.Cells, (int)bytes.Length) : null;
        }

        T? FromPieces(IDiskFile opened)
        {
            using var reader = HistoryFormat.OpenLarge(opened, table, index, address.File.Number);
            return reader?.Seek(before) is var (head, bytes) && head.Bucket == address.Bucket ? take(reader.Cells(head), bytes) : null;
        }
    }

    private byte[]? ReadIntoCache(IDiskFile opened, HistoryFile file, int index)
    {
        if (HistoryFormat.Decompress(HistoryFormat.ReadStored(opened, file.Table!, index), file.Number) is not { } block) return null;
        _cache[(file, index)] = block;
        _cached.Enqueue((file, index));
        _bytes += block.Length;
        while (_bytes > cacheBytes && _cache.Remove(_cached.Dequeue(), out var oldest)) _bytes -= oldest.Length;
        return block;
    }
}

/// <summary>Thrown when a part of a history file is damaged or the disk can't read it.</summary>
[SuppressMessage("Design", "CA1064", Justification = "It ends in HistoryJob.Run.")]
internal sealed class UnreadableHistoryException(HistoryFile file, DiskException cause) : DiskException(cause.Message, cause)
{
    public HistoryFile File => file;
}
