using Swim.Core.Cells;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Tracks the buckets that this node has gained through a start or a ring change, and whose data it may not have yet. Such a bucket is
/// synchronized once it has been repaired with every reachable former and current home owner. Until then, the node accepts writes for the
/// bucket, but doesn't serve commands, plan or reject anything there. Other buckets aren't affected.
/// </summary>
/// <remarks>A member that sends no first response within <see cref="ReplicaSettings.ReadyTimeout"/> is no longer waited for.</remarks>
internal sealed class InitialSync(ReplicaCall call, CellStore store)
{
    // This timeout applies to a member that has started to respond, and after a restart with old data. It is long because a busy node is
    // slow, and planning with half of the cells would run finished tasks again.
    private static readonly TimeSpan Patience = Readiness.SlowMemberPatience;

    private readonly SortedDictionary<NodeId, Wait> _waits = [];
    private readonly Dictionary<int, Progress> _buckets = [];
    private readonly List<int> _done = [];

    /// <summary>The number of buckets that are being synchronized.</summary>
    public int Count => _buckets.Count;

    /// <summary>The members whose exchanges are awaited, ordered by ID.</summary>
    public IEnumerable<NodeId> Awaited => _waits.Keys;

    /// <summary>Returns true while this node may be missing writes in the bucket that other nodes have.</summary>
    public bool IsUnderWay(int bucket) => _buckets.TryGetValue(bucket, out var progress) && progress.Left > 0;

    /// <summary>All buckets for which <c>IsInProgress</c> is true.</summary>
    public BucketSet UnderWay
    {
        get
        {
            var set = new BucketSet();
            foreach (var bucket in _buckets.Keys.Where(IsUnderWay)) set.Add(bucket);
            return set;
        }
    }

    /// <summary>
    /// Synchronizes a bucket again after this node has lost some of its data. Returns the members with which the caller must open a new
    /// exchange.
    /// </summary>
    public SortedSet<NodeId> BeginAgain(int bucket)
    {
        var asked = new SortedSet<NodeId>();
        if (call.Placement.Map.IsHomeOwner(bucket, call.Self)) Begin(bucket, call.Placement, asked);
        foreach (var peer in asked) Heard(peer);
        return asked;
    }

    /// <summary>Returns the buckets that must still be repaired with the peer, or null if there are none.</summary>
    public BucketSet? AskedOf(NodeId peer) => _waits.TryGetValue(peer, out var wait) ? wait.Buckets.Clone() : null;

    /// <summary>
    /// Starts to synchronize the buckets gained since <paramref name="previous"/>, which is null if this node hasn't synchronized with any
    /// member yet. Returns the members with which the caller must open a new exchange.
    /// </summary>
    public SortedSet<NodeId> OnPlacement(Placement? previous)
    {
        var now = call.Placement;
        var asked = new SortedSet<NodeId>();
        if (previous is not null && previous.Map == now.Map) return asked;
        foreach (var bucket in _buckets.Keys.Where(bucket => !now.Map.IsHomeOwner(bucket, call.Self)).Order().ToList()) Forget(bucket);
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            var isMine = now.Map.IsHomeOwner(bucket, call.Self);
            var isGained = isMine && previous?.Map.IsHomeOwner(bucket, call.Self) != true;
            if (isGained || (isMine && _buckets.ContainsKey(bucket))) Begin(bucket, previous, asked);
        }

        if (previous is null && _buckets.Keys.Any(bucket => store.Find(bucket) is not null))
        {
            foreach (var peer in asked) Heard(peer);
        }

        return asked;
    }

    /// <summary>Restarts the long timeout for a member that is known to be responding.</summary>
    public void Heard(NodeId peer)
    {
        if (_waits.TryGetValue(peer, out var wait)) wait.DeadlineTicks = call.Now.After(Patience);
    }

    /// <summary>Shortens the wait for a member whose disk is full, because it can't complete an exchange.</summary>
    public void OnFull(NodeId peer)
    {
        if (_waits.TryGetValue(peer, out var wait))
            wait.DeadlineTicks = Math.Min(wait.DeadlineTicks, call.Now.After(call.Settings.ReadyTimeout));
    }

    /// <summary>Stops waiting for a member with which no exchange can complete.</summary>
    public void GiveUp(NodeId peer)
    {
        if (!_waits.TryGetValue(peer, out var wait)) return;
        foreach (var bucket in wait.Buckets.Members) Settle(peer, bucket, isAnswered: false);
    }

    /// <summary>
    /// Records that everything that the peer stores in the bucket has arrived. The system bucket is never waited for, because every member
    /// stores it and so no member gains it.
    /// </summary>
    public void OnExchanged(NodeId peer, int bucket)
    {
        if (bucket != Buckets.System && !IsElsewhere(peer)) Settle(peer, bucket, isAnswered: true);
    }

    /// <summary>
    /// Ends the wait for the buckets in <paramref name="asked"/> whose digests were equal. The buckets in <paramref name="differing"/> are
    /// still to come. A peer on a different ring may still accept writes that it won't send here, so its response doesn't count and it is
    /// asked again.
    /// </summary>
    public void OnDigests(NodeId peer, BucketSet? asked, IReadOnlySet<int> differing, bool isOnOneRing)
    {
        if (_waits.TryGetValue(peer, out var wait)) wait.IsElsewhere = !isOnOneRing;
        if (asked is null || IsElsewhere(peer)) return;
        foreach (var bucket in asked.Members.Where(bucket => !differing.Contains(bucket))) Settle(peer, bucket, isAnswered: true);
    }

    /// <summary>Stops waiting for members that are down or have timed out.</summary>
    public void Expire()
    {
        foreach (var (peer, wait) in _waits.ToList())
        {
            if (!call.Placement.IsDown(peer) && call.Now.Ticks < wait.DeadlineTicks) continue;
            foreach (var bucket in wait.Buckets.Members) Settle(peer, bucket, isAnswered: false);
        }
    }

    /// <summary>
    /// Removes and returns the buckets for which no member is awaited anymore, each with a flag that says whether any member responded.
    /// </summary>
    public IReadOnlyList<(int Bucket, bool IsAnswered)> TakeDone()
    {
        if (_done.Count == 0) return [];
        var done = new List<(int, bool)>();
        foreach (var bucket in _done)
        {
            if (!_buckets.TryGetValue(bucket, out var progress) || progress.Left > 0) continue;
            _buckets.Remove(bucket);
            done.Add((bucket, progress.IsAnswered));
        }

        _done.Clear();
        if (_buckets.Count == 0) _buckets.TrimExcess();
        return done;
    }

    // After a start, the previous owners of the bucket are unknown, so every live member is awaited.
    private void Begin(int bucket, Placement? previous, SortedSet<NodeId> asked)
    {
        if (!_buckets.TryGetValue(bucket, out var progress)) _buckets[bucket] = progress = new Progress();
        if (previous is null)
        {
            foreach (var peer in call.Placement.LivePeers) Await(peer, bucket, progress, asked);
        }
        else
        {
            foreach (var peer in previous.Map.HomeOwners(bucket)) Await(peer, bucket, progress, asked);
            foreach (var peer in call.Placement.Map.HomeOwners(bucket)) Await(peer, bucket, progress, asked);
        }

        if (progress.Left == 0) _done.Add(bucket);
    }

    private void Await(NodeId peer, int bucket, Progress progress, SortedSet<NodeId> asked)
    {
        if (peer == call.Self || call.Placement.IsDown(peer)) return;
        if (!_waits.TryGetValue(peer, out var wait)) _waits[peer] = wait = new Wait();
        wait.AgreeByTicks = call.Now.After(call.Settings.Ring.AloneAfter + call.Settings.ReadyTimeout);
        wait.DeadlineTicks = Math.Max(wait.DeadlineTicks, call.Now.After(call.Settings.ReadyTimeout));
        if (wait.Buckets.Contains(bucket)) return;
        wait.Buckets.Add(bucket);
        progress.Left++;
        asked.Add(peer);
    }

    // The wait for the rings to agree is limited. Rings that differ for longer point to a partition or a bug, which must not stop planning.
    private bool IsElsewhere(NodeId peer) => _waits.TryGetValue(peer, out var wait) && wait.IsElsewhere && call.Now.Ticks < wait.AgreeByTicks;

    private void Settle(NodeId peer, int bucket, bool isAnswered)
    {
        if (!_waits.TryGetValue(peer, out var wait) || !wait.Buckets.Contains(bucket)) return;
        wait.Buckets.Remove(bucket);
        if (wait.Buckets.IsEmpty) _waits.Remove(peer);
        var progress = _buckets[bucket];
        if (Assertions.Enabled) Assertions.Check(progress.Left > 0, "a bucket counts every peer that is awaited for it");
        progress.IsAnswered |= isAnswered;
        if (--progress.Left == 0) _done.Add(bucket);
    }

    private void Forget(int bucket)
    {
        foreach (var peer in _waits.Keys.ToList()) Settle(peer, bucket, isAnswered: false);
        _buckets.Remove(bucket);
    }

    private sealed class Wait
    {
        public BucketSet Buckets { get; } = new();
        public long DeadlineTicks { get; set; }
        public long AgreeByTicks { get; set; }
        public bool IsElsewhere { get; set; }
    }

    private sealed class Progress
    {
        public int Left { get; set; }
        public bool IsAnswered { get; set; }
    }
}
