using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>The packs and rows of a file that is to be written. The core fills it, and then leaves it to <see cref="WriteFile"/>.</summary>
internal sealed class FileContent
{
    private const int SmallBytes = 16 * 1_024;

    private long _blockBytes;

    /// <summary>The packs of each block.</summary>
    public List<List<CompactCells>> Blocks { get; } = [];

    public List<int> FirstPacks { get; } = [];

    public List<HistoryRow> Rows { get; } = [];

    public BucketSet Buckets { get; } = new();

    public int Packs { get; private set; }

    /// <summary>Adds the next pack. Gives its outline and about its size.</summary>
    public (PackOutline Outline, long Bytes) Add(Family family)
    {
        // Most families are one small workflow, whose cells are then decoded only once.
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

    /// <summary>The same for cells that ascend by key, and their rows.</summary>
    public (PackOutline Outline, long Bytes) Add(IEnumerable<Cell> cells, IReadOnlyList<HistoryRow> rows)
    {
        var pack = new CompactCells(rows[0].Bucket);
        foreach (var cell in cells) pack.Add(cell);
        var outline = PackOutline.Of(pack);
        pack.Close();
        // A large pack has a block to itself, or its neighbours would take as long to read.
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
