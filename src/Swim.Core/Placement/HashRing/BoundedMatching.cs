using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// Assigns members to buckets so that no member gets more buckets than its bound. <c>BoundedLoadPlacement</c> uses it to choose the owners
/// of each bucket, and then again to choose the first owner.
/// </summary>
/// <remarks>
/// The algorithm is deferred acceptance (Gale, Shapley 1962) with quotas on both sides. Each bucket proposes to the members that it
/// prefers. A member that is above its bound rejects the buckets that it ranks last, and those buckets propose to their next choice. The
/// result doesn't depend on the order of the proposals. Ranks are stable, so adding or removing one member moves few buckets. Buckets that
/// still have too few members are completed by <see cref="AugmentingPathSearch"/>.
/// </remarks>
internal sealed class BoundedMatching
{
    private readonly IBucketPreference _preference;
    private readonly Func<int, int, ulong> _rank;
    private readonly int[] _bounds;
    private readonly int _perBucket;

    // This array has one row of `_perBucket` member indexes for each bucket. `_chosenCounts` says how much of each row is filled.
    private readonly int[] _chosen;
    private readonly int[] _chosenCounts = new int[Buckets.Count];
    private readonly List<int>?[] _rejectedBy = new List<int>?[Buckets.Count];

    // Each queue holds the buckets that one member has accepted so far, with the least wanted bucket first.
    private readonly PriorityQueue<int, ulong>[] _bucketsByMember;
    private readonly Queue<int> _overCapacity = new();

    private BoundedMatching(IBucketPreference preference, int perBucket, int[] bounds, Func<int, int, ulong> rank)
    {
        (_preference, _perBucket, _bounds, _rank) = (preference, perBucket, bounds, rank);
        _chosen = new int[Buckets.Count * perBucket];
        _bucketsByMember = Array.ConvertAll(bounds, static bound => new PriorityQueue<int, ulong>(Math.Min(bound + 1, Buckets.Count)));
    }

    /// <summary>
    /// Returns the member indexes of all buckets, in rows of <paramref name="perBucket"/>, each row in the bucket's order of preference.
    /// <paramref name="rank"/> maps a member and a bucket to a rank, and a member keeps the buckets with the lowest ranks. A bound is
    /// exceeded only if a bucket can't be completed otherwise.
    /// </summary>
    public static int[] Run(IBucketPreference preference, int perBucket, int[] bounds, Func<int, int, ulong> rank)
    {
        var matching = new BoundedMatching(preference, perBucket, bounds, rank);
        for (var bucket = 0; bucket < Buckets.Count; bucket++) matching.Propose(bucket);
        while (matching._overCapacity.TryDequeue(out var node)) matching.RejectExcess(node);
        new AugmentingPathSearch(preference, perBucket, bounds, matching._chosen, matching._chosenCounts).Complete();
        return matching._chosen;
    }

    private void Propose(int bucket)
    {
        Span<int> previous = stackalloc int[_chosenCounts[bucket]];
        var row = _chosen.AsSpan(bucket * _perBucket, _perBucket);
        row[.._chosenCounts[bucket]].CopyTo(previous);
        _chosenCounts[bucket] = _preference.Choose(bucket, RejectersOf(bucket), row);
        foreach (var node in row[.._chosenCounts[bucket]])
        {
            if (!previous.Contains(node)) AcceptTentatively(node, bucket);
        }
    }

    private void AcceptTentatively(int node, int bucket)
    {
        // The bucket number in the low bits makes each rank unique. The rank is inverted, because the queue must return the highest rank
        // first.
        _bucketsByMember[node].Enqueue(bucket, ~((_rank(node, bucket) & ~(ulong)(Buckets.Count - 1)) | (uint)bucket));
        if (_bucketsByMember[node].Count == _bounds[node] + 1) _overCapacity.Enqueue(node);
    }

    private void RejectExcess(int node)
    {
        while (_bucketsByMember[node].Count > _bounds[node])
        {
            var bucket = _bucketsByMember[node].Dequeue();
            (_rejectedBy[bucket] ??= []).Add(node);
            Propose(bucket);
        }
    }

    private ReadOnlySpan<int> RejectersOf(int bucket) => System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_rejectedBy[bucket]);
}
