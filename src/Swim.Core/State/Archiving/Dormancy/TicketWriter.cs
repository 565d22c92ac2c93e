using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>Collects the tickets of a history file that is about to be written, and encodes them.</summary>
internal sealed class TicketWriter
{
    private const int TicketsPerBlock = 512;

    private readonly OrderedDictionary<WaitKind, int> _kinds = [];
    private readonly List<WakeTicket> _tickets = [];

    public int Count => _tickets.Count;

    /// <summary>Adds a ticket, whose own index of a kind is ignored.</summary>
    public void Add(WakeTicket ticket, WaitKind kind)
    {
        _kinds.TryAdd(kind, _kinds.Count, out var index);
        _tickets.Add(ticket with { Kind = index });
    }

    /// <summary>Appends the compressed blocks. <paramref name="firstBlock"/> is the index that the first one gets in the file.</summary>
    public TicketSection WriteTo(List<byte[]> blocks, int firstBlock, int fileNumber, long lastWriteMs)
    {
        // Runs that are due together are then read in the order of the file, so that each block of entries is decompressed once.
        _tickets.Sort(static (left, right) => (left.WakeMs, left.Ordinal).CompareTo((right.WakeMs, right.Ordinal)));
        var kinds = CellPayloads.Write((ref writer) => writer.WriteList(_kinds.Keys.ToList(), WaitKind.Write));
        var tickets = _tickets.Chunk(TicketsPerBlock).Select(Encode).ToList();
        blocks.AddRange(tickets.Prepend(kinds).Select(block => HistoryFormat.Compress(block, fileNumber)));
        return new TicketSection(firstBlock, tickets.Count, _tickets[0].WakeMs, lastWriteMs);
    }

    private static byte[] Encode(WakeTicket[] block) => CellPayloads.Write(block, static (ref writer, tickets) =>
    {
        for (var at = 0; at < tickets.Length; at++) tickets[at].Write(ref writer, at == 0 ? default : tickets[at - 1]);
    });
}
