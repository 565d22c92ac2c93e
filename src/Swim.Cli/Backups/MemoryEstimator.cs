using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Cli.Backups;

/// <summary>The heap size that is needed to restore a backup.</summary>
/// <param name="MinimumBytes">Enough to restore the backup and to start a node from it.</param>
/// <param name="RecommendedBytes">Enough for that node to accept new work too.</param>
internal sealed record MemoryRequirement(long MinimumBytes, long RecommendedBytes);

/// <summary>
/// Estimates the heap size that restoring one backup requires, by using a node's own memory accounting. It loads only a few buckets at a
/// time, so it also works on a machine that is too small for the restore.
/// </summary>
/// <param name="availableBytes">The memory that is available to this process.</param>
internal sealed class MemoryEstimator(long availableBytes)
{
    private const long SmallestHeapBytes = 64 << 20;
    private const long ProcessOverheadBytes = 32 << 20;

    // These are fractions of a node's memory. The first two leave a sixteenth for the history index.
    private const double FullShare = 3 / 4.0;
    private const double AcceptingShare = 7 / 16.0;
    private const double TemplateSavingsShare = 1 / 4.0;
    private const double TreeShare = 1 / 3.0;

    private readonly CellStore _store = Restore.CreateStore(availableBytes);
    private readonly List<Bucket> _loaded = [];

    // The archived workflows of the current bucket, each with the root of its tree and its size.
    private readonly Dictionary<WorkflowId, (WorkflowId Root, long Bytes)> _archived = [];
    private long _retainedBytes;
    private long _sharingSavingsBytes;
    private long _largestTreeBytes;
    private long _largestUnarchivedBytes;
    private long _largestBucketBytes;

    private MemoryAccount Memory => _store.Resources.Memory;

    /// <exception cref="BackupException">The file is damaged.</exception>
    /// <exception cref="OutOfMemoryException">A single bucket doesn't fit in this process.</exception>
    public MemoryRequirement Measure(FileStream file, Action<long> onProgress)
    {
        foreach (var page in new BackupReader(file).ReadSorted(static page => (page.Frame.Bucket, !page.IsArchived), onProgress))
        {
            if (_loaded.LastOrDefault()?.Number != page.Frame.Bucket) BeginBucket(page.Frame.Bucket);
            foreach (var cell in page.Frame.Cells)
            {
                // A backup repeats recent submissions, which would look unfinished without their archived results.
                if (page.IsArchived) CountArchived(cell);
                else if (!_archived.ContainsKey(cell.Key.Workflow)) _loaded[^1].Merge(cell);
            }

            if (Memory.Bytes > availableBytes) throw new InsufficientMemoryException();
        }

        FinishBucket();
        Unload();
        // A finished tree that wasn't archived yet passes through memory together with the unfinished work.
        _retainedBytes += _largestUnarchivedBytes;
        return new MemoryRequirement(HeapFor(FullShare), HeapFor(AcceptingShare));
    }

    private void BeginBucket(int number)
    {
        FinishBucket();
        // Unloading after every bucket would count a shared definition thousands of times.
        if (Memory.Bytes + Memory.TemplateSavedBytes > Math.Min(availableBytes / 8, SmallestHeapBytes)) Unload();
        _loaded.Add(new Bucket(number, _store.Resources));
    }

    private void CountArchived(Cell cell)
    {
        var (root, bytes) = _archived.GetValueOrDefault(cell.Key.Workflow, (cell.Key.Workflow, MemoryAccount.PerWorkflow));
        if (cell.Key.Kind == CellKind.Lineage) root = CellPayloads.Read(cell, Lineage.Read).Root;
        _archived[cell.Key.Workflow] = (root, bytes + MemoryAccount.SizeOf(cell));
    }

    /// <summary>
    /// Removes the bucket's finished workflows, which a restore would archive, and loads the rest as a running node would.
    /// </summary>
    private void FinishBucket()
    {
        if (_loaded is not [.., { Number: not Buckets.System } bucket]) return;
        foreach (var tree in _archived.Values.GroupBy(static workflow => workflow.Root, static workflow => workflow.Bytes))
            _largestTreeBytes = Math.Max(_largestTreeBytes, tree.Sum());
        _archived.Clear();

        foreach (var family in OfflineArchiver.FinishedIn(bucket))
        {
            _largestUnarchivedBytes = Math.Max(_largestUnarchivedBytes, family.CopyBytes);
            foreach (var workflow in family.Workflows) bucket.RemoveWorkflow(workflow.Id);
            foreach (var tombstone in family.Tombstones) bucket.DropTombstone(tombstone.Key.Workflow);
        }

        foreach (var workflow in bucket.Workflows.Where(static workflow => !ScheduleClock.IsSchedule(workflow.Id)))
        {
            _store.Budget.Reset();
            Restore.TrimDerivedState(workflow);
            // A node reads the journal of a workflow method as soon as the cluster is resumed.
            if (DerivedRun.Of(workflow) is not { HasTaskStates: true, State.Method: { } method }) continue;
            var countedBytes = method.HeldBytes;
            _ = method.Journal;
            _retainedBytes += method.HeldBytes - countedBytes;
        }

        _largestBucketBytes = Math.Max(_largestBucketBytes, bucket.Workflows.Sum(static workflow => workflow.MemoryBytes));
    }

    /// <summary>Adds the memory of the loaded buckets to the totals, and releases the buckets.</summary>
    private void Unload()
    {
        _retainedBytes += Memory.Bytes;
        _sharingSavingsBytes += Memory.TemplateSavedBytes;
        foreach (var bucket in _loaded) bucket.OnDropped();
        _loaded.Clear();
    }

    // A node limits how much it saves by sharing payload templates, so a small heap may not get all the savings that were measured.
    private long HeapFor(double share)
    {
        var forUnfinished = Math.Max(_retainedBytes / share, (_retainedBytes + _sharingSavingsBytes) / (share + TemplateSavingsShare));
        // A checkpoint needs temporary memory in proportion to the bucket that it is writing.
        var withOverhead = _retainedBytes + ProcessOverheadBytes + (_largestBucketBytes / 4);
        var bytes = new[] { SmallestHeapBytes, forUnfinished, withOverhead, _largestTreeBytes / TreeShare }.Max();
        return (long)Math.Ceiling(bytes / (1 << 20)) << 20;
    }
}
