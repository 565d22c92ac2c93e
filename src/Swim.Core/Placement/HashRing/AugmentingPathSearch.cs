using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Completes the buckets that <c>BoundedMatching</c> left with too few members, because every eligible member is at its bound (its maximum
/// number of buckets). It searches for a shortest chain of trades (an augmenting path) that leads from an eligible member to a member with
/// spare capacity. If there is no such chain, the least loaded eligible member takes the bucket and exceeds its bound.
/// </summary>
/// <remarks>
/// Members are identified by their index. <c>chosen</c> has one row of <c>perBucket</c> members for each bucket, and <c>counts</c> says how
/// much of each row is filled. Both arrays are updated in place.
/// </remarks>
internal sealed class AugmentingPathSearch(IBucketPreference preference, int perBucket, int[] bounds, int[] chosen, int[] counts)
{
    private readonly int[] _loads = new int[bounds.Length];

    // In the search tree, `_parent[node]` is the member that would give `_tradedBucket[node]` to `node`. It is -1 for a member that could
    // take the incomplete bucket itself, and `int.MinValue` for a member that the search hasn't reached.
    private readonly int[] _parent = new int[bounds.Length];
    private readonly int[] _tradedBucket = new int[bounds.Length];

    /// <summary>Completes every bucket, in ascending order.</summary>
    public void Complete()
    {
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            foreach (var node in Row(bucket)) _loads[node]++;
        }

        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            while (counts[bucket] < perBucket) AddOneMember(bucket);
        }
    }

    private Span<int> Row(int bucket) => chosen.AsSpan(bucket * perBucket, counts[bucket]);

    private void AddOneMember(int bucket)
    {
        var taker = FindSpareCapacity(bucket) is { } pathEnd ? ApplyTrades(pathEnd) : FindLeastLoaded(bucket);
        if (taker is not { } node) return;
        chosen[(bucket * perBucket) + counts[bucket]++] = node;
        _loads[node]++;
    }

    // Searches breadth first from the members that may take the bucket, and returns the first member that has spare capacity.
    private int? FindSpareCapacity(int bucket)
    {
        Array.Fill(_parent, int.MinValue);
        var frontier = new Queue<int>();
        for (var node = 0; node < bounds.Length; node++)
        {
            if (!preference.MayTake(bucket, Row(bucket), node)) continue;
            _parent[node] = -1;
            if (_loads[node] < bounds[node]) return node;
            frontier.Enqueue(node);
        }

        while (frontier.TryDequeue(out var node))
        {
            if (Expand(node, bucket, frontier) is { } pathEnd) return pathEnd;
        }

        return null;
    }

    private int? Expand(int node, int incompleteBucket, Queue<int> frontier)
    {
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            if (bucket == incompleteBucket || !Row(bucket).Contains(node)) continue;
            for (var other = 0; other < bounds.Length; other++)
            {
                if (_parent[other] != int.MinValue || !preference.MayTrade(bucket, Row(bucket), node, other)) continue;
                (_parent[other], _tradedBucket[other]) = (node, bucket);
                if (_loads[other] < bounds[other]) return other;
                frontier.Enqueue(other);
            }
        }

        return null;
    }

    // Makes the trades along the path, and returns the member at its start, which now has spare capacity. Returns null if a bucket occurs
    // twice on the path and can't trade again. A nearer member has spare capacity then, so the caller's next search makes progress.
    private int? ApplyTrades(int end)
    {
        var node = end;
        while (_parent[node] is >= 0 and var giver)
        {
            var row = Row(_tradedBucket[node]);
            if (!preference.MayTrade(_tradedBucket[node], row, giver, node)) return null;
            row[row.IndexOf(giver)] = node;
            _loads[node]++;
            _loads[giver]--;
            node = giver;
        }

        return node;
    }

    private int? FindLeastLoaded(int bucket)
    {
        var least = -1;
        for (var node = 0; node < bounds.Length; node++)
        {
            if (preference.MayTake(bucket, Row(bucket), node)
                && (least < 0 || (long)_loads[node] * bounds[least] < (long)_loads[least] * bounds[node]))
                least = node;
        }

        Invariant.Holds(least >= 0, "a bucket that lacks an owner may have one");
        return least;
    }
}
