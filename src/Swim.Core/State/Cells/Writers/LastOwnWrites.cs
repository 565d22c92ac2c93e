using MessagePack;

namespace Swim.Core.Cells;

/// <summary>
/// Remembers the sequence number of this node's last write to each bucket whose causal context it has dropped or lost. The context normally
/// supplies the next number, and a number must never be used twice.
/// </summary>
internal sealed class LastOwnWrites
{
    private readonly SortedDictionary<(ulong Writer, int Bucket), ulong> _seqs = [];

    /// <summary>True if no bucket has an entry.</summary>
    public bool IsEmpty => _seqs.Count == 0;

    /// <summary>Returns the last sequence number, or 0 if there is none.</summary>
    public ulong Of(ulong writer, int bucket) => _seqs.GetValueOrDefault((writer, bucket));

    /// <summary>Records a sequence number, unless a higher one is already recorded. A value of 0 is ignored.</summary>
    public void Keep(ulong writer, int bucket, ulong seq)
    {
        if (seq > Of(writer, bucket)) _seqs[(writer, bucket)] = seq;
    }

    /// <summary>Removes all entries, because the node is switching to a new writer ID.</summary>
    public void Clear() => _seqs.Clear();

    /// <summary>Writes the entries of one writer ID as <c>[bucket, seq, …]</c>.</summary>
    public void Write(ref MessagePackWriter writer, ulong of)
    {
        var own = _seqs.Where(entry => entry.Key.Writer == of).ToList();
        writer.WriteArrayHeader(own.Count * 2);
        foreach (var (key, seq) in own)
        {
            writer.Write(key.Bucket);
            writer.Write(seq);
        }
    }
}
