using System.Buffers;
using MessagePack;
using Swim.Core.Api;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// A background job that compresses and writes a history file, which holds archived workflows. If the job succeeds, the file is durable. If
/// it fails, the partial file is deleted.
/// </summary>
internal sealed record WriteFileJob(int FileNumber, HistoryFileContent Content) : HistoryJob<HistoryTable>
{
    public override HistoryLane Lane => HistoryLane.Upkeep;

    protected override HistoryTable Execute(HistoryDisk disk)
    {
        var entryBlocks = Content.Blocks.ConvertAll(new BlockWriter(FileNumber).Measure);
        var rowBlocks = new List<byte[]>();
        var sections = Enum.GetValues<SectionKind>().Select(kind => AddSection(rowBlocks, Content.Rows.FindAll(row => row.Section == kind)))
            .ToList();
        var sizes = entryBlocks.Select(static block => block.StoredBytes).Concat(rowBlocks.Select(static block => block.LongLength));
        var end = 0L;
        var table = new HistoryTable(
            Content.EntryCount, sizes.Select(size => end += size).ToArray(), [.. Content.FirstOrdinals], Content.Buckets, sections);
        try
        {
            return HistoryFormat.Write(disk.Disk, FileNumber, table, entryBlocks, rowBlocks);
        }
        catch (DiskException failure) when (failure is not DiskSyncException)
        {
            if (disk.Disk.List().Contains(HistoryFile.NameOf(FileNumber))) disk.Disk.Delete(HistoryFile.NameOf(FileNumber));
            throw;
        }
    }

    private static IEnumerable<string> FilterKeysOf(RowDetails row)
    {
        IEnumerable<string> keys = row.Facts?.Labels ?? [];
        if (row.Errors.Count > 0) keys = keys.Append(LabelFilter.HasErrors);
        return row.Facts?.Rollback?.Failed > 0 ? keys.Append(LabelFilter.HasFailedUndos) : keys;
    }

    // Appends a section's blocks: the list of kinds (distinct combinations of namespace, name and state), the label filter, and the rows.
    // An empty section has no blocks, and expiry times that never come.
    private RowSection AddSection(List<byte[]> rowBlocks, List<HistoryRow> rows)
    {
        if (rows.Count == 0) return new RowSection(0, [], default, 0, long.MaxValue, long.MaxValue);
        rows.Sort(static (left, right) => left.ListPosition.CompareTo(right.ListPosition));
        var firstBlock = Content.Blocks.Count + rowBlocks.Count;
        var kinds = rows.Select(static row => row.Kind).Distinct().ToList();
        var labels = rows.Where(static row => !row.Details.IsEmpty).SelectMany(static row => FilterKeysOf(row.ReadDetails()));
        rowBlocks.Add(HistoryFormat.Compress(CellPayloads.Write((ref writer) => writer.WriteList(kinds, RowCodec.WriteKind)), FileNumber));
        rowBlocks.Add(HistoryFormat.Compress(LabelFilter.Build(labels), FileNumber));
        var newestByBlock = AddRows(rowBlocks, rows, kinds.Index().ToDictionary(static pair => pair.Item, static pair => pair.Index));
        // A child is deleted after its parent, regardless of its own times. Kept failures must not cause a search in every round.
        var byHasOwnRetention = rows.Where(static row => !row.Kind.IsChild && row.RetentionMs != HistoryRow.KeptByDefault)
            .ToLookup(static row => row.RetentionMs != HistoryRow.NoRetention);
        return new RowSection(
            firstBlock, newestByBlock, rows[^1].ListPosition.Created, rows.Max(static row => row.FinishedMs),
            byHasOwnRetention[false].Select(static row => row.LastWriteMs).DefaultIfEmpty(long.MaxValue).Min(),
            byHasOwnRetention[true].Select(static row => row.LastWriteMs + row.RetentionMs).DefaultIfEmpty(long.MaxValue).Min());
    }

    // Appends the blocks of rows, and returns the newest submission time in each block.
    private List<HlcTimestamp> AddRows(List<byte[]> rowBlocks, List<HistoryRow> rows, Dictionary<RunKind, int> kinds)
    {
        var (newestByBlock, buffer) = (new List<HlcTimestamp>(), new ArrayBufferWriter<byte>());
        for (var index = 0; index < rows.Count; index++)
        {
            if (buffer.WrittenCount == 0) newestByBlock.Add(rows[index].ListPosition.Created);
            var writer = new MessagePackWriter(buffer);
            RowCodec.Write(ref writer, rows[index], kinds[rows[index].Kind]);
            writer.Flush();
            if (buffer.WrittenCount < HistoryFormat.BlockBytes && index < rows.Count - 1) continue;
            rowBlocks.Add(HistoryFormat.Compress(buffer.WrittenSpan, FileNumber));
            buffer.ResetWrittenCount();
        }

        return newestByBlock;
    }
}
