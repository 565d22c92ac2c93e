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

    /// <summary>Null where it cannot be read, or where none of its cells is wanted: <paramref name="isUnreadable"/> says which.</summary>
    internal Pack? ReadPack(PackAddress address, Func<Cell, bool>? isWanted, out bool isUnreadable)
    {
        isUnreadable = true;
        if (address.File.Table is not { } table || address.Ordinal >= table.Packs) return null;
        var found = Array.BinarySearch(table.FirstPacks, address.Ordinal);
        var index = found >= 0 ? found : ~found - 1;
        if (TryReadCached(address.File, index) is not { } block) return null;
        var reader = new MessagePackReader(block);
        for (var before = address.Ordinal - table.FirstPacks[index]; before > 0; before--) reader.Skip();
        var bytes = reader.ReadBytes()!.Value;
        var inner = new MessagePackReader(bytes);
        var frame = DeltaFrameCodec.Read(ref inner);
        isUnreadable = frame.Bucket != address.Bucket;
        return isUnreadable || (isWanted is not null && !frame.Cells.Any(isWanted))
            ? null
            : new Pack(address, frame.Cells, (int)bytes.Length);
    }

    /// <summary>Null where it cannot be read.</summary>
    internal Pack? ReadPack(PackAddress address) => ReadPack(address, null, out _);

    private byte[]? TryReadCached(HistoryFile file, int index)
    {
        if (_cache.TryGetValue((file, index), out var block)) return block;
        try
        {
            block = _cache[(file, index)] = ReadBlock(file, index);
        }
        catch (UnreadableHistoryException)
        {
            return null;
        }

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
