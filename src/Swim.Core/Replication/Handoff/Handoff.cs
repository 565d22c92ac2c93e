using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Hands off the buckets that this node stores but shouldn't to their home owners, which the hash ring assigns to them, and then drops
/// them. A node has such buckets as a former owner, as a stand-in that covered for home owners that are back now, or because a node with a
/// different ring sent it cells.
/// </summary>
/// <remarks>
/// There is no coordinator. The node that holds the bucket drives these steps for each home owner:
/// <list type="number">
/// <item><c>OnTick</c> finds the buckets that this node shouldn't store, and sends <c>HandoffOffer</c> to their home owners that are
/// up.</item>
/// <item>On the owner, <c>OnOffer</c> responds with <c>HandoffAnswer</c>. It has the digest and causal context (the set of writes seen) of
/// the owner's durable copy, and says whether that node considers itself a home owner.</item>
/// <item><c>OnAnswer</c> compares the copies. If the owner is missing something, <c>SendMissingCells</c> sends it as <c>RepairCells</c> and
/// repeats the offer. If that is more than a page, a <c>RepairNudge</c> makes the owner fetch it.</item>
/// <item>If the owner has everything, <c>OnAnswer</c> records the bucket's current signature, a hash of its cells and context, as that
/// owner's acknowledgment.</item>
/// <item>When all home owners have acknowledged, <c>TryDrop</c> drops the cells and the context in one log record.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>Cells are dropped only after every home owner has confirmed that it has them on disk. An owner that is down is waited for.</item>
/// <item>Any change to the bucket changes its signature, and so invalidates the acknowledgments.</item>
/// <item>An acknowledgment counts only on the current ring, and only from a node that considers itself a home owner. Otherwise two nodes
/// could each take the other for the owner, and both drop the bucket.</item>
/// </list>
/// </remarks>
internal sealed class Handoff(TurnContext turn, CellStore store, CellSupplier supplier, Repairer repairer)
{
    /// <summary>
    /// The maximum number of buckets that are handed off at once. A bucket that only waits for members that are down doesn't count.
    /// </summary>
    public const int Window = Repairer.Window;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan NoticePeriod = TimeSpan.FromSeconds(60);
    private readonly SortedDictionary<int, BucketTransfer> _transfersByBucket = [];
    private readonly SortedDictionary<NodeId, long> _lastNoticeTicksByOwner = [];
    private readonly Queue<int> _dropped = [];

    // This caches the buckets that this node shouldn't store. It is recomputed when the placement changes or the store opens another
    // bucket.
    private List<int> _foreignBuckets = [];
    private (PlacementView? Placement, long Opened) _foreignBucketsKey;

    // Numbers start at a random value, so that a response to an offer from before a restart can't match a new offer.
    private long _lastRequestNumber = (long)(turn.Prng.NextUInt64() >> 34);

    /// <summary>Dequeues the next bucket that was dropped after all its owners had confirmed it.</summary>
    public bool TryTakeDropped(out int bucket) => _dropped.TryDequeue(out bucket);

    /// <summary>The number of buckets that are still to be handed off, as of the last tick.</summary>
    public int RemainingCount { get; private set; }

    /// <summary>The number of buckets that wait for each home owner that is down, as of the last tick.</summary>
    public IReadOnlyDictionary<NodeId, int> WaitingByOwner { get; private set; } = new SortedDictionary<NodeId, int>();

    /// <summary>The number of buckets that were handed off and dropped since startup.</summary>
    public long DroppedCount { get; private set; }

    /// <summary>Discards all acknowledgments, because their senders may no longer be owners on the new ring.</summary>
    public void OnRingChanged() => _transfersByBucket.Clear();

    /// <summary>True if this node has nothing left to hand off.</summary>
    public bool IsDone => BucketsToHandOff().Count == 0;

    /// <summary>Returns the number of buckets that each home owner hasn't acknowledged yet.</summary>
    public SortedDictionary<NodeId, int> CountUnackedByOwner()
    {
        var missing = new SortedDictionary<NodeId, int>();
        foreach (var bucket in BucketsToHandOff())
        {
            foreach (var owner in UnackedOwners(bucket)) missing[owner] = missing.GetValueOrDefault(owner) + 1;
        }

        return missing;
    }

    /// <summary>Sends the offers that are due, and drops the buckets that all their owners have.</summary>
    public void OnTick()
    {
        var departing = BucketsToHandOff();
        foreach (var bucketNumber in _transfersByBucket.Keys
            .Where(bucketNumber => turn.Placement.Holds(bucketNumber) || store.Find(bucketNumber) is null).ToList())
            _transfersByBucket.Remove(bucketNumber);
        var waiting = new SortedDictionary<NodeId, int>();
        var (active, dropped) = (0, 0);
        foreach (var bucket in departing)
        {
            // Drops per tick are limited. If a log record that changes very many buckets is damaged, all buckets must be restored.
            if (dropped == Window) break;
            if (TryDrop(bucket))
            {
                dropped++;
                continue;
            }

            var unacked = UnackedOwners(bucket);
            foreach (var owner in unacked.Where(turn.Placement.IsAbsent)) waiting[owner] = waiting.GetValueOrDefault(owner) + 1;
            if (active >= Window || unacked.TrueForAll(turn.Placement.IsAbsent)) continue;
            active++;
            foreach (var owner in unacked.Where(owner => !turn.Placement.IsAbsent(owner))) OfferIfDue(owner, bucket);
        }

        (RemainingCount, WaitingByOwner) = (BucketsToHandOff().Count, waiting);
        NotifyWaiting(waiting);
    }

    /// <summary>Tells a node that is handing a bucket off what this node has of that bucket.</summary>
    public void OnOffer(NodeId from, HandoffOffer offer)
    {
        var bucket = store.Find(offer.Bucket);
        var isHome = turn.Placement.Map.IsHomeOwner(offer.Bucket, turn.Self);
        turn.Send(from, new HandoffAnswer(offer.Request, offer.Bucket, isHome, bucket?.Digest ?? 0, bucket?.Context.Clone() ?? new()));
    }

    /// <summary>Handles an owner's response to an offer: sends the cells that it is missing, or records its acknowledgment.</summary>
    public void OnAnswer(NodeId from, HandoffAnswer answer)
    {
        if (!_transfersByBucket.TryGetValue(answer.Bucket, out var transfer) || store.Find(answer.Bucket) is not { } bucket) return;
        if (!transfer.Owners.TryGetValue(from, out var progress) || progress.Request != answer.Request) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                turn.Placement.Map.IsHomeOwner(answer.Bucket, from),
                "a response counts only for an offer that was made on the current ring");
        }

        progress.Request = 0;
        if (!answer.IsHome || turn.Placement.Holds(answer.Bucket)) return;
        if (!OwnerHasEverything(answer, bucket, progress.HasSentCells)) SendMissingCells(from, bucket, answer, progress);
        else if (answer.Digest != bucket.Digest && answer.Context.SameAs(bucket.Context)) repairer.RepairBucket(from, bucket.Number);
        else progress.AckedSignature = bucket.Signature();
        TryDrop(bucket);
    }

    /// <summary>
    /// Records that repair has sent a home owner everything that it was missing, so that the same cells aren't sent again.
    /// </summary>
    public void OnPeerFullySupplied(NodeId to, int bucket)
    {
        if (_transfersByBucket.GetValueOrDefault(bucket)?.Owners.GetValueOrDefault(to) is { } progress) progress.WasSuppliedByRepair = true;
    }

    // Comparing the contexts isn't enough, because cells that arrived before their context aren't in it. Conversely, an owner that was sent
    // everything may still lack a context entry that no cell refers to. It will never learn that entry, because the writer ID is retired.
    private static bool OwnerHasEverything(HandoffAnswer answer, Bucket bucket, bool hasSentCells)
    {
        if (!OwnerHasAllCells(answer, bucket) || (IsEmpty(bucket) && !hasSentCells)) return false;
        return answer.Context.Covers(bucket.Context) || (hasSentCells && MissesOnlyRetiredWriters(answer, bucket));
    }

    // The digest doesn't cover tombstones.
    private static bool OwnerHasAllCells(HandoffAnswer answer, Bucket bucket)
    {
        if (answer.Digest == bucket.Digest && bucket.TombstoneCount == 0) return true;
        if (bucket.Archive?.Totals.IsSeenBy(answer.Context) == false) return false;
        return bucket.CellsAndTombstones.All(cell => answer.Context.Contains(cell.Dot));
    }

    private static bool MissesOnlyRetiredWriters(HandoffAnswer answer, Bucket bucket)
    {
        var named = bucket.ReferencedWriters();
        return bucket.Context.Writers.All(writer => answer.Context.Highest(writer) >= bucket.Context.Highest(writer)
            || (answer.Context.Highest(writer) == 0 && !named.Contains(writer)));
    }

    // The repeated offer follows the cells on the same stream, so the owner responds once they are on its disk. The same holds for cells
    // that repair has sent since the previous offer.
    private void SendMissingCells(NodeId to, Bucket bucket, HandoffAnswer answer, OwnerProgress progress)
    {
        if (progress.HasSentCells) return;
        MarkStoredAsSeen(bucket, answer.Context);
        progress.HasSentCells = !progress.WasSuppliedByRepair;
        if (!progress.WasSuppliedByRepair && !supplier.TrySupply(to, bucket, answer.Context, [])) return;
        if (!progress.WasSuppliedByRepair) repairer.OnPeerFullySupplied(to, bucket.Number);
        Offer(to, bucket, progress);
    }

    // After disk damage, a cell's write may be in no node's context. No owner could ever confirm it, so this node adds it to its own
    // context, which is sent with the cells.
    private void MarkStoredAsSeen(Bucket bucket, DotContext ownerContext)
    {
        var unseen = bucket.CellsAndTombstones.Select(static cell => cell.Dot)
            .Where(dot => dot.Writer != store.Writer && !bucket.Context.Contains(dot) && !ownerContext.Contains(dot));
        var stored = new DotContext();
        foreach (var dot in unseen.Order()) stored.Add(dot);

        // Most of these writes lie beyond a gap that never closes, and the context must keep capacity for other such writes.
        if (!stored.IsEmpty && stored.Cloud.Count <= DotContext.CloudMax / 4) store.Merge(DeltaFrame.Repair(bucket.Number, [], stored));
    }

    private void OfferIfDue(NodeId to, Bucket bucket)
    {
        if (!_transfersByBucket.TryGetValue(bucket.Number, out var transfer))
            _transfersByBucket[bucket.Number] = transfer = new BucketTransfer();
        if (!transfer.Owners.TryGetValue(to, out var progress)) transfer.Owners[to] = progress = new OwnerProgress();
        if (progress.OfferedTicks is { } last && turn.Now.Since(last) < RetryAfter) return;
        progress.HasSentCells = false;
        Offer(to, bucket, progress);
    }

    private void Offer(NodeId to, Bucket bucket, OwnerProgress progress)
    {
        (progress.Request, progress.OfferedTicks, progress.WasSuppliedByRepair) = (++_lastRequestNumber, turn.Now.Ticks, false);
        turn.Send(to, new HandoffOffer(progress.Request, bucket.Number));
    }

    private int CountAcknowledgments(Bucket bucket) =>
        _transfersByBucket[bucket.Number].Owners.Values.Count(ack => ack.AckedSignature == bucket.Signature());

    private bool TryDrop(Bucket bucket)
    {
        if (!store.CanDrop(bucket.Number) || !IsOnAllOwners(bucket)) return false;
        if (Assertions.Enabled)
        {
            Assertions.Check(!turn.Placement.Holds(bucket.Number), "a node never drops a bucket that it should store");
            Assertions.Check(
                IsEmpty(bucket) || CountAcknowledgments(bucket) == turn.Placement.Map.Replicas,
                "a handoff drops data only after every home owner has it");
        }

        _transfersByBucket.Remove(bucket.Number);
        DroppedCount++;
        store.Drop(bucket.Number);
        _dropped.Enqueue(bucket.Number);
        return true;
    }

    private bool IsOnAllOwners(Bucket bucket)
    {
        // An empty bucket has only its low-water mark to pass on, which keeps deleted workflows from returning. That isn't worth waiting
        // for an owner that is down.
        if (IsEmpty(bucket)) return !bucket.HasLowWaterMark || UnackedOwners(bucket).TrueForAll(turn.Placement.IsAbsent);
        // If the ring has no members, no other node can have the bucket.
        var ownerCount = turn.Placement.Map.HomeOwners(bucket.Number).Length;
        return ownerCount > 0 && UnackedOwners(bucket).Count == 0;
    }

    private static bool IsEmpty(Bucket bucket) => bucket is { CellCount: 0, TombstoneCount: 0 };

    private List<NodeId> UnackedOwners(Bucket bucket)
    {
        var unacked = new List<NodeId>();
        var transfer = _transfersByBucket.GetValueOrDefault(bucket.Number);
        var signature = bucket.Signature();
        foreach (var owner in turn.Placement.Map.HomeOwners(bucket.Number))
        {
            if (transfer is null || !transfer.Owners.TryGetValue(owner, out var progress) || progress.AckedSignature != signature)
                unacked.Add(owner);
        }

        return unacked;
    }

    private List<Bucket> BucketsToHandOff()
    {
        if (!ReferenceEquals(_foreignBucketsKey.Placement, turn.Placement) || _foreignBucketsKey.Opened != store.OpenedBucketCount)
        {
            _foreignBucketsKey = (turn.Placement, store.OpenedBucketCount);

            // A young node opens buckets on every tick, so this reads only their numbers. Visiting each bucket would take milliseconds.
            _foreignBuckets = [.. store.BucketNumbers.Where(bucketNumber => !turn.Placement.Holds(bucketNumber))];
        }

        return [.. _foreignBuckets.Select(store.Find).OfType<Bucket>().Where(static bucket => bucket.IsInUse || bucket.HasLowWaterMark)];
    }

    private void NotifyWaiting(SortedDictionary<NodeId, int> waiting)
    {
        foreach (var owner in _lastNoticeTicksByOwner.Keys.Where(owner => !waiting.ContainsKey(owner)).ToList())
            _lastNoticeTicksByOwner.Remove(owner);
        foreach (var (owner, buckets) in waiting)
        {
            if (_lastNoticeTicksByOwner.TryGetValue(owner, out var lastNoticeTicks) && turn.Now.Since(lastNoticeTicks) < NoticePeriod)
                continue;
            _lastNoticeTicksByOwner[owner] = turn.Now.Ticks;
            turn.Outbox.Notify(new HandoffWaits(owner, buckets));
        }
    }

    private sealed class BucketTransfer
    {
        public SortedDictionary<NodeId, OwnerProgress> Owners { get; } = [];
    }

    /// <summary>The progress of handing one bucket off to one home owner.</summary>
    private sealed class OwnerProgress
    {
        // The number of the offer that awaits a response, or 0.
        public long Request { get; set; }
        public long? OfferedTicks { get; set; }
        // True if the missing cells were sent, or the owner was told to fetch them, since the last periodic offer.
        public bool HasSentCells { get; set; }

        // True if repair has sent the owner what it was missing since the last offer.
        public bool WasSuppliedByRepair { get; set; }
        // The bucket's signature when the owner confirmed that it has everything. The confirmation is valid only while the signature is
        // unchanged.
        public ulong? AckedSignature { get; set; }
    }
}
