using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Tracks which of this node's writes each owner has on disk. Durability levels and garbage collection rely on that knowledge. A bucket's
/// home owners are its regular replicas. Its acting owners are the home owners that are up, plus temporary stand-ins if too few are.
/// </summary>
/// <remarks>
/// Each write has the node's writer ID, and a sequence number that counts within its bucket. The push protocol has these steps:
/// <list type="number">
/// <item>At the end of a turn, <c>Replicator.Commit</c> appends the writes to the log, and <c>Pusher</c> sends them as <c>PushCells</c> to
/// each bucket's other acting owners, either at once or in a batch.</item>
/// <item>On the receiver, <c>Replicator.OnPush</c> merges the frames through <c>FrameIntake</c>.</item>
/// <item><c>Replicator.Acknowledge</c> responds with <c>PushAck</c>, which has the sequence number up to which the receiver has every
/// write.</item>
/// <item><c>OnAck</c> records the owner's progress, from which <c>LevelOf</c> computes the durability level that a waiting client has
/// reached.</item>
/// <item>A push is never resent. If its acknowledgment is late, <c>TakeOverdue</c> reports the bucket, and <c>Repairer</c> repairs it with
/// that owner.</item>
/// <item>Whenever repair finds a bucket equal on both nodes, <c>OnEqual</c> records that the owner has every cell, including those of other
/// writers.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>A push and its acknowledgment each leave a node only after the writes are on that node's disk.</item>
/// <item>The recorded progress never overstates what a peer has. It is discarded when the peer restarts, reports a loss or stops storing
/// the bucket.</item>
/// <item>Discarding progress is always safe, because repair finds it again. So missing progress doesn't show that a peer lacks a write.
/// Ask <c>RecipientsOf</c> for that.</item>
/// </list>
/// </remarks>
internal sealed class ReplicationAcks(TurnContext turn, CellStore store)
{
    private readonly Dictionary<(int Bucket, NodeId Peer), PeerProgress> _progress = [];

    // For each bucket and member, the highest write of this node whose acknowledgment was discarded. The member may still have that write.
    private readonly Dictionary<int, Dictionary<NodeId, ulong>> _discarded = [];

    // This set has the peers that have acknowledged anything since the last call of `TakeSilentPeers`.
    private readonly HashSet<NodeId> _recentlyAckedPeers = [];

    // This set has exactly the keys of `_progress` for which `Answered` is less than `Sent`. Timeout checks scan these few instead of every
    // bucket.
    private readonly HashSet<(int Bucket, NodeId Peer)> _unanswered = [];

    /// <summary>Records that a frame of the current writer ID is on its way to an owner, which starts the timeout.</summary>
    public void OnSent(NodeId peer, DeltaFrame frame)
    {
        var progress = ProgressOf(frame.Bucket, peer);
        if (progress.Sent == progress.Answered) progress.SentTicks = turn.Now.Ticks;
        if (Assertions.Enabled)
            Assertions.Check(progress.Sent <= frame.SeqTo, "the writes of a bucket are pushed in the order of their sequence numbers");
        progress.Sent = frame.SeqTo;
        UpdateUnanswered(frame.Bucket, peer, progress);
    }

    public void OnAck(NodeId peer, PushAck ack)
    {
        OnAck(peer, ack.Bucket, ack.Writer, ack.SeenUpTo);
        if (ack.Writer != store.Writer || ack.BeyondGap == default) return;
        var progress = ProgressOf(ack.Bucket, peer);
        progress.BeyondGap = progress.BeyondGap.Merge(ack.BeyondGap);
        progress.SentTicks = turn.Now.Ticks;
        UpdateUnanswered(ack.Bucket, peer, progress);
    }

    /// <summary>
    /// Records that an owner has this node's writes in the bucket on disk, up to sequence number <paramref name="seen"/>.
    /// </summary>
    public void OnAck(NodeId peer, int bucket, ulong writerId, ulong seen)
    {
        _recentlyAckedPeers.Add(peer);
        if (writerId != store.Writer) return;
        var progress = ProgressOf(bucket, peer);
        if (seen == progress.Acked) return;
        // A lower acknowledgment means that the peer may have dropped the bucket, so its earlier ones no longer count.
        if (seen < progress.Acked)
        {
            RecordDiscarded(bucket, peer, progress);
            (progress.EqualAt, progress.BeyondGap) = (-1, default);
        }

        progress.Acked = seen;
        progress.SentTicks = turn.Now.Ticks;
        UpdateUnanswered(bucket, peer, progress);
    }

    /// <summary>Records that repair has found the peer's durable copy of the bucket equal to this node's current one.</summary>
    public void OnEqual(NodeId peer, Bucket bucket)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !IsReplicatedTo(peer, bucket.Number, bucket.Version + 1),
                "recorded progress never refers to a later version of a bucket than this node has");
        }

        ProgressOf(bucket.Number, peer).EqualAt = bucket.Version;
        OnAck(peer, bucket.Number, store.Writer, bucket.Context.SeenUpTo(store.Writer));
    }

    /// <summary>True if every home owner, up or down, is known to have all that this node had at that version of the bucket.</summary>
    public bool IsEverywhere(int bucket, long version)
    {
        foreach (var home in turn.Placement.Map.HomeOwners(bucket))
        {
            if (home != turn.Self && !IsReplicatedTo(home, bucket, version)) return false;
        }

        return true;
    }

    /// <summary>True if the peer is known to have all that this node had at that version of the bucket.</summary>
    public bool IsReplicatedTo(NodeId peer, int bucket, long version) =>
        _progress.TryGetValue((bucket, peer), out var progress) && progress.EqualAt >= version;

    /// <summary>Returns the durability level that all writes of a workflow have reached.</summary>
    public AckLevel LevelOf(WorkflowCells cells) => LevelOf(cells.Bucket, cells.LastWrites);

    /// <summary>
    /// Returns the durability level of these writes. For level K, each write must be on two acting owners (one in a single-member cluster),
    /// though not necessarily the same two. This node needs no acknowledgment, because replies are held until its own log is durable.
    /// </summary>
    public AckLevel LevelOf(int bucket, ReadOnlySpan<LastWrite> writes)
    {
        var homes = turn.Placement.Map.HomeOwners(bucket);
        var copies = CountHomeCopies(bucket, writes);

        // An empty ring must not count as "all owners".
        if (copies == homes.Length && homes.Length > 0) return AckLevel.All;
        if (HasEnoughCopies(bucket, writes)) return AckLevel.K;
        return copies > 0 ? AckLevel.Local : AckLevel.Hinted;
    }

    /// <summary>Returns true if at least half of the home owners have these writes.</summary>
    public bool IsOnHalfOfOwners(int bucket, ReadOnlySpan<LastWrite> writes) =>
        2 * CountHomeCopies(bucket, writes) >= Math.Max(1, turn.Placement.Map.HomeOwners(bucket).Length);

    /// <summary>
    /// Returns true if some member is absent and all acting owners have these writes, so that waiting can't raise their level.
    /// </summary>
    public bool LacksOnlyDownOwners(int bucket, ReadOnlySpan<LastWrite> writes)
    {
        var placement = turn.Placement;
        if (!placement.HasAbsentMembers) return false;
        foreach (var owner in placement.ActingOwners(bucket))
        {
            if (!HasWrites(owner, bucket, writes)) return false;
        }

        return placement.Acts(bucket);
    }

    /// <summary>Returns the owners that owe an acknowledgment and have sent none since the last call.</summary>
    public SortedSet<NodeId> TakeSilentPeers()
    {
        SortedSet<NodeId> silent = [.. _unanswered.Select(static key => key.Peer).Where(peer => !_recentlyAckedPeers.Contains(peer))];
        _recentlyAckedPeers.Clear();
        return silent;
    }

    /// <summary>Returns the pushes to live owners that have timed out, and restarts their timeouts.</summary>
    public List<(int Bucket, NodeId Peer)> TakeOverdue()
    {
        var overdue = new List<(int, NodeId)>();
        foreach (var (bucket, peer) in _unanswered)
        {
            if (turn.Placement.IsAbsent(peer)) continue;
            var progress = _progress[(bucket, peer)];
            if (Assertions.Enabled) Assertions.Check(progress.Answered < progress.Sent, "only an unacknowledged push can be overdue");
            if (turn.Now.Since(progress.SentTicks) < turn.Settings.PushTimeout) continue;
            progress.SentTicks = turn.Now.Ticks;
            overdue.Add((bucket, peer));
        }

        overdue.Sort();
        return overdue;
    }

    /// <summary>Must be called when the writer ID changes, because sequence numbers start again.</summary>
    public void Reset()
    {
        _progress.Clear();
        _discarded.Clear();
        _unanswered.Clear();
    }

    /// <summary>Must be called when this node drops or loses a bucket, because the recorded versions refer to the old copy.</summary>
    public void Forget(int bucket)
    {
        foreach (var key in _progress.Keys.Where(key => key.Bucket == bucket).ToList()) Forget(key);
    }

    /// <summary>Forgets former owners, which may drop the bucket, and restarted peers, which may have a new disk.</summary>
    public void OnPlacement(PlacementView? previous)
    {
        foreach (var key in _progress.Keys.Where(key => !Holds(key.Peer, key.Bucket) || HasRestarted(key.Peer)).ToList()) Forget(key);
        foreach (var peers in _discarded.Values)
        {
            foreach (var peer in peers.Keys.Where(peer => turn.Placement.Find(peer) is null).ToList()) peers.Remove(peer);
        }

        bool Holds(NodeId peer, int bucket) => turn.Placement.Holds(peer, bucket) && turn.Placement.Find(peer) is not null;
        bool HasRestarted(NodeId peer) =>
            previous is not null && previous.EpochOf(peer) != turn.Placement.EpochOf(peer) && !turn.Placement.IsDown(peer);
    }

    /// <summary>
    /// Records that the peer is copying these buckets, and so may be missing any write in them, including its own writes and those that it
    /// has acknowledged.
    /// </summary>
    public void OnLossReported(NodeId peer, BucketSet buckets)
    {
        foreach (var bucket in buckets.Members) Forget((bucket, peer));
        foreach (var bucket in store.WorkflowBuckets.Where(bucket => buckets.Contains(bucket.Number)))
            ProgressOf(bucket.Number, peer).LossReportedAt = bucket.Version;
    }

    /// <summary>Returns true if the owner is known to have these writes of this node on its disk.</summary>
    public bool IsOnDisk(NodeId owner, int bucket, WriteRange localWrites) =>
        _progress.GetValueOrDefault((bucket, owner))?.HasWrites(localWrites) == true;

    /// <summary>
    /// Returns the members that have ever acknowledged this write of the current writer ID, even if they have restarted or stopped owning
    /// the bucket since. A member may appear twice.
    /// </summary>
    public IEnumerable<NodeId> RecipientsOf(int bucket, ulong seq)
    {
        var current = turn.Placement.OtherHolders.Where(peer => IsOnDisk(peer, bucket, new WriteRange(seq, seq)));
        return _discarded.TryGetValue(bucket, out var peers) ? current.Concat(peers.Keys.Where(peer => peers[peer] >= seq)) : current;
    }

    private void Forget((int Bucket, NodeId Peer) key)
    {
        if (_progress.Remove(key, out var progress)) RecordDiscarded(key.Bucket, key.Peer, progress);
        _unanswered.Remove(key);
    }

    private void RecordDiscarded(int bucket, NodeId peer, PeerProgress progress)
    {
        if (progress.Answered == 0) return;
        if (!_discarded.TryGetValue(bucket, out var peers)) _discarded[bucket] = peers = [];
        peers[peer] = Math.Max(peers.GetValueOrDefault(peer), progress.Answered);
    }

    private int CountHomeCopies(int bucket, ReadOnlySpan<LastWrite> writes)
    {
        var copies = 0;
        foreach (var home in turn.Placement.Map.HomeOwners(bucket))
        {
            if (HasWrites(home, bucket, writes)) copies++;
        }

        return copies;
    }

    private bool HasEnoughCopies(int bucket, ReadOnlySpan<LastWrite> writes)
    {
        var acting = turn.Placement.ActingOwners(bucket);
        foreach (ref readonly var write in writes)
        {
            var holders = 0;
            foreach (var owner in acting)
            {
                if (HasWrites(owner, bucket, new ReadOnlySpan<LastWrite>(in write))) holders++;
            }

            if (holders < turn.Placement.AcksForK) return false;
        }

        return true;
    }

    private bool HasWrites(NodeId owner, int bucket, ReadOnlySpan<LastWrite> writes)
    {
        if (owner == turn.Self) return true;
        var progress = _progress.GetValueOrDefault((bucket, owner));
        foreach (ref readonly var write in writes)
        {
            if (!HasWrites(owner, progress, write)) return false;
        }

        return true;
    }

    private bool HasWrites(NodeId owner, PeerProgress? progress, in LastWrite write)
    {
        if (progress?.EqualAt >= write.Version) return true;
        if (write.Writer == store.Writer) return progress?.HasWrites(write.Range) == true;
        // A node sends its own writes only from its disk, so it has them unless it has reported a loss since.
        return write.Node == owner && (progress is null || progress.LossReportedAt < write.Version);
    }

    private void UpdateUnanswered(int bucket, NodeId peer, PeerProgress progress)
    {
        if (progress.Answered < progress.Sent) _unanswered.Add((bucket, peer));
        else _unanswered.Remove((bucket, peer));
    }

    private PeerProgress ProgressOf(int bucket, NodeId peer)
    {
        if (!_progress.TryGetValue((bucket, peer), out var progress)) _progress[(bucket, peer)] = progress = new PeerProgress();
        return progress;
    }

    /// <summary>What one peer is known to have of one bucket.</summary>
    private sealed class PeerProgress
    {
        // The sequence number of the last write that was sent to the peer.
        public ulong Sent { get; set; }
        // The time from which the push timeout is measured. Each acknowledgment that makes progress restarts it.
        public long SentTicks { get; set; }

        // The peer has this node's writes on disk up to Acked, and those in BeyondGap. Repair can raise Acked above Sent.
        public ulong Acked { get; set; }
        public WriteRange BeyondGap { get; set; }

        // The highest write that the peer has responded to. A peer that reports a gap repairs it itself, so the push isn't overdue.
        public ulong Answered => Math.Max(Acked, BeyondGap.Last);

        // The peer's disk has every cell, of any writer, that was here at this `Bucket.Version`. It is -1 if that isn't known for any
        // version, and must return to -1 if the peer may have lost a cell.
        public long EqualAt { get; set; } = -1;

        // The Bucket.Version when the peer last reported a loss, or -1. It may lack even its own writes that had arrived here by then.
        public long LossReportedAt { get; set; } = -1;

        public bool HasWrites(WriteRange writes) => Acked >= writes.Last || BeyondGap.Covers(writes);
    }
}
