using MessagePack;

namespace Swim.Core.State;

/// <summary>
/// Remembers the sequence number of this node's last write to each bucket whose causal context (the set of writes seen) it has dropped or
/// lost. The context normally supplies the next number, and a number must never be used twice.
/// </summary>
internal sealed class LastLocalWriteTable
{
    private readonly SortedDictionary<(ulong Writer, int Bucket), ulong> _lastSeqs = [];

    /// <summary>True if no bucket has an entry.</summary>
    public bool IsEmpty => _lastSeqs.Count == 0;

    /// <summary>Returns the last sequence number, or 0 if there is none.</summary>
    public ulong Of(ulong writer, int bucket) => _lastSeqs.GetValueOrDefault((writer, bucket));

    /// <summary>Records a sequence number, unless a higher one is already recorded. A value of 0 is ignored.</summary>
    public void Record(ulong writer, int bucket, ulong seq)
    {
        if (seq > Of(writer, bucket)) _lastSeqs[(writer, bucket)] = seq;
    }

    /// <summary>Removes all entries, because the node is switching to a new writer ID.</summary>
    public void Clear() => _lastSeqs.Clear();

    /// <summary>Writes the entries of one writer ID as <c>[bucket, seq, …]</c>.</summary>
    public void Write(ref MessagePackWriter writer, ulong writerId)
    {
        var entries = _lastSeqs.Where(entry => entry.Key.Writer == writerId).ToList();
        writer.WriteArrayHeader(entries.Count * 2);
        foreach (var (key, seq) in entries)
        {
            writer.Write(key.Bucket);
            writer.Write(seq);
        }
    }
}
