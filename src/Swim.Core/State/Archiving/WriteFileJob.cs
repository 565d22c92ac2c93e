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
        var order = Enumerable.Range(0, Content.Rows.Count).ToArray();
        Array.Sort(Content.Rows.Select(static row => row.ListPosition).ToArray(), order);
        var sections = Enum.GetValues<SectionKind>().Select(kind => AddSection(rowBlocks, entryBlocks.Count, RowsOf(kind, order))).ToList();
        var tickets = Content.Tickets.Count == 0 ? null : AddTickets(rowBlocks, entryBlocks.Count);
        var sizes = entryBlocks.Select(static block => block.StoredBytes).Concat(rowBlocks.Select(static block => block.LongLength));
        var end = 0L;
        var table = new HistoryTable(
            Content.EntryCount, sizes.Select(size => end += size).ToArray(), [.. Content.FirstOrdinals], Content.Buckets, sections)
        {
            Tickets = tickets,
        };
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

    private TicketSection AddTickets(List<byte[]> rowBlocks, int entryBlockCount)
    {
        Invariant.Holds(Content.Tickets.Count == Content.EntryCount, "a file does not mix dormant runs with finished workflows");
        var lastWriteMs = Content.Rows.Max(static row => row.LastWriteMs);
        return Content.Tickets.WriteTo(rowBlocks, entryBlockCount + rowBlocks.Count, FileNumber, lastWriteMs);
    }

    private IEnumerable<HistoryRow> RowsOf(SectionKind kind, int[] order) =>
        order.Select(index => Content.Rows[index]).Where(row => row.Section == kind);

    // Appends a section's blocks: the list of kinds (distinct combinations of namespace, name and state), the label filter, and the rows.
    // An empty section has no blocks.
    private RowSection AddSection(List<byte[]> rowBlocks, int entryBlockCount, IEnumerable<HistoryRow> rows)
    {
        var (blocks, newestByBlock, buffer) = (new List<byte[]>(), new List<HlcTimestamp>(), new ArrayBufferWriter<byte>());
        var (kinds, filterKeys) = (new OrderedDictionary<RunKind, int>(), new List<string>());
        var (oldest, lastFinishedMs, firstWriteMs, firstExpiryMs) = (default(HlcTimestamp), long.MinValue, long.MaxValue, long.MaxValue);
        foreach (var row in rows)
        {
            if (buffer.WrittenCount == 0) newestByBlock.Add(row.ListPosition.Created);
            kinds.TryAdd(row.Kind, kinds.Count, out var kindIndex);
            var writer = new MessagePackWriter(buffer);
            RowCodec.Write(ref writer, row, kindIndex);
            writer.Flush();
            if (buffer.WrittenCount >= HistoryFormat.BlockBytes) CloseBlock();
            filterKeys.AddRange(row.ReadFilterKeys());
            (oldest, lastFinishedMs) = (row.ListPosition.Created, Math.Max(lastFinishedMs, row.FinishedMs));

            // A child is deleted after its parent, regardless of its own times. Kept failures must not cause a search in every round.
            if (row.Kind.IsChild || row.RetentionMs == HistoryRow.KeptByDefault) continue;
            if (row.RetentionMs == HistoryRow.NoRetention) firstWriteMs = Math.Min(firstWriteMs, row.LastWriteMs);
            else firstExpiryMs = Math.Min(firstExpiryMs, row.LastWriteMs + row.RetentionMs);
        }

        if (kinds.Count == 0) return RowSection.Empty;
        if (buffer.WrittenCount > 0) CloseBlock();
        var firstBlock = entryBlockCount + rowBlocks.Count;
        var kindList = CellPayloads.Write((ref writer) => writer.WriteList(kinds.Keys.ToList(), RowCodec.WriteKind));
        rowBlocks.Add(HistoryFormat.Compress(kindList, FileNumber));
        rowBlocks.Add(HistoryFormat.Compress(LabelFilter.Build(filterKeys), FileNumber));
        rowBlocks.AddRange(blocks);
        return new RowSection(firstBlock, newestByBlock, oldest, lastFinishedMs, firstWriteMs, firstExpiryMs);

        void CloseBlock()
        {
            blocks.Add(HistoryFormat.Compress(buffer.WrittenSpan, FileNumber));
            buffer.ResetWrittenCount();
        }
    }
}
