using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Computes which fraction of all buckets each member should store. Shares are proportional to the members' weights, as far as spreading
/// each bucket's copies over zones allows, so members of a small zone can get more than their weight suggests. The arithmetic uses only
/// integers, so that all machines get the same result.
/// </summary>
internal sealed class FairShares
{
    /// <summary>The fixed-point representation of 1: the share of a member that stores every bucket.</summary>
    public const long One = 1L << 32;

    private FairShares(long[] byMember) => ByMember = byMember;

    /// <summary>The share of each member, by member index. <see cref="One"/> means that the member stores every bucket.</summary>
    public long[] ByMember { get; }

    /// <summary>
    /// Computes the shares for <paramref name="copies"/> copies of each bucket, which must not exceed the number of members. The copies are
    /// divided first among the zones, and then among the members of each zone.
    /// </summary>
    public static FairShares Of(ZoneSpread zones, int[] weights, int copies)
    {
        var zoneWeights = new int[zones.Count];
        for (var node = 0; node < weights.Length; node++) zoneWeights[zones.ZoneOf(node)] += weights[node];
        var zoneIndexes = Enumerable.Range(0, zones.Count).ToArray();
        var zoneShares = Fill(zoneWeights, [.. zoneIndexes.Select(zone => zones.CopiesMin(zone) * One)],
            [.. zoneIndexes.Select(zone => zones.CopiesMax(zone) * One)], copies * One);
        var byMember = new long[weights.Length];
        foreach (var zone in zoneIndexes)
        {
            var inZone = Enumerable.Range(0, weights.Length).Where(node => zones.ZoneOf(node) == zone).ToArray();
            var filled = Fill(
                [.. inZone.Select(node => weights[node])], new long[inZone.Length], [.. inZone.Select(static _ => One)], zoneShares[zone]);
            for (var i = 0; i < inZone.Length; i++) byMember[inZone[i]] = filled[i];
        }

        return new FairShares(byMember);
    }

    /// <summary>Returns the maximum number of buckets for each member.</summary>
    public int[] Bounds() => Array.ConvertAll(ByMember, BoundOf);

    /// <summary>Returns the maximum number of buckets for a share: 1.10 times the share, rounded up, and at most all buckets.</summary>
    public static int BoundOf(long share) =>
        (int)Int128.Min(Buckets.Count, (((Int128)share * Buckets.Count * 11) + (One * 10) - 1) / (One * 10));

    /// <summary>
    /// Divides <paramref name="total"/> in proportion to the weights, keeping each part between its floor and its ceiling (water-filling).
    /// Rounding can make the sum of the parts slightly less than the total.
    /// </summary>
    public static long[] Fill(int[] weights, long[] floors, long[] ceilings, long total)
    {
        // A part is the level times the weight, so every part grows with the level. Binary search finds the highest level at which the
        // parts don't exceed the total.
        var (low, high) = (0UL, (ulong)One << 24);
        while (low < high)
        {
            var level = low + ((high - low + 1) / 2);
            if (SumAt(level, weights, floors, ceilings) <= total) low = level;
            else high = level - 1;
        }

        return [.. weights.Select((weight, i) => PartAt(low, weight, floors[i], ceilings[i]))];
    }

    private static Int128 SumAt(ulong level, int[] weights, long[] floors, long[] ceilings)
    {
        Int128 sum = 0;
        for (var i = 0; i < weights.Length; i++) sum += PartAt(level, weights[i], floors[i], ceilings[i]);
        return sum;
    }

    // The level is a fixed-point number with eight fractional bits.
    private static long PartAt(ulong level, int weight, long floor, long ceiling) =>
        (long)Int128.Clamp(((Int128)level * weight) >> 8, floor, ceiling);
}
