using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Push;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Runs anti-entropy repair, which compares this node's buckets with a peer's and fetches the cells that push and gossip have missed. It
/// drives the exchanges that this node opens, at most one for each peer, and responds to the opening message of a peer's exchange.
/// </summary>
/// <remarks>
/// A bucket's causal context is the set of writes that a replica has seen. Each step follows only if the previous step found a difference.
/// <list type="number">
/// <item><c>Open</c> sends <c>RepairOpen</c> with one hash over all shared buckets. The peer's <c>OnOpen</c> compares it with its own
/// hash.</item>
/// <item>If many buckets are shared, the peer responds with <c>RepairGroups</c>, a digest for each group of 64. <c>OnGroups</c> sends a
/// second <c>RepairOpen</c> that lists the groups that differ.</item>
/// <item>The peer sends <c>RepairDigests</c>, a digest for each bucket. <c>OnDigests</c> queues the buckets that differ.</item>
/// <item><c>RequestPage</c> sends <c>RepairAsk</c> with this node's context of a bucket. <c>RepairResponder.OnPageRequest</c> returns the
/// cells that are missing from that context as <c>RepairCells</c>, one page at a time.</item>
/// <item><c>Replicator</c> merges each page after <c>PrepareMerge</c> has filtered it, and <c>OnCells</c> requests the next page.
/// <c>CopyThrottle</c> delays requests while memory is short.</item>
/// <item>If the contexts are now equal but the cells still differ, a disk has lost data. <c>RequestSymbols</c> then sends
/// <c>RepairSketchAsk</c>, and <c>OnSymbols</c> decodes the <c>RepairSymbols</c> to identify the cells. If that fails, or the bucket has
/// archived cells, <c>RequestEverything</c> fetches all cells.</item>
/// <item><c>FinishBucket</c> sends the peer the cells that it is missing in turn, or a <c>RepairNudge</c> if they exceed one page.</item>
/// <item>When no bucket remains, <c>StartQueuedBuckets</c> reports a <c>FinishedExchange</c>. <c>OnTick</c> restarts an exchange that has
/// stalled.</item>
/// </list>
/// <para><c>RepairBucket</c> skips steps 1 to 3 to repair a single bucket. The invariants are:</para>
/// <list type="bullet">
/// <item>After a complete exchange on one ring, this node has everything that the peer stored for it when the peer responded. Garbage
/// collection and consensus rely on this.</item>
/// <item>The peer's context is learned only with the last page, and only as it was at the first page. So a context never claims a write
/// whose cell is missing.</item>
/// <item>A response advances the exchange only if it matches the outstanding request. The cells of a late or duplicate response are still
/// merged, but its context isn't.</item>
/// </list>
/// </remarks>
internal sealed class Repairer(
    ReplicaCall call, CellStore store, Supplier supplier, InitialSync initialSync, ReplicationAcks acks, Refusals refusals)
{
    /// <summary>The maximum number of buckets that are fetched from one peer at once.</summary>
    public const int Window = 32;

    /// <summary>The maximum number of streams from all peers together. A stream is a bucket that takes more than one page.</summary>
    public const int StreamsMax = 2;

    /// <summary>The maximum number of interrupted streams that are remembered, so that a later exchange can resume them.</summary>
    public const int BrokenMax = 64;

    private const int FirstSymbols = 2;

    // A response that is on its way has usually arrived within this time.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(50);
    private readonly SharedBuckets _shared = new(call, store);
    private readonly CopyPace _pace = new(call, store);
    private readonly StallTimeouts _timeouts = new();
    private readonly SortedDictionary<NodeId, RepairExchange> _open = [];
    private readonly SortedDictionary<(NodeId Peer, int Bucket), BucketRepair> _broken = [];
    private readonly Queue<EndedExchange> _ended = [];
    private readonly Queue<(NodeId Peer, int Bucket)> _supplied = [];

    // Numbers start at a random value, so that a response to a request from before a restart can't match a new request.
    private long _requests = (long)(call.Prng.NextUInt64() >> 34);

    /// <summary>The number of times that a bucket's cells differed although both nodes had seen the same writes.</summary>
    public long UnexplainedCount { get; private set; }

    /// <summary>Dequeues the next exchange that this node opened and that has finished.</summary>
    public bool TryTakeEnded(out EndedExchange ended) => _ended.TryDequeue(out ended);

    /// <summary>Dequeues the next bucket for which a peer was sent, unrequested, everything that it was missing.</summary>
    public bool TryTakeSupplied(out (NodeId Peer, int Bucket) supplied) => _supplied.TryDequeue(out supplied);

    /// <summary>Opens an exchange over all shared buckets, unless such an exchange is already in progress.</summary>
    public void Open(NodeId peer)
    {
        if (_open.TryGetValue(peer, out var current) && !current.IsMend) return;
        OpenAnew(peer);
    }

    /// <summary>
    /// Opens a new exchange over all shared buckets. It replaces any exchange in progress, and resumes that exchange's streams.
    /// </summary>
    public void OpenAnew(NodeId peer)
    {
        if (_open.TryGetValue(peer, out var current)) End(peer, current);
        var exchange = new RepairExchange(++_requests, SharedBuckets.RootOf(_shared.CommonWith(peer))) { ProgressTicks = call.Now.Ticks, Ring = call.Placement.Map.Fingerprint, HeardMs = call.Now.WallMs, Asked = initialSync.AskedOf(peer) };
        _open[peer] = exchange;
        SendOpen(peer, exchange);
    }

    /// <summary>Cancels all repairs of a bucket that was dropped or must be copied again.</summary>
    public void Forget(int bucket)
    {
        foreach (var (peer, exchange) in _open.ToList())
        {
            exchange.Queue.Remove(bucket);
            if (exchange.Pending.Remove(bucket)) Continue(peer, exchange);
        }

        foreach (var key in _broken.Keys.Where(key => key.Bucket == bucket).ToList()) _broken.Remove(key);
    }

    /// <summary>Repairs one bucket with a peer, within the current exchange or else in a partial exchange of its own.</summary>
    public void Mend(NodeId peer, int bucket) => Mend(peer, new BucketRepair(bucket));

    /// <summary>Moves the bucket to the front of the queue for this peer, if it is still queued.</summary>
    public void Hasten(NodeId peer, int bucket) => _open.GetValueOrDefault(peer)?.Hastened.Add(bucket);

    /// <summary>Repairs a bucket of which the peer has more for this node than one message can carry.</summary>
    public void OnNudge(NodeId from, RepairNudge nudge) => Mend(from, new BucketRepair(nudge.Bucket) { IsWhole = nudge.Whole, IsNudged = true });

    /// <summary>Resumes throttled buckets, restarts stalled exchanges, and abandons exchanges with peers that are down.</summary>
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

    /// <summary>Responds to a peer's exchange with the digests of the shared buckets.</summary>
    public void OnOpen(NodeId from, RepairOpen open)
    {
        var offered = _shared.OfferedTo(from, open.Asked);
        var equal = open.Asked is null && open.Root == SharedBuckets.RootOf(offered);
        if (equal) FoundAllEqual(from, offered);
        call.Send(from, _shared.AnswerTo(from, open, equal, offered));
        AskAgain(from);
    }

    // A peer that didn't know this node yet couldn't respond to its exchange. The peer's own request shows that it now can, so the opening
    // message is resent without waiting for the stall timeout.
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
        // Equal roots say something about the current buckets only if nothing has changed here since the root was sent.
        var common = _shared.CommonWith(from);
        if (digests.Equal && exchange.Root == SharedBuckets.RootOf(common)) FoundAllEqual(from, common);
        var differing = digests.Equal ? [] : Differing(from, exchange, digests.Buckets);
        foreach (var bucket in differing) exchange.Queue[bucket] = new BucketRepair(bucket);
        // The initial sync doesn't wait for a bucket that only this node has, unless the peer may reject old workflows in it.
        var theirs = digests.Buckets.Select(static digest => digest.Bucket).ToHashSet();
        differing.RemoveWhere(bucket => !theirs.Contains(bucket) && refusals.ToAskAbout(bucket).Count == 0);
        initialSync.OnDigests(from, exchange.Asked, differing, digests.Ring == call.Placement.Map.Fingerprint);
        Continue(from, exchange);
    }

    /// <summary>
    /// Returns true if there is no memory for these cells. They are then treated as lost in transit, and are requested again later.
    /// </summary>
    public bool Declines(RepairCells cells) => cells.Frame is { Cells.Count: > 0, Bucket: not Buckets.System }
        && (cells.Request == 0 ? _pace.IsStopped : _pace.Refuses(cells.Frame));

    /// <summary>
    /// Returns the frame to merge for a page, with only the context that may be learned from it. No context is learned before the last
    /// page, or if this node is missing writes that the sender left out. None is learned from an unexpected response either, which may be
    /// the last page of an abandoned exchange.
    /// </summary>
    public DeltaFrame Settle(NodeId from, RepairCells cells)
    {
        var theirs = cells.Last ? cells.Frame.Context : null;
        if (cells.Request != 0 && theirs is not null)
            theirs = Under(from, cells.Frame.Bucket, cells.Request) is { } repair ? repair.LearnedAtEnd(theirs) : null;
        if (cells.Since is { IsEmpty: false } since && store.Find(cells.Frame.Bucket)?.Context.Covers(since) != true) theirs = null;
        var frame = cells.Frame with { Context = theirs };
        if (Assertions.Enabled) Assertions.Check(cells.Last || frame.Context is null, "a context is learned only with the last page");
        if (Under(from, frame.Bucket, cells.Request) is not { } awaited) return frame;
        awaited.NewBytes = _pace.NewBytesOf(cells.Frame);
        awaited.IsFromPartialCopy |= !cells.Last && cells.Frame.Cells.Any(cell => cells.Frame.Context?.Contains(cell.Dot) == false);
        if (!cells.Last && !IsBehindAnother(from, awaited)) _pace.BeforeMerge(from, cells.Frame);
        return awaited.Detours?.Narrow(frame) ?? frame;
    }

    /// <summary>Continues the bucket's repair after the caller has merged the frame from <see cref="Settle"/>.</summary>
    public void OnCells(NodeId from, RepairCells cells, bool hasLeftOut)
    {
        if (cells.Frame.Context is not { } theirs) return;
        if (cells is { Request: 0, Last: true } && NoteIfEqual(from, cells, theirs)) Skip(from, cells.Frame.Bucket);
        if (Under(from, cells.Frame.Bucket, cells.Request) is not { } repair) return;
        var exchange = Progress(from, repair);
        repair.HasLeftOut |= hasLeftOut;
        repair.IsCopy ??= store.Find(repair.Bucket)?.HasSealed != true;
        exchange.OnPage(cells.Frame.Cells.Sum(DeltaFrame.BytesOf), copiedBytes: repair.IsCopy == true ? repair.NewBytes : 0);

        // If the peer's context has shrunk since the first page, it has lost or dropped data, and the earlier pages no longer count.
        if (repair.StreamContext is { } start && !theirs.Covers(start)) Restart(from, repair);
        else if (repair.Detours is { After: not null }) OnDetour(from, repair, cells, theirs);
        else if (!cells.Last) OnPage(from, repair, cells, theirs);
        else if (NoteIfEqual(from, cells, theirs) || repair.IsExhausted || !MayHaveLost(repair, cells, theirs))
            Finish(from, exchange, repair, cells, theirs);
        else if (store.Find(repair.Bucket)!.HasSealed) AskWhole(from, repair);
        else AskSymbols(from, repair, 0, FirstSymbols);
    }

    /// <summary>
    /// Returns true if the page may contain cells that this node has seen but lost, because it wasn't selected by this node's context
    /// alone.
    /// </summary>
    public bool MendsLoss(NodeId from, RepairCells cells) =>
        cells.Request == 0 || Under(from, cells.Frame.Bucket, cells.Request)?.IsExhausted == true;

    /// <summary>
    /// Records that the peer was sent everything that it was missing in the bucket, by its own repair or by a handoff. Nothing needs to be
    /// sent back when this node's repair of the bucket finishes.
    /// </summary>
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

    // A bucket is copied from one peer at a time. Until the first peer's last page arrives, a second peer would resend cells that are
    // already archived, and each page would wait for archive entries to load. But a sender that is still copying the bucket itself doesn't
    // block a sender that has all of it.
    private bool IsBehindAnother(NodeId peer, BucketRepair repair) => store.Find(repair.Bucket)?.Copying is { From: var other } && other != peer
        && _open.GetValueOrDefault(other)?.Pending.GetValueOrDefault(repair.Bucket) is { } first
        && (!first.IsFromPartialCopy || repair.IsFromPartialCopy);

    private bool MayHaveLost(BucketRepair repair, RepairCells cells, DotContext theirs) =>
        IsUnexplained(cells, theirs) || (repair is { HasLeftOut: true, After: null } && LacksDefinition(cells.Frame));

    // The peer leaves out a definition whose write this node has seen, even if this node has lost the cell. The workflow's other cells are
    // rejected without the definition, so the contexts would never become equal.
    private bool LacksDefinition(DeltaFrame frame) => store.Find(frame.Bucket) is { } bucket
        && frame.Cells.GroupBy(static cell => cell.Key.Workflow).Any(cells =>
            bucket.Find(cells.Key)?.Submission is null && bucket.Forgotten.Find(cells.Key) is null
            && cells.All(cell => cell.Key.Kind is not (CellKind.Definition or CellKind.Tombstone) && cell.Timestamp >= bucket.Forgotten.Floor));

    // Equal contexts must imply equal cells. If they don't, a disk has lost data.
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

    // The peer has repaired this bucket in its own exchange and sent back what was missing here, so no request is needed.
    private void Skip(NodeId peer, int bucket)
    {
        if (!_open.TryGetValue(peer, out var exchange) || !exchange.Queue.Remove(bucket)) return;
        initialSync.OnExchanged(peer, bucket);
        Continue(peer, exchange);
    }

    // Both nodes must end up with the same cells and context. So the peer is sent what it is missing, or told to request it if that is too
    // much.
    private void Finish(NodeId peer, RepairExchange exchange, BucketRepair repair, RepairCells cells, DotContext theirs)
    {
        if (Assertions.Enabled)
            Assertions.Check(cells.Last && repair.Request == 0, "a bucket is finished only by the last page, with no request outstanding");
        // A peer that is only handing the bucket off needs none of its cells.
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

    // The total grows by at least a quarter, and to 1.4 symbols for each known difference. That balances wasted bytes against round trips.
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
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _open.GetValueOrDefault(peer)?.Pending.GetValueOrDefault(repair.Bucket) == repair && !repair.IsWaiting,
                "a page is requested only for an active bucket of the open exchange");
        }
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
            // If no response is outstanding, the peer is silent only because this node is throttling, so that isn't a stall.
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

    // Requesting the same page again takes no more memory. The response carries the peer's current context, which lets this node archive
    // the workflows that have finished since.
    private void OnStopped(NodeId peer, BucketRepair repair)
    {
        _pace.Warn(repair.Bucket);
        repair.IsWaiting = false;
        repair.Detours?.GiveUp();
        repair.TurnBack();
        _open[peer].ProgressTicks = call.Now.Ticks;
        AskNext(peer, repair);
    }

    // The peer is silent only because this node has sent no request, so its timeout is extended.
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
        // The digests that are still to come will reveal the bucket, and a pending bucket is already being repaired.
        if (!exchange.Started || exchange.Pending.ContainsKey(repair.Bucket)) return;
        if (repair.IsWhole || !exchange.Queue.ContainsKey(repair.Bucket)) exchange.Queue[repair.Bucket] = repair;

        // New work doesn't count as progress. Otherwise a peer that keeps triggering repairs would keep a stalled exchange from timing out.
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
            // If two nodes repair with each other, they start at opposite ends, so that each can skip the buckets that the other has
            // repaired.
            var repair = exchange.Dequeue(isFirst: call.Self < peer);
            var bucket = repair.Bucket;
            exchange.Pending.Add(bucket, repair);
            exchange.AskedTicks = call.Now.Ticks;
            if (_broken.Remove((peer, bucket), out var broken) && (broken.IsWhole || !repair.IsWhole)) repair.Resume(broken);
            AskNext(peer, repair);
        }

        if (Assertions.Enabled) Assertions.Check(exchange.Pending.Count <= Window, "the buckets in progress never exceed the window");
        if (exchange.Pending.Count > 0 || exchange.Queue.Count > 0) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                exchange.Started && _open.GetValueOrDefault(peer) == exchange,
                "only the open exchange completes, and only after its digests have arrived");
        }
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
