using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// Says that a pack has something at a place, in 8 bytes: the 24 bits of the place that follow those of the bucket, the number of the
/// file, and the pack's ordinal. So entries sort as the workflows do.
/// </summary>
internal readonly record struct IndexEntry(ulong Value) : IComparable<IndexEntry>
{
    public const int Bytes = sizeof(ulong);

    /// <summary>File numbers and ordinals are below this.</summary>
    public const int NumbersMax = 1 << NumberBits;

    /// <summary>Greater than every prefix.</summary>
    public const int PrefixEnd = 1 << PrefixBits;

    private const int PrefixBits = 24;
    private const int NumberBits = 20;

    public IndexEntry(int prefix, int file, int ordinal)
        : this(((ulong)prefix << (2 * NumberBits)) | ((ulong)file << NumberBits) | (uint)ordinal)
    {
    }

    public int Prefix => (int)(Value >> (2 * NumberBits));

    public int File => (int)(Value >> NumberBits) & (NumbersMax - 1);

    public int Ordinal => (int)Value & (NumbersMax - 1);

    public static int PrefixOf(ulong place) => (int)(place >> (64 - Buckets.Bits - PrefixBits)) & (PrefixEnd - 1);

    public int CompareTo(IndexEntry other) => Value.CompareTo(other.Value);
}
