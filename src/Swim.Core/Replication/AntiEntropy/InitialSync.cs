using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks the buckets that this node has gained through a start or a change of the hash ring, and whose data it may not have yet. Such a
/// bucket is synchronized once a repair exchange has fetched it from every reachable node that the old or the new ring assigns it to (its
/// home owners). Until then, the node accepts writes for the bucket, but doesn't serve commands, plan or reject anything there. Other
/// buckets aren't affected.
/// </summary>
/// <remarks>
/// Silence alone ends the wait for a member only after <c>SlowPeerTimeout</c>. The wait ends sooner if the member is down, if its disk is
/// full, or if its link breaks before it has responded. Meanwhile, <c>MissingBucketTracker</c> lets another owner plan the bucket.
/// </remarks>
internal sealed class InitialSync(TurnContext turn, CellStore store)
{
    // This timeout is long because a busy node is slow, and planning with half of the cells would run finished tasks again.
    private static readonly TimeSpan SlowPeerTimeout = Readiness.SlowMemberTimeout;

    private readonly SortedDictionary<NodeId, PeerWait> _waitsByPeer = [];
    private readonly Dictionary<int, BucketProgress> _progressByBucket = [];
    private readonly List<int> _finishedBuckets = [];

    /// <summary>The live members that this node stopped waiting for before they had responded at all.</summary>
    public SilentMemberTracker SilentMembers { get; } = new(turn);

    /// <summary>The number of buckets that are being synchronized.</summary>
    public int Count => _progressByBucket.Count;

    /// <summary>The members whose exchanges are awaited, ordered by ID.</summary>
    public IEnumerable<NodeId> Awaited => _waitsByPeer.Keys;

    /// <summary>Returns true while this node may be missing writes in the bucket that other nodes have.</summary>
    public bool IsInProgress(int bucket) => _progressByBucket.TryGetValue(bucket, out var progress) && progress.AwaitedPeerCount > 0;

    /// <summary>All buckets for which <c>IsInProgress</c> is true.</summary>
    public BucketSet BucketsInProgress
    {
        get
        {
            var set = new BucketSet();
            foreach (var bucket in _progressByBucket.Keys.Where(IsInProgress)) set.Add(bucket);
            return set;
        }
    }

    /// <summary>
    /// Synchronizes a bucket again after this node has lost some of its data. Returns the members with which the caller must open a new
    /// exchange.
    /// </summary>
    public SortedSet<NodeId> Restart(int bucket)
    {
        var peersToSync = new SortedSet<NodeId>();
        if (turn.Placement.Map.IsHomeOwner(bucket, turn.Self)) StartBucket(bucket, turn.Placement, peersToSync);
        foreach (var peer in peersToSync) ExtendTimeout(peer);
        return peersToSync;
    }

    /// <summary>Returns the buckets that must still be repaired with the peer, or null if there are none.</summary>
    public BucketSet? BucketsAwaitedFrom(NodeId peer) => _waitsByPeer.TryGetValue(peer, out var wait) ? wait.Buckets.Clone() : null;

    /// <summary>
    /// Starts to synchronize the buckets gained since <paramref name="previous"/>, which is null if this node hasn't synchronized with any
    /// member yet. Returns the members with which the caller must open a new exchange.
    /// </summary>
    public SortedSet<NodeId> OnPlacement(PlacementView? previous)
    {
        var current = turn.Placement;
        var peersToSync = new SortedSet<NodeId>();
        if (previous is not null && previous.Map == current.Map) return peersToSync;
        foreach (var bucket in _progressByBucket.Keys.Where(bucket => !current.Map.IsHomeOwner(bucket, turn.Self)).Order().ToList())
            RemoveBucket(bucket);
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            var isOwned = current.Map.IsHomeOwner(bucket, turn.Self);
            var isGained = isOwned && previous?.Map.IsHomeOwner(bucket, turn.Self) != true;
            if (isGained || (isOwned && _progressByBucket.ContainsKey(bucket))) StartBucket(bucket, previous, peersToSync);
        }

        if (previous is null && _progressByBucket.Keys.Any(bucket => store.Find(bucket) is not null))
        {
            foreach (var peer in peersToSync) ExtendTimeout(peer);
        }

        return peersToSync;
    }

    /// <summary>Restarts the timeout for a member that is known to be responding.</summary>
    public void ExtendTimeout(NodeId peer)
    {
        SilentMembers.OnResponse(peer);
        if (_waitsByPeer.TryGetValue(peer, out var wait)) (wait.DeadlineTicks, wait.IsSilent) = (turn.Now.After(SlowPeerTimeout), false);
    }

    /// <summary>Shortens the wait for a member whose disk is full, because it can't complete an exchange.</summary>
    public void OnPeerDiskFull(NodeId peer)
    {
        SilentMembers.Remove(peer);
        if (_waitsByPeer.TryGetValue(peer, out var wait))
            (wait.DeadlineTicks, wait.IsSilent) = (Math.Min(wait.DeadlineTicks, turn.Now.After(turn.Settings.ReadyTimeout)), false);
    }

    /// <summary>Stops waiting for a member with which no exchange can complete.</summary>
    public void GiveUp(NodeId peer)
    {
        SilentMembers.Remove(peer);
        if (!_waitsByPeer.TryGetValue(peer, out var wait)) return;
        foreach (var bucket in wait.Buckets.Members) EndWait(peer, bucket, isAnswered: false);
    }

    /// <summary>
    /// Records that everything that the peer stores in the bucket has arrived. The system bucket is never waited for, because every member
    /// stores it and so no member gains it.
    /// </summary>
    public void OnBucketRepaired(NodeId peer, int bucket)
    {
        if (bucket == Buckets.System || IsOnOtherRing(peer)) return;
        EndWait(peer, bucket, isAnswered: true);
        SilentMembers.OnDelivered(peer, [bucket]);
    }

    /// <summary>
    /// Ends the wait for the buckets in <paramref name="requested"/> whose digests were equal. The buckets in <paramref name="differing"/>
    /// are still to come. A peer on a different ring may still accept writes that it won't send here, so its response doesn't count and it
    /// is asked again.
    /// </summary>
    public void OnDigests(NodeId peer, BucketSet? requested, IReadOnlySet<int> differing, bool isOnSameRing)
    {
        if (_waitsByPeer.TryGetValue(peer, out var wait)) wait.IsOnOtherRing = !isOnSameRing;
        if (requested is null || IsOnOtherRing(peer)) return;
        var equal = requested.Members.Where(bucket => !differing.Contains(bucket)).ToList();
        foreach (var bucket in equal) EndWait(peer, bucket, isAnswered: true);
        if (isOnSameRing) SilentMembers.OnDelivered(peer, equal);
    }

    /// <summary>Stops waiting for members that are down, are behind a broken link, or have timed out.</summary>
    public void ExpireWaits()
    {
        foreach (var (peer, wait) in _waitsByPeer.ToList())
        {
            if (wait.IsSilent && turn.Now.Ticks >= wait.FirstResponseDeadline && MayIgnoreSilence(peer))
                SilentMembers.Add(peer, wait.Buckets);
            else if (!turn.Placement.IsDown(peer) && turn.Now.Ticks < wait.DeadlineTicks) continue;
            foreach (var bucket in wait.Buckets.Members) EndWait(peer, bucket, isAnswered: false);
        }

        SilentMembers.Expire();
    }

    /// <summary>
    /// Removes and returns the buckets for which no member is awaited anymore, each with a flag that says whether any member responded.
    /// </summary>
    public IReadOnlyList<(int Bucket, bool IsAnswered)> TakeFinished()
    {
        if (_finishedBuckets.Count == 0) return [];
        var finished = new List<(int, bool)>();
        foreach (var bucket in _finishedBuckets)
        {
            if (!_progressByBucket.TryGetValue(bucket, out var progress) || progress.AwaitedPeerCount > 0) continue;
            _progressByBucket.Remove(bucket);
            finished.Add((bucket, progress.IsAnswered));
        }

        _finishedBuckets.Clear();
        if (_progressByBucket.Count == 0) _progressByBucket.TrimExcess();
        return finished;
    }

    // After a start, the previous owners of the bucket are unknown, so every live member is awaited.
    private void StartBucket(int bucket, PlacementView? previous, SortedSet<NodeId> peersToSync)
    {
        if (!_progressByBucket.TryGetValue(bucket, out var progress)) _progressByBucket[bucket] = progress = new BucketProgress();
        if (previous is null)
        {
            foreach (var peer in turn.Placement.LivePeers) WaitFor(peer, bucket, progress, peersToSync);
        }
        else
        {
            foreach (var peer in previous.Map.HomeOwners(bucket)) WaitFor(peer, bucket, progress, peersToSync);
            foreach (var peer in turn.Placement.Map.HomeOwners(bucket)) WaitFor(peer, bucket, progress, peersToSync);
        }

        if (progress.AwaitedPeerCount == 0) _finishedBuckets.Add(bucket);
    }

    private void WaitFor(NodeId peer, int bucket, BucketProgress progress, SortedSet<NodeId> peersToSync)
    {
        if (peer == turn.Self || turn.Placement.IsDown(peer)) return;
        if (!_waitsByPeer.TryGetValue(peer, out var wait))
            _waitsByPeer[peer] = wait = new PeerWait { DeadlineTicks = turn.Now.After(SlowPeerTimeout) };
        wait.RingAgreementDeadline = turn.Now.After(turn.Settings.Ring.AloneAfter + turn.Settings.ReadyTimeout);
        wait.FirstResponseDeadline = turn.Now.After(turn.Settings.ReadyTimeout);
        wait.DeadlineTicks = Math.Max(wait.DeadlineTicks, wait.FirstResponseDeadline);
        if (wait.Buckets.Contains(bucket)) return;
        wait.Buckets.Add(bucket);
        progress.AwaitedPeerCount++;
        peersToSync.Add(peer);
    }

    // A node that is configured to decide alone prefers availability to avoiding repeated work.
    private bool MayIgnoreSilence(NodeId peer) => turn.Settings.DecideAloneAfter == TimeSpan.Zero || IsLinkBroken(peer);

    private bool IsLinkBroken(NodeId peer) => turn.Placement.Connectivity.BrokenLinks
        .Any(link => (link.From.Id, link.To.Id) == (turn.Self, peer) || (link.From.Id, link.To.Id) == (peer, turn.Self));

    // The wait for the rings to agree is limited. Rings that differ for longer point to a partition or a bug, which must not stop planning.
    private bool IsOnOtherRing(NodeId peer) =>
        _waitsByPeer.TryGetValue(peer, out var wait) && wait.IsOnOtherRing && turn.Now.Ticks < wait.RingAgreementDeadline;

    private void EndWait(NodeId peer, int bucket, bool isAnswered)
    {
        if (!_waitsByPeer.TryGetValue(peer, out var wait) || !wait.Buckets.Contains(bucket)) return;
        wait.Buckets.Remove(bucket);
        if (wait.Buckets.IsEmpty) _waitsByPeer.Remove(peer);
        var progress = _progressByBucket[bucket];
        if (Assertions.Enabled) Assertions.Check(progress.AwaitedPeerCount > 0, "a bucket counts every peer that is awaited for it");
        progress.IsAnswered |= isAnswered;
        if (--progress.AwaitedPeerCount == 0) _finishedBuckets.Add(bucket);
    }

    private void RemoveBucket(int bucket)
    {
        foreach (var peer in _waitsByPeer.Keys.ToList()) EndWait(peer, bucket, isAnswered: false);
        _progressByBucket.Remove(bucket);
    }

    private sealed class PeerWait
    {
        public BucketSet Buckets { get; } = new();
        public long DeadlineTicks { get; set; }
        // Until this time, even a member behind a broken link is waited for, because a link is reported for a while after it has recovered.
        public long FirstResponseDeadline { get; set; }
        // True until the peer responds. It is false from the start if this node has old data or has lost data.
        public bool IsSilent { get; set; } = true;
        // Until this time, a response that is based on another ring doesn't end the wait.
        public long RingAgreementDeadline { get; set; }
        // True if the peer's latest digests were based on another ring.
        public bool IsOnOtherRing { get; set; }
    }

    private sealed class BucketProgress
    {
        public int AwaitedPeerCount { get; set; }
        // True if the bucket was synchronized with at least one member, instead of every wait being given up.
        public bool IsAnswered { get; set; }
    }
}
