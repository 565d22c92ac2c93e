using System.Numerics;

namespace Swim.Core.Primitives;

/// <summary>
/// A set of bucket numbers, stored as a bitmap that always takes 512 bytes. It can't hold the system bucket, and isn't thread-safe.
/// </summary>
internal sealed class BucketSet
{
    /// <summary>The size of the bitmap in bytes.</summary>
    public const int Size = Buckets.Count / 8;

    private readonly byte[] _bits = new byte[Size];

    /// <summary>The number of buckets in the set.</summary>
    public int Count => _bits.Sum(static bits => BitOperations.PopCount(bits));

    /// <summary>True if the set contains no bucket.</summary>
    public bool IsEmpty => _bits.AsSpan().IndexOfAnyExcept((byte)0) < 0;

    /// <summary>The bitmap. The lowest bucket is in the lowest bit of the first byte.</summary>
    public ReadOnlySpan<byte> Bytes => _bits;

    /// <summary>The buckets in the set, in ascending order.</summary>
    public IEnumerable<int> Members
    {
        get
        {
            for (var bucket = 0; bucket < Buckets.Count; bucket++)
            {
                if (_bits[bucket >> 3] == 0) bucket |= 7;
                else if (Contains(bucket)) yield return bucket;
            }
        }
    }

    /// <summary>Creates a set that contains every bucket.</summary>
    public static BucketSet All()
    {
        var set = new BucketSet();
        set._bits.AsSpan().Fill(byte.MaxValue);
        return set;
    }

    /// <summary>Creates the set of the buckets that match a predicate.</summary>
    public static BucketSet Where(Func<int, bool> predicate)
    {
        var set = new BucketSet();
        foreach (var bucket in Enumerable.Range(0, Buckets.Count).Where(predicate)) set.Add(bucket);
        return set;
    }

    /// <summary>Returns an independent copy.</summary>
    public BucketSet Clone()
    {
        var copy = new BucketSet();
        _bits.CopyTo(copy._bits, 0);
        return copy;
    }

    /// <summary>Creates a set from a bitmap. Returns false unless the bitmap has exactly <see cref="Size"/> bytes.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out BucketSet set)
    {
        set = new BucketSet();
        return bytes.Length == Size && bytes.TryCopyTo(set._bits);
    }

    /// <summary>Returns true if the set contains the bucket.</summary>
    public bool Contains(int bucket) => (_bits[bucket >> 3] & (1 << (bucket & 7))) != 0;

    /// <summary>Returns true if any bucket is in both sets.</summary>
    public bool Overlaps(BucketSet other) => Enumerable.Range(0, Size).Any(at => (_bits[at] & other._bits[at]) != 0);

    /// <summary>Adds a bucket.</summary>
    public void Add(int bucket) => _bits[bucket >> 3] |= (byte)(1 << (bucket & 7));

    /// <summary>Removes a bucket.</summary>
    public void Remove(int bucket) => _bits[bucket >> 3] &= (byte)~(1 << (bucket & 7));
}
