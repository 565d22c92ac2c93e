using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Announces the buckets that the sender owns but hasn't finished copying, so that the next owner plans them. It is sent every second.
/// </summary>
internal sealed record BucketsLacked(BucketSet Buckets) : PeerMessage
{
    internal static WireForm<BucketsLacked> Form =>
        new(1, static (ref to, announcement) => to.Write(announcement.Buckets.Bytes), static (ref from) => new(from.ReadBuckets()));
}

/// <summary>
/// Announces which buckets this node is still copying, and tracks the same announcements from its peers. <c>Placement</c> uses them to let
/// another owner plan those buckets. Copying a long history takes minutes, during which the buckets would otherwise have no planner. See
/// "Joining" in docs/internals/history.md.
/// </summary>
internal sealed class MissingBucketTracker(TurnContext turn, InitialSync initialSync)
{
    // This is also how long a copy must have taken before it is first announced.
    private static readonly TimeSpan AnnouncePeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnnouncementLifetime = TimeSpan.FromSeconds(5);

    // So that two nodes don't plan at once, this node gives a bucket up immediately, but waits this long to take it back.
    private static readonly TimeSpan ReclaimDelay = TimeSpan.FromMilliseconds(300);

    private readonly SortedDictionary<NodeId, long> _expiryByMember = [];

    // The buckets of this node's latest announcement, and the time when they replace its own entry in `ByMember`. Null if none is pending.
    private (BucketSet Buckets, long DueTicks)? _pendingLocalUpdate;
    private long? _nextAnnounceTicks;

    // True if this node's latest announcement listed any bucket, so that an empty announcement must still follow.
    private bool _hasAnnounced;

    /// <summary>
    /// The missing buckets of each member, including this node. Every change creates a new dictionary, so callers can compare by reference.
    /// </summary>
    public IReadOnlyDictionary<NodeId, BucketSet> ByMember { get; private set; } = PlacementView.NoMissingBuckets;

    /// <summary>Sets the buckets that a member is missing. Returns true if that has changed <see cref="ByMember"/>.</summary>
    public bool Update(NodeId member, BucketSet buckets)
    {
        if (buckets.IsEmpty) _expiryByMember.Remove(member);
        else _expiryByMember[member] = turn.Now.After(AnnouncementLifetime);
        if (ByMember.TryGetValue(member, out var known) ? known.Bytes.SequenceEqual(buckets.Bytes) : buckets.IsEmpty) return false;
        var all = ByMember.Where(entry => entry.Key != member).ToDictionary();
        if (!buckets.IsEmpty) all[member] = buckets;
        ByMember = all.Count == 0 ? PlacementView.NoMissingBuckets : all;
        return true;
    }

    /// <summary>
    /// Retracts what this node may have announced before a restart. Call it before opening an exchange with these peers, so that they have
    /// stopped planning its buckets when they answer.
    /// </summary>
    public void Retract(IEnumerable<NodeId> peers)
    {
        if (turn.Settings.Sealing is not null && !_hasAnnounced) Send(peers, new BucketsLacked(new BucketSet()));
    }

    /// <summary>
    /// Sends this node's announcement when it is due, and expires old announcements. Returns true if <see cref="ByMember"/> has changed.
    /// </summary>
    public bool OnTick()
    {
        var hasChanged = false;
        if (_pendingLocalUpdate is var (buckets, dueTicks) && dueTicks <= turn.Now.Ticks)
        {
            hasChanged = Update(turn.Self, buckets);
            _pendingLocalUpdate = null;
        }

        // Only a node that archives to history files, which `Sealing` configures, announces its missing buckets.
        if (turn.Settings.Sealing is not null) hasChanged |= Announce();
        if (_expiryByMember.Count == 0) return hasChanged;
        foreach (var (member, _) in _expiryByMember.Where(entry => entry.Value <= turn.Now.Ticks).ToList())
            hasChanged |= Update(member, new BucketSet());
        return hasChanged;
    }

    /// <summary>Announces the missing buckets if that is due. Returns true if <see cref="ByMember"/> has changed.</summary>
    private bool Announce()
    {
        if (initialSync.Count == 0 && !_hasAnnounced)
        {
            _nextAnnounceTicks = null;
            return false;
        }

        if (turn.Now.Ticks < (_nextAnnounceTicks ??= turn.Now.After(AnnouncePeriod))) return false;
        var announcement = new BucketsLacked(initialSync.BucketsInProgress);
        Send(turn.Placement.LivePeers, announcement);
        _nextAnnounceTicks = turn.Now.After(AnnouncePeriod);
        _pendingLocalUpdate = (announcement.Buckets, turn.Now.After(ReclaimDelay));
        _hasAnnounced = !announcement.Buckets.IsEmpty;
        return YieldBuckets(announcement.Buckets);
    }

    private void Send(IEnumerable<NodeId> peers, BucketsLacked announcement)
    {
        foreach (var peer in peers) turn.Send(peer, announcement);
    }

    /// <summary>Adds buckets to those that this node doesn't plan, even if their copy completes a moment later.</summary>
    private bool YieldBuckets(BucketSet buckets)
    {
        var yielded = ByMember.GetValueOrDefault(turn.Self)?.Clone() ?? new BucketSet();
        foreach (var bucket in buckets.Members) yielded.Add(bucket);
        return Update(turn.Self, yielded);
    }
}
