using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Push;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Repair between two owners, the side that opens it. A root over all that both own, then a digest of each bucket. Of one that differs
/// the other sends what its writes are not in this node's context, page by page, and is sent the like. Where both have seen the same
/// writes and still differ, coded symbols tell the cells; where those do not, everything is sent. When it ends the opener holds all
/// that the other held when it answered.
/// </summary>
internal sealed class Repairer(
    ReplicaCall call, CellStore store, Supplier supplier, InitialSync initialSync, ReplicationAcks acks, Refusals refusals)
{
    /// <summary>Buckets exchanged at once with one peer, at most.</summary>
    public const int Window = 32;

    /// <summary>Buckets of which more than one page comes, at once from all peers.</summary>
    public const int StreamsMax = 2;

    /// <summary>Streams that broke off and are remembered, to go on where they were.</summary>
    public const int BrokenMax = 64;

    private const int FirstSymbols = 2;

    // An answer that is on its way is here by then, mostly.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(50);
    private readonly SharedBuckets _shared = new(call, store);
    private readonly CopyPace _pace = new(call, store);
    private readonly StallTimeouts _timeouts = new();
    private readonly SortedDictionary<NodeId, RepairExchange> _open = [];
    private readonly SortedDictionary<(NodeId Peer, int Bucket), BucketRepair> _broken = [];
    private readonly Queue<EndedExchange> _ended = [];
    private readonly Queue<(NodeId Peer, int Bucket)> _supplied = [];

    // An answer to a request of this node's life before is none to those of this one.
    private long _requests = (long)(call.Prng.NextUInt64() >> 34);

    /// <summary>How often a bucket differed where both had seen the same writes.</summary>
    public long UnexplainedCount { get; private set; }

    /// <summary>Takes the next exchange opened here that has ended since it was last asked for.</summary>
    public bool TryTakeEnded(out EndedExchange ended) => _ended.TryDequeue(out ended);

    /// <summary>Takes the next bucket of which a member was sent, unasked, all that it lacked.</summary>
    public bool TryTakeSupplied(out (NodeId Peer, int Bucket) supplied) => _supplied.TryDequeue(out supplied);

    /// <summary>Opens an exchange over everything both own, unless one is under way.</summary>
    public void Open(NodeId peer)
    {
        if (_open.TryGetValue(peer, out var current) && !current.IsMend) return;
        OpenAnew(peer);
    }

    /// <summary>Opens an exchange over everything both own; one that is under way goes on in it.</summary>
    public void OpenAnew(NodeId peer)
    {
        if (_open.TryGetValue(peer, out var current)) End(peer, current);
        var exchange = new RepairExchange(++_requests, SharedBuckets.RootOf(_shared.CommonWith(peer))) { ProgressTicks = call.Now.Ticks, Ring = call.Placement.Map.Fingerprint, HeardMs = call.Now.WallMs, Asked = initialSync.AskedOf(peer) };
        _open[peer] = exchange;
        SendOpen(peer, exchange);
    }

    /// <summary>The bucket was dropped: what is asked of it is asked no more.</summary>
    public void Forget(int bucket)
    {
        foreach (var (peer, exchange) in _open.ToList())
        {
            exchange.Queue.Remove(bucket);
            if (exchange.Pending.Remove(bucket)) Continue(peer, exchange);
        }

        foreach (var key in _broken.Keys.Where(key => key.Bucket == bucket).ToList()) _broken.Remove(key);
    }

    /// <summary>Exchanges one bucket with a peer, on its own or within the exchange that is under way.</summary>
    public void Mend(NodeId peer, int bucket) => Mend(peer, new BucketRepair(bucket));

    /// <summary>The bucket is the next that is asked of the peer, if it is still to be.</summary>
    public void Hasten(NodeId peer, int bucket) => _open.GetValueOrDefault(peer)?.Hastened.Add(bucket);

    /// <summary>The other has more for this node than one message holds.</summary>
    public void OnNudge(NodeId from, RepairNudge nudge) => Mend(from, new BucketRepair(nudge.Bucket) { IsWhole = nudge.Whole, IsNudged = true });

    /// <summary>Begins exchanges anew that have stalled; drops those with a peer that is down.</summary>
    public void Tend()
    {
        foreach (var (peer, exchange) in _open.ToList())
        {
            var isDown = call.Placement.IsDown(peer);
            if (!isDown) AskWaiting(peer, exchange);
            if (!isDown && exchange is { AskedCount: 0, Queue.Count: > 0 }) GoOnAfterSealing(peer, exchange);
            if (!isDown && call.Now.Since(exchange.ProgressTicks) < _timeouts.Of(peer)) continue;
            if (isDown) _timeouts.OnDown(peer);
            else _timeouts.OnStalled(peer);
            End(peer, exchange);
            if (exchange.IsMend) continue;
            if (isDown) _ended.Enqueue(new EndedExchange(peer, exchange, HasAll: false));
            else Open(peer);
        }
    }

    public void OnOpen(NodeId from, RepairOpen open)
    {
        var offered = _shared.OfferedTo(from, open.Asked);
        var equal = open.Asked is null && open.Root == SharedBuckets.RootOf(offered);
        if (equal) FoundAllEqual(from, offered);
        call.Send(from, _shared.AnswerTo(from, open, equal, offered));
        AskAgain(from);
    }

    // A member that had not heard of this node could not answer it. Now that it asks, it can: nobody has to wait for the stall to be seen.
    private void AskAgain(NodeId peer)
    {
        if (!_open.TryGetValue(peer, out var mine) || mine.Started || mine.AskedAgain || call.Now.Since(mine.ProgressTicks) < AnswerTime) return;
        mine.AskedAgain = true;
        SendOpen(peer, mine);
    }

    private void SendOpen(NodeId peer, RepairExchange exchange) =>
        call.Send(peer, new RepairOpen(exchange.Number, exchange.Root)
        {
            Asked = exchange.Asked,
            Groups = exchange.Groups,
            IsOfDrainingPartner = call.Placement is { IsDraining: true, Partner: not null },
        });

    public void OnGroups(NodeId from, RepairGroups groups)
    {
        if (!_open.TryGetValue(from, out var exchange) || exchange.Number != groups.Exchange || exchange.Started) return;
        exchange.ProgressTicks = call.Now.Ticks;
        _shared.Note(exchange, groups.Ring, groups.WallMs, groups.Newest);
        var common = _shared.CommonWith(from).ToList();
        exchange.Groups = BucketGroups.Differing(BucketGroups.DigestsOf(SharedBuckets.DigestsOf(common)), groups.Digests);
        FoundAllEqual(from, common.Where(bucket => !exchange.AsksFor(bucket.Number)));
        SendOpen(from, exchange);
    }

    public void OnDigests(NodeId from, RepairDigests digests)
    {
        if (!_open.TryGetValue(from, out var exchange) || exchange.Number != digests.Exchange || exchange.Started) return;
        exchange.Started = true;
        _shared.Note(exchange, digests.Ring, digests.WallMs, digests.Newest);
        // Only as long as nothing was written here since the root was sent.
        var common = _shared.CommonWith(from);
        if (digests.Equal && exchange.Root == SharedBuckets.RootOf(common)) FoundAllEqual(from, common);
        var differing = digests.Equal ? [] : Differing(from, exchange, digests.Buckets);
        foreach (var bucket in differing) exchange.Queue[bucket] = new BucketRepair(bucket);
        // Of a bucket that only this node has, nothing is to come but refusals of its old workflows.
        var theirs = digests.Buckets.Select(static digest => digest.Bucket).ToHashSet();
        differing.RemoveWhere(bucket => !theirs.Contains(bucket) && refusals.ToAskAbout(bucket).Count == 0);
        initialSync.OnDigests(from, exchange.Asked, differing, digests.Ring == call.Placement.Map.Fingerprint);
        Continue(from, exchange);
    }

    /// <summary>True for cells that have no room. They count as lost on the way, and this node asks for them later.</summary>
    public bool Declines(RepairCells cells) => cells.Frame is { Cells.Count: > 0, Bucket: not Buckets.System }
        && (cells.Request == 0 ? _pace.IsStopped : _pace.Refuses(cells.Frame));

    /// <summary>
    /// The cells of an answer, with the context that may be learned once they are merged: none before the last page, and then what the
    /// other had seen at the first, since what changed meanwhile may lie behind. None where this node lacks what the other left out. None either when the answer is not awaited: it may be
    /// the last page of an exchange that broke off.
    /// </summary>
    public DeltaFrame Settle(NodeId from, RepairCells cells)
    {
        var theirs = cells.Last ? cells.Frame.Context : null;
        if (cells.Request != 0 && theirs is not null)
            theirs = Under(from, cells.Frame.Bucket, cells.Request) is { } repair ? repair.LearnedAtEnd(theirs) : null;
        if (cells.Since is { IsEmpty: false } since && store.Find(cells.Frame.Bucket)?.Context.Covers(since) != true) theirs = null;
        var frame = cells.Frame with { Context = theirs };
        if (Under(from, frame.Bucket, cells.Request) is not { } awaited) return frame;
        awaited.NewBytes = _pace.NewBytesOf(cells.Frame);
        awaited.IsFromPartialCopy |= !cells.Last && cells.Frame.Cells.Any(cell => cells.Frame.Context?.Contains(cell.Dot) == false);
        if (!cells.Last && !IsBehindAnother(from, awaited)) _pace.BeforeMerge(from, cells.Frame);
        return awaited.Detours?.Narrow(frame) ?? frame;
    }

    /// <summary>Cells were merged by the caller, with the context that <see cref="Settle"/> left of them; goes on.</summary>
    public void OnCells(NodeId from, RepairCells cells, bool hasLeftOut)
    {
        if (cells.Frame.Context is not { } theirs) return;
        if (cells is { Request: 0, Last: true } && NoteIfEqual(from, cells, theirs)) Skip(from, cells.Frame.Bucket);
        if (Under(from, cells.Frame.Bucket, cells.Request) is not { } repair) return;
        var exchange = Progress(from, repair);
        repair.HasLeftOut |= hasLeftOut;
        repair.IsCopy ??= store.Find(repair.Bucket)?.HasSealed != true;
        exchange.OnPage(cells.Frame.Cells.Sum(DeltaFrame.BytesOf), copiedBytes: repair.IsCopy == true ? repair.NewBytes : 0);
        if (repair.StreamContext is { } start && !theirs.Covers(start)) Restart(from, repair);
        else if (repair.Detours is { After: not null }) OnDetour(from, repair, cells, theirs);
        else if (!cells.Last) OnPage(from, repair, cells, theirs);
        else if (NoteIfEqual(from, cells, theirs) || repair.IsExhausted || !MayHaveLost(repair, cells, theirs))
            Finish(from, exchange, repair, cells, theirs);
        else if (store.Find(repair.Bucket)!.HasSealed) AskWhole(from, repair);
        else AskSymbols(from, repair, 0, FirstSymbols);
    }

    /// <summary>True where the cells may be some that this node has seen and lost: they were not chosen by its context alone.</summary>
    public bool MendsLoss(NodeId from, RepairCells cells) =>
        cells.Request == 0 || Under(from, cells.Frame.Bucket, cells.Request)?.IsExhausted == true;

    /// <summary>The other asked for the bucket as well, or was given it, and was sent all of it: nothing is to be sent back when its own answer is here.</summary>
    public void OnToldAll(NodeId peer, int bucket) => _open.GetValueOrDefault(peer)?.Pending.GetValueOrDefault(bucket)?.Tell();

    public void OnSymbols(NodeId from, RepairSymbols symbols)
    {
        if (Under(from, symbols.Bucket, symbols.Request) is not { } repair || symbols.Symbols.Count == 0) return;
        Progress(from, repair);
        if (!TryTakeIn(repair, symbols)) AskWhole(from, repair);
        else if (!repair.Decoder!.IsDecoded) AskMoreSymbols(from, repair);
        else AskFound(from, repair);
    }

    private void OnPage(NodeId from, BucketRepair repair, RepairCells page, DotContext theirs)
    {
        if (repair.TryTurn(page, theirs)) AskOrWait(from, repair, theirs);
    }

    private void OnDetour(NodeId from, BucketRepair repair, RepairCells page, DotContext theirs)
    {
        repair.Detours!.OnPage(page);
        AskOrWait(from, repair, theirs);
    }

    private void AskOrWait(NodeId peer, BucketRepair repair, DotContext theirs)
    {
        var (exchange, isBehind) = (_open[peer], IsBehindAnother(peer, repair));
        var isOnDetour = !isBehind && _pace.TryDetour(exchange, repair);
        if (!isBehind && store.Find(repair.Bucket) is { } bucket && (bucket.Copying is not null || _pace.SealsPages))
            bucket.Copying = new CopyProgress(peer, theirs, repair.After!.Value.Workflow, repair.Detours?.After?.Workflow);
        repair.PageTicks = call.Now.Ticks;
        repair.IsWaiting = !isOnDetour && (isBehind || StreamCount() > _pace.Streams || !_pace.MayTurn(exchange, repair));
        if (!repair.IsWaiting) AskNext(peer, repair);
    }

    // Until the other's last page is here, this one would send again what is sealed, and each page would wait for its packs.
    // A sender that is still copying the bucket itself holds up none that has all of it.
    private bool IsBehindAnother(NodeId peer, BucketRepair repair) => store.Find(repair.Bucket)?.Copying is { From: var other } && other != peer
        && _open.GetValueOrDefault(other)?.Pending.GetValueOrDefault(repair.Bucket) is { } first
        && (!first.IsFromPartialCopy || repair.IsFromPartialCopy);

    private bool MayHaveLost(BucketRepair repair, RepairCells cells, DotContext theirs) =>
        IsUnexplained(cells, theirs) || (repair is { HasLeftOut: true, After: null } && LacksDefinition(cells.Frame));

    // The answer leaves out a definition whose write this node has seen. Its other cells wait for it, so the contexts never become equal.
    private bool LacksDefinition(DeltaFrame frame) => store.Find(frame.Bucket) is { } bucket
        && frame.Cells.GroupBy(static cell => cell.Key.Workflow).Any(cells =>
            bucket.Find(cells.Key)?.Submission is null && bucket.Forgotten.Find(cells.Key) is null
            && cells.All(cell => cell.Key.Kind is not (CellKind.Definition or CellKind.Tombstone) && cell.Timestamp >= bucket.Forgotten.Floor));

    // Contexts that are equal must mean cells that are.
    private bool IsUnexplained(RepairCells cells, DotContext theirs)
    {
        if (store.Find(cells.Frame.Bucket) is not { } bucket || bucket.Digest == cells.Digest || !bucket.Context.SameAs(theirs)) return false;
        UnexplainedCount++;
        return true;
    }

    private bool NoteIfEqual(NodeId from, RepairCells cells, DotContext theirs)
    {
        if (store.Find(cells.Frame.Bucket) is not { } bucket || bucket.Digest != cells.Digest || !bucket.Context.SameAs(theirs)) return false;
        acks.OnEqual(from, bucket);
        return true;
    }

    // The other asked for it and sent back what was missing here: there is nothing left to ask for.
    private void Skip(NodeId peer, int bucket)
    {
        if (!_open.TryGetValue(peer, out var exchange) || !exchange.Queue.Remove(bucket)) return;
        initialSync.OnExchanged(peer, bucket);
        Continue(peer, exchange);
    }

    // Both end with the same cells and context: the other is sent what it lacks, or told to ask where that is much.
    private void Finish(NodeId peer, RepairExchange exchange, BucketRepair repair, RepairCells cells, DotContext theirs)
    {
        // One that only hands the bucket over needs nothing of it.
        if (store.Find(repair.Bucket) is { } bucket && call.Placement.Holds(peer, repair.Bucket))
        {
            if ((!theirs.Covers(bucket.Context) && !repair.HasToldAll) || repair.Mine.Count > 0) Supply(peer, bucket, theirs, repair.Mine);
            if (repair is { IsWhole: true, IsNudged: false } && bucket.Digest != cells.Digest) call.Send(peer, new RepairNudge(repair.Bucket, true));
        }

        if (store.Find(repair.Bucket) is { Copying: { } copying } copied && (copying.From == peer || copied.Context.Covers(copying.Theirs)))
            copied.Copying = null;
        exchange.Pending.Remove(repair.Bucket);
        initialSync.OnExchanged(peer, repair.Bucket);
        Continue(peer, exchange);
    }

    private void Supply(NodeId peer, Bucket bucket, DotContext theirs, IReadOnlyCollection<ulong> found)
    {
        if (supplier.TrySupply(peer, bucket, theirs, found)) _supplied.Enqueue((peer, bucket.Number));
    }

    private bool TryTakeIn(BucketRepair repair, RepairSymbols symbols)
    {
        if (symbols.From == 0)
        {
            var mine = (store.Find(symbols.Bucket)?.Cells ?? []).Select(static cell => cell.Digest);
            if (!repair.TryBegin(mine, symbols.Snapshot)) return false;
        }

        if (repair.Decoder is not { } decoder || repair.Snapshot != symbols.Snapshot || decoder.SymbolCount != symbols.From) return false;
        decoder.Add(symbols.Symbols);
        return !decoder.IsBroken;
    }

    // A quarter more than there are, or what at least so many differences take: as few bytes over as round trips allow.
    private void AskMoreSymbols(NodeId peer, BucketRepair repair)
    {
        var decoder = repair.Decoder!;
        long have = decoder.SymbolCount;
        var total = Math.Max(Math.Max(FirstSymbols * 4, have + (have / 4)), decoder.AtLeast + (decoder.AtLeast * 2 / 5));
        if (total <= RepairSymbols.CountMax) AskSymbols(peer, repair, repair.Snapshot, (int)(total - have));
        else AskWhole(peer, repair);
    }

    private void AskSymbols(NodeId peer, BucketRepair repair, long snapshot, int count)
    {
        repair.Request = ++_requests;
        call.Send(peer, new RepairSketchAsk(repair.Request, repair.Bucket, snapshot, snapshot == 0 ? 0 : repair.Decoder!.SymbolCount, count));
    }

    private void AskFound(NodeId peer, BucketRepair repair)
    {
        repair.Found();
        Restart(peer, repair);
    }

    private void AskWhole(NodeId peer, BucketRepair repair)
    {
        repair.IsWhole = true;
        Restart(peer, repair);
    }

    private void Restart(NodeId peer, BucketRepair repair)
    {
        repair.Rewind();
        AskNext(peer, repair);
    }

    private void AskNext(NodeId peer, BucketRepair repair)
    {
        repair.Request = ++_requests;
        var seen = repair.IsWhole ? null : store.Find(repair.Bucket)?.Context.Clone();
        var old = repair.After is null ? refusals.ToAskAbout(repair.Bucket) : [];
        var after = repair.Detours?.After ?? repair.After;
        call.Send(peer, new RepairAsk(repair.Request, repair.Bucket, seen ?? new DotContext(), after, repair.Wants) { Old = old });
    }

    private void AskWaiting(NodeId peer, RepairExchange exchange)
    {
        foreach (var repair in exchange.Pending.Values.Where(static repair => repair.IsWaiting))
        {
            // The peer is silent only because other streams go first, or because there is no room, unless it owes an answer.
            if (exchange.AskedCount == 0) exchange.ProgressTicks = call.Now.Ticks;
            initialSync.Heard(peer);
            if (IsBehindAnother(peer, repair)) continue;
            if (call.Now.Since(repair.PageTicks) >= CopyPace.Patience && _pace.LacksMemory(repair)) OnStopped(peer, repair);
            else if (_pace.TryDetourAgain(exchange, repair)) GoOn(peer, exchange, repair);
            else if (StreamCount() < _pace.Streams && _pace.MayBegin(exchange) && _pace.MayTurn(exchange, repair)) GoOn(peer, exchange, repair);
        }
    }

    private void GoOn(NodeId peer, RepairExchange exchange, BucketRepair repair)
    {
        repair.IsWaiting = false;
        exchange.ProgressTicks = call.Now.Ticks;
        exchange.AskedTicks = call.Now.Ticks;
        AskNext(peer, repair);
    }

    // The same page takes no more memory. It tells what the other has seen by now, so that what has ended meanwhile can be sealed.
    private void OnStopped(NodeId peer, BucketRepair repair)
    {
        _pace.Warn(repair.Bucket);
        repair.IsWaiting = false;
        repair.Detours?.GiveUp();
        repair.TurnBack();
        _open[peer].ProgressTicks = call.Now.Ticks;
        AskNext(peer, repair);
    }

    // The peer is silent only because this node asks nothing.
    private void GoOnAfterSealing(NodeId peer, RepairExchange exchange)
    {
        initialSync.Heard(peer);
        if (call.Now.Since(exchange.AskedTicks) >= CopyPace.Patience && _pace.LacksMemory(exchange)) _pace.Warn(exchange.Queue.Keys[0]);
        Continue(peer, exchange);
    }

    private int StreamCount() =>
        _open.Values.Sum(static exchange => exchange.Pending.Values.Count(static repair => repair is { StreamContext: not null, IsWaiting: false }));

    private void Mend(NodeId peer, BucketRepair repair)
    {
        if (!_open.TryGetValue(peer, out var exchange)) _open[peer] = exchange = new RepairExchange(++_requests, 0) { IsMend = true, Started = true };
        // The digests to come will name it.
        if (!exchange.Started || exchange.Pending.ContainsKey(repair.Bucket)) return;
        if (repair.IsWhole || !exchange.Queue.ContainsKey(repair.Bucket)) exchange.Queue[repair.Bucket] = repair;

        // Further work is no sign of life. Otherwise a peer that keeps asking for a mend would keep a stalled exchange from its timeout.
        if (exchange.AskedCount == 0) exchange.ProgressTicks = call.Now.Ticks;
        AskQueued(peer, exchange);
    }

    private void Continue(NodeId peer, RepairExchange exchange)
    {
        exchange.ProgressTicks = call.Now.Ticks;
        AskQueued(peer, exchange);
    }

    private void AskQueued(NodeId peer, RepairExchange exchange)
    {
        while (exchange.Pending.Count < exchange.Window && exchange.Queue.Count > 0 && _pace.MayBegin(exchange))
        {
            // Where each asks the other they begin at both ends: what one has dealt with the other need not ask for.
            var repair = exchange.Dequeue(isFirst: call.Self < peer);
            var bucket = repair.Bucket;
            exchange.Pending.Add(bucket, repair);
            exchange.AskedTicks = call.Now.Ticks;
            if (_broken.Remove((peer, bucket), out var broken) && (broken.IsWhole || !repair.IsWhole)) repair.Resume(broken);
            AskNext(peer, repair);
        }

        if (exchange.Pending.Count > 0 || exchange.Queue.Count > 0) return;
        _open.Remove(peer);
        _timeouts.OnCompleted(peer);
        _ended.Enqueue(new EndedExchange(peer, exchange, HasAll: exchange.IsOnOneRing));
    }

    private void End(NodeId peer, RepairExchange exchange)
    {
        _open.Remove(peer);
        foreach (var repair in exchange.Pending.Values)
        {
            if (repair.StreamContext is not null && _broken.Count < BrokenMax) _broken[(peer, repair.Bucket)] = repair;
        }
    }

    private SortedSet<int> Differing(NodeId peer, RepairExchange exchange, IReadOnlyList<BucketDigest> theirs)
    {
        var differing = new SortedSet<int>();
        var same = new HashSet<int>();
        foreach (var digest in theirs)
        {
            if (store.Find(digest.Bucket) is { } bucket && bucket.Signature() == digest.Digest)
            {
                same.Add(digest.Bucket);
                acks.OnEqual(peer, bucket);
            }
            else
            {
                differing.Add(digest.Bucket);
            }
        }

        foreach (var bucket in _shared.CommonWith(peer))
        {
            if (!same.Contains(bucket.Number) && exchange.AsksFor(bucket.Number)) differing.Add(bucket.Number);
        }

        return differing;
    }

    private void FoundAllEqual(NodeId peer, IEnumerable<Bucket> buckets)
    {
        foreach (var bucket in buckets) acks.OnEqual(peer, bucket);
    }

    private BucketRepair? Under(NodeId peer, int bucket, long request) =>
        request != 0 && _open.TryGetValue(peer, out var exchange) && exchange.Pending.TryGetValue(bucket, out var repair) && repair.Request == request
            ? repair
            : null;

    private RepairExchange Progress(NodeId peer, BucketRepair repair)
    {
        repair.Request = 0;
        var exchange = _open[peer];
        exchange.ProgressTicks = call.Now.Ticks;
        return exchange;
    }
}
