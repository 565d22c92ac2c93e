using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The body of a journal entry that records a decision: the inputs that a workflow method's code received when it resumed, and the commands
/// that it issued before it waited again. It also holds the canonical definitions of the child workflows that those commands start.
/// </summary>
internal sealed record StoredDecision(Decision Decision, IReadOnlyList<byte[]> Documents)
{
    private const int Fields = 2;

    /// <summary>
    /// The first half of the IDs of the decision's messages, or 0 if it sends none. It is the timestamp of the run's submission, so it
    /// differs between the uses of a job key, but not between a run and its restored copy. It is stored because a merge can change that
    /// timestamp.
    /// </summary>
    public ulong MessagePrefix { get; init; }

    /// <summary>
    /// For a decision that sends messages, how far the run's time was ahead of the wall clock when it was made. It is stored because
    /// restamping changes the journal's value, and differently on each owner.
    /// </summary>
    public long AheadMs { get; init; }

    /// <summary>
    /// Reads an entry's decision. A malformed body, which no planner can have written, counts as a decision that does nothing.
    /// </summary>
    public static StoredDecision Of(WorkflowCells root, JournalEntry entry)
    {
        try
        {
            var reader = new MessagePackReader(root.BytesOf(JournalEntry.Of(root.Find(CellKind.JournalEntry, entry.Key)!).Body) ?? default);
            var fields = reader.ReadArrayHeader();
            CellPayloads.Expect(fields >= Fields);
            var stored = new StoredDecision(Decision.Read(ref reader), reader.ReadList(static (ref item) => item.ReadBinary()));
            if (fields > Fields) stored = stored with { MessagePrefix = reader.ReadUInt64() };
            return fields > Fields + 1 ? stored with { AheadMs = reader.ReadCount() } : stored;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return new StoredDecision(new Decision(entry.Id, 0, [], []), []);
        }
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        var fields = AheadMs != 0 ? Fields + 2 : MessagePrefix != 0 ? Fields + 1 : Fields;
        writer.WriteArrayHeader(fields);
        Decision.Write(ref writer, Decision);
        writer.WriteList(Documents, static (ref to, document) => to.Write(document));
        if (fields > Fields) writer.Write(MessagePrefix);
        if (fields > Fields + 1) writer.Write(AheadMs);
    });
}
