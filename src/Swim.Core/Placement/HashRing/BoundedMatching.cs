using Swim.Core.Primitives;

namespace Swim.Core.Ring;

/// <summary>
/// Assigns members to buckets so that no member gets more buckets than its bound. <c>BoundedLoadPlacement</c> uses it to choose the owners
/// of each bucket, and then again to choose the first owner.
/// </summary>
/// <remarks>
/// The algorithm is deferred acceptance (Gale, Shapley 1962) with quotas on both sides. Each bucket proposes to the members that it
/// prefers. A member that is above its bound rejects the buckets that it ranks last, and those buckets propose to their next choice. The
/// result doesn't depend on the order of the proposals. Ranks are stable, so adding or removing one member moves few buckets. Buckets that
/// still have too few members are completed by <see cref="Rearrangement"/>.
/// </remarks>
internal sealed class BoundedMatching
{
    private readonly IBucketPreference _wish;
    private readonly Func<int, int, ulong> _rank;
    private readonly int[] _bounds;
    private readonly int _perBucket;

    // This array has one row of `_perBucket` member indexes for each bucket. `_chosenCounts` says how much of each row is filled.
    private readonly int[] _chosen;
    private readonly int[] _counts = new int[Buckets.Count];
    private readonly List<int>?[] _refused = new List<int>?[Buckets.Count];

    // Each queue holds the buckets that one member has accepted so far, with the least wanted bucket first.
    private readonly PriorityQueue<int, ulong>[] _held;
    private readonly Queue<int> _crowded = new();

    private BoundedMatching(IBucketPreference wish, int perBucket, int[] bounds, Func<int, int, ulong> rank)
    {
        (_wish, _perBucket, _bounds, _rank) = (wish, perBucket, bounds, rank);
        _chosen = new int[Buckets.Count * perBucket];
        _held = Array.ConvertAll(bounds, static bound => new PriorityQueue<int, ulong>(Math.Min(bound + 1, Buckets.Count)));
    }

    /// <summary>
    /// Returns the member indexes of all buckets, in rows of <paramref name="perBucket"/>, each row in the bucket's order of preference.
    /// <paramref name="rank"/> maps a member and a bucket to a rank, and a member keeps the buckets with the lowest ranks. A bound is
    /// exceeded only if a bucket can't be completed otherwise.
    /// </summary>
    public static int[] Run(IBucketPreference wish, int perBucket, int[] bounds, Func<int, int, ulong> rank)
    {
        var matching = new BoundedMatching(wish, perBucket, bounds, rank);
        for (var bucket = 0; bucket < Buckets.Count; bucket++) matching.Ask(bucket);
        while (matching._crowded.TryDequeue(out var node)) matching.RefuseBeyondBound(node);
        new Rearrangement(wish, perBucket, bounds, matching._chosen, matching._counts).Complete();
        return matching._chosen;
    }

    private void Ask(int bucket)
    {
        Span<int> before = stackalloc int[_counts[bucket]];
        var row = _chosen.AsSpan(bucket * _perBucket, _perBucket);
        row[.._counts[bucket]].CopyTo(before);
        _counts[bucket] = _wish.Choose(bucket, Refused(bucket), row);
        foreach (var node in row[.._counts[bucket]])
        {
            if (!before.Contains(node)) Take(node, bucket);
        }
    }

    private void Take(int node, int bucket)
    {
        // The bucket number in the low bits makes each rank unique. The rank is inverted, because the queue must return the highest rank
        // first.
        _held[node].Enqueue(bucket, ~((_rank(node, bucket) & ~(ulong)(Buckets.Count - 1)) | (uint)bucket));
        if (_held[node].Count == _bounds[node] + 1) _crowded.Enqueue(node);
    }

    private void RefuseBeyondBound(int node)
    {
        while (_held[node].Count > _bounds[node])
        {
            var bucket = _held[node].Dequeue();
            (_refused[bucket] ??= []).Add(node);
            Ask(bucket);
        }
    }

    private ReadOnlySpan<int> Refused(int bucket) => System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_refused[bucket]);
}
