using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Adjusts the hash ring for a central scheduler, the "centre": one member that is made the first owner of a configured share of all
/// buckets, and so schedules their workflows. A cluster has a centre only if a node is started with <c>--orchestrator centralized</c> or
/// <c>hybrid</c>. See docs/internals/state.md.
/// </summary>
internal static class Centre
{
    /// <summary>The share, in percent, of a centre that plans all buckets.</summary>
    public const int ShareOfAll = 100;

    /// <summary>Makes <paramref name="centre"/> the first owner of each bucket in its share.</summary>
    /// <param name="members">All members on the ring.</param>
    /// <param name="centre">The index of the centre in <c>members</c>.</param>
    /// <param name="owners">
    /// The owners as indexes into <c>members</c>, in one row of <paramref name="perBucket"/> for each bucket. The rows are changed in
    /// place.
    /// </param>
    /// <param name="perBucket">The number of owners of each bucket.</param>
    internal static void PutFirst(RingMember[] members, int centre, int[] owners, int perBucket)
    {
        // The share starts at bucket 0, so a larger share includes all buckets of a smaller share.
        var buckets = Buckets.Count * Math.Min(members[centre].CentreShare, ShareOfAll) / ShareOfAll;
        for (var bucket = 0; bucket < buckets; bucket++)
        {
            var row = owners.AsSpan(bucket * perBucket, perBucket);
            var index = IndexToReplace(members, centre, row);
            row[..index].CopyTo(row[1..]);
            row[0] = centre;
        }
    }

    // If the centre isn't an owner yet, it replaces an owner in its own zone, so that the copies stay spread over as many zones. Otherwise
    // it replaces the last owner.
    private static int IndexToReplace(RingMember[] members, int centre, ReadOnlySpan<int> owners)
    {
        if (owners.IndexOf(centre) is >= 0 and var currentIndex) return currentIndex;
        for (var index = owners.Length - 1; index >= 0; index--)
        {
            if (members[owners[index]].Zone == members[centre].Zone) return index;
        }

        return owners.Length - 1;
    }
}
