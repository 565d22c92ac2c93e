using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The catalog of a node's history files, which hold finished workflows that have been archived to disk. It also holds the status flags and
/// counters through which archiving, checkpoints, repair and searches coordinate.
/// </summary>
internal sealed class HistoryCatalog(MemoryAccount memory)
{
    private readonly SortedDictionary<int, HistoryFile> _fileByNumber = [];
    private int _lastNumber;
    private int _dormantFileCount;

    /// <summary>
    /// All files, sorted by number. This includes files without live entries, which can be deleted only after a checkpoint.
    /// </summary>
    public IReadOnlyCollection<HistoryFile> All => _fileByNumber.Values;

    /// <summary>
    /// The archive entries that have been loaded into memory, oldest first. Some may have been unarchived or unloaded since.
    /// </summary>
    public Queue<LoadedEntry> LoadedEntries { get; } = [];

    /// <summary>The buckets whose archive index has changed since the last checkpoint began.</summary>
    public HashSet<int> DirtyBuckets { get; } = [];

    /// <summary>The buckets that have an archive entry that couldn't be read.</summary>
    public SortedSet<int> SuspectedBuckets { get; } = [];

    /// <summary>True while so many finished workflows wait to be archived that repair shouldn't start copying another bucket.</summary>
    public bool IsArchivingBehind { get; set; }

    /// <summary>
    /// True while archiving isn't due, or its last attempt found too little or couldn't write. It is false until the archiver first runs.
    /// </summary>
    public bool IsArchivingIdle { get; set; }

    /// <summary>
    /// True if finished workflows will leave memory, which means that the node writes history files and the last write didn't fail.
    /// </summary>
    public bool CanArchive { get; set; }

    /// <summary>
    /// The memory that archiving has freed since the last checkpoint began. Archiving isn't logged, so a restart would need that memory
    /// again.
    /// </summary>
    public long FreedBytes { get; set; }

    /// <summary>
    /// The part of the accounted memory that is used only briefly, such as by large entries that are loaded or being read.
    /// </summary>
    public long TransientBytes { get; set; }

    /// <summary>True while the disk has only the free space that deleting workflows needs.</summary>
    public bool IsDiskNearlyFull { get; set; }

    /// <summary>
    /// True while a list or count scans the in-memory workflows over several turns. No workflow moves to a new file in the meantime,
    /// because the scan would miss it.
    /// </summary>
    public bool IsScanInProgress { get; set; }

    /// <summary>True from when a new file has been written until its workflows have left memory. No scan starts in the meantime.</summary>
    public bool IsIndexing { get; set; }

    public bool IsCheckpointInProgress { get; set; }

    /// <summary>The files that no checkpoint refers to any more, and that can therefore be deleted.</summary>
    public List<HistoryFile> UnreferencedFiles { get; } = [];

    /// <summary>False if there is no file of dormant runs, not even one without live entries.</summary>
    public bool HasDormantFiles => _dormantFileCount > 0;

    /// <summary>The files that have dormant runs now.</summary>
    public IEnumerable<HistoryFile> DormantFiles =>
        HasDormantFiles ? _fileByNumber.Values.Where(static file => file is { IsDormant: true, LiveCount: > 0 }) : [];

    public int DormantCount => DormantFiles.Sum(static file => file.LiveCount);

    /// <summary>The time of the earliest ticket in the files that were indexed since the last search for due runs began.</summary>
    public long FirstNewWakeMs { get; set; } = long.MaxValue;

    /// <summary>The workflows of the runs that have woken, and that the planner hasn't taken yet.</summary>
    public Queue<WorkflowId> WokenWorkflows { get; } = [];

    /// <summary>Is called with a run's bucket, the run, and 1 if it has become dormant or -1 if it has woken.</summary>
    public Action<int, DormantOutline, int>? OnDormancyChanged { get; set; }

    public bool HasLiveEntries => _fileByNumber.Values.Any(static file => file.LiveCount > 0);

    /// <summary>True while an index refers to a file that is missing or whose table can't be read.</summary>
    public bool IsFileMissing => _fileByNumber.Values.Any(static file => file is { LiveCount: > 0, Table: null });

    public long Bytes => _fileByNumber.Values.Sum(static file => file.Table?.FileBytes ?? 0);

    /// <summary>
    /// Returns the file with that number. If an index refers to a file that isn't on disk, adds a placeholder without a table.
    /// </summary>
    public HistoryFile GetOrAdd(int number) => _fileByNumber.TryGetValue(number, out var file) ? file : Add(new HistoryFile(number, null));

    public HistoryFile Add(HistoryFile file)
    {
        _lastNumber = Math.Max(_lastNumber, file.Number);
        if (_fileByNumber.TryGetValue(file.Number, out var previous)) Remove(previous);
        memory.Add(MemoryAccount.SizeOf(file.Table));
        if (file.IsDormant) _dormantFileCount++;
        return _fileByNumber[file.Number] = file;
    }

    public void Remove(HistoryFile file)
    {
        if (!_fileByNumber.Remove(file.Number, out var removed)) return;
        memory.Add(-MemoryAccount.SizeOf(removed.Table));
        if (removed.IsDormant) _dormantFileCount--;
    }

    /// <summary>Records that all entries of a new file have been added to the indexes.</summary>
    public void OnIndexed(HistoryFile file)
    {
        file.IsBeingIndexed = false;
        if (file.Table?.Tickets is { } tickets) FirstNewWakeMs = Math.Min(FirstNewWakeMs, tickets.FirstWakeMs);
    }

    /// <summary>Returns an unused file number. Numbers increase and wrap around, so none is reused soon.</summary>
    public int AllocateNumber()
    {
        do _lastNumber = (_lastNumber + 1) % IndexEntry.NumbersMax;
        while (_fileByNumber.ContainsKey(_lastNumber));
        return _lastNumber;
    }

    /// <summary>Returns snapshots of the files that can be searched.</summary>
    public List<FileSnapshot> Snapshot() =>
        [.. _fileByNumber.Values.Where(static file => file is { LiveCount: > 0, Table: not null }).Select(static file => file.Snapshot())];
}
