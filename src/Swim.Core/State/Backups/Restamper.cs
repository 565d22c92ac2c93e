using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>The result of restamping a data directory.</summary>
/// <param name="Cells">The number of cells that received a new timestamp.</param>
/// <param name="AheadMs">
/// How far the latest timestamp was in the future. It is 0 if that was within the clock skew that other nodes accept, in which case nothing
/// was changed.
/// </param>
internal sealed record Restamped(long Cells, long AheadMs);

/// <summary>
/// Repairs the data directory of a stopped node whose clock was ahead, by giving new timestamps to everything that it wrote in the future.
/// Other nodes would otherwise reject its writes. A single checkpoint commits the change, so the operation can be repeated after a crash.
/// See docs/internals/execution.md.
/// </summary>
/// <param name="disk">The node's data directory.</param>
/// <param name="owner">The node's ID.</param>
/// <param name="memoryBytes">The memory that the node may use.</param>
/// <param name="level">The highest language level whose data can be read. Only the simulator changes it.</param>
internal sealed class Restamper(IDisk disk, NodeId owner, long memoryBytes, int level = ClusterVersion.Latest)
{
    private readonly CellStore _store = Restore.CreateStore(memoryBytes, level);
    private readonly HistoryDisk _files = new(disk, 0);

    // The archive entries (archived workflow trees) that contain a future timestamp.
    private readonly List<ArchiveAddress> _futureEntries = [];
    private HlcTimestamp _now;
    private long _restampedCells;

    /// <summary>
    /// Finished workflows are archived again whenever they use this much memory: 64 MiB, or an eighth of the node's memory if that is less.
    /// </summary>
    public long BatchBytes { get; init; } = Math.Min(64 << 20, new MemoryShares(memoryBytes).ArchiveBatchMax);

    /// <summary>Restamps the directory. Call this method once, with the correct current time.</summary>
    /// <exception cref="CorruptLogException">Some data is damaged. Nothing was changed.</exception>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public Restamped Run(long nowMs)
    {
        using var swap = _store.Resources.IndexPages.Swap = new IndexSwap(disk);
        _store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = owner, Level = level }, _store.Receiver, out var report);
        if (report.DamagedBuckets > 0) throw new CorruptLogException("checkpoint", 0, "some buckets are damaged");
        var aheadMs = _store.Clock.Last.PhysicalMs - nowMs;
        if (aheadMs <= HybridLogicalClock.AcceptAheadMs) return new Restamped(0, 0);
        _now = HlcTimestamp.From(nowMs, 0);
        UnloadEntries();
        var rewriter = new TimestampRewriter(_now, FindFutureTimestamps());
        var archiver = new OfflineArchiver(_store, disk, BatchBytes);
        RestampInMemory(rewriter, archiver);
        RestampArchived(rewriter, archiver);
        _store.Clock.SetBack(rewriter.Latest);
        _store.MarkDirty(_store.Buckets.Select(static bucket => bucket.Number));

        OfflineCheckpoint.Write(_store, log);
        return new Restamped(_restampedCells, aheadMs);
    }

    private bool IsInFuture(Cell cell) => cell.Timestamp > _now;

    private static CorruptLogException UnreadableException() => new("history", 0, "an ended workflow cannot be read");

    // Unloads the entries that the log replay has loaded.
    private void UnloadEntries()
    {
        while (_store.History.LoadedEntries.TryDequeue(out var entry))
        {
            if (_store.Find(entry.Address.Bucket) is { } bucket && bucket.IsLoaded(entry)) bucket.Unload(entry);
        }
    }

    private List<ulong> FindFutureTimestamps()
    {
        var timestamps = FutureTimestampsOf(_store.Buckets.SelectMany(static bucket => bucket.CellsAndTombstones));
        foreach (var address in _store.Buckets.SelectMany(static bucket => bucket.Archive?.All ?? []))
        {
            var entryTimestamps = _files.Scan(address, (cells, _) => FutureTimestampsOf(cells)) ?? throw UnreadableException();
            timestamps.AddRange(entryTimestamps);
            if (entryTimestamps.Count > 0) _futureEntries.Add(address);
        }

        timestamps.Sort();
        return [.. timestamps.Where((timestamp, index) => index == 0 || timestamp != timestamps[index - 1])];
    }

    private List<ulong> FutureTimestampsOf(IEnumerable<Cell> cells) =>
        [.. cells.Where(IsInFuture).SelectMany(TimestampsOf).Where(timestamp => timestamp > _now.Value).Distinct()];

    // Signals are ordered by the timestamps in their keys. For a copy, that is the timestamp of an original that may no longer exist.
    private static ulong[] TimestampsOf(Cell cell) =>
        cell.Key.Kind == CellKind.Event ? [cell.Timestamp.Value, cell.Key.Subkey.C] : [cell.Timestamp.Value];

    // If archived entries must be restamped next, finished workflows are archived to make space for them.
    private void RestampInMemory(TimestampRewriter rewriter, OfflineArchiver archiver)
    {
        var bytes = 0L;
        foreach (var bucket in _store.Buckets)
        {
            Restamp(bucket, bucket.Workflows, bucket.Tombstones.All.Select(static stored => stored.Cell), rewriter);
            if (bucket.Tombstones.LowWaterMark > _now) bucket.Tombstones.ResetLowWaterMark();
            if (bucket.Number == Buckets.System) continue;
            bytes += bucket.Workflows.Sum(static cells => cells.MemoryBytes);
            archiver.OnMerged(bucket);
            if (_futureEntries.Count == 0 || bytes < BatchBytes) continue;
            archiver.ArchiveNow();
            bytes = 0;
        }
    }

    // Entries are loaded one at a time, because a bucket's history may be larger than the memory.
    private void RestampArchived(TimestampRewriter rewriter, OfflineArchiver archiver)
    {
        foreach (var address in _futureEntries)
        {
            var bucket = _store.Find(address.Bucket)!;
            var (places, tombstones) = Unarchive(bucket, address);
            Restamp(bucket, places.SelectMany(bucket.WorkflowsAt), tombstones, rewriter);

            // The workflows were archived, so a planner has already evaluated them. Marking them lets them be archived again.
            foreach (var cells in places.SelectMany(bucket.WorkflowsAt)) DerivedRun.Of(cells).MarkReviewed();
            archiver.OnMerged(bucket);
        }
    }

    // Moves an entry back into memory. Returns its tombstones, and the placement hashes (the first halves of the IDs) of its workflows.
    private (IReadOnlyList<ulong> Places, List<Cell> Tombstones) Unarchive(Bucket bucket, ArchiveAddress address)
    {
        var entry = _files.ReadEntry(address) ?? throw UnreadableException();
        bucket.Load(entry);
        bucket.Unarchive(entry.Outline.Places[0]);
        return (entry.Outline.Places, [.. entry.Cells.Where(static cell => cell.Key.Kind == CellKind.Tombstone)]);
    }

    // The new timestamps are also slightly later than `_now`, so no cell may be passed to this method twice.
    private void Restamp(Bucket bucket, IEnumerable<WorkflowCells> workflows, IEnumerable<Cell> tombstones, TimestampRewriter rewriter)
    {
        var trees = workflows.GroupBy(static cells => cells.RootId, static cells => cells.Id).Where(tree => tree.Any(HasFutureCell))
            .ToList();
        foreach (var tree in trees) Restamp(bucket, tree, rewriter);
        foreach (var tombstone in tombstones.Where(IsInFuture).ToList())
        {
            bucket.DropTombstone(tombstone.Key.Workflow);
            bucket.Merge(rewriter.RewriteTombstone(tombstone));
            _restampedCells++;
        }

        bool HasFutureCell(WorkflowId id) => bucket.Find(id)!.All.Any(IsInFuture);
    }

    // A cell with an earlier timestamp would lose the merge, so the workflows are removed and then merged again.
    private void Restamp(Bucket bucket, IGrouping<WorkflowId, WorkflowId> ids, TimestampRewriter rewriter)
    {
        _store.Budget.Reset();
        var tree = ids.Select(id => bucket.Find(id)!);
        var lateFromMs = tree.SelectMany(rewriter.FailedWaitDeadlines).DefaultIfEmpty(long.MaxValue).Min();
        var restamped = CompactCells.Of(
            bucket.Number, tree.SelectMany(cells => cells.All.Select(cell => rewriter.Rewrite(cell, cells, lateFromMs))));
        _restampedCells += tree.Sum(cells => (long)cells.All.Count(IsInFuture));
        foreach (var id in ids) bucket.RemoveWorkflow(id);
        foreach (var cell in restamped) bucket.Merge(cell);
    }
}
