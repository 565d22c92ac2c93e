using System.Diagnostics.CodeAnalysis;
using MessagePack;
using Swim.Core.Storage;

namespace Swim.Core.Cells.Packs;

/// <summary>The history files of a directory, for one thread that carries out <see cref="HistoryJob"/>s.</summary>
/// <param name="disk">The directory. Other threads may use other files of it meanwhile.</param>
/// <param name="cacheBytes">How much of the blocks of packs that were read last is kept.</param>
public sealed class HistoryDisk(IDisk disk, long cacheBytes)
{
    private readonly Dictionary<(HistoryFile File, int Index), byte[]> _cache = [];
    private readonly Queue<(HistoryFile File, int Index)> _cached = [];
    private long _bytes;

    internal IDisk Disk => disk;

    /// <summary>The files that are there, each with its table.</summary>
    internal IEnumerable<HistoryFile> ReadTables()
    {
        foreach (var number in disk.List().Select(HistoryFile.NumberOf).OfType<int>())
        {
            using var file = disk.Open(HistoryFile.NameOf(number));
            yield return new HistoryFile(number, HistoryFormat.ReadTable(file, number));
        }
    }

    /// <exception cref="UnreadableHistoryException">It is damaged.</exception>
    internal byte[] ReadBlock(HistoryFile file, int index) =>
        Read(file, opened => HistoryFormat.Decompress(HistoryFormat.ReadStored(opened, file.Table!, index), file.Number));

    /// <summary>
    /// The file is damaged if it is missing, if reading it fails, or if <paramref name="read"/> gives null. That it cannot be opened says
    /// nothing about it: the process may be out of file descriptors.
    /// </summary>
    /// <exception cref="UnreadableHistoryException">It is damaged.</exception>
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

    /// <summary>Null where it cannot be read.</summary>
    internal Pack? ReadPack(PackAddress address) => ReadPack(address, null, long.MaxValue)?.Pack;

    /// <summary>
    /// Null where it cannot be read. The pack is kept only if one of its cells is wanted, and if it takes no more memory than
    /// <paramref name="roomBytes"/>.
    /// </summary>
    internal PackFound? ReadPack(PackAddress address, Func<Cell, bool>? isWanted, long roomBytes) =>
        Scan(address, (cells, bytes) => PackFound.Of(address, cells, bytes, isWanted, roomBytes));

    /// <summary>Null where the pack cannot be read. It is never in memory as a whole.</summary>
    internal PackOutline? ReadOutline(PackAddress address) => Scan(address, static (cells, _) => PackOutline.Of(cells));

    /// <summary>
    /// Null where the pack cannot be read. <paramref name="take"/> gets its size, and its cells as they come from the disk. It may go
    /// through them once.
    /// </summary>
    internal T? Scan<T>(PackAddress address, Func<IEnumerable<Cell>, int, T> take)
        where T : class
    {
        if (address.File.Table is not { } table || address.Ordinal >= table.Packs) return null;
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

/// <summary>A part of a history file is damaged, or the medium does not give it.</summary>
[SuppressMessage("Design", "CA1064", Justification = "It ends in HistoryJob.Run.")]
internal sealed class UnreadableHistoryException(HistoryFile file, DiskException cause) : DiskException(cause.Message, cause)
{
    public HistoryFile File => file;
}
