using MessagePack;
using Swim.Core.Api;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Sealing.Rows;

/// <summary>One section of a history file, within a job. Reading throws <see cref="UnreadableHistoryException"/>.</summary>
internal sealed class RowReader(HistoryDisk disk, FileSnapshot snapshot, SectionKind kind)
{
    public HistoryFile File => snapshot.File;

    public RowSection Section { get; } = snapshot.File.Table!.Sections[(int)kind];

    public bool IsEmpty => Section.Newest.Count == 0;

    /// <summary>How many rows were read so far, dead ones too.</summary>
    public int RowsRead { get; private set; }

    /// <summary>Those of its rows, dead ones too.</summary>
    public IReadOnlyList<RunKind> Kinds => field ??= ReadKinds();

    /// <summary>False where no row has all of these.</summary>
    public bool MayHaveLabels(IReadOnlyList<string> labels)
    {
        if (labels.Count == 0) return true;
        var filter = disk.ReadBlock(File, Section.FirstBlock + 1);
        return labels.All(label => LabelFilter.MayHave(filter, label));
    }

    /// <summary>The rows of living packs in some buckets, newest first.</summary>
    public IEnumerable<HistoryRow> Rows(BucketSet buckets) => Rows(buckets, new HlcTimestamp(ulong.MaxValue));

    /// <summary>The same without the blocks that have only newer ones.</summary>
    public IEnumerable<HistoryRow> Rows(BucketSet buckets, HlcTimestamp newest)
    {
        var (rows, first) = (new List<HistoryRow>(), 0);
        while (first + 1 < Section.Newest.Count && Section.Newest[first + 1] > newest) first++;
        for (var block = first; block < Section.Newest.Count; block++)
        {
            rows.Clear();
            RowCodec.ReadBlock(disk.ReadBlock(File, Section.FirstBlock + 2 + block), Kinds, rows);
            RowsRead += rows.Count;
            foreach (var row in rows)
            {
                if (snapshot.Alive[row.Pack] && buckets.Contains(row.Bucket)) yield return row;
            }
        }
    }

    private List<RunKind> ReadKinds()
    {
        var reader = new MessagePackReader(disk.ReadBlock(File, Section.FirstBlock));
        return reader.ReadList(RowCodec.ReadKind);
    }
}
