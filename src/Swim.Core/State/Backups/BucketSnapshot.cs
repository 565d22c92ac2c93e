using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Backups;

/// <summary>
/// A point-in-time snapshot of a bucket for a backup. It is returned in pages: first the cells that were in memory, and then the archive
/// entries (archived workflow trees). Cells and history files are immutable, so the snapshot only needs to keep references to them.
/// </summary>
internal sealed class BucketSnapshot
{
    // Limits the entries in one job, so that other reads aren't delayed.
    private const int PacksAtOnce = 1_024;

    private readonly int _bucket;
    private readonly long _sinceMs;

    // The cells that are ready to be returned.
    private readonly Queue<CompactCells> _lists = [];
    private readonly Queue<PackAddress> _packs;
    private bool _isAtPacks;
    private int _nextCell;

    // The number of cells already read from an entry that is being read in slices, or 0.
    private int _slicedCells;

    /// <summary>
    /// Takes a snapshot of all cells, or only of those that <see cref="LateCells"/> selects if <paramref name="sinceMs"/> isn't zero.
    /// </summary>
    public BucketSnapshot(int number, Bucket? bucket, long sinceMs)
    {
        (_bucket, _sinceMs) = (number, sinceMs);
        Add(bucket?.Unsealed ?? []);
        var packs = (bucket?.Sealed?.All ?? []).Where(address => sinceMs == 0 || LateCells.MayBeIn(address.File, sinceMs));
        _packs = new(packs.OrderBy(static address => (address.File.Number, address.Ordinal)));
        UnreadWorkflows = bucket?.Sealed?.Sums.Workflows ?? 0;
    }

    /// <summary>True if archive entries must be read with <see cref="NextRead"/> before the next page.</summary>
    public bool MustRead => _lists.Count == 0 && _packs.Count > 0;

    /// <summary>True until all cells that were in memory have been returned. Until then, the snapshot keeps their payloads alive.</summary>
    public bool SharesPayloads => !_isAtPacks && _lists.Count > 0;

    /// <summary>The memory of the archive entries that have been read but not yet returned.</summary>
    public long HeldBytes { get; private set; }

    public ReadPacks NextRead(int bytes) => new([.. _packs.Take(PacksAtOnce)], bytes);

    /// <summary>
    /// The number of archived workflows that haven't been read yet. After the last page of a full snapshot, it is the number that were left
    /// out.
    /// </summary>
    public int UnreadWorkflows { get; private set; }

    /// <summary>Queues the cells that a read job has returned. The job's unreadable entries are left out.</summary>
    public void OnRead(PacksRead read)
    {
        read.Unreadable.ForEach(_ => _packs.Dequeue());
        UnreadWorkflows -= read.Packs.Sum(static pack => pack.Outline.Sums.Workflows);
        _isAtPacks = true;
        HeldBytes = read.HeldBytes;
        foreach (var pack in read.Packs)
        {
            _packs.Dequeue();
            Add(pack.Cells);
        }
    }

    public bool IsSlicing => _slicedCells > 0;

    public ReadPackSlice NextSlice(long bytes) => new(_packs.Peek(), _slicedCells, bytes, _sinceMs);

    /// <summary>Queues the next slice of an entry that is too large to read at once. An empty slice ends the entry.</summary>
    public void OnSlice(List<Cell> cells)
    {
        _isAtPacks = true;
        _slicedCells = cells.Count == 0 ? 0 : _slicedCells + cells.Count;
        HeldBytes = cells.Sum(static cell => (long)HeldMemory.Of(cell));
        UnreadWorkflows -= cells.Count(static cell => cell.Key.Kind == CellKind.Definition);
        if (IsSlicing) _lists.Enqueue(CompactCells.Of(_bucket, cells));
        else _packs.Dequeue();
    }

    public BackupPage NextPage(PagePlace place)
    {
        var cells = new List<Cell>();
        for (var bytes = 0; bytes < DeltaFrame.CellsBytesMax && _lists.Count > 0; bytes += DeltaFrame.BytesOf(cells[^1])) cells.Add(TakeCell());
        if (_lists.Count == 0) HeldBytes = 0;
        // The second pass copies submissions without their results, so its cells never count as archived, wherever they were read from.
        var isSealed = _isAtPacks && _sinceMs == 0;
        return new BackupPage(place, DeltaFrame.Repair(_bucket, cells, null), isSealed, IsLast: _lists.Count == 0 && _packs.Count == 0);
    }

    private void Add(IEnumerable<Cell> cells)
    {
        var chosen = _sinceMs == 0 ? cells : LateCells.Of(cells, _sinceMs);
        if ((chosen as CompactCells ?? CompactCells.Of(_bucket, chosen)) is { Count: > 0 } list) _lists.Enqueue(list);
    }

    private Cell TakeCell()
    {
        var list = _lists.Peek();
        var cell = list[_nextCell];
        _nextCell = (_nextCell + 1) % list.Count;
        if (_nextCell == 0) _lists.Dequeue();
        return cell;
    }
}
