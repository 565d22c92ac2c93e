using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Compacts history files that are damaged or contain obsolete archive entries. History files are immutable, so it unarchives a file's live
/// entries a few at a time. The archiver then writes them to a new file, and the old file can be deleted. An intact file of dormant runs
/// is copied instead.
/// </summary>
internal sealed class HistoryFileCompactor(
    TurnContext turn, CellStore store, OwnerMemoryMonitor memory, ArchiveLoader loader, DormantFileCopier copier)
{
    private const int BucketsPerTick = 256;
    private const int EntriesPerBatch = 1_024;
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    // When each file is due for compaction, by file number.
    private readonly SortedDictionary<int, long> _dueTicksByFile = [];

    // The files that still had live entries after a compaction.
    private readonly HashSet<int> _incompleteFiles = [];
    private readonly Queue<ArchiveAddress> _pendingEntries = [];
    private HistoryFile? _currentFile;

    // The next bucket whose index is searched for the entries of `_currentFile`.
    private int _nextBucket;

    // When the files are examined next, or null before the first check.
    private long? _nextCheckTicks;
    private bool _isBusy;

    // True if `_currentFile` has been given to the copier.
    private bool _isCopied;

    /// <inheritdoc cref="DormantFileCopier.CurrentCopy"/>
    public object? CurrentCopy => copier.CurrentCopy;

    /// <summary>Chooses a file if none is being compacted, and unarchives its next batch of entries.</summary>
    public void OnTick()
    {
        copier.OnTick();
        if (_isBusy || CurrentCopy is not null || store.History.IsArchivingBehind || store.Resources.IsMemoryFull) return;
        if (_currentFile is null) ChooseFile();
        if (_currentFile is null) return;
        if (_currentFile is { IsDormant: true, IsDamaged: false })
        {
            if (_isCopied) FinishFile();
            else copier.Start(_currentFile);
            _isCopied = _currentFile is not null;
            return;
        }

        for (var end = Math.Min(_nextBucket + BucketsPerTick, Buckets.Count); _nextBucket < end
            && _pendingEntries.Count < EntriesPerBatch; _nextBucket++)
        {
            foreach (var address in store.Find(_nextBucket)?.Archive?.EntriesIn(_currentFile) ?? []) _pendingEntries.Enqueue(address);
        }

        if (_pendingEntries.Count > 0) UnarchiveBatch();
        else if (_nextBucket == Buckets.Count) FinishFile();
    }

    /// <summary>Makes a file due now, instead of waiting for more of its entries to expire.</summary>
    public void Expedite(HistoryFile file) => _dueTicksByFile[file.Number] = turn.Now.Ticks;

    private void ChooseFile()
    {
        if (turn.Now.Ticks < _nextCheckTicks) return;
        var isFirstCheck = _nextCheckTicks is null;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        foreach (var file in store.History.All)
        {
            if (file is { LiveCount: > 0, IsBeingIndexed: false } && DelayFor(file, isFirstCheck) is { } delay)
                _dueTicksByFile[file.Number] =
                    Math.Min(_dueTicksByFile.GetValueOrDefault(file.Number, long.MaxValue), turn.Now.After(delay));
            if (file.IsDead) Untrack(file);
            else if (_dueTicksByFile.GetValueOrDefault(file.Number, long.MaxValue) <= turn.Now.Ticks) _currentFile ??= file;
        }

        _nextBucket = 0;
    }

    // Returns how long to wait before compacting a file, or null if it needs no compaction. A file's entries mostly expire together, so
    // waiting avoids most rewrites. The first check uses the short delay, because entries may have been obsolete long before startup.
    private TimeSpan? DelayFor(HistoryFile file, bool isFirstCheck)
    {
        var (longDelay, shortDelay) = (loader.Options.RewriteAfter, loader.Options.RewriteAfter / 20);
        if (_incompleteFiles.Contains(file.Number)) return shortDelay;
        if (file is not { IsDamaged: false, Table: { } table }) return TimeSpan.Zero;
        if (file.LiveCount == table.EntryCount) return null;
        if (memory.IsDiskShort && file.LiveCount <= table.EntryCount * 0.9) return TimeSpan.Zero;
        return isFirstCheck || file.LiveCount <= table.EntryCount / 2 ? shortDelay : longDelay;
    }

    private void UnarchiveBatch()
    {
        _isBusy = true;
        var (file, job) = (_currentFile!, new ReadArchiveEntries([.. _pendingEntries.Take(EntriesPerBatch)], loader.Options.StepBytes));
        loader.LoadInBackground(() => job, read =>
        {
            _isBusy = false;
            var buckets = new SortedSet<int>();

            // The job may stop early at its size limit, so only the entries that it has processed leave the queue.
            for (var remaining = read?.Count ?? job.Addresses.Count; remaining > 0; remaining--)
                buckets.Add(_pendingEntries.Dequeue().Bucket);
            foreach (var bucket in buckets) store.Find(bucket)?.Unarchive(address => address.File == file);
        });
    }

    // Any entries that remain couldn't be read. The file is tried again later, because it may be repaired in the meantime.
    private void FinishFile()
    {
        Untrack(_currentFile!);
        if (!_currentFile!.IsDead) _incompleteFiles.Add(_currentFile.Number);
        (_currentFile, _nextCheckTicks, _isCopied) = (null, 0, false);
    }

    private void Untrack(HistoryFile file)
    {
        _dueTicksByFile.Remove(file.Number);
        _incompleteFiles.Remove(file.Number);
    }
}
