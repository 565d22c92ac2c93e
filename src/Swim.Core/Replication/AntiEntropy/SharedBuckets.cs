using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Selects the buckets that this node compares with a peer during repair (anti-entropy), and computes their digests. <c>Repairer</c> uses
/// it on both sides of an exchange.
/// </summary>
internal sealed class SharedBuckets(TurnContext turn, CellStore store)
{
    /// <summary>
    /// Returns the local buckets that the peer should store, including those that this node no longer owns, and the buckets that the peer
    /// has explicitly requested. If there are <paramref name="groups"/>, the buckets of other groups are left out.
    /// </summary>
    public List<Bucket> OfferedTo(NodeId peer, BucketSet? requested, IReadOnlyCollection<int>? groups) =>
        [.. BucketsIn(groups).Where(bucket => IsRequested(requested, bucket.Number)
            ? bucket.IsInUse || bucket.HasLowWaterMark
            : bucket.IsInUse && turn.Placement.Holds(peer, bucket.Number))];

    /// <summary>
    /// Returns the local buckets that both nodes should store. This node needs no updates for a bucket that it is handing off.
    /// </summary>
    public IEnumerable<Bucket> CommonWith(NodeId peer, IReadOnlyCollection<int>? groups = null) =>
        OfferedTo(peer, null, groups).Where(bucket => turn.Placement.Holds(bucket.Number));

    /// <summary>Returns one hash over all the buckets. It is equal on two nodes if nothing differs.</summary>
    public static ulong RootOf(IEnumerable<Bucket> buckets)
    {
        ulong root = 0;
        foreach (var bucket in buckets) root = StableHash.Of((ulong)bucket.Number, bucket.Signature(), root);
        return root;
    }

    public static List<BucketDigest> DigestsOf(IEnumerable<Bucket> buckets) =>
        [.. buckets.Select(static bucket => new BucketDigest(bucket.Number, bucket.Signature()))];

    /// <summary>
    /// Creates the response to a <c>RepairOpen</c>. It has the digests of the offered buckets, or the digests of their groups if there are
    /// many buckets.
    /// </summary>
    public PeerMessage CreateResponse(NodeId opener, RepairOpen open, bool isEqual, IEnumerable<Bucket> offered)
    {
        // The response tells the opener the newest of its own writer IDs (under which it numbers its writes) that this node knows. If the
        // opener's disk was restored from an old copy, it must not write under an earlier ID, which other nodes may have stopped tracking.
        var newestWriter = store.Writers.NewestOf(WriterId.FamilyOf(opener));
        var digests = isEqual ? [] : DigestsOf(offered);
        var (ring, wallMs) = (turn.Placement.Map.Fingerprint, turn.Now.WallMs);
        if (open.Groups is null && digests.Count > BucketGroups.DirectMax)
            return new RepairGroups(open.Exchange, BucketGroups.DigestsOf(digests), ring, wallMs) { Newest = newestWriter };
        return new RepairDigests(open.Exchange, isEqual, digests, ring, wallMs) { Newest = newestWriter };
    }

    /// <summary>Records the ring, the time and this node's newest writer ID from a peer's response.</summary>
    public void RecordResponse(RepairExchange exchange, ulong ring, long wallMs, ulong newestWriter)
    {
        exchange.RecordResponse(ring, wallMs);
        store.Writers.Add(newestWriter);
    }

    private IEnumerable<Bucket> BucketsIn(IReadOnlyCollection<int>? groups) =>
        groups?.SelectMany(BucketGroups.BucketsOf).Select(store.Find).OfType<Bucket>() ?? store.Buckets;

    private static bool IsRequested(BucketSet? requested, int bucket) => bucket < Buckets.Count && requested?.Contains(bucket) == true;
}
