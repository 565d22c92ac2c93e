using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>
/// An immutable snapshot of the hash ring that maps each bucket (a partition of the workflows) to its home owners, which are the nodes that
/// normally store it. Equal inputs produce equal maps on every machine, regardless of the order of the members. The map can be read from
/// several threads.
/// </summary>
/// <remarks>
/// With R replicas, the home owners are the first R distinct nodes after the bucket's position on the ring, spread over zones. A node is
/// skipped once it has 1.10 times its share (<see cref="FairShares"/>). It can exceed that bound only if it is the central scheduler, or if
/// a bucket can't get enough owners otherwise. A dead member stays on the ring, so a crash moves no data.
/// </remarks>
internal sealed class BucketMap
{
    // This version is part of the fingerprint. Raise it whenever the same inputs would produce different owners.
    private const ulong PlacementVersion = 2;

    private readonly HashRing _ring;
    private readonly RingMember[] _members;
    private readonly NodeId[] _homeOwners;

    private readonly FairShares _shares;

    private BucketMap(HashRing ring, RingMember[] members, FairShares shares, NodeId[] homeOwners, int replicas, ulong fingerprint) =>
        (_ring, _members, _shares, _homeOwners, Replicas, Fingerprint) = (ring, members, shares, homeOwners, replicas, fingerprint);

    /// <summary>Gets the members on the ring, ordered by ID.</summary>
    public ReadOnlySpan<RingMember> Members => _members;

    /// <summary>
    /// Gets the central scheduler, or null if there is none, which is the default. A node that is started with <c>--orchestrator
    /// centralized</c> or <c>hybrid</c> takes this role. It is the first owner of a fixed share of all buckets regardless of the load
    /// bounds, and so schedules their workflows.
    /// </summary>
    public RingMember? Centre { get; private init; }

    /// <summary>
    /// Gets the number of home owners of each bucket: the configured replica count, or the number of members if that is less.
    /// </summary>
    public int Replicas { get; }

    /// <summary>
    /// Gets a hash of all inputs of this map, including <see cref="RingMember.FingerprintOf"/>. Barring a 64-bit collision, two nodes have
    /// the same fingerprint if and only if they built their maps from the same inputs.
    /// </summary>
    public ulong Fingerprint { get; }

    /// <summary>
    /// Builds the map. <paramref name="clusterId"/> seeds the tokens. <paramref name="members"/> must list each member that has neither
    /// left nor been removed exactly once. <paramref name="replicas"/> must be at least 1, and a value above the number of members makes
    /// every member an owner.
    /// </summary>
    public static BucketMap Build(ulong clusterId, IEnumerable<RingMember> members, int replicas)
    {
        Invariant.Holds(replicas >= 1, "a bucket has at least one home owner");
        var sorted = members.ToArray();
        Array.Sort(sorted, static (left, right) => left.Id.CompareTo(right.Id));
        for (var i = 1; i < sorted.Length; i++) Invariant.Holds(sorted[i - 1].Id != sorted[i].Id, "a member stands on the ring once");
        var ring = HashRing.Build(clusterId, sorted);
        var perBucket = Math.Min(replicas, sorted.Length);
        var zones = new ZoneSpread(sorted, perBucket);
        var shares = FairShares.Of(zones, Array.ConvertAll(sorted, static member => member.EffectiveWeight), perBucket);
        var ownerIndexes = BoundedLoadPlacement.Place(clusterId, ring, zones, sorted, perBucket, shares);
        var centre = Array.FindIndex(sorted, static member => member.CentreShare > 0);
        if (centre >= 0) Placement.Centre.PutFirst(sorted, centre, ownerIndexes, perBucket);
        return new BucketMap(
            ring, sorted, shares, ToOwnerIds(sorted, perBucket, ownerIndexes), perBucket, FingerprintOf(clusterId, sorted, replicas))
        {
            Centre = centre >= 0 ? sorted[centre] : null,
        };
    }

    /// <summary>
    /// Returns the home owners of <paramref name="bucket"/>, first owner first. The result is empty only if there are no members.
    /// </summary>
    public ReadOnlySpan<NodeId> HomeOwners(int bucket) => _homeOwners.AsSpan(bucket * Replicas, Replicas);

    /// <summary>Returns true if <paramref name="node"/> is a home owner of <paramref name="bucket"/>.</summary>
    public bool IsHomeOwner(int bucket, NodeId node) => HomeOwners(bucket).Contains(node);

    /// <summary>
    /// Returns the load bound, in buckets, of the member at this index of <see cref="Members"/>. That is 1.10 times the share that its
    /// weight gives it, adjusted for the spread over zones.
    /// </summary>
    public int BoundOf(int member) => FairShares.BoundOf(_shares.ByMember[member]);

    /// <summary>
    /// Returns the bound that the member would have in an even distribution that ignores zones: ceil(1.10 × buckets × replicas / members),
    /// adjusted by weight.
    /// </summary>
    public int EvenBoundOf(int member) =>
        FairShares.BoundOf(
            FairShares.One * Replicas * _members[member].EffectiveWeight / _members.Sum(static other => (long)other.EffectiveWeight));

    /// <summary>
    /// Returns all members once each, in ring order from the bucket's position. Stand-ins are chosen in this order. The result isn't
    /// cached.
    /// </summary>
    public NodeId[] PreferenceList(int bucket)
    {
        var list = new List<NodeId>(_members.Length);
        Walk(Buckets.PositionOf(bucket), id => { list.Add(id); return false; });
        return [.. list];
    }

    /// <summary>
    /// Returns the current acting owners of <paramref name="bucket"/>, first owner first. They are the home owners that are up. If those
    /// are fewer than min(2, <paramref name="liveMembers"/>), the next live nodes of the preference list are added as temporary stand-ins,
    /// so that a write can still get two copies.
    /// </summary>
    public NodeId[] ActingOwners(int bucket, Func<NodeId, bool> isDown, int liveMembers)
    {
        var acting = new List<NodeId>(Replicas);
        foreach (var home in HomeOwners(bucket))
        {
            if (!isDown(home)) acting.Add(home);
        }
        var wanted = Math.Min(2, liveMembers);
        if (acting.Count < wanted)
        {
            Walk(Buckets.PositionOf(bucket), id =>
            {
                if (!acting.Contains(id) && !isDown(id)) acting.Add(id);
                return acting.Count >= wanted;
            });
        }
        return [.. acting];
    }

    /// <summary>
    /// Returns the first eligible node on the ring from <paramref name="keyHash"/> on, or <see cref="NodeId.None"/>. Each node is tested at
    /// most once.
    /// </summary>
    public NodeId Next(ulong keyHash, Func<NodeId, bool> eligible) => Walk(keyHash, eligible);

    // Visits each node once in ring order, and returns the first node that satisfies `shouldStop`, or `NodeId.None`.
    private NodeId Walk(ulong position, Func<NodeId, bool> shouldStop)
    {
        if (_members.Length == 0) return NodeId.None;
        var visited = new bool[_members.Length];
        var start = _ring.FirstAt(position);
        for (int steps = 0, remaining = _members.Length; remaining > 0; steps++)
        {
            var node = _ring.NodeAt(start, steps);
            if (visited[node]) continue;
            visited[node] = true;
            remaining--;
            if (shouldStop(_members[node].Id)) return _members[node].Id;
        }
        return NodeId.None;
    }

    private static NodeId[] ToOwnerIds(RingMember[] members, int perBucket, int[] ownerIndexes)
    {
        var owners = new NodeId[Buckets.CountOfAll * perBucket];
        for (var i = 0; i < ownerIndexes.Length; i++) owners[i] = members[ownerIndexes[i]].Id;
        // The system bucket holds cluster-wide state, and is the extra bucket in `CountOfAll`. It has the same home owners as bucket 0.
        owners.AsSpan(0, perBucket).CopyTo(owners.AsSpan(Buckets.System * perBucket));
        return owners;
    }

    private static ulong FingerprintOf(ulong clusterId, RingMember[] members, int replicas) =>
        StableHash.Of(StableHash.Of(RingMember.FingerprintOf(members), clusterId), (ulong)replicas, PlacementVersion);
}
