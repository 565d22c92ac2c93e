using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Archives finished workflows to history files synchronously, for the offline restore and restamping tools. It follows the same rules as a
/// running node's <c>Archiver</c>, and keeps memory bounded while a large history is processed.
/// </summary>
internal sealed class OfflineArchiver(CellStore store, IDisk disk, long batchBytes)
{
    private readonly SortedSet<int> _changedBuckets = [];

    // The memory that was still in use after the last file was written.
    private long _baselineBytes;

    /// <summary>Notes that cells were merged into the bucket, and writes a history file if enough has accumulated.</summary>
    public void OnMerged(Bucket bucket)
    {
        // Archived workflows that were loaded only for the merge are removed from memory again.
        while (store.History.LoadedEntries.TryDequeue(out var entry))
        {
            if (bucket.IsLoaded(entry)) bucket.Unload(entry);
        }

        store.History.WokenWorkflows.Clear();
        _changedBuckets.Add(bucket.Number);
        if (store.Resources.Memory.Bytes - _baselineBytes >= batchBytes) ArchiveNow();
    }

    /// <summary>Writes history files with all finished workflows and all idle runs of the changed buckets.</summary>
    public void ArchiveNow()
    {
        WriteHistoryFile(FinishedIn);
        WriteHistoryFile(DormantIn);
        _changedBuckets.Clear();
        _baselineBytes = store.Resources.Memory.Bytes;
    }

    public static IEnumerable<ArchiveGroup> FinishedIn(Bucket bucket) => ArchiveGroup.Of(bucket, cells => CanArchive(cells, bucket),
        static cell => !CancellationRecord.StaysInMemory(cell) && !ScheduleVersions.IsSchedule(cell.Key.Workflow)).Values;

    private static IEnumerable<ArchiveGroup> DormantIn(Bucket bucket)
    {
        var groups = ArchiveGroup.Of(bucket, cells => DormancyPolicy.IsInMarkedTree(cells, bucket), static _ => false);
        DormancyPolicy.KeepValidMarks(groups, static (_, _) => true);
        return groups.Values;
    }

    private void WriteHistoryFile(Func<Bucket, IEnumerable<ArchiveGroup>> groupsIn)
    {
        var (content, entries) = (new HistoryFileContent(), new List<(Bucket Bucket, ArchiveGroup Group)>());
        foreach (var bucket in _changedBuckets.Select(number => store.Find(number)!))
        {
            foreach (var archiveGroup in groupsIn(bucket))
            {
                store.Budget.Reset();
                content.Add(archiveGroup);
                entries.Add((bucket, archiveGroup));
                foreach (var cells in archiveGroup.Workflows) DerivedRun.Of(cells).Trim();
            }

            foreach (var cells in bucket.Workflows) DerivedRun.Of(cells).Trim();
        }

        if (entries.Count == 0) return;
        var number = store.History.AllocateNumber();
        var written = new WriteFileJob(number, content).Run(new HistoryDisk(disk, 0));
        var file = store.History.Add(new HistoryFile(number, (HistoryTable?)written.Result ?? throw new DiskException(written.Failure!)));
        foreach (var (ordinal, (bucket, archiveGroup)) in entries.Index())
            bucket.MoveToArchive(new ArchiveAddress(bucket.Number, file, ordinal), archiveGroup.Cells, 0);
    }

    // The derived state (the cached evaluation of a workflow's cells) is dropped at once, because one bucket can contain most of a node's
    // jobs. `NeedsReview` and `IsDue` mean that a planner still has work to do on the finished workflow. The language level may not be
    // known yet, so a workflow with unsettled effects is archived only if it was archived before, which has marked it as reviewed.
    private static bool CanArchive(WorkflowCells cells, Bucket bucket)
    {
        bucket.Budget.Reset();
        var run = DerivedRun.Of(cells);
        var canArchive = ArchivingPolicy.IsArchivable(cells, bucket, long.MaxValue) && !run.NeedsReview
            && !WinnerChangeHandler.IsDue(cells) && (run.IsReviewed || !ArchivingPolicy.HasUnsettledEffects(cells));
        run.Trim();
        return canArchive;
    }
}
