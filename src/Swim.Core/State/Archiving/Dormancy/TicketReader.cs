using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Reads the tickets in a history file of dormant runs, on behalf of a background job. Its members throw
/// <see cref="UnreadableHistoryException"/> if the file is damaged.
/// </summary>
internal sealed class TicketReader(HistoryDisk disk, FileSnapshot snapshot)
{
    private readonly TicketSection _section = snapshot.File.Table!.Tickets!;

    public HistoryFile File => snapshot.File;

    /// <summary>The number of tickets read so far, including those of entries that are no longer live.</summary>
    public int TicketsRead { get; private set; }

    /// <summary>The kinds to which the tickets refer, including those of entries that are no longer live.</summary>
    public IReadOnlyList<WaitKind> Kinds => field ??= ReadKinds();

    /// <summary>Returns the tickets of the live entries in the given buckets, earliest first, up to the given time.</summary>
    public IEnumerable<WakeTicket> Read(BucketSet buckets, long untilMs = IdleMark.Never)
    {
        var tickets = new List<WakeTicket>();
        for (var block = 1; block <= _section.BlockCount; block++)
        {
            ReadBlock(_section.FirstBlock + block, tickets);
            foreach (var ticket in tickets)
            {
                if (ticket.WakeMs > untilMs) yield break;
                if (snapshot.LiveEntries[ticket.Ordinal] && buckets.Contains(ticket.Bucket)) yield return ticket;
            }
        }
    }

    private void ReadBlock(int index, List<WakeTicket> tickets)
    {
        tickets.Clear();
        var reader = new MessagePackReader(disk.ReadBlock(File, index));
        for (var ticket = default(WakeTicket); !reader.End; tickets.Add(ticket)) ticket = WakeTicket.Read(ref reader, ticket);
        TicketsRead += tickets.Count;
    }

    private List<WaitKind> ReadKinds()
    {
        var reader = new MessagePackReader(disk.ReadBlock(File, _section.FirstBlock));
        return reader.ReadList(WaitKind.Read);
    }
}
