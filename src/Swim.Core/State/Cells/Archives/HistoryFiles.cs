namespace Swim.Core.Cells.Packs;

/// <summary>The history files of a node, and what all buckets have to tell about them.</summary>
internal sealed class HistoryFiles(HeldMemory memory)
{
    private readonly SortedDictionary<int, HistoryFile> _files = [];
    private int _lastNumber;

    /// <summary>Ascending by number; also those that are dead and wait for a checkpoint.</summary>
    public IReadOnlyCollection<HistoryFile> All => _files.Values;

    /// <summary>The packs that are loaded, oldest first. Some of them may have thawed or left since.</summary>
    public Queue<LoadedPack> Loaded { get; } = [];

    /// <summary>The buckets whose index is not in the newest checkpoint.</summary>
    public HashSet<int> ChangedBuckets { get; } = [];

    /// <summary>The buckets of which a pack could not be read.</summary>
    public SortedSet<int> SuspectedBuckets { get; } = [];

    /// <summary>True while more ended workflows wait to be sealed than memory should hold: repair then begins no further bucket.</summary>
    public bool IsBehind { get; set; }

    /// <summary>True while sealing is not due, or its last try found too little or could not write. False until it has looked.</summary>
    public bool IsSealingIdle { get; set; }

    /// <summary>True where what ends will leave the memory: the node writes history files, and the last one did not fail.</summary>
    public bool CanSeal { get; set; }

    /// <summary>The memory that sealing has freed since the last checkpoint began. A start would need it again for the replay.</summary>
    public long FreedBytes { get; set; }

    /// <summary>The part of the held memory that packs take for a moment: large ones that are loaded, and those on their way.</summary>
    public long ReadBytes { get; set; }

    /// <summary>True while the disk has only the room that deleting needs.</summary>
    public bool IsDiskShort { get; set; }

    /// <summary>True while a list or count goes through the memory in steps. No new file is indexed meanwhile.</summary>
    public bool IsMemoryScanned { get; set; }

    /// <summary>True from when a new file is written until its workflows have left the memory. No such scan begins meanwhile.</summary>
    public bool IsIndexing { get; set; }

    public bool IsCheckpointUnderWay { get; set; }

    /// <summary>The files that no checkpoint names any more.</summary>
    public List<HistoryFile> Unnamed { get; } = [];

    public bool HasAlive => _files.Values.Any(static file => file.AliveCount > 0);

    /// <summary>True while an index names a file that is missing, or whose table cannot be read.</summary>
    public bool LacksFile => _files.Values.Any(static file => file is { AliveCount: > 0, Table: null });

    public long Bytes => _files.Values.Sum(static file => file.Table?.FileBytes ?? 0);

    /// <summary>The file of that number. One that an index names and the disk lacks is there without a table.</summary>
    public HistoryFile Named(int number) => _files.TryGetValue(number, out var file) ? file : Add(new HistoryFile(number, null));

    public HistoryFile Add(HistoryFile file)
    {
        _lastNumber = Math.Max(_lastNumber, file.Number);
        if (_files.TryGetValue(file.Number, out var former)) Remove(former);
        memory.Add(HeldMemory.Of(file.Table));
        return _files[file.Number] = file;
    }

    public void Remove(HistoryFile file)
    {
        if (_files.Remove(file.Number)) memory.Add(-HeldMemory.Of(file.Table));
    }

    /// <summary>Numbers go round, so that none is used again soon.</summary>
    public int TakeNumber()
    {
        do _lastNumber = (_lastNumber + 1) % IndexEntry.NumbersMax;
        while (_files.ContainsKey(_lastNumber));
        return _lastNumber;
    }

    /// <summary>The files that can be searched, as they are now.</summary>
    public List<FileSnapshot> Snapshot() =>
        [.. _files.Values.Where(static file => file is { AliveCount: > 0, Table: not null }).Select(static file => file.Snapshot())];
}
