using MessagePack;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Journals;

/// <summary>A decision, with the canonical definitions of the children that its calls start.</summary>
internal sealed record StoredDecision(Decision Decision, IReadOnlyList<byte[]> Documents)
{
    private const int Fields = 2;

    /// <summary>Reads the decision of an entry. One that no planner can have written counts as a decision in which nothing happens.</summary>
    public static StoredDecision Of(WorkflowCells root, JournalEntry entry)
    {
        try
        {
            var reader = new MessagePackReader(root.BytesOf(JournalEntry.Of(root.Find(CellKind.JournalEntry, entry.Key)!).Body) ?? default);
            return reader.ReadFields(
                Fields, static (ref from) => new StoredDecision(Decision.Read(ref from), from.ReadList(static (ref one) => one.ReadBinary())));
        }
        catch (Exception fault) when (Malformed.Covers(fault))
        {
            return new StoredDecision(new Decision(entry.Id, 0, [], []), []);
        }
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(Fields);
        Decision.Write(ref writer, Decision);
        writer.WriteList(Documents, static (ref to, document) => to.Write(document));
    });
}
