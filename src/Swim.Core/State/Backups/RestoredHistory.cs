using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Planning;
using Swim.Core.Runs;
using Swim.Core.Sealing;
using Swim.Core.Storage;

namespace Swim.Core.Backups;

/// <summary>
/// Archives finished workflows to history files synchronously, for the offline restore and restamping tools. It follows the same rules as a
/// running node's <c>Archiver</c>, and keeps memory bounded while a large history is processed.
/// </summary>
internal sealed class RestoredHistory(CellStore store, IDisk disk, long batchBytes)
{
    private readonly SortedSet<int> _changed = [];

    // The memory that was still in use after the last file was written.
    private long _keptBytes;

    /// <summary>Notes that cells were merged into the bucket, and writes a history file if enough has accumulated.</summary>
    public void OnMerged(Bucket bucket)
    {
        while (store.History.Loaded.TryDequeue(out var pack))
        {
            if (bucket.IsLoaded(pack)) bucket.Unload(pack);
        }

        _changed.Add(bucket.Number);
        if (store.Commons.Memory.Bytes - _keptBytes >= batchBytes) SealNow();
    }

    /// <summary>Writes a history file with all finished workflows of the changed buckets.</summary>
    public void SealNow()
    {
        Seal();
        _changed.Clear();
        _keptBytes = store.Commons.Memory.Bytes;
    }

    public static IEnumerable<Family> FinishedIn(Bucket bucket) => Family.Of(bucket, cells => MaySeal(cells, bucket),
        static cell => !CancelMark.StaysInMemory(cell) && !ScheduleVersions.IsSchedule(cell.Key.Workflow)).Values;

    private void Seal()
    {
        var (content, packs) = (new FileContent(), new List<(Bucket Bucket, PackOutline Outline)>());
        foreach (var bucket in _changed.Select(number => store.Find(number)!))
        {
            foreach (var family in FinishedIn(bucket))
            {
                store.Budget.Renew();
                packs.Add((bucket, content.Add(family).Outline));
                foreach (var cells in family.Workflows) DerivedRun.Of(cells).Rest();
            }

            foreach (var cells in bucket.Workflows) DerivedRun.Of(cells).Rest();
        }

        if (packs.Count == 0) return;
        var number = store.History.TakeNumber();
        var written = new WriteFile(number, content).Run(new HistoryDisk(disk, 0));
        var file = store.History.Add(new HistoryFile(number, (HistoryTable?)written.Result ?? throw new DiskException(written.Failure!)));
        foreach (var (ordinal, (bucket, outline)) in packs.Index()) bucket.Seal(new PackAddress(bucket.Number, file, ordinal), outline, 0);
    }

    // The derived state is dropped at once, because one bucket can contain most of a node's jobs.
    private static bool MaySeal(WorkflowCells cells, Bucket bucket)
    {
        bucket.Budget.Renew();
        var run = DerivedRun.Of(cells);
        var maySeal = SealingRules.IsOver(cells, bucket, long.MaxValue) && !run.IsToReview && !ReplacedResults.IsDue(cells);
        run.Rest();
        return maySeal;
    }
}
