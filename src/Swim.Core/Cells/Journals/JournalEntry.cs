using MessagePack;

namespace Swim.Core.Cells.Journals;

/// <summary>A link in the chain of a journal. Its cell also has a <see cref="StoredDecision"/>, unless it only opens a term.</summary>
/// <param name="Id">It is that of its decision.</param>
/// <param name="Rank">Numbers begin with 1.</param>
/// <param name="Previous">The ID of the entry before it, or 0.</param>
/// <param name="Bytes">The size of its decision, or 0.</param>
internal sealed record JournalEntry(ulong Id, EntryRank Rank, ulong Previous, int Bytes)
{
    private const int Fields = 4;

    public int Number => Rank.Number;

    public Subkey Key => new((ulong)Number, Id);

    public Subkey PreviousKey => new((ulong)Number - 1, Previous);

    public static (JournalEntry Entry, Blob Body) Of(Cell cell) => CellPayloads.Read(cell, (ref from) => Read(cell.Key.Subkey, ref from));

    public static (JournalEntry Entry, Blob Body) Read(Subkey key, ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= Fields && key is { A: > 0 and < int.MaxValue, C: 0 });
        var rank = new EntryRank(Term.Read(ref reader), (int)key.A);
        var previous = reader.ReadUInt64();
        var body = Blob.Read(ref reader);
        return (new JournalEntry(key.B, rank, previous, body.Length), body);
    }

    public byte[] Encode(Blob body) => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Fields);
        Rank.Term.Write(ref writer);
        writer.Write(Previous);
        body.Write(ref writer);
    });
}
