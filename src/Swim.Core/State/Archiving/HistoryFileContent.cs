using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Accumulates the archive entries (finished workflow trees) and summary rows of a history file that is about to be written. The core fills
/// it, and then hands it to a <see cref="WriteFileJob"/> on another thread.
/// </summary>
/// <remarks>
/// The content outlives several garbage collections, whose cost grows with the number of objects. So small entries and rows share arrays.
/// </remarks>
/// <param name="expectedRows">The number of rows for which space is reserved.</param>
internal sealed class HistoryFileContent(int expectedRows = 0)
{
    private const int SmallWorkflowBytes = 16 * 1_024;
    private const int SharedArrayBytes = 8 * 1_024;

    private readonly List<PendingBlock> _blocks = [];
    private List<CompactCells> _openBlock = [];
    private long _blockBytes;

    // The unused rest of the array that holds the details of the latest rows.
    private Memory<byte> _detailsSpace;

    /// <summary>The blocks of entries. Reading them closes the last block.</summary>
    public List<PendingBlock> Blocks
    {
        get
        {
            CloseBlock();
            return _blocks;
        }
    }

    /// <summary>The ordinal of the first entry in each block.</summary>
    public List<int> FirstOrdinals { get; } = [];

    public List<HistoryRow> Rows { get; } = new(expectedRows);

    public BucketSet Buckets { get; } = new();

    /// <summary>The tickets, of which there is one for each entry if the entries are dormant runs, and none otherwise.</summary>
    public TicketWriter Tickets { get; } = new();

    public int EntryCount { get; private set; }

    /// <summary>Adds a group of workflows as the next entry, and returns the entry's approximate size.</summary>
    public long Add(ArchiveGroup archiveGroup)
    {
        if (archiveGroup.Mark is { } mark) return AddDormant(archiveGroup, mark);

        // Most groups are one small workflow, whose cells this path decodes only once.
        if (archiveGroup is { Workflows: [{ MemoryBytes: < SmallWorkflowBytes } only], Tombstones: [] })
        {
            var cells = only.All.ToList();
            AddRow(HistoryRow.Of(only, EntryCount, cells.Max(static cell => cell.Timestamp.PhysicalMs)));
            return AddEntry(only.Bucket, cells);
        }

        var rows = new List<HistoryRow>(1);
        foreach (var workflow in archiveGroup.Workflows)
            rows.Add(HistoryRow.Of(workflow, EntryCount, workflow.All.Max(static cell => cell.Timestamp.PhysicalMs)));
        rows.AddRange(archiveGroup.Tombstones.Select(tombstone => HistoryRow.Of(tombstone, EntryCount)));
        return Add(archiveGroup.Cells, rows);
    }

    /// <summary>Adds an entry from its cells, which must be sorted by key, and its rows.</summary>
    public long Add(IEnumerable<Cell> cells, IReadOnlyList<HistoryRow> rows)
    {
        foreach (var row in rows) AddRow(row);
        return AddEntry(rows[0].Bucket, cells);
    }

    // The rows describe the run as of the time of its mark, so that every owner writes the same ones.
    private long AddDormant(ArchiveGroup tree, IdleMark mark)
    {
        var root = tree.Workflows[0].Root!;
        var markedMs = root.Find(CellKind.Idle, default)!.Timestamp.PhysicalMs;
        foreach (var cells in tree.Workflows)
        {
            var activity = TreeActivity.Of(cells, markedMs);
            var waiting = DerivedRun.Of(cells).IsOpen ? WaitDetails.Of(cells, activity, mark, markedMs) : null;
            var row = HistoryRow.Of(cells, EntryCount, cells.All.Max(static cell => cell.Timestamp.PhysicalMs), waiting);
            AddRow(waiting is null ? row : row with { Dormant = new DormantActivity(activity.Due, mark.WakeMs, waiting.Kind.IsHeld) });
            if (cells != root) continue;
            var (createdMs, bytes) = (root.Created.PhysicalMs, (int)tree.MemoryBytes);
            Tickets.Add(new WakeTicket(mark.WakeMs, createdMs, root.Bucket, EntryCount, Kind: 0, mark.KeyHash, bytes), waiting!.Kind);
        }

        return AddEntry(root.Bucket, tree.Cells);
    }

    private void AddRow(HistoryRow row)
    {
        var length = row.Details.Length;
        if (length > SharedArrayBytes / 8)
        {
            Rows.Add(row);
            return;
        }

        if (length > _detailsSpace.Length) _detailsSpace = new byte[SharedArrayBytes];
        row.Details.CopyTo(_detailsSpace);
        Rows.Add(row with { Details = _detailsSpace[..length] });
        _detailsSpace = _detailsSpace[length..];
    }

    private long AddEntry(int bucket, IEnumerable<Cell> cells)
    {
        var entry = CompactCells.Of(bucket, cells);

        // A large entry gets its own block, because reading its neighbors would otherwise take as long as reading it.
        if (_blockBytes >= HistoryFormat.BlockBytes || _blockBytes + entry.Bytes > HistoryFormat.PieceBytes) CloseBlock();
        if (_openBlock.Count == 0) FirstOrdinals.Add(EntryCount);
        _openBlock.Add(entry);
        _blockBytes += entry.Bytes;
        Buckets.Add(bucket);
        EntryCount++;
        return entry.Bytes;
    }

    private void CloseBlock()
    {
        if (_openBlock.Count == 0) return;
        _blocks.Add(PendingBlock.Of(_openBlock));
        (_openBlock, _blockBytes) = ([], 0);
    }
}
