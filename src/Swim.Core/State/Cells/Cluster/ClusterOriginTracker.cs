using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Detects that clusters with separate histories have joined. Each cluster writes an origin cell that lists its members, so two origins
/// without a common member reveal a join. See docs/internals/state.md.
/// </summary>
/// <remarks>
/// A bucket rejects unknown workflows that are older than its low-water mark, because it assumes that they were deleted. A mark from before
/// a join says nothing about the other cluster's workflows, so it must be ignored.
/// </remarks>
internal sealed class ClusterOriginTracker(CellStore store)
{
    // The digest while the local origin isn't written. All other digests are odd, so none of them equals this value.
    private const ulong UnwrittenDigest = 2;

    private readonly SortedSet<NodeId> _localMembers = [];

    // The version of the system bucket from which the fields below were computed.
    private long _bucketVersion;

    // The number of origin cells that share no member with an earlier origin cell.
    private int _writtenCount;
    private ulong _digest;
    private bool _isLocalUnwritten;
    private Cell? _lastJoinCell;

    /// <summary>The number of separate clusters from which this cluster was formed. It is zero until the cluster has an origin.</summary>
    public int Count
    {
        get
        {
            Refresh();
            return _writtenCount + (_isLocalUnwritten ? 1 : 0);
        }
    }

    /// <summary>
    /// The members of the cluster that this node's old work comes from, as passed to <see cref="AddLocalOrigin"/>. They form the local
    /// origin.
    /// </summary>
    public IReadOnlySet<NodeId> LocalMembers => _localMembers;

    /// <summary>
    /// True while no origin cell lists any of <see cref="LocalMembers"/>. The local origin counts even before it is written.
    /// </summary>
    public bool IsLocalUnwritten
    {
        get
        {
            Refresh();
            return _isLocalUnwritten;
        }
    }

    /// <summary>
    /// A hash that is equal on two nodes that know the same origins, provided that all of them have been written. It is never zero.
    /// </summary>
    public ulong Digest => IsLocalUnwritten ? UnwrittenDigest : _digest | 1;

    /// <summary>
    /// True from when another origin arrives until a member has written the time of that join. A join cell's subkey is the number of
    /// origins that it covers.
    /// </summary>
    public bool IsJoinUnrecorded => Count > 1 && (_lastJoinCell is null || _lastJoinCell.Key.Subkey.A < (ulong)Count);

    /// <summary>When the last join was recorded, or zero if there was none.</summary>
    public HlcTimestamp JoinedAt => Count > 1 && _lastJoinCell is not null ? _lastJoinCell.Timestamp : HlcTimestamp.Zero;

    public static CellKey KeyOfOrigin(NodeId founder) => new(SystemCells.Id, CellKind.ClusterOrigin, new Subkey(founder.Value));

    public static CellKey KeyOfJoin(int origins) => new(SystemCells.Id, CellKind.ClustersJoined, new Subkey((ulong)origins));

    /// <summary>Returns true if a join after this time may have brought older work that some member hasn't received yet.</summary>
    public bool HasJoinAfter(HlcTimestamp time) => IsJoinUnrecorded || time < JoinedAt;

    /// <summary>Returns the bucket's low-water mark, or zero while the mark predates a join.</summary>
    public HlcTimestamp LowWaterMarkOf(Bucket bucket) =>
        HasJoinAfter(bucket.Tombstones.LowWaterMark) ? HlcTimestamp.Zero : bucket.Tombstones.LowWaterMark;

    /// <summary>Records that this node has old work from a cluster with these members, for which it knows no origin cell.</summary>
    public void AddLocalOrigin(IEnumerable<NodeId> members)
    {
        _localMembers.UnionWith(members);
        _bucketVersion = -1;
    }

    private void Refresh()
    {
        var bucket = store.Find(Buckets.System);
        if ((bucket?.Version ?? 0) == _bucketVersion) return;
        _bucketVersion = bucket?.Version ?? 0;
        var cells = bucket?.Cells ?? [];
        var listedMembers = new HashSet<NodeId>();
        (_writtenCount, _digest) = (0, 0);
        foreach (var origin in cells.Where(static cell => cell.Key.Kind == CellKind.ClusterOrigin).OrderBy(static cell => cell.Timestamp))
        {
            var members = OriginCell.MembersOf(origin);
            if (!listedMembers.Overlaps(members)) _writtenCount++;
            listedMembers.UnionWith(members);
            _digest = StableHash.Of(origin.Key.Subkey.A, _digest);
        }

        _isLocalUnwritten = _localMembers.Count > 0 && !listedMembers.Overlaps(_localMembers);
        _lastJoinCell = cells.LastOrDefault(static cell => cell.Key.Kind == CellKind.ClustersJoined);
    }
}
