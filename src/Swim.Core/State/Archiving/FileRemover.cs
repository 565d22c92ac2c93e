using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Deletes the history files that no checkpoint refers to any more. Archiving and unarchiving aren't logged, so this class also requests
/// checkpoints. A checkpoint lets files without live entries be deleted, and saves a restart from loading everything that was archived
/// since the previous one.
/// </summary>
internal sealed class FileRemover(ReplicaCall call, CellStore store, MemoryRoom room, HistoryJobs jobs, SealingOptions options)
{
    private const int FilesPerCheckpoint = 8;
    private static readonly TimeSpan AskPeriod = TimeSpan.FromSeconds(1);

    private long _lookTicks;
    private long? _deadSinceTicks;

    /// <summary>Deletes unreferenced files, and checks once per second whether a checkpoint is needed.</summary>
    public void Tend()
    {
        var history = store.History;
        if (history.Unnamed.Count > 0) DeleteUnnamed();
        if (call.Now.Ticks < _lookTicks) return;
        _lookTicks = call.Now.After(AskPeriod);
        _deadSinceTicks = history.All.Any(static file => file.IsDead) ? _deadSinceTicks ?? call.Now.Ticks : null;
        var patience = room.IsDiskShort ? 5 * AskPeriod : options.Patience;
        var shares = store.Commons.Shares;
        var freedMax = Math.Min(shares.OfCheckpoint, FilesPerCheckpoint * options.NextBytesOf(shares, history.All.Count));
        var hasFreedMuch = history.FreedBytes >= freedMax;
        if (!history.IsCheckpointUnderWay && (hasFreedMuch || call.Now.Since(_deadSinceTicks ?? call.Now.Ticks) >= patience))
        {
            store.AskForCheckpoint();
            _deadSinceTicks = null;
        }
    }

    private void DeleteUnnamed()
    {
        List<HistoryFile> files = [.. store.History.Unnamed];
        store.History.Unnamed.Clear();
        files.ForEach(store.History.Remove);
        // If the deletion fails, the files return to the catalog without live entries, and are deleted after the next checkpoint.
        jobs.Start(new DeleteFiles(files.ConvertAll(static file => file.Name)), deleted =>
        {
            if (deleted is null) files.ForEach(file => store.History.Add(file));
        });
    }
}

/// <summary>Deletes those of the named files that exist.</summary>
internal sealed record DeleteFiles(IReadOnlyList<string> Names) : HistoryJob<IReadOnlyList<string>>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override IReadOnlyList<string> Work(HistoryDisk disk)
    {
        foreach (var name in disk.Disk.List().Intersect(Names)) disk.Disk.Delete(name);
        return Names;
    }
}
