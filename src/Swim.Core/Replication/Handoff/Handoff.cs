using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication.Handoff;

/// <summary>
/// Gives away the buckets that this node holds and should not: as a former owner, as a stand-in whose home owners are back, or because
/// it was sent cells by a node that sees another ring. Such a bucket is dropped only when every home owner, each of which takes itself
/// for one too, has said that its disk holds all of it, with nothing changed here since. Acks of another ring do not count: two nodes
/// that take each other for the owner would both drop. A home owner that is down is waited for.
/// </summary>
internal sealed class Handoff(ReplicaCall call, CellStore store, Supplier supplier, Repairer repairer)
{
    /// <summary>Buckets given away at once; one that only waits for members that are down does not count.</summary>
    public const int Window = Repairer.Window;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TellPeriod = TimeSpan.FromSeconds(60);
    private readonly SortedDictionary<int, Giving> _giving = [];
    private readonly SortedDictionary<NodeId, long> _toldTicks = [];
    private readonly Queue<int> _dropped = [];

    // Buckets here that others hold, as of a placement and the last bucket that was opened.
    private List<int> _foreign = [];
    private (Placement? Placement, long Opened) _lookedAt;

    // An answer to an offer of this node's life before is none to those of this one.
    private long _requests = (long)(call.Prng.NextUInt64() >> 34);

    /// <summary>Takes the next bucket that everybody has and that was dropped therefore.</summary>
    public bool TryTakeDropped(out int bucket) => _dropped.TryDequeue(out bucket);

    /// <summary>How many buckets this node holds and should not, as of the last look.</summary>
    public int Left { get; private set; }

    /// <summary>How many buckets wait for each home owner that is down, as of the last look.</summary>
    public IReadOnlyDictionary<NodeId, int> Waiting { get; private set; } = new SortedDictionary<NodeId, int>();

    /// <summary>How many buckets were given away and dropped.</summary>
    public long DroppedCount { get; private set; }

    /// <summary>The ring changed: whoever acked may since own nothing.</summary>
    public void OnRing() => _giving.Clear();

    /// <summary>True when this node holds nothing that it should not.</summary>
    public bool IsDone => Departing().Count == 0;

    /// <summary>How many buckets each home owner has not acked yet.</summary>
    public SortedDictionary<NodeId, int> Missing()
    {
        var missing = new SortedDictionary<NodeId, int>();
        foreach (var bucket in Departing())
        {
            foreach (var home in Unacked(bucket)) missing[home] = missing.GetValueOrDefault(home) + 1;
        }

        return missing;
    }

    /// <summary>Offers what is due, and drops what everybody has.</summary>
    public void Tend()
    {
        var departing = Departing();
        foreach (var number in _giving.Keys.Where(number => call.Placement.Holds(number) || store.Find(number) is null).ToList()) _giving.Remove(number);
        var waiting = new SortedDictionary<NodeId, int>();
        var (active, dropped) = (0, 0);
        foreach (var bucket in departing)
        {
            // A record that tells of very many buckets would, where it is damaged, cast doubt on all.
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

    /// <summary>Another node holds a bucket that it should not, and asks what is here of it.</summary>
    public void OnOffer(NodeId from, HandoffOffer offer)
    {
        var bucket = store.Find(offer.Bucket);
        var isHome = call.Placement.Map.IsHomeOwner(offer.Bucket, call.Self);
        call.Send(from, new HandoffAnswer(offer.Request, offer.Bucket, isHome, bucket?.Digest ?? 0, bucket?.Context.Clone() ?? new()));
    }

    /// <summary>A home owner said what it holds.</summary>
    public void OnAnswer(NodeId from, HandoffAnswer answer)
    {
        if (!_giving.TryGetValue(answer.Bucket, out var giving) || store.Find(answer.Bucket) is not { } bucket) return;
        if (!giving.Homes.TryGetValue(from, out var home) || home.Request != answer.Request) return;
        home.Request = 0;
        if (!answer.IsHome || call.Placement.Holds(answer.Bucket)) return;
        if (!Covers(answer, bucket, home.HasGiven)) Give(from, bucket, answer, home);
        else if (answer.Digest != bucket.Digest && answer.Context.SameAs(bucket.Context)) repairer.Mend(from, bucket.Number);
        else home.AckedSignature = bucket.Signature();
        TryDrop(bucket);
    }

    /// <summary>Repair has sent a home owner all that it lacked: it is not given the same once more.</summary>
    public void OnToldAll(NodeId to, int bucket)
    {
        if (_giving.GetValueOrDefault(bucket)?.Homes.GetValueOrDefault(to) is { } home) home.IsReported = true;
    }

    // Not the context alone: cells that came before it is complete are not in it. Who was given all and still lacks an entry that no cell here
    // names does not learn it: its writer was given up.
    private static bool Covers(HandoffAnswer answer, Bucket bucket, bool hasGiven)
    {
        if (!HasCells(answer, bucket) || (IsEmpty(bucket) && !hasGiven)) return false;
        return answer.Context.Covers(bucket.Context) || (hasGiven && Unlearned(answer, bucket));
    }

    // A digest says nothing of tombstones.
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

    // The question that follows in the same stream is answered when these cells are on the other's disk; so are those that repair has sent it since the last one.
    private void Give(NodeId to, Bucket bucket, HandoffAnswer answer, Home home)
    {
        if (home.HasGiven) return;
        MarkHeldAsSeen(bucket, answer.Context);
        home.HasGiven = !home.IsReported;
        if (!home.IsReported && !supplier.TrySupply(to, bucket, answer.Context, [])) return;
        if (!home.IsReported) repairer.OnToldAll(to, bucket.Number);
        Offer(to, bucket, home);
    }

    // After damage to its only copy, a cell's write may be in no node's context. No owner could ever confirm it then.
    private void MarkHeldAsSeen(Bucket bucket, DotContext theirs)
    {
        var unseen = bucket.CellsAndTombstones.Select(static cell => cell.Dot)
            .Where(dot => dot.Writer != store.Writer && !bucket.Context.Contains(dot) && !theirs.Contains(dot));
        var held = new DotContext();
        foreach (var dot in unseen.Order()) held.Add(dot);

        // Most of them lie beyond a gap that never closes, and must leave room for others.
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
        _giving.Remove(bucket.Number);
        DroppedCount++;
        store.Drop(bucket.Number);
        _dropped.Enqueue(bucket.Number);
        return true;
    }

    private bool IsWithAll(Bucket bucket)
    {
        // An empty bucket hands on only its mark, for which no owner that is down is awaited.
        if (IsEmpty(bucket)) return !bucket.HasMark || Unacked(bucket).TrueForAll(call.Placement.IsDown);
        // On a ring without members there is nobody to have it.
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

    private sealed class Home
    {
        public long Request { get; set; }
        public long? OfferedTicks { get; set; }
        public bool HasGiven { get; set; }

        // Since the last offer.
        public bool IsReported { get; set; }
        public ulong? AckedSignature { get; set; }
    }
}
