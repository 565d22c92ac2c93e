using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Creates and drives the background components that maintain a node's history files, to which finished workflows are archived. They write,
/// verify, repair, compact and delete the files, and expire their content.
/// </summary>
internal sealed class HistoryMaintenance
{
    private readonly CellStore _store;
    private readonly Replicator _replicator;
    private readonly ArchiveExpirer _expirer;
    private readonly HistoryFileCompactor _compactor;
    private readonly HistoryFileScrubber _scrubber;
    private readonly HistoryFileRemover _remover;
    private readonly HistoryFileRepairer _repairer;
    private readonly UnreadableEntryExpirer _unreadableExpirer;
    private readonly LogEraser _logEraser;

    public HistoryMaintenance(TurnContext turn, CellStore store, Replicator replicator, OwnerMemoryMonitor memory, ArchivingPolicy policy)
    {
        var (jobs, loader) = (replicator.Jobs, replicator.ArchiveLoader);
        (_store, _replicator) = (store, replicator);
        Archiver = new Archiver(turn, store, policy, jobs, loader);
        _expirer = new ArchiveExpirer(turn, store, replicator.Collector, jobs, loader);
        _compactor = new HistoryFileCompactor(turn, store, memory, loader, new DormantFileCopier(store, jobs, loader.Options));
        _scrubber = new HistoryFileScrubber(turn, store, jobs, loader.Options);
        _remover = new HistoryFileRemover(turn, store, memory, jobs, loader.Options);
        _repairer = new HistoryFileRepairer(turn, store, replicator, jobs);
        _unreadableExpirer = new UnreadableEntryExpirer(turn, store, replicator);
        _logEraser = new LogEraser(turn, store, loader.Options);
        Eraser = new FileEraser(turn, store, replicator, Archiver, _compactor);
        FailedUndos = new FailedUndoCounter(turn, store, jobs);
    }

    public Archiver Archiver { get; }

    public FileEraser Eraser { get; }

    public FailedUndoCounter FailedUndos { get; }

    public HistoryLook Statistics => new(
        _store.History.All.Count, _store.History.Bytes, _store.Buckets.Sum(static bucket => (long)(bucket.Archive?.Totals.Workflows ?? 0)))
    {
        PacksRead = _replicator.ArchiveLoader.LoadedCount,
        DamagedFiles = _replicator.Jobs.DamagedCount,
        PacksLost = _repairer.LostCount,
    };

    /// <summary>Lets each component do its periodic work.</summary>
    public void OnTick()
    {
        Archiver.OnTick();
        if (_store.History.All.Count > 0) MaintainFiles();
        _remover.OnTick();
        Eraser.OnTick();
        _logEraser.OnTick();
        FailedUndos.OnTick();
    }

    private void MaintainFiles()
    {
        _replicator.ArchiveLoader.OnTick();
        _repairer.OnTick();
        _unreadableExpirer.OnTick();
        _expirer.OnTick();

        // The compactor waits for a list or count that is scanning the memory, which would count an unarchived workflow both in memory and
        // in its file.
        if (!_store.History.IsScanInProgress) _compactor.OnTick();
        _scrubber.OnTick();
    }
}

/// <summary>Statistics about a node's history files, which hold its archived workflows.</summary>
/// <param name="Files">The number of files.</param>
/// <param name="Bytes">The total size of the files.</param>
/// <param name="Workflows">The number of finished workflows in the files.</param>
internal sealed record HistoryLook(int Files, long Bytes, long Workflows)
{
    /// <summary>The number of archive entries (workflow trees) that have been loaded into memory since startup.</summary>
    public long PacksRead { get; init; }

    /// <summary>The number of files that have been found damaged since startup.</summary>
    public long DamagedFiles { get; init; }

    /// <summary>The number of archive entries that couldn't be read since startup, and were requested from the other owners.</summary>
    public long PacksLost { get; init; }
}
