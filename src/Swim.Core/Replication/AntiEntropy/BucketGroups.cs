using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Divides the buckets into groups of 64, each with one digest. Repair (anti-entropy) compares these digests when the hash over all buckets
/// differs between two nodes. To find one differing bucket among thousands, the nodes then exchange only the digests of the groups and of
/// the buckets in one group.
/// </summary>
internal static class BucketGroups
{
    /// <summary>The number of groups. The system bucket is in a group of its own.</summary>
    public const int Count = ((Buckets.CountOfAll - 1) / Size) + 1;

    /// <summary>
    /// Up to this many bucket digests are sent directly, without comparing groups first. The limit is low so that the simulator exercises
    /// both paths.
    /// </summary>
    public const int DirectMax = 4;

    private const int Size = 64;

    public static int Of(int bucket) => bucket / Size;

    public static IEnumerable<int> BucketsOf(int group) => Enumerable.Range(group * Size, Size);

    /// <summary>
    /// Returns the digest of each group, computed from the digests of its buckets, which must be in ascending order. A group without
    /// buckets has the digest 0.
    /// </summary>
    public static ulong[] DigestsOf(IEnumerable<BucketDigest> digests)
    {
        var groups = new ulong[Count];
        foreach (var digest in digests)
        {
            ref var group = ref groups[Of(digest.Bucket)];
            group = StableHash.Of((ulong)digest.Bucket, digest.Digest, group);
        }

        return groups;
    }

    /// <summary>Returns the numbers of the groups whose digests differ.</summary>
    public static SortedSet<int> Differing(IReadOnlyList<ulong> local, IReadOnlyList<ulong> remote) =>
        [.. Enumerable.Range(0, Count).Where(group => local[group] != remote[group])];
}
