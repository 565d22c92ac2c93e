using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Sealing;
using Swim.Core.Storage;

namespace Swim.Core.Backups;

/// <summary>The result of restamping a data directory.</summary>
/// <param name="Cells">The number of cells that received a new timestamp.</param>
/// <param name="AheadMs">
/// How far the latest timestamp was in the future. It is 0 if no timestamp was, in which case nothing was changed.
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
internal sealed class Restamping(IDisk disk, NodeId owner, long memoryBytes)
{
    private readonly CellStore _store = Restore.CreateStore(memoryBytes);
    private readonly HistoryDisk _files = new(disk, 0);

    // The archive entries (archived workflow trees) that contain a future timestamp.
    private readonly List<PackAddress> _packs = [];
    private HlcTimestamp _now;
    private long _cells;

    /// <summary>
    /// Finished workflows are archived again whenever they use this much memory: 64 MiB, or an eighth of the node's memory if that is less.
    /// </summary>
    public long BatchBytes { get; init; } = Math.Min(64 << 20, new MemoryShares(memoryBytes).OfBatch);

    /// <summary>Restamps the directory. Call this method once, with the correct current time.</summary>
    /// <exception cref="CorruptLogException">Some data is damaged. Nothing was changed.</exception>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public Restamped Run(long nowMs)
    {
        using var swap = _store.Commons.Index.Swap = new IndexSwap(disk);
        _store.ReadHistoryFrom(disk);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = owner }, _store.Receiver, out var report);
        if (report.DamagedBuckets > 0) throw new CorruptLogException("checkpoint", 0, "some buckets are damaged");
        var aheadMs = _store.Clock.Last.PhysicalMs - nowMs;
        if (aheadMs <= HybridLogicalClock.AcceptAheadMs) return new Restamped(0, 0);
        _now = HlcTimestamp.From(nowMs, 0);
        UnloadPacks();
        var stamps = new NewStamps(_now, FindStampsAhead());
        var history = new RestoredHistory(_store, disk, BatchBytes);
        RestampHeld(stamps, history);
        RestampPacks(stamps, history);
        _store.Clock.SetBack(stamps.Latest);
        _store.ReturnUnsaved(_store.Buckets.Select(static bucket => bucket.Number));
        Unsealing.WriteCheckpoint(_store, log);
        return new Restamped(_cells, aheadMs);
    }

    private bool IsAhead(Cell cell) => cell.Timestamp > _now;

    private static CorruptLogException Unreadable() => new("history", 0, "an ended workflow cannot be read");

    // Unloads the entries that the log replay has loaded.
    private void UnloadPacks()
    {
        while (_store.History.Loaded.TryDequeue(out var pack))
        {
            if (_store.Find(pack.Address.Bucket) is { } bucket && bucket.IsLoaded(pack)) bucket.Unload(pack);
        }
    }

    private List<ulong> FindStampsAhead()
    {
        var stamps = StampsAhead(_store.Buckets.SelectMany(static bucket => bucket.CellsAndTombstones));
        foreach (var address in _store.Buckets.SelectMany(static bucket => bucket.Sealed?.All ?? []))
        {
            var ofPack = _files.Scan(address, (cells, _) => StampsAhead(cells)) ?? throw Unreadable();
            stamps.AddRange(ofPack);
            if (ofPack.Count > 0) _packs.Add(address);
        }

        stamps.Sort();
        return [.. stamps.Where((stamp, at) => at == 0 || stamp != stamps[at - 1])];
    }

    private List<ulong> StampsAhead(IEnumerable<Cell> cells) => [.. cells.Where(IsAhead).Select(static cell => cell.Timestamp.Value).Distinct()];

    // If archived entries must be restamped next, finished workflows are archived to make space for them.
    private void RestampHeld(NewStamps stamps, RestoredHistory history)
    {
        var bytes = 0L;
        foreach (var bucket in _store.Buckets)
        {
            Restamp(bucket, bucket.Workflows, bucket.Forgotten.Tombstones.Select(static one => one.Cell), stamps);
            if (bucket.Forgotten.Floor > _now) bucket.Forgotten.LoseFloor();
            if (bucket.Number == Buckets.System) continue;
            bytes += bucket.Workflows.Sum(static cells => cells.HeldBytes);
            history.OnMerged(bucket);
            if (_packs.Count == 0 || bytes < BatchBytes) continue;
            history.SealNow();
            bytes = 0;
        }
    }

    // Entries are loaded one at a time, because a bucket's history may be larger than the memory.
    private void RestampPacks(NewStamps stamps, RestoredHistory history)
    {
        foreach (var address in _packs)
        {
            var bucket = _store.Find(address.Bucket)!;
            var (places, tombstones) = Thaw(bucket, address);
            Restamp(bucket, places.SelectMany(bucket.WorkflowsAt), tombstones, stamps);
            foreach (var cells in places.SelectMany(bucket.WorkflowsAt)) DerivedRun.Of(cells).NoteReviewed();
            history.OnMerged(bucket);
        }
    }

    private (IReadOnlyList<ulong> Places, List<Cell> Tombstones) Thaw(Bucket bucket, PackAddress address)
    {
        var pack = _files.ReadPack(address) ?? throw Unreadable();
        bucket.Load(pack);
        bucket.Thaw(pack.Outline.Places[0]);
        return (pack.Outline.Places, [.. pack.Cells.Where(static cell => cell.Key.Kind == CellKind.Tombstone)]);
    }

    // The new timestamps are also slightly later than `_now`, so no cell may be passed to this method twice.
    private void Restamp(Bucket bucket, IEnumerable<WorkflowCells> workflows, IEnumerable<Cell> tombstones, NewStamps stamps)
    {
        var trees = workflows.GroupBy(static cells => cells.RootId, static cells => cells.Id).Where(tree => tree.Any(HasCellAhead)).ToList();
        foreach (var tree in trees) Restamp(bucket, tree, stamps);
        foreach (var tombstone in tombstones.Where(IsAhead).ToList())
        {
            bucket.DropTombstone(tombstone.Key.Workflow);
            bucket.Merge(stamps.OfTombstone(tombstone));
            _cells++;
        }

        bool HasCellAhead(WorkflowId id) => bucket.Find(id)!.All.Any(IsAhead);
    }

    // A cell with an earlier timestamp would lose the merge, so the workflows are removed and then merged again.
    private void Restamp(Bucket bucket, IGrouping<WorkflowId, WorkflowId> ids, NewStamps stamps)
    {
        _store.Budget.Renew();
        var tree = ids.Select(id => bucket.Find(id)!);
        var lateFromMs = tree.SelectMany(stamps.PassedDeadlines).DefaultIfEmpty(long.MaxValue).Min();
        var restamped = CompactCells.Of(bucket.Number, tree.SelectMany(cells => cells.All.Select(cell => stamps.Of(cell, cells, lateFromMs))));
        _cells += tree.Sum(cells => (long)cells.All.Count(IsAhead));
        foreach (var id in ids) bucket.Take(id);
        foreach (var cell in restamped) bucket.Merge(cell);
    }
}
