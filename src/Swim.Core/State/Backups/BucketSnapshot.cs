using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Backups;

/// <summary>
/// A bucket as it was at one moment, given out in pages: first the cells that were in memory, then the packs. Neither a cell nor a history
/// file ever changes, so it is enough to note them.
/// </summary>
internal sealed class BucketSnapshot
{
    // Packs that one job looks at, so that other reads get their turn.
    private const int PacksAtOnce = 1_024;

    private readonly int _bucket;
    private readonly long _sinceMs;
    private readonly Queue<CompactCells> _lists = [];
    private readonly Queue<PackAddress> _packs;
    private bool _isAtPacks;
    private int _nextCell;
    private int _slicedCells;

    /// <summary>Of all cells, or of the <see cref="LateCells"/> where <paramref name="sinceMs"/> is not zero.</summary>
    public BucketSnapshot(int number, Bucket? bucket, long sinceMs)
    {
        (_bucket, _sinceMs) = (number, sinceMs);
        Add(bucket?.Unsealed ?? []);
        var packs = (bucket?.Sealed?.All ?? []).Where(address => sinceMs == 0 || LateCells.MayBeIn(address.File, sinceMs));
        _packs = new(packs.OrderBy(static address => (address.File.Number, address.Ordinal)));
        UnreadWorkflows = bucket?.Sealed?.Sums.Workflows ?? 0;
    }

    /// <summary>True where the next page needs <see cref="NextRead"/> first.</summary>
    public bool MustRead => _lists.Count == 0 && _packs.Count > 0;

    /// <summary>True until it has given out all cells that were in memory.</summary>
    public bool SharesPayloads => !_isAtPacks && _lists.Count > 0;

    /// <summary>The memory of the packs that it has read and not given out yet.</summary>
    public long HeldBytes { get; private set; }

    public ReadPacks NextRead(int bytes) => new([.. _packs.Take(PacksAtOnce)], bytes);

    /// <summary>The sealed workflows that were not read so far. After the last page of all cells, those that it has left out.</summary>
    public int UnreadWorkflows { get; private set; }

    /// <summary>The unreadable packs of the job are left out.</summary>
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
        // A submission without what has come of it is no ended workflow, wherever it was read.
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
