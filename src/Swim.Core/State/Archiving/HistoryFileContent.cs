using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Accumulates the archive entries (finished workflow trees) and summary rows of a history file that is about to be written. The core fills
/// it, and then hands it to a <see cref="WriteFileJob"/> on another thread.
/// </summary>
internal sealed class HistoryFileContent
{
    private const int SmallWorkflowBytes = 16 * 1_024;

    private long _blockBytes;

    /// <summary>The entries of each block.</summary>
    public List<List<CompactCells>> Blocks { get; } = [];

    /// <summary>The ordinal of the first entry in each block.</summary>
    public List<int> FirstOrdinals { get; } = [];

    public List<HistoryRow> Rows { get; } = [];

    public BucketSet Buckets { get; } = new();

    public int EntryCount { get; private set; }

    /// <summary>Adds a group of workflows as the next entry. Returns the entry's outline and approximate size.</summary>
    public (ArchiveOutline Outline, long Bytes) Add(ArchiveGroup archiveGroup)
    {
        // Most groups are one small workflow, whose cells this path decodes only once.
        if (archiveGroup is { Workflows: [{ MemoryBytes: < SmallWorkflowBytes } only], Tombstones: [] })
        {
            var cells = only.All.ToList();
            return Add(cells, [HistoryRow.Of(only, EntryCount, cells.Max(static cell => cell.Timestamp.PhysicalMs))]);
        }

        var rows = new List<HistoryRow>(1);
        foreach (var workflow in archiveGroup.Workflows)
            rows.Add(HistoryRow.Of(workflow, EntryCount, workflow.All.Max(static cell => cell.Timestamp.PhysicalMs)));
        rows.AddRange(archiveGroup.Tombstones.Select(tombstone => HistoryRow.Of(tombstone, EntryCount)));
        return Add(archiveGroup.Cells, rows);
    }

    /// <summary>Adds an entry from its cells, which must be sorted by key, and its rows.</summary>
    public (ArchiveOutline Outline, long Bytes) Add(IEnumerable<Cell> cells, IReadOnlyList<HistoryRow> rows)
    {
        var entry = new CompactCells(rows[0].Bucket);
        foreach (var cell in cells) entry.Add(cell);
        var outline = ArchiveOutline.Of(entry);
        entry.Close();
        // A large entry gets its own block, because reading its neighbors would otherwise take as long as reading it.
        if (Blocks.Count == 0 || _blockBytes >= HistoryFormat.BlockBytes || _blockBytes + entry.Bytes > HistoryFormat.PieceBytes)
        {
            Blocks.Add([]);
            FirstOrdinals.Add(EntryCount);
            _blockBytes = 0;
        }

        Blocks[^1].Add(entry);
        _blockBytes += entry.Bytes;
        Rows.AddRange(rows);
        Buckets.Add(entry.Bucket);
        EntryCount++;
        return (outline, entry.Bytes);
    }
}
