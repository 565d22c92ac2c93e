using MessagePack;
using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Journals;

/// <summary>
/// The body of a journal entry that records a decision: the inputs that a workflow method's code received when it resumed, and the commands
/// that it issued before it waited again. It also holds the canonical definitions of the child workflows that those commands start.
/// </summary>
internal sealed record StoredDecision(Decision Decision, IReadOnlyList<byte[]> Documents)
{
    private const int Fields = 2;

    /// <summary>
    /// Reads an entry's decision. A malformed body, which no planner can have written, counts as a decision that does nothing.
    /// </summary>
    public static StoredDecision Of(WorkflowCells root, JournalEntry entry)
    {
        try
        {
            var reader = new MessagePackReader(root.BytesOf(JournalEntry.Of(root.Find(CellKind.JournalEntry, entry.Key)!).Body) ?? default);
            return reader.ReadFields(
                Fields,
                static (ref from) => new StoredDecision(Decision.Read(ref from), from.ReadList(static (ref item) => item.ReadBinary())));
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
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
