using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>The result of a restore.</summary>
/// <param name="Workflows">The number of restored workflows, including children.</param>
/// <param name="Open">The number of top-level workflows that haven't finished.</param>
/// <param name="Schedules">The number of schedules that aren't deleted.</param>
internal sealed record Restored(long Workflows, long Open, long Schedules)
{
    /// <summary>The signals and requests between workflows that the restored cluster may lose or handle twice.</summary>
    internal IReadOnlyList<DoubtfulMessage> DoubtfulMessages { get; init; } = [];
}

/// <summary>
/// Restores a backup file into an empty data directory, from which the first node of a new, paused cluster can start. It merges the
/// backup's cells into a store as a log replay would, archives finished workflows as memory fills, and finally writes a checkpoint. See
/// docs/internals/backups.md.
/// </summary>
/// <param name="disk">The empty data directory.</param>
/// <param name="self">The node that will start from the directory.</param>
/// <param name="memoryBytes">The memory that the node may use.</param>
internal sealed class Restore(IDisk disk, NodeId self, long memoryBytes)
{
    // The first log file can be small, because the node sizes the next file by its own options.
    private const int SegmentBytes = 64 << 10;

    private readonly CellStore _store = CreateStore(memoryBytes);
    private readonly HistoryDisk _files = new(disk, new MemoryShares(memoryBytes).OfPackCache);

    /// <summary>
    /// Finished workflows are archived whenever they use this much memory: 64 MiB, or an eighth of the node's memory if that is less.
    /// </summary>
    public long BatchBytes { get; init; } = Math.Min(64 << 20, new MemoryShares(memoryBytes).ArchiveBatchMax);

    /// <summary>Called with the number of bytes read from the file. It can throw to abort the restore.</summary>
    public Action<long> OnProgress { get; init; } = static _ => { };

    // Accepted work can grow to three quarters of a node's memory, and the archive index can take another sixteenth.
    private long MemoryBytesMax => memoryBytes / 16 * 13;

    /// <summary>
    /// Runs the restore. Call this method once. When it returns, everything is durable. If it throws, the directory is unusable.
    /// </summary>
    /// <exception cref="BackupException">The file is damaged, or its unfinished workflows don't fit in memory.</exception>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public Restored Run(Stream file, Now now, Prng prng)
    {
        var reader = new BackupReader(file);
        // Pages of the archive index that don't fit in memory go to a temporary swap file.
        using var swap = _store.Resources.IndexPages.Swap = new IndexSwap(disk);
        _store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = self, SegmentBytes = SegmentBytes }, _store.Receiver, out _);
        var archiver = new OfflineArchiver(_store, disk, BatchBytes);
        var messages = new MessageReconciler(_store, reader.Head.BegunMs);
        Bucket? current = null;
        // The file interleaves the pages of different buckets (shards). They are read by bucket, first all archived pages and then the
        // others. A tree (a workflow with its children) that was archived is thus in memory only one at a time, and before any unfinished
        // work.
        foreach (var cells in reader.ReadSorted(static page => (!page.IsArchived, page.Frame.Bucket), OnProgress))
        {
            // A backup can contain later runs of a workflow method that the restored state hasn't reached yet. `LateSuccessorRemover`
            // deletes them, because the method creates its own successors when it resumes. It needs all pages of a bucket.
            // `current` is the bucket whose unarchived pages are being read, so it is complete when another bucket begins. If the stream
            // can't seek, the pages are unsorted and `current` stays null. The loop after this one covers those buckets, and the last
            // bucket.
            if (current is not null && current.Number != cells.Frame.Bucket) RemoveLateSuccessors(current, messages);
            var bucket = Merge(cells);
            messages.Collect(cells.Frame.Cells);
            if (!cells.IsArchived && file.CanSeek) current = bucket;
            if (bucket.Number != Buckets.System) archiver.OnMerged(bucket);
            if (_store.Resources.Memory.Bytes > MemoryBytesMax) archiver.ArchiveNow();
            if (_store.Resources.Memory.Bytes > MemoryBytesMax) throw TooLargeException();
        }

        foreach (var bucket in _store.WorkflowBuckets) RemoveLateSuccessors(bucket, messages);

        // If the node would start so full that it rejects new work, archive what has finished, and then apply the hard limit.
        var restored = CountWithin(new MemoryShares(memoryBytes).RefusesAt);
        if (restored is null) archiver.ArchiveNow();
        restored ??= CountWithin(MemoryBytesMax) ?? throw TooLargeException();
        InitializeCluster(reader.Head, now, prng);
        if (messages.Reconcile((key, payload) => Write(key, payload, Buckets.BucketOf(key.Workflow.Place), now)) is [_, ..] doubtful)
            restored = restored with { DoubtfulMessages = doubtful };
        _store.MarkDirty(_store.Buckets.Select(static bucket => bucket.Number));
        log.RequireLevel(_store.System.Level.Read(_store));
        OfflineCheckpoint.Write(_store, log);
        return restored;
    }

    internal static CellStore CreateStore(long memory, int level = ClusterVersion.Latest) =>
        new(new HybridLogicalClock(), new StoreResources(level, memory, new IndexLimits(Math.Min(16 << 20, memory / 16))));

    /// <summary>Keeps only as much derived state as a running node does, so that the workflow uses the same memory.</summary>
    internal static void TrimDerivedState(WorkflowCells cells)
    {
        if (!cells.IsOpen) DerivedRun.Of(cells).Trim();
        else if (IdleJob.CanBeIdle(cells, cells.Run!)) DerivedRun.Of(cells).TrimToIdleJob(static job => job);
    }

    private void RemoveLateSuccessors(Bucket bucket, MessageReconciler messages)
    {
        foreach (var keyPlace in LateSuccessorRemover.KeysIn(bucket)) _store.ArchiveRecovery.WakeAt(bucket, keyPlace);
        LateSuccessorRemover.Remove(bucket, messages.OnRunRemoved);
    }

    // As in a log replay, a cell can arrive twice, or after its workflow has been archived.
    private Bucket Merge(BackupCells cells)
    {
        // Merging an empty frame creates the bucket.
        _store.Merge(DeltaFrame.Repair(cells.Frame.Bucket, [], null));
        var bucket = _store.Find(cells.Frame.Bucket)!;
        var newCells = cells.IsArchived ? cells.Frame.Cells : WithoutArchived(bucket, cells.Frame.Cells);

        // Archived workflows that the new cells belong to must be in memory before the merge. They are loaded by placement hash (place).
        _store.ArchiveRecovery.LoadAt(bucket, AffectedPlaces.Of(newCells));
        foreach (var cell in newCells.Where(static cell => !DescribesOldMembers(cell)))
        {
            // Every cell is merged except a schedule's tombstone, which would discard a schedule of the same name that was created during
            // the backup.
            if (cell.Key.Kind != CellKind.Tombstone || !ScheduleVersions.IsSchedule(cell.Key.Workflow)) bucket.Merge(WithLocalVoter(cell));
            // The context records which writes the bucket has seen, as ranges of sequence numbers for each writer. The old cluster's
            // writers never write again, so any gap below their last cell would never be filled, and counts as seen.
            bucket.Context.AddRange(cell.Dot.Writer, 1, cell.Dot.Seq);
            _store.Clock.Restore(cell.Timestamp);
        }

        if (!cells.IsArchived) return bucket;

        // A planner has already evaluated workflows that were archived. Marking them lets them be archived again.
        var workflows = cells.Frame.Cells.Select(static cell => cell.Key.Workflow).Distinct();
        foreach (var workflow in workflows.Select(bucket.Find).OfType<WorkflowCells>()) DerivedRun.Of(workflow).MarkReviewed();
        return bucket;
    }

    // A backup repeats recent submissions. Loading their archived trees in addition to all unfinished work could exceed the memory, so
    // cells that are already archived are skipped.
    private List<Cell> WithoutArchived(Bucket bucket, IReadOnlyList<Cell> cells)
    {
        var newCells = cells.Select(static cell => (cell.Key, cell.Dot)).ToHashSet();
        // Scan each archive entry that the merge would have to load, and drop the cells that it already contains. A cell is identified by
        // its key and its dot (the ID of its write).
        foreach (var entry in AffectedPlaces.Of(cells).Where(bucket.MustLoad).SelectMany(place => bucket.Archive!.EntriesAt(place))
            .Distinct())
            newCells.ExceptWith(_files.Scan(entry, (all, _) => all.Select(cell => (cell.Key, cell.Dot)).Where(newCells.Contains).ToList())
                ?? []);
        return [.. cells.Where(cell => newCells.Contains((cell.Key, cell.Dot)))];
    }

    private static bool DescribesOldMembers(Cell cell) =>
        cell.Key.Kind is CellKind.Votes or CellKind.ClusterOrigin or CellKind.ClustersJoined or CellKind.LevelCountdown
            or CellKind.NewCluster;

    // A `majority` workflow names the nodes that vote on its attempts. Those nodes no longer exist, so the workflow would wait for their
    // votes indefinitely.
    private Cell WithLocalVoter(Cell cell) =>
        cell.Key.Kind == CellKind.Definition && CellPayloads.Definition(cell) is { Voters.Count: > 0 } submission
        ? new Cell(cell.Key, cell.Timestamp, cell.Node, cell.Dot, CellPayloads.Encode(submission with { Voters = [self] }))
        : cell;

    // Writes the new cluster's initial state: its language level, its origin, the pause, and the removal of all old members.
    private void InitializeCluster(BackupHead head, Now now, Prng prng)
    {
        _store.UseWriter(WriterId.Next(self, 0, isShared: false, now.WallMs, prng));
        var authorAndTime = SystemCells.Encode(self, now.WallMs);
        var level = Math.Max(_store.System.Level.Read(_store), ClusterVersion.Minimum);
        Write(SystemCells.KeyOfLevel(level), authorAndTime, Buckets.System, now);
        Write(ClusterOriginTracker.KeyOfOrigin(self), authorAndTime, Buckets.System, now);
        Write(ClusterPause.Key, ClusterPause.Encode(isPaused: true), Buckets.System, now);
        foreach (var (id, epoch) in head.Members) Write(SystemCells.KeyOfRemoval(id, epoch), authorAndTime, Buckets.System, now);
    }

    private void Write(CellKey key, byte[] payload, int bucket, Now now)
    {
        var timestamp = _store.Clock.Tick(now);
        _store.Write(self, timestamp, dot => new Cell(key, timestamp, self, dot, payload), bucket);
    }

    // Counts the restored workflows and schedules, and trims each workflow's derived state, so that the memory in use is what a running
    // node would need. Returns null as soon as that exceeds `bytesMax`.
    private Restored? CountWithin(long bytesMax)
    {
        var (workflows, open, schedules) =
            (_store.WorkflowBuckets.Sum(static bucket => (long)(bucket.Archive?.Totals.Workflows ?? 0)), 0L, 0L);
        foreach (var cells in _store.WorkflowBuckets.SelectMany(static bucket => bucket.Workflows))
        {
            if (StoredSchedule.Of(cells) is not null) schedules++;
            if (cells.Submission is null || ScheduleClock.IsSchedule(cells.Id)) continue;
            _store.Budget.Reset();
            workflows++;
            if (cells is { Lineage: null, IsOpen: true }) open++;
            TrimDerivedState(cells);
            if (_store.Resources.Memory.Bytes > bytesMax) return null;
        }

        return new Restored(workflows, open + _store.History.DormantCount, schedules);
    }

    private BackupException TooLargeException() =>
        new($"It needs more memory than the available {MemoryShares.Text(memoryBytes)}.") { NeedsMoreMemory = true };
}
