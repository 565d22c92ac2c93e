using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// The value of a log cell. The pages of an attempt are a ring: the newest is written again as it grows, and the next takes the place of
/// the oldest.
/// </summary>
/// <param name="First">The number of its first entry within the attempt.</param>
/// <param name="Source">Which stay of the attempt on a node sent its entries.</param>
/// <param name="SourceNext">That stay's number for the entry after it: what is sent again is not stored again.</param>
/// <param name="Entries">In their order, without a gap.</param>
internal sealed record LogPage(long First, ulong Source, long SourceNext, List<LogEntry> Entries)
{
    /// <summary>With so many bytes a page takes no further entry.</summary>
    public const int FullBytes = 4 * 1024;

    /// <summary>Pages of one attempt: the full ones and the newest.</summary>
    public const int RingSize = (LogEntry.OfAttemptBytes / FullBytes) + 1;

    /// <summary>The number of the entry that follows it.</summary>
    public long Next => First + Entries.Count;

    public static CellKey KeyOf(AttemptId attempt, int place) => new(
        attempt.Workflow, CellKind.LogPage,
        new Subkey((ulong)attempt.Task, (ulong)attempt.Generation << 32 | (uint)attempt.Attempt, (ulong)place));

    /// <summary>The cells of an attempt's pages, by place.</summary>
    public static IEnumerable<Cell> CellsOf(WorkflowCells cells, AttemptId attempt) =>
        Enumerable.Range(0, RingSize).Select(place => cells.Find(CellKind.LogPage, KeyOf(attempt, place).Subkey)).OfType<Cell>();

    /// <summary>Reads a cell that was checked.</summary>
    public static LogPage Of(Cell cell)
    {
        var reader = new MessagePackReader(cell.Payload);
        return Read(ref reader);
    }

    public static LogPage Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 4);
        return new LogPage(reader.ReadInt64(), reader.ReadUInt64(), reader.ReadInt64(), reader.ReadList(LogEntry.Read));
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(4);
        writer.Write(First);
        writer.Write(Source);
        writer.Write(SourceNext);
        writer.WriteList(Entries, LogEntry.Write);
    });
}
