using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell that records that a quorum has confirmed an entry of a workflow method's journal, which is the log from which the
/// method's code is replayed. That entry and all entries before it are then committed, so they are safe to carry out. <c>Rank</c> is the
/// entry's Paxos term and position, and <c>Id</c> is its ID.
/// </summary>
internal readonly record struct CommittedEntry(EntryRank Rank, ulong Id)
{
    private const int Fields = 4;

    public Subkey EntryKey => new((ulong)Rank.Number, Id);

    public static CommittedEntry Of(Cell cell) => CellPayloads.Read(cell, Read);

    public static CommittedEntry Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= Fields);
        return new CommittedEntry(EntryRank.Read(ref reader), reader.ReadUInt64());
    }

    public static byte[] Encode(JournalEntry entry) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Fields);
        entry.Rank.Write(ref writer);
        writer.Write(entry.Id);
    });
}
