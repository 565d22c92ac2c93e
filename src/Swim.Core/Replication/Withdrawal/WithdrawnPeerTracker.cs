using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks the peers that have withdrawn for lack of room, and tells them how much memory their buckets would take. See
/// <see cref="WithdrawalDecider"/> for the protocol.
/// </summary>
internal sealed class WithdrawnPeerTracker(TurnContext turn, CellStore store)
{
    public static readonly TimeSpan AnnouncementLifetime = TimeSpan.FromSeconds(5);

    private const int MeasuredBucketsPerTick = 64;

    private readonly SortedDictionary<NodeId, (ulong Epoch, long UntilTicks)> _announcementsByPeer = [];

    // The size of each bucket, which is measured in a continuous round. It is null while no peer has withdrawn.
    private WorkSize[]? _sizeByBucket;
    private long _measuredCount;

    /// <summary>Returns the withdrawn peers. A peer that has restarted since its announcement is active again.</summary>
    public IEnumerable<NodeId> MembersIn(PlacementView placement) =>
        _announcementsByPeer.Where(entry => entry.Value.Epoch == placement.EpochOf(entry.Key)).Select(static entry => entry.Key);

    /// <summary>Records a peer's announcement, and responds with this node's <paramref name="room"/>.</summary>
    public void OnRequest(NodeId from, RoomRequest request, Room room)
    {
        if (request.IsWithdrawn) _announcementsByPeer[from] = (turn.Placement.EpochOf(from), turn.Now.After(AnnouncementLifetime));
        else _announcementsByPeer.Remove(from);
        turn.Send(from, new RoomResponse(room) { Share = request.IsWithdrawn ? ShareOf(from) : null });
    }

    /// <summary>Measures some buckets, and expires old announcements. Returns true if any has expired.</summary>
    public bool OnTick()
    {
        if (_announcementsByPeer.Count == 0)
        {
            (_sizeByBucket, _measuredCount) = (null, 0);
            return false;
        }

        _sizeByBucket ??= new WorkSize[Buckets.Count];
        for (var count = 0; count < MeasuredBucketsPerTick; count++)
        {
            var number = (int)(_measuredCount++ % Buckets.Count);
            _sizeByBucket[number] = store.Find(number) is { } bucket
                ? new WorkSize(bucket.Workflows.Where(StaysInMemory).Sum(static root => root.TreeBytes), bucket.MemoryBytes)
                : default;
        }

        var expired = _announcementsByPeer.Where(entry => entry.Value.UntilTicks <= turn.Now.Ticks).ToList();
        foreach (var (peer, _) in expired) _announcementsByPeer.Remove(peer);
        return expired.Count > 0;
    }

    private static bool StaysInMemory(WorkflowCells cells) =>
        cells.Lineage is null && (ScheduleVersions.IsSchedule(cells.Id) || cells.IsQuarantined || DerivedRun.Of(cells).IsOpen);

    // Each bucket has one planner, so the shares of all peers add up to everything that the member owns.
    private WorkSize? ShareOf(NodeId member)
    {
        if (_measuredCount < Buckets.Count) return null;
        var (open, total) = (0L, 0L);
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            if (!turn.Placement.Plans(bucket) || !turn.Placement.Map.IsHomeOwner(bucket, member)) continue;
            open += _sizeByBucket![bucket].OpenBytes;
            total += _sizeByBucket[bucket].TotalBytes;
        }

        return new WorkSize(open, total);
    }
}
