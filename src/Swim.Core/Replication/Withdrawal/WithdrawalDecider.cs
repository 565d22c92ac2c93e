using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>Specifies how far a node takes part in storing its buckets.</summary>
internal enum Participation : byte
{
    /// <summary>The node is an acting owner of its buckets.</summary>
    Active,

    /// <summary>The node has withdrawn, and fetches only deletions.</summary>
    Suspended,

    /// <summary>The node has withdrawn, and fetches what it has missed at its own pace.</summary>
    CatchingUp,
}

/// <summary>
/// Decides when this node withdraws from its buckets because it is short of memory or disk space, and when it returns. A withdrawn node is
/// no acting owner, so it gets no pushes, plans nothing and serves no reads, and its shortage no longer limits the other owners. It keeps
/// its data, runs tasks, and forwards its clients' commands. See "An owner without room withdraws" in docs/internals/state.md.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>A node whose room isn't ample asks the other owners for theirs every second (<c>RoomRequest</c>).</item>
/// <item>When it has no room left, it withdraws if a majority of each bucket's owners has ample room. Its requests now go to all members,
/// and announce the withdrawal (<c>WithdrawnPeerTracker</c>).</item>
/// <item>While it is suspended, repair skips its buckets, and <c>DeletionFetcher</c> frees its space.</item>
/// <item>It catches up once it has disk space, and the open work that the planners report fits into its memory. If no majority has room
/// without it, it accepts a tighter fit.</item>
/// <item>It returns after a complete repair with each live owner, and then synchronizes its buckets as a new owner would.</item>
/// </list>
/// <para>Nothing is stored. A node that restarts is active, and serves nothing until it has synchronized or has withdrawn again.</para>
/// </remarks>
internal sealed class WithdrawalDecider(TurnContext turn, CellStore store, OwnerMemoryMonitor memory, InitialSync initialSync)
{
    // A node that the majority needs may fetch this much into its disk's reserve. That is enough if it withdrew only recently.
    private const long ReserveAllowanceBytes = 16 << 20;

    private static readonly TimeSpan RequestPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ResponseLifetime = TimeSpan.FromSeconds(3);

    // Archiving that hasn't made ample room within this time would slow the whole cluster down to this node's pace.
    private static readonly TimeSpan ArchivingTimeout = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NodeId, (RoomResponse Response, long UntilTicks)> _responsesByPeer = [];
    private readonly HashSet<NodeId> _repairedPeers = [];
    private (BucketMap? Map, SortedSet<NodeId> Members) _otherOwners = (null, []);

    // The least room that a majority of some bucket's owners has without this node. Null if it must be computed again.
    private Room? _majorityRoom;
    private long? _scarceSinceTicks;
    private long _nextRequestTicks = long.MinValue;
    private long _announceUntilTicks = long.MinValue;
    private long _usedReserveBytes;

    public Participation State { get; private set; }

    public bool IsWithdrawn => State != Participation.Active;

    /// <summary>The room that this node offers to the other owners.</summary>
    public Room OfferedRoom => IsWithdrawn ? Room.None : memory.Room;

    /// <summary>A message for the operator with the cause and the remedy, or null while this node is active.</summary>
    public string? Report => !IsWithdrawn ? null : "This node stores no new work, and the other owners run its workflows. " + (
        memory.IsDiskShort ? "Its disk is nearly full: add space, or delete finished workflows ('swim bulk delete')."
        : State == Participation.CatchingUp && memory.Room == Room.Ample ? "It has room again, and is catching up."
        : $"They don't fit into its {MemoryShares.Text(Shares.Bytes)} of memory: give it more, or reduce the backlog.");

    private MemoryShares Shares => store.Resources.Shares;

    private Room MajorityRoom => _majorityRoom ??= FindMajorityRoom();

    private bool IsNeeded => MajorityRoom == Room.None;

    // A new owner is often full of history that it is about to archive, and `CopyThrottle` slows its copy down instead.
    private bool IsOutOfRoom => initialSync.Count > 0
        ? memory.Room == Room.None && (memory.IsDiskShort || HasArchivingTimedOut)
        : memory.Room == Room.None
            || (store.Resources.IsMemoryFull && (store.Resources.Pressure >= MemoryPressure.Throttled || HasArchivingTimedOut));

    private bool HasArchivingTimedOut => turn.Now.Since(_scarceSinceTicks!.Value) >= ArchivingTimeout;

    // The members that share a bucket with this node.
    private SortedSet<NodeId> OtherOwners
    {
        get
        {
            var map = turn.Placement.Map;
            if (_otherOwners.Map != map)
                _otherOwners = (map, [.. OwnedBuckets.SelectMany(bucket => map.HomeOwners(bucket).ToArray()).Except([turn.Self])]);
            return _otherOwners.Members;
        }
    }

    // An owner with a full disk answers neither requests nor repairs, so it counts as down.
    private IEnumerable<NodeId> LiveOwners =>
        OtherOwners.Where(owner => turn.Placement.CanWrite(owner) || turn.Placement.Withdrawn.Contains(owner));

    private IEnumerable<int> OwnedBuckets =>
        Enumerable.Range(0, Buckets.Count).Where(bucket => turn.Placement.Map.IsHomeOwner(bucket, turn.Self));

    /// <summary>Tells the members that are new or have returned, before they get any other message.</summary>
    public void OnPlacement()
    {
        _majorityRoom = null;
        if (IsWithdrawn) SendRequests();
    }

    public void OnResponse(NodeId from, RoomResponse response)
    {
        _responsesByPeer[from] = (response, turn.Now.After(ResponseLifetime));
        _majorityRoom = null;
    }

    public void OnRepairCompleted(NodeId peer)
    {
        if (State == Participation.CatchingUp) _repairedPeers.Add(peer);
    }

    /// <summary>Counts a page of cells that repair has fetched.</summary>
    public void OnFetched(DeltaFrame page)
    {
        if (IsWithdrawn && memory.IsDiskShort) _usedReserveBytes += page.Cells.Sum(DeltaFrame.BytesOf);
    }

    /// <summary>
    /// Updates <see cref="State"/>, and sends the requests that are due. It runs in every turn, so that a node withdraws before the writers
    /// start to reject work. If <see cref="IsWithdrawn"/> has changed, the caller must call <see cref="SendRequests"/>.
    /// </summary>
    public void Update()
    {
        _scarceSinceTicks = memory.Room == Room.Ample ? null : _scarceSinceTicks ?? turn.Now.Ticks;
        if (!memory.IsDiskShort) _usedReserveBytes = 0;
        if (!IsWithdrawn && _scarceSinceTicks is null && turn.Now.Ticks >= _announceUntilTicks) return;
        if (!store.System.Level.IsActive(ClusterVersion.V7)) return;
        if (turn.Now.Ticks >= _nextRequestTicks) SendRequests();

        var previous = State;
        State = State switch
        {
            Participation.Active => _scarceSinceTicks is not null && IsOutOfRoom && MajorityRoom == Room.Ample
                ? Participation.Suspended
                : State,
            Participation.Suspended => Fits(MemoryPressure.High) == true ? Participation.CatchingUp : State,
            _ => Fits(MemoryPressure.Full) == false ? Participation.Suspended : MayReturn() ? Participation.Active : State,
        };
        if (State != Participation.CatchingUp) _repairedPeers.Clear();
        if (previous != State && !IsWithdrawn) _announceUntilTicks = turn.Now.After(WithdrawnPeerTracker.AnnouncementLifetime);
    }

    public void SendRequests()
    {
        _nextRequestTicks = turn.Now.After(RequestPeriod);
        foreach (var (peer, _) in _responsesByPeer.Where(entry => entry.Value.UntilTicks <= turn.Now.Ticks).ToList())
            _responsesByPeer.Remove(peer);
        _majorityRoom = null;
        var hasReturned = !IsWithdrawn && turn.Now.Ticks < _announceUntilTicks;
        foreach (var peer in IsWithdrawn || hasReturned ? turn.Placement.LivePeers : LiveOwners)
        {
            // The peer would otherwise reject work until the last report of the shortage has expired.
            if (hasReturned) memory.ReportTo(peer);
            turn.Send(peer, new RoomRequest(IsWithdrawn));
            // The peer needs the memory report to say why it rejects work, if it loses its majority.
            if (IsWithdrawn) memory.ReportTo(peer);
        }
    }

    // Returns whether this node's buckets would stay below the limit once it has caught up, or null if a planner hasn't said yet. The
    // node's own usage can't tell, because it consists of workflows that may have finished long ago.
    private bool? Fits(MemoryPressure limit)
    {
        if (memory.IsDiskShort && (!IsNeeded || _usedReserveBytes >= ReserveAllowanceBytes)) return false;
        var bytes = 0L;
        foreach (var owner in LiveOwners)
        {
            if (_responsesByPeer.GetValueOrDefault(owner).Response?.Share is not { } share) return null;
            bytes += store.History.CanArchive ? share.OpenBytes : share.TotalBytes;
        }

        return bytes < Shares.ThresholdOf(IsNeeded ? MemoryPressure.Throttled : limit);
    }

    // Without any other owner, this node would serve data that it knows to be outdated.
    private bool MayReturn() =>
        LiveOwners.All(_repairedPeers.Contains) && (LiveOwners.Any() || OtherOwners.Count == 0) && (IsNeeded || memory.Room == Room.Ample);

    private Room FindMajorityRoom() => OwnedBuckets.Select(MajorityRoomOf).DefaultIfEmpty(Room.None).Min();

    private Room MajorityRoomOf(int bucket)
    {
        var owners = turn.Placement.Map.HomeOwners(bucket);
        var (ample, usable) = (0, 0);
        foreach (var owner in owners)
        {
            if (owner == turn.Self || !turn.Placement.CanWrite(owner)) continue;
            // An owner that hasn't responded is no reason either to withdraw or to return.
            var room = _responsesByPeer.GetValueOrDefault(owner).Response?.Room ?? Room.Scarce;
            if (room == Room.Ample) ample++;
            if (room != Room.None) usable++;
        }

        return 2 * ample > owners.Length ? Room.Ample : 2 * usable > owners.Length ? Room.Scarce : Room.None;
    }
}
