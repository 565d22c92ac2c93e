namespace Swim.Core.State;

/// <summary>The archive entries of one block of a history file, before they are compressed.</summary>
/// <param name="Entries">The entries, unless <paramref name="Content"/> holds them.</param>
/// <param name="Content">The whole block before compression, or null if it is encoded while it is written.</param>
internal sealed record PendingBlock(IReadOnlyList<CompactCells> Entries, byte[]? Content)
{
    /// <summary>Creates a block. If the entries are already serialized and fit into one piece, they are joined into one array.</summary>
    public static PendingBlock Of(List<CompactCells> entries)
    {
        if (entries.Exists(static entry => entry.Frame is null)) return new PendingBlock(entries, null);
        var length = entries.Sum(static entry => EntryBlock.BinaryHeaderOf(entry.Frame!.Length).Length + entry.Frame.Length);
        if (length >= HistoryFormat.PieceBytes) return new PendingBlock(entries, null);
        var (content, offset) = (new byte[length], 0);
        foreach (var entry in entries)
        {
            Append(EntryBlock.BinaryHeaderOf(entry.Frame!.Length));
            Append(entry.Frame);
        }

        return new PendingBlock([], content);

        void Append(byte[] bytes)
        {
            bytes.CopyTo(content, offset);
            offset += bytes.Length;
        }
    }
}
