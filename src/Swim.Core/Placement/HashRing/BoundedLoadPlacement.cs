using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Chooses the home owners (the replicas) of all buckets for <c>BucketMap</c>, using consistent hashing with bounded loads (after Mirrokni,
/// Thorup, Zadimoghaddam 2018, with different overflow rules). It first chooses each bucket's set of owners and then the first owner of
/// each set. The first owner schedules the bucket's workflows, so that work is spread as evenly as storage.
/// </summary>
internal static class BoundedLoadPlacement
{
    // These seeds differ from the seed of the tokens, so that a member's ranking of buckets is independent of its position on the ring.
    private const ulong OwnerRankSeed = 0x4B65_6570;
    private const ulong FirstOwnerRankSeed = 0x4C65_6164;

    /// <summary>
    /// Returns the owners of all buckets as indexes into <c>members</c>, with one row for each bucket and the first owner first.
    /// </summary>
    public static int[] Place(ulong clusterId, HashRing ring, ZoneSpread zones, RingMember[] members, int perBucket, FairShares shares)
    {
        if (perBucket == 0) return [];
        var owners = BoundedMatching.Run(
            new HomeOwnerPreference(ring, zones), perBucket, shares.Bounds(), RankOf(members, clusterId ^ OwnerRankSeed));
        var first = BoundedMatching.Run(new FirstOwnerPreference(owners, perBucket), 1, FirstOwnerBounds(owners, members),
            RankOf(members, clusterId ^ FirstOwnerRankSeed));
        for (var bucket = 0; bucket < Buckets.Count; bucket++) MoveToFront(owners.AsSpan(bucket * perBucket, perBucket), first[bucket]);
        return owners;
    }

    // A member can't be the first owner of more buckets than it stores. Whatever a lightly loaded member can't take is shared among the
    // other members.
    private static int[] FirstOwnerBounds(int[] owners, RingMember[] members)
    {
        var loads = new long[members.Length];
        foreach (var owner in owners) loads[owner]++;
        var shares = FairShares.Fill(
            Array.ConvertAll(members, static member => member.EffectiveWeight), new long[members.Length],
            Array.ConvertAll(loads, static load => load * FairShares.One / Buckets.Count), FairShares.One);
        return Array.ConvertAll(shares, FairShares.BoundOf);
    }

    private static Func<int, int, ulong> RankOf(RingMember[] members, ulong seed) =>
        (node, bucket) => StableHash.Of(members[node].Id.Value, (ulong)bucket, seed);

    // The remaining owners keep their ring order, which decides who takes over when the first owner is down.
    private static void MoveToFront(Span<int> owners, int first)
    {
        var index = owners.IndexOf(first);
        owners[..index].CopyTo(owners[1..]);
        owners[0] = first;
    }
}
