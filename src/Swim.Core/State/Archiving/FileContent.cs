using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>
/// Accumulates the archive entries (finished workflow trees) and summary rows of a history file that is about to be written. The core fills
/// it, and then hands it to a <see cref="WriteFile"/> on another thread.
/// </summary>
internal sealed class FileContent
{
    private const int SmallBytes = 16 * 1_024;

    private long _blockBytes;

    /// <summary>The entries of each block.</summary>
    public List<List<CompactCells>> Blocks { get; } = [];

    /// <summary>The ordinal of the first entry in each block.</summary>
    public List<int> FirstPacks { get; } = [];

    public List<HistoryRow> Rows { get; } = [];

    public BucketSet Buckets { get; } = new();

    public int Packs { get; private set; }

    /// <summary>Adds a group of workflows as the next entry. Returns the entry's outline and approximate size.</summary>
    public (PackOutline Outline, long Bytes) Add(Family family)
    {
        // Most groups are one small workflow, whose cells this path decodes only once.
        if (family is { Workflows: [{ HeldBytes: < SmallBytes } only], Tombstones: [] })
        {
            var cells = only.All.ToList();
            return Add(cells, [HistoryRow.Of(only, Packs, cells.Max(static cell => cell.Timestamp.PhysicalMs))]);
        }

        var rows = new List<HistoryRow>(1);
        foreach (var workflow in family.Workflows)
            rows.Add(HistoryRow.Of(workflow, Packs, workflow.All.Max(static cell => cell.Timestamp.PhysicalMs)));
        rows.AddRange(family.Tombstones.Select(tombstone => HistoryRow.Of(tombstone, Packs)));
        return Add(family.Cells, rows);
    }

    /// <summary>Adds an entry from its cells, which must be sorted by key, and its rows.</summary>
    public (PackOutline Outline, long Bytes) Add(IEnumerable<Cell> cells, IReadOnlyList<HistoryRow> rows)
    {
        var pack = new CompactCells(rows[0].Bucket);
        foreach (var cell in cells) pack.Add(cell);
        var outline = PackOutline.Of(pack);
        pack.Close();
        // A large entry gets its own block, because reading its neighbors would otherwise take as long as reading it.
        if (Blocks.Count == 0 || _blockBytes >= HistoryFormat.BlockBytes || _blockBytes + pack.Bytes > HistoryFormat.PieceBytes)
        {
            Blocks.Add([]);
            FirstPacks.Add(Packs);
            _blockBytes = 0;
        }

        Blocks[^1].Add(pack);
        _blockBytes += pack.Bytes;
        Rows.AddRange(rows);
        Buckets.Add(pack.Bucket);
        Packs++;
        return (outline, pack.Bytes);
    }
}
