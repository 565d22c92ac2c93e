using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Deletes the history files that no checkpoint refers to any more. Archiving and unarchiving aren't logged, so this class also requests
/// checkpoints. A checkpoint lets files without live entries be deleted, and saves a restart from loading everything that was archived
/// since the previous one.
/// </summary>
internal sealed class HistoryFileRemover(
    TurnContext turn, CellStore store, OwnerMemoryMonitor memory, HistoryJobRunner jobs, SealingOptions options)
{
    private const int FilesPerCheckpoint = 8;
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private long _nextCheckTicks;

    // Since when a file without live entries has been waiting for a checkpoint, or null if none is waiting.
    private long? _deadSinceTicks;

    /// <summary>Deletes unreferenced files, and checks once per second whether a checkpoint is needed.</summary>
    public void OnTick()
    {
        var history = store.History;
        if (history.UnreferencedFiles.Count > 0) DeleteUnreferenced();
        if (turn.Now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        _deadSinceTicks = history.All.Any(static file => file.IsDead) ? _deadSinceTicks ?? turn.Now.Ticks : null;
        var deadFileTimeout = memory.IsDiskShort ? 5 * CheckPeriod : options.CleanupTimeout;
        var shares = store.Resources.Shares;
        var freedMax = Math.Min(shares.CheckpointThreshold, FilesPerCheckpoint * options.NextBytesOf(shares, history.All.Count));
        var hasFreedMuch = history.FreedBytes >= freedMax;
        if (!history.IsCheckpointInProgress && (hasFreedMuch || turn.Now.Since(_deadSinceTicks ?? turn.Now.Ticks) >= deadFileTimeout))
        {
            store.RequestCheckpoint();
            _deadSinceTicks = null;
        }
    }

    private void DeleteUnreferenced()
    {
        List<HistoryFile> files = [.. store.History.UnreferencedFiles];
        store.History.UnreferencedFiles.Clear();
        files.ForEach(store.History.Remove);
        // If the deletion fails, the files return to the catalog without live entries, and are deleted after the next checkpoint.
        jobs.Start(new DeleteFilesJob(files.ConvertAll(static file => file.Name)), deleted =>
        {
            if (deleted is null) files.ForEach(file => store.History.Add(file));
        });
    }
}

/// <summary>Deletes those of the named files that exist.</summary>
internal sealed record DeleteFilesJob(IReadOnlyList<string> Names) : HistoryJob<IReadOnlyList<string>>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override IReadOnlyList<string> Execute(HistoryDisk disk)
    {
        foreach (var name in disk.Disk.List().Intersect(Names)) disk.Disk.Delete(name);
        return Names;
    }
}
