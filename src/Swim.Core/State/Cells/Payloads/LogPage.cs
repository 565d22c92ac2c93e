using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell that holds one page of an attempt's log. The pages form a ring buffer: the newest page is rewritten as it grows,
/// and each new page overwrites the oldest.
/// </summary>
/// <param name="First">The number of the page's first entry within the attempt.</param>
/// <param name="Source">Identifies the sender of the entries. It stays the same for as long as the attempt stays on one node.</param>
/// <param name="SourceNext">That sender's number for its next entry, so that entries that are sent again aren't stored twice.</param>
/// <param name="Entries">The entries, in order and without gaps.</param>
internal sealed record LogPage(long First, ulong Source, long SourceNext, List<LogEntry> Entries)
{
    /// <summary>The size at which a page accepts no more entries.</summary>
    public const int FullBytes = 4 * 1024;

    /// <summary>The number of pages of one attempt: the full pages and the newest page.</summary>
    public const int RingSize = (LogEntry.OfAttemptBytes / FullBytes) + 1;

    /// <summary>The number of the entry that follows this page.</summary>
    public long Next => First + Entries.Count;

    public static CellKey KeyOf(AttemptId attempt, int ringIndex) => new(
        attempt.Workflow, CellKind.LogPage,
        new Subkey((ulong)attempt.Task, (ulong)attempt.Generation << 32 | (uint)attempt.Attempt, (ulong)ringIndex));

    /// <summary>Returns the cells of an attempt's pages, in the order of their positions in the ring buffer.</summary>
    public static IEnumerable<Cell> CellsOf(WorkflowCells cells, AttemptId attempt) =>
        Enumerable.Range(0, RingSize).Select(ringIndex => cells.Find(CellKind.LogPage, KeyOf(attempt, ringIndex).Subkey)).OfType<Cell>();

    /// <summary>Decodes a validated cell.</summary>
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
