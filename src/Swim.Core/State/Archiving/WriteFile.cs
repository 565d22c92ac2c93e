using System.Buffers;
using MessagePack;
using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Clocks;
using Swim.Core.Primitives;
using Swim.Core.Sealing.Rows;
using Swim.Core.Storage;

namespace Swim.Core.Sealing;

/// <summary>
/// A background job that compresses and writes a history file, which holds archived workflows. If the job succeeds, the file is durable. If
/// it fails, the partial file is deleted.
/// </summary>
internal sealed record WriteFile(int File, FileContent Content) : HistoryJob<HistoryTable>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override HistoryTable Work(HistoryDisk disk)
    {
        var packs = Content.Blocks.ConvertAll(new BlockWriter(File).Measure);
        var blocks = new List<byte[]>();
        var sections = Enum.GetValues<SectionKind>().Select(kind => AddSection(blocks, Content.Rows.FindAll(row => row.Section == kind)))
            .ToList();
        var sizes = packs.Select(static block => block.StoredBytes).Concat(blocks.Select(static block => block.LongLength));
        var end = 0L;
        var table = new HistoryTable(Content.Packs, sizes.Select(size => end += size).ToArray(), [.. Content.FirstPacks], Content.Buckets, sections);
        try
        {
            return HistoryFormat.Write(disk.Disk, File, table, packs, blocks);
        }
        catch (DiskException failure) when (failure is not DiskSyncException)
        {
            if (disk.Disk.List().Contains(HistoryFile.NameOf(File))) disk.Disk.Delete(HistoryFile.NameOf(File));
            throw;
        }
    }

    // Appends a section's blocks: the list of kinds, the label filter, and the rows.
    private RowSection AddSection(List<byte[]> blocks, List<HistoryRow> rows)
    {
        if (rows.Count == 0) return new RowSection(0, [], default, 0, long.MaxValue, long.MaxValue);
        rows.Sort(static (one, other) => one.Place.CompareTo(other.Place));
        var first = Content.Blocks.Count + blocks.Count;
        var kinds = rows.Select(static row => row.Kind).Distinct().ToList();
        var labels = rows.Where(static row => !row.Details.IsEmpty).SelectMany(static row => row.ReadDetails().Facts?.Labels ?? []);
        blocks.Add(HistoryFormat.Compress(CellPayloads.Write((ref writer) => writer.WriteList(kinds, RowCodec.WriteKind)), File));
        blocks.Add(HistoryFormat.Compress(LabelFilter.Of(labels), File));
        var newest = AddRows(blocks, rows, kinds.Index().ToDictionary(static one => one.Item, static one => one.Index));
        // A child is deleted after its parent, regardless of its own times.
        var byRetention = rows.Where(static row => !row.Kind.IsChild).ToLookup(static row => row.RetentionMs != HistoryRow.NoRetention);
        return new RowSection(
            first, newest, rows[^1].Place.Created, rows.Max(static row => row.FinishedMs),
            byRetention[false].Select(static row => row.LastWriteMs).DefaultIfEmpty(long.MaxValue).Min(),
            byRetention[true].Select(static row => row.LastWriteMs + row.RetentionMs).DefaultIfEmpty(long.MaxValue).Min());
    }

    // Appends the blocks of rows, and returns the newest submission time in each block.
    private List<HlcTimestamp> AddRows(List<byte[]> blocks, List<HistoryRow> rows, Dictionary<RunKind, int> kinds)
    {
        var (newest, buffer) = (new List<HlcTimestamp>(), new ArrayBufferWriter<byte>());
        for (var at = 0; at < rows.Count; at++)
        {
            if (buffer.WrittenCount == 0) newest.Add(rows[at].Place.Created);
            var writer = new MessagePackWriter(buffer);
            RowCodec.Write(ref writer, rows[at], kinds[rows[at].Kind]);
            writer.Flush();
            if (buffer.WrittenCount < HistoryFormat.BlockBytes && at < rows.Count - 1) continue;
            blocks.Add(HistoryFormat.Compress(buffer.WrittenSpan, File));
            buffer.ResetWrittenCount();
        }

        return newest;
    }
}
