using System.Diagnostics.CodeAnalysis;
using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// Reads the history files (the compressed files of archived workflows) in a data directory, and caches recently read blocks. Each thread
/// that runs <see cref="HistoryJob"/> instances has its own instance, because the class isn't thread-safe.
/// </summary>
/// <param name="disk">The data directory. Other threads can use its other files at the same time.</param>
/// <param name="cacheBytes">The maximum size of the cache of decompressed blocks.</param>
internal sealed class HistoryDisk(IDisk disk, long cacheBytes)
{
    private readonly Dictionary<(HistoryFile File, int Index), byte[]> _cache = [];
    private readonly Queue<(HistoryFile File, int Index)> _evictionOrder = [];
    private long _cachedBytes;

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

    /// <exception cref="UnreadableHistoryException">Reads and decompresses one block, without using the cache.</exception>
    internal byte[] ReadBlock(HistoryFile file, int blockIndex) =>
        Read(file, openFile => HistoryFormat.Decompress(HistoryFormat.ReadCompressed(openFile, file.Table!, blockIndex), file.Number));

    /// <summary>
    /// Opens a file and passes it to <paramref name="read"/>. The file counts as damaged if it is missing, if reading fails, or if the
    /// callback returns null. An existing file that can't be opened doesn't count as damaged, because the process may be out of file
    /// descriptors.
    /// </summary>
    /// <exception cref="UnreadableHistoryException">The file is damaged.</exception>
    internal T Read<T>(HistoryFile file, Func<IDiskFile, T?> read)
        where T : class
    {
        IDiskFile? openFile = null;
        try
        {
            openFile = disk.Open(file.Name);
            return read(openFile) ?? throw new DiskException($"{file.Name} has a bad checksum.");
        }
        catch (DiskException failure)
        {
            if (openFile is null && disk.List().Contains(file.Name)) throw;
            throw new UnreadableHistoryException(file, failure);
        }
        finally
        {
            openFile?.Dispose();
        }
    }

    /// <summary>Reads an archive entry (an archived workflow tree). Returns null if the entry can't be read.</summary>
    internal ArchiveEntry? ReadEntry(ArchiveAddress address) => ReadEntry(address, null, long.MaxValue)?.Entry;

    /// <summary>
    /// Reads an archive entry, but keeps its cells only if one of them is wanted and they fit in <paramref name="maxBytes"/>. Returns null
    /// if the entry can't be read.
    /// </summary>
    internal EntryReadResult? ReadEntry(ArchiveAddress address, Func<Cell, bool>? isWanted, long maxBytes) =>
        Scan(address, (cells, bytes) => EntryReadResult.Of(address, cells, bytes, isWanted, maxBytes));

    /// <summary>Computes an entry's outline without holding all of its cells in memory. Returns null if the entry can't be read.</summary>
    internal ArchiveOutline? ReadOutline(ArchiveAddress address) => Scan(address, static (cells, _) => ArchiveOutline.Of(cells));

    /// <summary>
    /// Streams an entry's cells to <paramref name="consume"/>, together with the entry's uncompressed size. The callback can enumerate the
    /// cells only once. Returns the callback's result, or null if the entry can't be read.
    /// </summary>
    internal T? Scan<T>(ArchiveAddress address, Func<IEnumerable<Cell>, int, T> consume)
        where T : class
    {
        if (address.File.Table is not { } table || address.Ordinal >= table.EntryCount) return null;
        var blockIndex = table.BlockOf(address.Ordinal);
        var entriesBefore = address.Ordinal - table.FirstOrdinals[blockIndex];
        if (_cache.TryGetValue((address.File, blockIndex), out var cached)) return FromBlock(cached);
        try
        {
            return Read(address.File, openFile =>
                HistoryFormat.IsLarge(openFile, table, blockIndex)
                    ? FromLargeBlock(openFile)
                    : FromBlock(ReadIntoCache(openFile, address.File, blockIndex)));
        }
        catch (UnreadableHistoryException)
        {
            return null;
        }

        T? FromBlock(byte[]? block)
        {
            if (block is null) return null;
            var reader = new MessagePackReader(block);
            for (var remaining = entriesBefore; remaining > 0; remaining--) reader.Skip();
            var bytes = reader.ReadBytes()!.Value;
            var inner = new MessagePackReader(bytes);
            var frame = DeltaFrameCodec.Read(ref inner);
            return frame.Bucket == address.Bucket ? consume(frame.Cells, (int)bytes.Length) : null;
        }

        T? FromLargeBlock(IDiskFile openFile)
        {
            using var reader = HistoryFormat.OpenLarge(openFile, table, blockIndex, address.File.Number);
            return reader?.Seek(entriesBefore) is var (header, bytes) && header.Bucket == address.Bucket
                ? consume(reader.ReadCells(header), bytes)
                : null;
        }
    }

    private byte[]? ReadIntoCache(IDiskFile openFile, HistoryFile file, int blockIndex)
    {
        if (HistoryFormat.Decompress(HistoryFormat.ReadCompressed(openFile, file.Table!, blockIndex), file.Number) is not { } block)
            return null;
        _cache[(file, blockIndex)] = block;
        _evictionOrder.Enqueue((file, blockIndex));
        _cachedBytes += block.Length;
        while (_cachedBytes > cacheBytes && _cache.Remove(_evictionOrder.Dequeue(), out var oldest)) _cachedBytes -= oldest.Length;
        return block;
    }
}

/// <summary>Thrown when a part of a history file is damaged or the disk can't read it.</summary>
[SuppressMessage("Design", "CA1064", Justification = "It ends in HistoryJob.Run.")]
internal sealed class UnreadableHistoryException(HistoryFile file, DiskException cause) : DiskException(cause.Message, cause)
{
    public HistoryFile File => file;
}
