using System.Buffers;
using MessagePack;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;

namespace Swim.Core.Sealing;

/// <summary>The packs and rows of a file that is to be written. The core fills it, and then leaves it to <see cref="WriteFile"/>.</summary>
internal sealed class FileContent
{
    private readonly ArrayBufferWriter<byte> _frame = new();

    /// <summary>Each is packs one after the other, not compressed yet.</summary>
    public List<ArrayBufferWriter<byte>> Blocks { get; } = [];

    public List<int> FirstPacks { get; } = [];

    public List<HistoryRow> Rows { get; } = [];

    public BucketSet Buckets { get; } = new();

    public int Packs { get; private set; }

    /// <summary>Adds the next pack. Gives its outline and its size.</summary>
    public (PackOutline Outline, int Bytes) Add(Family family)
    {
        var (cells, rows) = (new List<Cell>(), new List<HistoryRow>(1));
        foreach (var workflow in family.Workflows)
        {
            var first = cells.Count;
            cells.AddRange(workflow.All);
            rows.Add(HistoryRow.Of(workflow, Packs, cells.Skip(first).Max(static cell => cell.Timestamp.PhysicalMs)));
        }

        rows.AddRange(family.Tombstones.Select(tombstone => HistoryRow.Of(tombstone, Packs)));
        cells.AddRange(family.Tombstones);
        if (family.Tombstones.Count > 0) cells.Sort(static (one, other) => one.Key.CompareTo(other.Key));
        return Add(cells, rows);
    }

    /// <summary>The same for cells that ascend by key, and their rows.</summary>
    public (PackOutline Outline, int Bytes) Add(List<Cell> cells, IReadOnlyList<HistoryRow> rows)
    {
        Rows.AddRange(rows);
        AddFrame(DeltaFrame.Repair(rows[0].Bucket, cells, null));
        return (PackOutline.Of(cells), _frame.WrittenCount);
    }

    private void AddFrame(DeltaFrame frame)
    {
        const int UsualRest = 2 << 10;
        _frame.ResetWrittenCount();
        var writer = new MessagePackWriter(_frame);
        DeltaFrameCodec.Write(ref writer, frame);
        writer.Flush();
        if (Blocks.Count == 0 || Blocks[^1].WrittenCount >= HistoryFormat.BlockBytes)
        {
            Blocks.Add(new ArrayBufferWriter<byte>(HistoryFormat.BlockBytes + UsualRest));
            FirstPacks.Add(Packs);
        }

        writer = new MessagePackWriter(Blocks[^1]);
        writer.Write(_frame.WrittenSpan);
        writer.Flush();
        Buckets.Add(frame.Bucket);
        Packs++;
    }
}
