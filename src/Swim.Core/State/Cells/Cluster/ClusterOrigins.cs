using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Tells that clusters with separate pasts have become one. An origin cell names the members of its cluster, so two that have no member in
/// common mean a join. A low-water mark from before the join says nothing about what the other cluster stored.
/// Design: docs/internals/state.md.
/// </summary>
internal sealed class ClusterOrigins(CellStore store)
{
    // All other digests are odd.
    private const ulong Unwritten = 2;

    private readonly SortedSet<NodeId> _own = [];
    private long _version;
    private int _count;
    private ulong _digest;
    private bool _isOwnUnwritten;
    private Cell? _join;

    /// <summary>How many clusters this one is made of; zero until it has an origin.</summary>
    public int Count
    {
        get
        {
            Refresh();
            return _count + (_isOwnUnwritten ? 1 : 0);
        }
    }

    /// <summary>The members that <see cref="NoteOwn"/> was given.</summary>
    public IReadOnlySet<NodeId> Own => _own;

    /// <summary>True while no origin cell names any of <see cref="Own"/>. That origin counts already.</summary>
    public bool IsOwnUnwritten
    {
        get
        {
            Refresh();
            return _isOwnUnwritten;
        }
    }

    /// <summary>Equal on two nodes that know the same origins, all of them written. Never zero.</summary>
    public ulong Digest => IsOwnUnwritten ? Unwritten : _digest | 1;

    /// <summary>True from the moment when another origin arrives until a member has written the time of that join.</summary>
    public bool IsJoinUnrecorded => Count > 1 && (_join is null || _join.Key.Subkey.A < (ulong)Count);

    /// <summary>When the last join was recorded; zero if there was none.</summary>
    public HlcTimestamp JoinedAt => Count > 1 && _join is not null ? _join.Timestamp : HlcTimestamp.Zero;

    public static CellKey KeyOfOrigin(NodeId founder) => new(SystemCells.Id, CellKind.ClusterOrigin, new Subkey(founder.Value));

    public static CellKey KeyOfJoin(int origins) => new(SystemCells.Id, CellKind.ClustersJoined, new Subkey((ulong)origins));

    /// <summary>True where a join may have brought work from before that time that some member has not received yet.</summary>
    public bool HasJoinAfter(HlcTimestamp time) => IsJoinUnrecorded || time < JoinedAt;

    /// <summary>The bucket's low-water mark, or zero while it does not cover all that a join has brought.</summary>
    public HlcTimestamp FloorOf(Bucket bucket) => HasJoinAfter(bucket.Forgotten.Floor) ? HlcTimestamp.Zero : bucket.Forgotten.Floor;

    /// <summary>This node has old work of a cluster with these members, and knows of no origin for it.</summary>
    public void NoteOwn(IEnumerable<NodeId> members)
    {
        _own.UnionWith(members);
        _version = -1;
    }

    private void Refresh()
    {
        var bucket = store.Find(Buckets.System);
        if ((bucket?.Version ?? 0) == _version) return;
        _version = bucket?.Version ?? 0;
        var cells = bucket?.Cells ?? [];
        var named = new HashSet<NodeId>();
        (_count, _digest) = (0, 0);
        foreach (var origin in cells.Where(static cell => cell.Key.Kind == CellKind.ClusterOrigin).OrderBy(static cell => cell.Timestamp))
        {
            var members = OriginCell.MembersOf(origin);
            if (!named.Overlaps(members)) _count++;
            named.UnionWith(members);
            _digest = StableHash.Of(origin.Key.Subkey.A, _digest);
        }

        _isOwnUnwritten = _own.Count > 0 && !named.Overlaps(_own);
        _join = cells.LastOrDefault(static cell => cell.Key.Kind == CellKind.ClustersJoined);
    }
}
