using MessagePack;
using Swim.Core.Api;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Reads the summary rows in one section of a history file, on behalf of a background job. Its members throw
/// <see cref="UnreadableHistoryException"/> if the file is damaged.
/// </summary>
internal sealed class RowReader(HistoryDisk disk, FileSnapshot snapshot, SectionKind kind)
{
    public HistoryFile File => snapshot.File;

    public RowSection Section { get; } = snapshot.File.Table!.Sections[(int)kind];

    public bool IsEmpty => Section.NewestByBlock.Count == 0;

    /// <summary>The number of rows read so far, including the rows of entries that are no longer live.</summary>
    public int RowsRead { get; private set; }

    /// <summary>
    /// The distinct kinds (namespace, name and state) of the section's rows, including the rows of entries that are no longer live.
    /// </summary>
    public IReadOnlyList<RunKind> Kinds => field ??= ReadKinds();

    /// <summary>
    /// Returns true if the rows have <see cref="RowDetails.Values"/>. One release writes a whole file, so the first row stands for all.
    /// </summary>
    public bool HasSearchableValues()
    {
        var rows = new List<HistoryRow>();
        RowCodec.ReadBlock(disk.ReadBlock(File, Section.FirstBlock + 2), Kinds, rows);
        return rows[0].ReadDetails().Values is not null;
    }

    /// <inheritdoc cref="TicketReader.Kinds"/>
    public IReadOnlyList<WaitKind> ReadWaitKinds() => new TicketReader(disk, snapshot).Kinds;

    /// <summary>Returns false if certainly no row has all of these labels.</summary>
    public bool MayHaveLabels(IReadOnlyList<string> labels)
    {
        if (labels.Count == 0) return true;
        var filter = disk.ReadBlock(File, Section.FirstBlock + 1);
        return labels.All(label => LabelFilter.MayContain(filter, label));
    }

    /// <summary>Returns the rows of the live archive entries in the given buckets, newest first.</summary>
    public IEnumerable<HistoryRow> ReadRows(BucketSet buckets) => ReadRows(buckets, new HlcTimestamp(ulong.MaxValue), null, null);

    /// <summary>
    /// Returns the same rows, but skips the blocks in which every row is newer than <paramref name="newest"/>, and those whose content
    /// <paramref name="mayMatch"/> rejects. It stops at the first block whose newest timestamp <paramref name="isTooOld"/>.
    /// </summary>
    public IEnumerable<HistoryRow> ReadRows(
        BucketSet buckets, HlcTimestamp newest, Predicate<HlcTimestamp>? isTooOld, Predicate<byte[]>? mayMatch)
    {
        var (rows, firstBlock) = (new List<HistoryRow>(), 0);
        while (firstBlock + 1 < Section.NewestByBlock.Count && Section.NewestByBlock[firstBlock + 1] > newest) firstBlock++;
        for (var block = firstBlock; block < Section.NewestByBlock.Count && isTooOld?.Invoke(Section.NewestByBlock[block]) != true; block++)
        {
            rows.Clear();

            // The section's first two blocks hold the kinds and the label filter.
            var content = disk.ReadBlock(File, Section.FirstBlock + 2 + block);
            if (mayMatch?.Invoke(content) == false) continue;
            RowCodec.ReadBlock(content, Kinds, rows);
            RowsRead += rows.Count;
            foreach (var row in rows)
            {
                if (snapshot.LiveEntries[row.EntryOrdinal] && buckets.Contains(row.Bucket)) yield return row;
            }
        }
    }

    private List<RunKind> ReadKinds()
    {
        var reader = new MessagePackReader(disk.ReadBlock(File, Section.FirstBlock));
        return reader.ReadList(RowCodec.ReadKind);
    }
}
