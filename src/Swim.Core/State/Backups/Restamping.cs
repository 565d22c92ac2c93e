using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Sealing;
using Swim.Core.Storage;

namespace Swim.Core.Backups;

/// <summary>What restamping has done.</summary>
/// <param name="Cells">How many cells got a new timestamp.</param>
/// <param name="AheadMs">How far the latest timestamp was in the future; 0 where none was, and nothing was changed.</param>
internal sealed record Restamped(long Cells, long AheadMs);

/// <summary>
/// Gives new timestamps to what a stopped node has stamped in the future. One checkpoint makes the change, so after a crash on the way it
/// can be run again. Design: docs/internals/execution.md.
/// </summary>
/// <param name="disk">The directory.</param>
/// <param name="owner">Its node.</param>
/// <param name="memoryBytes">What that node may use.</param>
internal sealed class Restamping(IDisk disk, NodeId owner, long memoryBytes)
{
    private readonly CellStore _store = Restore.CreateStore(memoryBytes);
    private readonly HistoryDisk _files = new(disk, 0);
    private readonly List<PackAddress> _packs = [];
    private HlcTimestamp _now;
    private long _cells;

    /// <summary>Ended workflows are sealed again whenever they take so much memory: 64 MiB, or an eighth of the node's.</summary>
    public long BatchBytes { get; init; } = Math.Min(64 << 20, new MemoryShares(memoryBytes).OfBatch);

    /// <summary>To be called once, with a time that is right.</summary>
    /// <exception cref="CorruptLogException">Something is damaged. Nothing was changed.</exception>
    /// <exception cref="DiskException">The medium is full or has failed.</exception>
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

    // The replay has loaded them.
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

    // Where packs follow, what has ended makes room for them.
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

    // One at a time, since a bucket's history may be larger than the memory.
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

    // New stamps lie just ahead too, so nothing may come here twice.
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

    // A cell with an earlier stamp would lose a merge, so the workflows are taken out first.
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
