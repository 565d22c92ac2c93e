using System.Buffers.Binary;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The buckets that a record in the write-ahead log affects. The list is written before the record, with its own checksum, so that recovery
/// knows which buckets may have lost data if the record is damaged. The default value is <see cref="Every"/>, because a record without a
/// list could affect any bucket.
/// </summary>
internal readonly struct TouchedBuckets
{
    /// <summary>
    /// The maximum number of buckets that are listed individually. A record that affects more counts as affecting all buckets.
    /// </summary>
    public const int NamedMax = 64;

    // This value is stored in place of the count, and means that any bucket may be affected.
    private const ushort EveryBucketMarker = ushort.MaxValue;

    private readonly int[]? _buckets;

    private TouchedBuckets(int[] buckets) => _buckets = buckets;

    /// <summary>The value for a record that may affect any bucket.</summary>
    public static TouchedBuckets Every => default;

    /// <summary>The value for a record that concerns only the node itself, and no bucket.</summary>
    public static TouchedBuckets None { get; } = new([]);

    /// <summary>Creates the value for the given buckets, each of which must fit in 16 bits. Sorts the list in place.</summary>
    public static TouchedBuckets Of(List<int> buckets)
    {
        buckets.SortDistinct();
        Invariant.Holds(buckets.Count == 0 || (buckets[0] >= 0 && buckets[^1] <= ushort.MaxValue), "a bucket fits 16 bits");
        return buckets.Count > NamedMax ? Every : new TouchedBuckets([.. buckets]);
    }

    /// <summary>The buckets in ascending order, or null for <see cref="Every"/>.</summary>
    public IReadOnlyList<int>? Named => _buckets;

    /// <summary>The size on disk, in bytes.</summary>
    internal int Size => 2 + (2 * (_buckets?.Length ?? 0));

    /// <summary>Writes the count and then each bucket, as little-endian 16-bit numbers.</summary>
    internal void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(destination, _buckets is null ? EveryBucketMarker : (ushort)_buckets.Length);
        for (var i = 0; i < (_buckets?.Length ?? 0); i++)
            BinaryPrimitives.WriteUInt16LittleEndian(destination[(2 + (2 * i))..], (ushort)_buckets![i]);
    }

    /// <summary>
    /// Returns the number of bytes that <see cref="Write"/> wrote, based on the first two. Returns null if they aren't a valid count.
    /// </summary>
    internal static int? SizeOf(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt16LittleEndian(bytes) switch
    {
        EveryBucketMarker => 2,
        <= NamedMax and var count => 2 + (2 * count),
        _ => null,
    };

    /// <summary>Reads the output of <see cref="Write"/>.</summary>
    internal static TouchedBuckets Read(ReadOnlySpan<byte> bytes)
    {
        var count = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        if (count == EveryBucketMarker) return Every;
        var buckets = new int[count];
        for (var i = 0; i < count; i++) buckets[i] = BinaryPrimitives.ReadUInt16LittleEndian(bytes[(2 + (2 * i))..]);
        return new TouchedBuckets(buckets);
    }
}
