using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication.Handoff;

/// <summary>
/// Hands off the buckets that this node stores but shouldn't, and then drops them. A node has such buckets as a former owner, as a stand-in
/// whose home owners are back, or because a node with a different ring sent it cells.
/// </summary>
/// <remarks>
/// There is no coordinator. The node that holds the bucket drives these steps for each home owner:
/// <list type="number">
/// <item><c>OnTick</c> finds the buckets that this node shouldn't store, and sends <c>HandoffOffer</c> to their home owners that are
/// up.</item>
/// <item>On the owner, <c>OnOffer</c> responds with <c>HandoffAnswer</c>. It has the digest and causal context of the owner's durable copy,
/// and says whether the sender considers itself a home owner.</item>
/// <item><c>OnAnswer</c> compares the copies. If the owner is missing something, <c>SendMissingCells</c> sends it as <c>RepairCells</c> and
/// repeats the offer. If that is more than a page, a <c>RepairNudge</c> makes the owner fetch it.</item>
/// <item>If the owner has everything, <c>OnAnswer</c> records the bucket's current signature as that owner's acknowledgment.</item>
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
internal sealed class Handoff(ReplicaCall call, CellStore store, Supplier supplier, Repairer repairer)
{
    /// <summary>
    /// The maximum number of buckets that are handed off at once. A bucket that only waits for members that are down doesn't count.
    /// </summary>
    public const int Window = Repairer.Window;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TellPeriod = TimeSpan.FromSeconds(60);
    private readonly SortedDictionary<int, Giving> _giving = [];
    private readonly SortedDictionary<NodeId, long> _toldTicks = [];
    private readonly Queue<int> _dropped = [];

    // This caches the buckets that this node shouldn't store. It is recomputed when the placement changes or the store opens another
    // bucket.
    private List<int> _foreign = [];
    private (Placement? Placement, long Opened) _lookedAt;

    // Numbers start at a random value, so that a response to an offer from before a restart can't match a new offer.
    private long _requests = (long)(call.Prng.NextUInt64() >> 34);

    /// <summary>Dequeues the next bucket that was dropped after all its owners had confirmed it.</summary>
    public bool TryTakeDropped(out int bucket) => _dropped.TryDequeue(out bucket);

    /// <summary>The number of buckets that are still to be handed off, as of the last tick.</summary>
    public int Left { get; private set; }

    /// <summary>The number of buckets that wait for each home owner that is down, as of the last tick.</summary>
    public IReadOnlyDictionary<NodeId, int> Waiting { get; private set; } = new SortedDictionary<NodeId, int>();

    /// <summary>The number of buckets that were handed off and dropped since startup.</summary>
    public long DroppedCount { get; private set; }

    /// <summary>Discards all acknowledgments, because their senders may no longer be owners on the new ring.</summary>
    public void OnRing() => _giving.Clear();

    /// <summary>True if this node has nothing left to hand off.</summary>
    public bool IsDone => Departing().Count == 0;

    /// <summary>Returns the number of buckets that each home owner hasn't acknowledged yet.</summary>
    public SortedDictionary<NodeId, int> Missing()
    {
        var missing = new SortedDictionary<NodeId, int>();
        foreach (var bucket in Departing())
        {
            foreach (var home in Unacked(bucket)) missing[home] = missing.GetValueOrDefault(home) + 1;
        }

        return missing;
    }

    /// <summary>Sends the offers that are due, and drops the buckets that all their owners have.</summary>
    public void Tend()
    {
        var departing = Departing();
        foreach (var number in _giving.Keys.Where(number => call.Placement.Holds(number) || store.Find(number) is null).ToList()) _giving.Remove(number);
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

            var unacked = Unacked(bucket);
            foreach (var home in unacked.Where(call.Placement.IsDown)) waiting[home] = waiting.GetValueOrDefault(home) + 1;
            if (active >= Window || unacked.TrueForAll(call.Placement.IsDown)) continue;
            active++;
            foreach (var home in unacked.Where(home => !call.Placement.IsDown(home))) OfferIfDue(home, bucket);
        }

        (Left, Waiting) = (Departing().Count, waiting);
        Tell(waiting);
    }

    /// <summary>Tells a node that is handing a bucket off what this node has of that bucket.</summary>
    public void OnOffer(NodeId from, HandoffOffer offer)
    {
        var bucket = store.Find(offer.Bucket);
        var isHome = call.Placement.Map.IsHomeOwner(offer.Bucket, call.Self);
        call.Send(from, new HandoffAnswer(offer.Request, offer.Bucket, isHome, bucket?.Digest ?? 0, bucket?.Context.Clone() ?? new()));
    }

    /// <summary>Handles an owner's response to an offer: sends the cells that it is missing, or records its acknowledgment.</summary>
    public void OnAnswer(NodeId from, HandoffAnswer answer)
    {
        if (!_giving.TryGetValue(answer.Bucket, out var giving) || store.Find(answer.Bucket) is not { } bucket) return;
        if (!giving.Homes.TryGetValue(from, out var home) || home.Request != answer.Request) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                call.Placement.Map.IsHomeOwner(answer.Bucket, from),
                "a response counts only for an offer that was made on the current ring");
        }
        home.Request = 0;
        if (!answer.IsHome || call.Placement.Holds(answer.Bucket)) return;
        if (!Covers(answer, bucket, home.HasGiven)) Give(from, bucket, answer, home);
        else if (answer.Digest != bucket.Digest && answer.Context.SameAs(bucket.Context)) repairer.Mend(from, bucket.Number);
        else home.AckedSignature = bucket.Signature();
        TryDrop(bucket);
    }

    /// <summary>
    /// Records that repair has sent a home owner everything that it was missing, so that the same cells aren't sent again.
    /// </summary>
    public void OnToldAll(NodeId to, int bucket)
    {
        if (_giving.GetValueOrDefault(bucket)?.Homes.GetValueOrDefault(to) is { } home) home.IsReported = true;
    }

    // Comparing the contexts isn't enough, because cells that arrived before their context aren't in it. Conversely, an owner that was sent
    // everything may still lack a context entry that no cell refers to. It will never learn that entry, because the writer ID is retired.
    private static bool Covers(HandoffAnswer answer, Bucket bucket, bool hasGiven)
    {
        if (!HasCells(answer, bucket) || (IsEmpty(bucket) && !hasGiven)) return false;
        return answer.Context.Covers(bucket.Context) || (hasGiven && Unlearned(answer, bucket));
    }

    // The digest doesn't cover tombstones.
    private static bool HasCells(HandoffAnswer answer, Bucket bucket)
    {
        if (answer.Digest == bucket.Digest && bucket.TombstoneCount == 0) return true;
        if (bucket.Sealed?.Sums.IsWithin(answer.Context) == false) return false;
        return bucket.CellsAndTombstones.All(cell => answer.Context.Contains(cell.Dot));
    }

    private static bool Unlearned(HandoffAnswer answer, Bucket bucket)
    {
        var named = bucket.NamedWriters();
        return bucket.Context.Writers.All(writer => answer.Context.Highest(writer) >= bucket.Context.Highest(writer) || (answer.Context.Highest(writer) == 0 && !named.Contains(writer)));
    }

    // The repeated offer follows the cells on the same stream, so the owner responds once they are on its disk. The same holds for cells
    // that repair has sent since the previous offer.
    private void Give(NodeId to, Bucket bucket, HandoffAnswer answer, Home home)
    {
        if (home.HasGiven) return;
        MarkHeldAsSeen(bucket, answer.Context);
        home.HasGiven = !home.IsReported;
        if (!home.IsReported && !supplier.TrySupply(to, bucket, answer.Context, [])) return;
        if (!home.IsReported) repairer.OnToldAll(to, bucket.Number);
        Offer(to, bucket, home);
    }

    // After disk damage, a cell's write may be in no node's context. No owner could ever confirm it, so this node adds it to its own
    // context, which is sent with the cells.
    private void MarkHeldAsSeen(Bucket bucket, DotContext theirs)
    {
        var unseen = bucket.CellsAndTombstones.Select(static cell => cell.Dot)
            .Where(dot => dot.Writer != store.Writer && !bucket.Context.Contains(dot) && !theirs.Contains(dot));
        var held = new DotContext();
        foreach (var dot in unseen.Order()) held.Add(dot);

        // Most of these writes lie beyond a gap that never closes, and the context must keep capacity for other such writes.
        if (!held.IsEmpty && held.Cloud.Count <= DotContext.CloudMax / 4) store.Merge(DeltaFrame.Repair(bucket.Number, [], held));
    }

    private void OfferIfDue(NodeId to, Bucket bucket)
    {
        if (!_giving.TryGetValue(bucket.Number, out var giving)) _giving[bucket.Number] = giving = new Giving();
        if (!giving.Homes.TryGetValue(to, out var home)) giving.Homes[to] = home = new Home();
        if (home.OfferedTicks is { } last && call.Now.Since(last) < RetryAfter) return;
        home.HasGiven = false;
        Offer(to, bucket, home);
    }

    private void Offer(NodeId to, Bucket bucket, Home home)
    {
        (home.Request, home.OfferedTicks, home.IsReported) = (++_requests, call.Now.Ticks, false);
        call.Send(to, new HandoffOffer(home.Request, bucket.Number));
    }

    private bool TryDrop(Bucket bucket)
    {
        if (!store.CanDrop(bucket.Number) || !IsWithAll(bucket)) return false;
        if (Assertions.Enabled) Assertions.Check(!call.Placement.Holds(bucket.Number), "a node never drops a bucket that it should store");
        if (Assertions.Enabled)
        {
            Assertions.Check(
                IsEmpty(bucket) || _giving[bucket.Number].Homes.Values.Count(ack => ack.AckedSignature == bucket.Signature()) == call.Placement.Map.Replicas,
                "a handoff drops data only after every home owner has it");
        }
        _giving.Remove(bucket.Number);
        DroppedCount++;
        store.Drop(bucket.Number);
        _dropped.Enqueue(bucket.Number);
        return true;
    }

    private bool IsWithAll(Bucket bucket)
    {
        // An empty bucket has only its low-water mark to pass on, which isn't worth waiting for an owner that is down.
        if (IsEmpty(bucket)) return !bucket.HasMark || Unacked(bucket).TrueForAll(call.Placement.IsDown);
        // If the ring has no members, no other node can have the bucket.
        var homes = call.Placement.Map.HomeOwners(bucket.Number).Length;
        return homes > 0 && Unacked(bucket).Count == 0;
    }

    private static bool IsEmpty(Bucket bucket) => bucket is { CellCount: 0, TombstoneCount: 0 };

    private List<NodeId> Unacked(Bucket bucket)
    {
        var unacked = new List<NodeId>();
        var giving = _giving.GetValueOrDefault(bucket.Number);
        var signature = bucket.Signature();
        foreach (var home in call.Placement.Map.HomeOwners(bucket.Number))
        {
            if (giving is null || !giving.Homes.TryGetValue(home, out var its) || its.AckedSignature != signature) unacked.Add(home);
        }

        return unacked;
    }

    private List<Bucket> Departing()
    {
        if (!ReferenceEquals(_lookedAt.Placement, call.Placement) || _lookedAt.Opened != store.OpenedCount)
        {
            _lookedAt = (call.Placement, store.OpenedCount);
            _foreign =
                [.. store.WorkflowBuckets.Select(static bucket => bucket.Number).Where(number => !call.Placement.Holds(number))];
        }

        return [.. _foreign.Select(store.Find).OfType<Bucket>().Where(static bucket => bucket.IsInUse || bucket.HasMark)];
    }

    private void Tell(SortedDictionary<NodeId, int> waiting)
    {
        foreach (var home in _toldTicks.Keys.Where(home => !waiting.ContainsKey(home)).ToList()) _toldTicks.Remove(home);
        foreach (var (home, buckets) in waiting)
        {
            if (_toldTicks.TryGetValue(home, out var told) && call.Now.Since(told) < TellPeriod) continue;
            _toldTicks[home] = call.Now.Ticks;
            call.Outbox.Notify(new HandoffWaits(home, buckets));
        }
    }

    private sealed class Giving
    {
        public SortedDictionary<NodeId, Home> Homes { get; } = [];
    }

    /// <summary>The progress of handing one bucket off to one home owner.</summary>
    private sealed class Home
    {
        // The number of the offer that awaits a response, or 0.
        public long Request { get; set; }
        public long? OfferedTicks { get; set; }
        public bool HasGiven { get; set; }

        // True if repair has sent the owner what it was missing since the last offer.
        public bool IsReported { get; set; }
        // The bucket's signature when the owner confirmed that it has everything. The confirmation is valid only while the signature is
        // unchanged.
        public ulong? AckedSignature { get; set; }
    }
}
