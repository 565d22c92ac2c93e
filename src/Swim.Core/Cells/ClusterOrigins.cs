using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Tells that clusters with separate pasts have become one. Each cluster writes one cell for its origin, so more than one means a join.
/// A low-water mark from before the join says nothing about what the other cluster stored. Design: docs/internals/state.md.
/// </summary>
internal sealed class ClusterOrigins(CellStore store)
{
    private long _version;
    private int _count;
    private Cell? _join;

    /// <summary>How many clusters this one is made of; zero until its origin is written.</summary>
    public int Count
    {
        get
        {
            Refresh();
            return _count + (IsOwnUnwritten ? 1 : 0);
        }
    }

    /// <summary>True where this node was a cluster by itself, and has yet to write that origin. It counts already.</summary>
    public bool IsOwnUnwritten { get; set; }

    /// <summary>True from the moment when another origin arrives until a member has written the time of that join.</summary>
    public bool IsJoinUnrecorded => Count > 1 && (_join is null || _join.Key.Subkey.A < (ulong)Count);

    /// <summary>When the last join was recorded; zero if there was none.</summary>
    public HlcTimestamp JoinedAt => Count > 1 && _join is not null ? _join.Timestamp : HlcTimestamp.Zero;

    public static CellKey KeyOfOrigin(NodeId founder) => new(SystemCells.Id, CellKind.ClusterOrigin, new Subkey(founder.Value));

    public static CellKey KeyOfJoin(int origins) => new(SystemCells.Id, CellKind.ClustersJoined, new Subkey((ulong)origins));

    /// <summary>True where a join may have brought work from before that time that some member has not received yet.</summary>
    public bool HasJoinAfter(HlcTimestamp time) => (IsJoinUnrecorded || time < JoinedAt) && !InjectedBugs.Is(Mutant.MarkOutlivesJoin);

    /// <summary>The bucket's low-water mark, or zero while it does not cover all that a join has brought.</summary>
    public HlcTimestamp FloorOf(Bucket bucket) => HasJoinAfter(bucket.Forgotten.Floor) ? HlcTimestamp.Zero : bucket.Forgotten.Floor;

    private void Refresh()
    {
        if (store.Find(Buckets.System) is not { } bucket || bucket.Version == _version) return;
        _version = bucket.Version;
        _count = bucket.Cells.Count(static cell => cell.Key.Kind == CellKind.ClusterOrigin);
        _join = bucket.Cells.LastOrDefault(static cell => cell.Key.Kind == CellKind.ClustersJoined);
    }
}
