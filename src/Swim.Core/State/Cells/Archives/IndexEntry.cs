using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// One item of a bucket's archive index, which says where on disk a workflow may be archived. Its 8 bytes hold a prefix of the workflow's
/// ID (the 24 bits after the bucket's bits), the history file's number, and the ordinal of the archive entry in that file. The prefix comes
/// first, so index entries sort in the same order as workflow IDs.
/// </summary>
internal readonly record struct IndexEntry(ulong Value) : IComparable<IndexEntry>
{
    public const int Bytes = sizeof(ulong);

    /// <summary>The exclusive upper bound of file numbers and ordinals.</summary>
    public const int NumbersMax = 1 << NumberBits;

    /// <summary>The exclusive upper bound of prefixes.</summary>
    public const int PrefixEnd = 1 << PrefixBits;

    private const int PrefixBits = 24;
    private const int NumberBits = 20;

    public IndexEntry(int prefix, int fileNumber, int ordinal)
        : this(((ulong)prefix << (2 * NumberBits)) | ((ulong)fileNumber << NumberBits) | (uint)ordinal)
    {
    }

    public int Prefix => (int)(Value >> (2 * NumberBits));

    public int FileNumber => (int)(Value >> NumberBits) & (NumbersMax - 1);

    public int Ordinal => (int)Value & (NumbersMax - 1);

    /// <summary>Extracts the prefix from a placement hash, which is the first half of a workflow ID.</summary>
    public static int PrefixOf(ulong place) => (int)(place >> (64 - Buckets.Bits - PrefixBits)) & (PrefixEnd - 1);

    public int CompareTo(IndexEntry other) => Value.CompareTo(other.Value);
}
