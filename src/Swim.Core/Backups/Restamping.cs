using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Runs;
using Swim.Core.Sealing;
using Swim.Core.Storage;
using Swim.Core.Workflows;

namespace Swim.Core.Backups;

/// <summary>What restamping has done.</summary>
/// <param name="Cells">How many cells got a new timestamp.</param>
/// <param name="AheadMs">How far the latest timestamp was in the future; 0 where none was, and nothing was changed.</param>
public sealed record Restamped(long Cells, long AheadMs);

/// <summary>
/// Gives new timestamps to what a stopped node has stamped in the future. One checkpoint makes the change, so after a crash on the way it
/// can be run again. Design: docs/internals/execution.md.
/// </summary>
/// <param name="disk">The directory.</param>
/// <param name="owner">Its node.</param>
/// <param name="memoryBytes">What that node may use.</param>
public sealed class Restamping(IDisk disk, NodeId owner, long memoryBytes)
{
    private const long IndexBytes = 16 << 20;

    private readonly CellStore _store = new(new HybridLogicalClock(), new Commons(LanguageLevel.Spoken, memoryBytes, new IndexLimits(IndexBytes)));
    private readonly HistoryDisk _files = new(disk, 0);
    private readonly HashSet<PackAddress> _packs = [];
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
        var stamps = new NewStamps(_now, FindStampsAhead());
        var history = new RestoredHistory(_store, disk, BatchBytes);
        foreach (var bucket in _store.Buckets)
        {
            Restamp(bucket, stamps);
            if (bucket.Number != Buckets.System) history.OnMerged(bucket);
        }

        _store.Clock.SetBack(stamps.Latest);
        _store.ReturnUnsaved(_store.Buckets.Select(static bucket => bucket.Number));
        Unsealing.WriteCheckpoint(_store, log);
        return new Restamped(_cells, aheadMs);
    }

    private bool IsAhead(Cell cell) => cell.Timestamp > _now;

    private Pack Read(PackAddress address) =>
        _files.ReadPack(address) ?? throw new CorruptLogException("history", 0, "an ended workflow cannot be read");

    private List<ulong> FindStampsAhead()
    {
        var stamps = _store.Buckets.SelectMany(static bucket => bucket.CellsAndTombstones).Where(IsAhead)
            .Select(static cell => cell.Timestamp.Value).ToList();
        foreach (var address in _store.Buckets.SelectMany(static bucket => bucket.Sealed?.All ?? []))
        {
            var before = stamps.Count;
            stamps.AddRange(Read(address).Cells.Where(IsAhead).Select(static cell => cell.Timestamp.Value));
            if (stamps.Count > before) _packs.Add(address);
        }

        stamps.Sort();
        return [.. stamps.Where((stamp, at) => at == 0 || stamp != stamps[at - 1])];
    }

    private void Restamp(Bucket bucket, NewStamps stamps)
    {
        var thawed = Thaw(bucket);
        foreach (var tree in bucket.Workflows.GroupBy(static cells => cells.RootId).Where(tree => tree.Any(HasCellAhead)).ToList())
            Restamp(bucket, [.. tree], stamps);
        foreach (var tombstone in bucket.Forgotten.Tombstones.Select(static one => one.Cell).Where(IsAhead).ToList())
        {
            bucket.DropTombstone(tombstone.Key.Workflow);
            bucket.Merge(stamps.OfTombstone(tombstone));
            _cells++;
        }

        foreach (var cells in thawed.SelectMany(bucket.WorkflowsAt)) DerivedRun.Of(cells).NoteReviewed();
        if (bucket.Forgotten.Floor > _now) bucket.Forgotten.LoseFloor();

        bool HasCellAhead(WorkflowCells cells) => cells.All.Any(IsAhead);
    }

    // Gives the places that were sealed.
    private List<ulong> Thaw(Bucket bucket)
    {
        var places = new List<ulong>();
        foreach (var address in bucket.Sealed?.All.Where(_packs.Contains).ToList() ?? [])
        {
            var pack = Read(address);
            if (!bucket.IsLoaded(address)) bucket.Load(pack);
            bucket.Thaw(pack.Outline.Places[0]);
            places.AddRange(pack.Outline.Places);
        }

        return places;
    }

    // A cell with an earlier stamp would lose a merge, so the workflows are taken out first.
    private void Restamp(Bucket bucket, List<WorkflowCells> tree, NewStamps stamps)
    {
        _store.Budget.Renew();
        var lateFromMs = tree.SelectMany(stamps.PassedDeadlines).DefaultIfEmpty(long.MaxValue).Min();
        var restamped = tree.SelectMany(cells => cells.All.Select(cell => stamps.Of(cell, cells, lateFromMs))).ToList();
        _cells += tree.Sum(cells => (long)cells.All.Count(IsAhead));
        foreach (var cells in tree) bucket.Take(cells.Id);
        foreach (var cell in restamped) bucket.Merge(cell);
    }
}
