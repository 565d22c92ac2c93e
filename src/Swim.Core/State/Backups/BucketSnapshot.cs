using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// A point-in-time snapshot of a bucket for a backup. It is returned in pages: first the cells that were in memory, and then the archive
/// entries (archived workflow trees). Cells and history files are immutable, so the snapshot only needs to keep references to them.
/// </summary>
internal sealed class BucketSnapshot
{
    // Limits the entries in one job, so that other reads aren't delayed.
    private const int EntriesPerRead = 1_024;

    private readonly int _bucket;
    private readonly long _sinceMs;

    // The cells that are ready to be returned.
    private readonly Queue<CompactCells> _pendingCells = [];
    private readonly Queue<ArchiveAddress> _pendingEntries;

    /// <summary>True once the cells that were in memory have been returned, and the pending cells come from archive entries.</summary>
    private bool _isInArchive;

    /// <summary>The index of the next cell in the first list of <c>_pendingCells</c>.</summary>
    private int _nextCell;

    // The number of cells already read from an entry that is being read in slices, or 0.
    private int _slicedCells;

    /// <summary>
    /// Takes a snapshot of all cells. In a backup's second pass, <paramref name="sinceMs"/> isn't zero, and the snapshot has only the
    /// recent submissions and signals that <see cref="SecondPassFilter"/> selects.
    /// </summary>
    public BucketSnapshot(int number, Bucket? bucket, long sinceMs)
    {
        (_bucket, _sinceMs) = (number, sinceMs);
        Add(bucket?.UnarchivedCells ?? []);
        var entries = (bucket?.Archive?.All ?? []).Where(address => sinceMs == 0 || SecondPassFilter.MayBeIn(address.File, sinceMs));
        _pendingEntries = new(entries.OrderBy(static address => (address.File.Number, address.Ordinal)));
        UnreadWorkflows = bucket?.Archive?.Totals.Workflows ?? 0;
    }

    /// <summary>True if archive entries must be read with <see cref="CreateReadJob"/> before the next page.</summary>
    public bool MustRead => _pendingCells.Count == 0 && _pendingEntries.Count > 0;

    /// <summary>True until all cells that were in memory have been returned. Until then, the snapshot keeps their payloads alive.</summary>
    public bool SharesPayloads => !_isInArchive && _pendingCells.Count > 0;

    /// <summary>The memory of the archive entries that have been read but not yet returned.</summary>
    public long MemoryBytes { get; private set; }

    public ReadArchiveEntries CreateReadJob(int bytes) => new([.. _pendingEntries.Take(EntriesPerRead)], bytes);

    /// <summary>
    /// The number of archived workflows that haven't been read yet. After the last page of a full snapshot, it is the number that were left
    /// out.
    /// </summary>
    public int UnreadWorkflows { get; private set; }

    /// <summary>Queues the cells that a read job has returned. The job's unreadable entries are left out.</summary>
    public void OnRead(ArchiveReadResult read)
    {
        read.Unreadable.ForEach(_ => _pendingEntries.Dequeue());

        // `Packs` are the entries that were read.
        UnreadWorkflows -= read.Entries.Sum(static entry => entry.Outline.Totals.Workflows);
        _isInArchive = true;
        MemoryBytes = read.HeldBytes;
        foreach (var entry in read.Entries)
        {
            _pendingEntries.Dequeue();
            Add(entry.Cells);
        }
    }

    public bool IsSlicing => _slicedCells > 0;

    public ReadEntrySliceJob CreateSliceJob(long bytes) => new(_pendingEntries.Peek(), _slicedCells, bytes, _sinceMs);

    /// <summary>Queues the next slice of an entry that is too large to read at once. An empty slice ends the entry.</summary>
    public void OnSlice(List<Cell> cells)
    {
        _isInArchive = true;
        _slicedCells = cells.Count == 0 ? 0 : _slicedCells + cells.Count;
        MemoryBytes = cells.Sum(static cell => (long)MemoryAccount.SizeOf(cell));
        UnreadWorkflows -= cells.Count(static cell => cell.Key.Kind == CellKind.Definition);
        if (IsSlicing) _pendingCells.Enqueue(CompactCells.Of(_bucket, cells));
        else _pendingEntries.Dequeue();
    }

    public BackupPage NextPage(PageCursor cursor)
    {
        var cells = new List<Cell>();
        for (var bytes = 0; bytes < DeltaFrame.CellsBytesMax && _pendingCells.Count > 0; bytes += DeltaFrame.BytesOf(cells[^1]))
            cells.Add(TakeCell());
        if (_pendingCells.Count == 0) MemoryBytes = 0;
        // The second pass copies submissions without their results, so its cells never count as archived, wherever they were read from.
        var isArchived = _isInArchive && _sinceMs == 0;
        return new BackupPage(
            cursor, DeltaFrame.Repair(_bucket, cells, null), isArchived, IsLast: _pendingCells.Count == 0 && _pendingEntries.Count == 0);
    }

    private void Add(IEnumerable<Cell> cells)
    {
        var selected = _sinceMs == 0 ? cells : SecondPassFilter.Filter(cells, _sinceMs);
        if ((selected as CompactCells ?? CompactCells.Of(_bucket, selected)) is { Count: > 0 } list) _pendingCells.Enqueue(list);
    }

    private Cell TakeCell()
    {
        var list = _pendingCells.Peek();
        var cell = list[_nextCell];
        _nextCell = (_nextCell + 1) % list.Count;
        if (_nextCell == 0) _pendingCells.Dequeue();
        return cell;
    }
}
