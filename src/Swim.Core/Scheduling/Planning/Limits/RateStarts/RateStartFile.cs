using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// The file in which a host keeps the recent starts of rate limits across restarts. It is separate from the log, so that older releases
/// can ignore it, and so that losing it loses no work. This class isn't thread-safe.
/// </summary>
internal sealed class RateStartFile(IDisk disk)
{
    public const string Name = "rate-starts";

    // A full ledger with the longest keys needs less than this. Whatever follows is treated as damage.
    private const int ReadBytesMax = 256 << 20;

    private static readonly string TemporaryName = AtomicFile.TemporaryOf(Name);

    private readonly List<byte[]> _unwritten = [];
    private bool _replacesFile = true;

    // The end of the last complete write. A failed write is repeated from here.
    private long _length;

    /// <summary>Returns the file's content, which is empty if there is no file.</summary>
    public byte[] Read()
    {
        if (!disk.List().Contains(Name)) return [];
        using var file = disk.Open(Name);
        var content = new byte[Math.Min(file.Length, ReadBytesMax)];
        file.Read(0, content);
        return content;
    }

    /// <summary>Queues bytes for the next <see cref="Write"/>.</summary>
    public void Add(SaveRateStarts save)
    {
        if (save.ReplacesFile) _unwritten.Clear();
        _replacesFile |= save.ReplacesFile;
        _unwritten.Add(save.Bytes);
    }

    /// <summary>Writes the queued bytes. After a <see cref="DiskException"/>, they stay queued.</summary>
    public void Write()
    {
        if (_unwritten.Count == 0) return;
        if (_replacesFile) Replace();
        else Append();
        _unwritten.Clear();
        _replacesFile = false;
    }

    /// <summary>Makes the written bytes survive a power failure.</summary>
    public void Sync()
    {
        if (_length == 0) return;
        using var file = disk.Open(Name);
        file.SyncData();
    }

    private void Append()
    {
        using var file = disk.Open(Name);
        _length = WriteAt(file, _length);
    }

    private void Replace()
    {
        if (disk.List().Contains(TemporaryName)) disk.Delete(TemporaryName);
        long length;
        using (var file = disk.Create(TemporaryName, 0))
        {
            length = WriteAt(file, 0);
            file.SyncData();
        }

        disk.Rename(TemporaryName, Name);
        disk.SyncDirectory();
        _length = length;
    }

    private long WriteAt(IDiskFile file, long offset)
    {
        foreach (var bytes in _unwritten.Where(static bytes => bytes.Length > 0))
        {
            file.Write(offset, bytes);
            offset += bytes.Length;
        }

        return offset;
    }
}
