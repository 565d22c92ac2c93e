using Swim.Core.Primitives;

namespace Swim.Core.Ring;

/// <summary>Makes one member the first owner of a share of all buckets. Design: docs/internals/state.md.</summary>
public static class Centre
{
    /// <summary>The share, in percent, of a centre that plans everything.</summary>
    public const int ShareOfAll = 100;

    /// <summary>Puts <paramref name="centre"/> first among the owners of its buckets.</summary>
    /// <param name="members">All on the ring.</param>
    /// <param name="centre">Its place among them.</param>
    /// <param name="owners">Places of members: <paramref name="perBucket"/> for each bucket in turn.</param>
    /// <param name="perBucket">How many owners a bucket has.</param>
    internal static void PutFirst(RingMember[] members, int centre, int[] owners, int perBucket)
    {
        // From the first bucket on: a larger share keeps all buckets of a smaller one.
        var buckets = Buckets.Count * Math.Min(members[centre].CentreShare, ShareOfAll) / ShareOfAll;
        for (var bucket = 0; bucket < buckets; bucket++)
        {
            var ofBucket = owners.AsSpan(bucket * perBucket, perBucket);
            var place = PlaceToTake(members, centre, ofBucket);
            ofBucket[..place].CopyTo(ofBucket[1..]);
            ofBucket[0] = centre;
        }
    }

    // Its own, or else one in its zone, so that the copies stay spread over as many zones.
    private static int PlaceToTake(RingMember[] members, int centre, ReadOnlySpan<int> owners)
    {
        if (owners.IndexOf(centre) is >= 0 and var own) return own;
        for (var place = owners.Length - 1; place >= 0; place--)
        {
            if (members[owners[place]].Zone == members[centre].Zone) return place;
        }

        return owners.Length - 1;
    }
}
