using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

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
    TurnContext turn, CellStore store, CellSupplier supplier, InitialSync initialSync, ReplicationAcks acks, RefusalTracker refusalTracker)
{
    /// <summary>The maximum number of buckets that are fetched from one peer at once.</summary>
    public const int Window = 32;

    /// <summary>The maximum number of streams from all peers together. A stream is a bucket that takes more than one page.</summary>
    public const int StreamsMax = 2;

    /// <summary>The maximum number of interrupted streams that are remembered, so that a later exchange can resume them.</summary>
    public const int InterruptedMax = 64;

    private const int InitialSymbolCount = 2;

    // A response that is on its way has usually arrived within this time.
    private static readonly TimeSpan TypicalResponseTime = TimeSpan.FromMilliseconds(50);
    private readonly SharedBuckets _shared = new(turn, store);
    private readonly CopyThrottle _throttle = new(turn, store);
    private readonly StallTimeouts _timeouts = new();
    private readonly SortedDictionary<NodeId, RepairExchange> _exchangesByPeer = [];
    private readonly SortedDictionary<(NodeId Peer, int Bucket), BucketRepair> _interrupted = [];
    private readonly Queue<FinishedExchange> _finished = [];
    private readonly Queue<(NodeId Peer, int Bucket)> _supplied = [];

    // Numbers start at a random value, so that a response to a request from before a restart can't match a new request.
    private long _lastRequestNumber = (long)(turn.Prng.NextUInt64() >> 34);

    /// <summary>The number of times that a bucket's cells differed although both nodes had seen the same writes.</summary>
    public long UnexplainedDifferenceCount { get; private set; }

    /// <summary>True while this node has no room, so that its exchanges fetch only the system bucket.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>Sets <see cref="IsSuspended"/>, which also applies to the exchanges in progress.</summary>
    public void SetSuspended(bool isSuspended)
    {
        IsSuspended = isSuspended;
        if (!isSuspended) return;
        foreach (var (peer, exchange) in _exchangesByPeer.Where(static entry => entry.Value.HasDigests).ToList()) Advance(peer, exchange);
    }

    /// <summary>Dequeues the next exchange that this node opened and that has finished.</summary>
    public bool TryTakeFinished(out FinishedExchange finished) => _finished.TryDequeue(out finished);

    /// <summary>Dequeues the next bucket for which a peer was sent, unrequested, everything that it was missing.</summary>
    public bool TryTakeSupplied(out (NodeId Peer, int Bucket) supplied) => _supplied.TryDequeue(out supplied);

    /// <summary>Returns false if the repair request has been answered, cancelled or abandoned with its exchange.</summary>
    public bool AwaitsResponse(NodeId peer, RepairAsk ask) => FindAwaitedRepair(peer, ask.Bucket, ask.Request) is not null;

    /// <summary>Opens an exchange over all shared buckets, unless such an exchange is already in progress.</summary>
    public void Open(NodeId peer)
    {
        if (_exchangesByPeer.TryGetValue(peer, out var current) && !current.IsPartial) return;
        Reopen(peer);
    }

    /// <summary>
    /// Opens a new exchange over all shared buckets. It replaces any exchange in progress, and resumes that exchange's streams.
    /// </summary>
    public void Reopen(NodeId peer)
    {
        if (_exchangesByPeer.TryGetValue(peer, out var current)) Abandon(peer, current);
        var exchange =
            new RepairExchange(++_lastRequestNumber, SharedBuckets.RootOf(_shared.CommonWith(peer)))
            {
                ProgressTicks = turn.Now.Ticks,
                Ring = turn.Placement.Map.Fingerprint,
                AsOfMs = turn.Now.WallMs,
                RequestedBuckets = initialSync.BucketsAwaitedFrom(peer),
            };
        _exchangesByPeer[peer] = exchange;
        SendOpen(peer, exchange);
    }

    /// <summary>Cancels all repairs of a bucket that was dropped or must be copied again.</summary>
    public void ForgetBucket(int bucket)
    {
        foreach (var (peer, exchange) in _exchangesByPeer.ToList())
        {
            exchange.Queue.Remove(bucket);
            if (exchange.Pending.Remove(bucket)) Advance(peer, exchange);
        }

        foreach (var key in _interrupted.Keys.Where(key => key.Bucket == bucket).ToList()) _interrupted.Remove(key);
    }

    /// <summary>Repairs one bucket with a peer, within the current exchange or else in a partial exchange of its own.</summary>
    public void RepairBucket(NodeId peer, int bucket) => RepairBucket(peer, new BucketRepair(bucket));

    /// <summary>Moves the bucket to the front of the queue for this peer, if it is still queued.</summary>
    public void Expedite(NodeId peer, int bucket) => _exchangesByPeer.GetValueOrDefault(peer)?.Expedited.Add(bucket);

    /// <summary>Repairs a bucket of which the peer has more for this node than one message can carry.</summary>
    public void OnNudge(NodeId from, RepairNudge nudge) =>
        RepairBucket(from, new BucketRepair(nudge.Bucket) { FetchesEverything = nudge.Whole, WasRequestedByPeer = true });

    /// <summary>Resumes throttled buckets, restarts stalled exchanges, and abandons exchanges with peers that are down.</summary>
    public void OnTick()
    {
        foreach (var (peer, exchange) in _exchangesByPeer.ToList())
        {
            var isDown = turn.Placement.IsDown(peer);
            if (!isDown) ResumeWaitingBuckets(peer, exchange);
            if (!isDown && exchange is { OutstandingCount: 0, Queue.Count: > 0 }) ResumeThrottledExchange(peer, exchange);
            if (!isDown && !exchange.CheckStalled(turn.Now, _timeouts.Of(peer))) continue;
            if (isDown) _timeouts.OnDown(peer);
            else _timeouts.OnStalled(peer);
            Abandon(peer, exchange);
            if (exchange.IsPartial) continue;
            if (isDown) _finished.Enqueue(new FinishedExchange(peer, exchange, IsComplete: false));
            else Open(peer);
        }
    }

    /// <summary>Responds to a peer's exchange with the digests of the shared buckets.</summary>
    public void OnOpen(NodeId from, RepairOpen open)
    {
        var offered = _shared.OfferedTo(from, open.Asked, open.Groups);

        // The root doesn't cover buckets that the peer has explicitly requested, so their digests are always sent. A request for groups
        // follows a comparison of the roots.
        var equal = open is { Asked: null, Groups: null } && open.Root == SharedBuckets.RootOf(offered);
        if (equal) RecordEqualBuckets(from, offered);
        turn.Send(from, _shared.CreateResponse(from, open, equal, offered));
        ResendOpenIfUnanswered(from);
    }

    // A peer that didn't know this node yet couldn't respond to its exchange. The peer's own request shows that it now can, so the opening
    // message is resent without waiting for the stall timeout.
    private void ResendOpenIfUnanswered(NodeId peer)
    {
        if (!_exchangesByPeer.TryGetValue(peer, out var exchange) || exchange.HasDigests || exchange.WasOpenResent
            || turn.Now.Since(exchange.ProgressTicks) < TypicalResponseTime)
            return;
        exchange.WasOpenResent = true;
        SendOpen(peer, exchange);
    }

    private void SendOpen(NodeId peer, RepairExchange exchange) =>
        turn.Send(peer, new RepairOpen(exchange.Number, exchange.Root)
        {
            Asked = exchange.RequestedBuckets,
            Groups = exchange.Groups,
            IsOfDrainingPartner = turn.Placement is { IsDraining: true, Partner: not null },
        });

    public void OnGroups(NodeId from, RepairGroups groups)
    {
        if (!_exchangesByPeer.TryGetValue(from, out var exchange) || exchange.Number != groups.Exchange || exchange.HasDigests) return;
        exchange.ProgressTicks = turn.Now.Ticks;
        _shared.RecordResponse(exchange, groups.Ring, groups.WallMs, groups.Newest);
        var common = _shared.CommonWith(from).ToList();
        exchange.Groups = BucketGroups.Differing(BucketGroups.DigestsOf(SharedBuckets.DigestsOf(common)), groups.Digests);
        RecordEqualBuckets(from, common.Where(bucket => !exchange.Includes(bucket.Number)));
        SendOpen(from, exchange);
    }

    public void OnDigests(NodeId from, RepairDigests digests)
    {
        if (!_exchangesByPeer.TryGetValue(from, out var exchange) || exchange.Number != digests.Exchange || exchange.HasDigests) return;
        exchange.HasDigests = true;
        _shared.RecordResponse(exchange, digests.Ring, digests.WallMs, digests.Newest);
        // Equal roots say something about the current buckets only if nothing has changed here since the root was sent.
        if (digests.Equal && _shared.CommonWith(from) is var common && exchange.Root == SharedBuckets.RootOf(common))
            RecordEqualBuckets(from, common);
        var differing = digests.Equal ? [] : FindDifferingBuckets(from, exchange, digests.Buckets);
        foreach (var bucket in differing) exchange.Queue[bucket] = new BucketRepair(bucket);
        // The initial sync doesn't wait for a bucket that only this node has, unless the peer may reject old workflows in it.
        var remoteBuckets = digests.Buckets.Select(static digest => digest.Bucket).ToHashSet();
        differing.RemoveWhere(bucket => !remoteBuckets.Contains(bucket) && refusalTracker.OldWorkflowsToCheck(bucket).Count == 0);
        initialSync.OnDigests(from, exchange.RequestedBuckets, differing, digests.Ring == turn.Placement.Map.Fingerprint);
        Advance(from, exchange);
    }

    /// <summary>
    /// Returns true if there is no room for these cells. They are then treated as lost in transit, and are requested again later.
    /// </summary>
    public bool ShouldDrop(RepairCells cells) => cells.Frame is { Cells.Count: > 0, Bucket: not Buckets.System }
        && (IsSuspended || (cells.Request == 0 ? _throttle.IsStopped : _throttle.RejectsPage(cells.Frame)));

    /// <summary>
    /// Returns the frame to merge for a page, with only the context that may be learned from it. No context is learned before the last
    /// page, or if this node is missing writes that the sender left out. None is learned from an unexpected response either, which may be
    /// the last page of an abandoned exchange.
    /// </summary>
    public DeltaFrame PrepareMerge(NodeId from, RepairCells cells)
    {
        var remoteContext = cells.Last ? cells.Frame.Context : null;
        if (cells.Request != 0 && remoteContext is not null)
            remoteContext = FindAwaitedRepair(from, cells.Frame.Bucket, cells.Request) is { } repair
                ? repair.ContextToLearn(remoteContext)
                : null;
        if (cells.Since is { IsEmpty: false } since && store.Find(cells.Frame.Bucket)?.Context.Covers(since) != true) remoteContext = null;
        var frame = cells.Frame with { Context = remoteContext };
        if (Assertions.Enabled) Assertions.Check(cells.Last || frame.Context is null, "a context is learned only with the last page");
        if (FindAwaitedRepair(from, frame.Bucket, cells.Request) is not { } awaited) return frame;
        awaited.NewBytes = _throttle.NewBytesOf(cells.Frame);
        awaited.IsFromPartialCopy |= !cells.Last && cells.Frame.Cells.Any(cell => cells.Frame.Context?.Contains(cell.Dot) == false);
        if (!cells.Last && !IsBlockedByOtherPeer(from, awaited)) _throttle.BeforeMerge(from, cells.Frame);
        return awaited.Detours?.FilterPage(frame) ?? frame;
    }

    /// <summary>Continues the bucket's repair after the caller has merged the frame from <see cref="PrepareMerge"/>.</summary>
    public void OnCells(NodeId from, RepairCells cells, bool hasRejectedCells)
    {
        if (cells.Frame.Context is not { } remoteContext) return;

        // Request 0 means that the peer sent the cells unrequested. `RecordIfEqual` records the peer's copy as equal, and returns true if
        // it is.
        if (cells is { Request: 0, Last: true } && RecordIfEqual(from, cells, remoteContext)) SkipBucket(from, cells.Frame.Bucket);
        if (FindAwaitedRepair(from, cells.Frame.Bucket, cells.Request) is not { } repair) return;
        var exchange = RecordResponse(from, repair);
        repair.HasRejectedCells |= hasRejectedCells;
        repair.IsFreshCopy ??= store.Find(repair.Bucket)?.HasArchivedEntries != true;
        exchange.OnPage(cells.Frame.Cells.Sum(DeltaFrame.BytesOf), copiedBytes: repair.IsFreshCopy == true ? repair.NewBytes : 0);

        // If the peer's context has shrunk since the first page, it has lost or dropped data, and the earlier pages no longer count.
        if (repair.FirstPageContext is { } start && !remoteContext.Covers(start)) RestartBucket(from, repair);
        else if (repair.Detours is { After: not null }) OnDetourPage(from, repair, cells, remoteContext);
        else if (!cells.Last) OnPage(from, repair, cells, remoteContext);
        else if (RecordIfEqual(from, cells, remoteContext) || repair.HasUsedFallback || !MayHaveLostCells(repair, cells, remoteContext))
            FinishBucket(from, exchange, repair, cells, remoteContext);
        else if (store.Find(repair.Bucket)!.HasArchivedEntries) RequestEverything(from, repair);
        else RequestSymbols(from, repair, 0, InitialSymbolCount);
    }

    /// <summary>
    /// Returns true if the page may contain cells that this node has seen but lost, because it wasn't selected by this node's context
    /// alone.
    /// </summary>
    public bool MayRestoreLostCells(NodeId from, RepairCells cells) =>
        cells.Request == 0 || FindAwaitedRepair(from, cells.Frame.Bucket, cells.Request)?.HasUsedFallback == true;

    /// <summary>
    /// Records that the peer was sent everything that it was missing in the bucket, by its own repair or by a handoff. Nothing needs to be
    /// sent back when this node's repair of the bucket finishes.
    /// </summary>
    public void OnPeerFullySupplied(NodeId peer, int bucket) =>
        _exchangesByPeer.GetValueOrDefault(peer)?.Pending.GetValueOrDefault(bucket)?.MarkPeerSupplied();

    public void OnSymbols(NodeId from, RepairSymbols symbols)
    {
        if (FindAwaitedRepair(from, symbols.Bucket, symbols.Request) is not { } repair || symbols.Symbols.Count == 0) return;
        RecordResponse(from, repair);
        if (!TryAddSymbols(repair, symbols)) RequestEverything(from, repair);
        else if (!repair.Decoder!.IsDecoded) RequestMoreSymbols(from, repair);
        else RequestDecodedCells(from, repair);
    }

    private void OnPage(NodeId from, BucketRepair repair, RepairCells page, DotContext remoteContext)
    {
        if (repair.TryAdvance(page, remoteContext)) RequestNextPageOrWait(from, repair, remoteContext);
    }

    private void OnDetourPage(NodeId from, BucketRepair repair, RepairCells page, DotContext remoteContext)
    {
        repair.Detours!.OnPage(page);
        RequestNextPageOrWait(from, repair, remoteContext);
    }

    private void RequestNextPageOrWait(NodeId peer, BucketRepair repair, DotContext remoteContext)
    {
        var (exchange, isBlocked) = (_exchangesByPeer[peer], IsBlockedByOtherPeer(peer, repair));
        var isOnDetour = !isBlocked && _throttle.TryDetour(exchange, repair);
        if (!isBlocked && store.Find(repair.Bucket) is { } bucket && (bucket.CopyProgress is not null || _throttle.ArchivesWhileCopying))
            bucket.CopyProgress = new CopyProgress(peer, remoteContext, repair.After!.Value.Workflow, repair.Detours?.After?.Workflow);
        repair.LastPageTicks = turn.Now.Ticks;
        repair.IsWaiting = !isOnDetour
            && (isBlocked || CountStreams() > _throttle.StreamLimit || !_throttle.MayRequestNextPage(exchange, repair));
        if (!repair.IsWaiting) RequestPage(peer, repair);
    }

    // A bucket is copied from one peer at a time. Until the first peer's last page arrives, a second peer would resend cells that are
    // already archived, and each page would wait for archive entries to load. But a sender that is still copying the bucket itself doesn't
    // block a sender that has all of it.
    private bool IsBlockedByOtherPeer(NodeId peer, BucketRepair repair) =>
        store.Find(repair.Bucket)?.CopyProgress is { Sender: var other } && other != peer
        && _exchangesByPeer.GetValueOrDefault(other)?.Pending.GetValueOrDefault(repair.Bucket) is { } first
        && (!first.IsFromPartialCopy || repair.IsFromPartialCopy);

    private bool MayHaveLostCells(BucketRepair repair, RepairCells cells, DotContext remoteContext) =>
        IsDifferenceUnexplained(cells, remoteContext)
            || (repair is { HasRejectedCells: true, After: null } && IsDefinitionMissing(cells.Frame));

    // The peer leaves out a definition whose write this node has seen, even if this node has lost the cell. The workflow's other cells are
    // rejected without the definition, so the contexts would never become equal.
    private bool IsDefinitionMissing(DeltaFrame frame) => store.Find(frame.Bucket) is { } bucket
        && frame.Cells.GroupBy(static cell => cell.Key.Workflow).Any(cells =>
            bucket.Find(cells.Key)?.Submission is null && bucket.Tombstones.Find(cells.Key) is null
            && cells.All(cell =>
                cell.Key.Kind is not (CellKind.Definition or CellKind.Tombstone) && cell.Timestamp >= bucket.Tombstones.LowWaterMark));

    // Equal contexts must imply equal cells. If they don't, a disk has lost data.
    private bool IsDifferenceUnexplained(RepairCells cells, DotContext remoteContext)
    {
        if (store.Find(cells.Frame.Bucket) is not { } bucket || bucket.Digest == cells.Digest || !bucket.Context.SameAs(remoteContext))
            return false;
        UnexplainedDifferenceCount++;
        return true;
    }

    /// <summary>
    /// Returns true if the bucket now has the same cells and context as the peer's copy, and records that in the acknowledgments.
    /// </summary>
    private bool RecordIfEqual(NodeId from, RepairCells cells, DotContext remoteContext)
    {
        if (store.Find(cells.Frame.Bucket) is not { } bucket || bucket.Digest != cells.Digest || !bucket.Context.SameAs(remoteContext))
            return false;
        acks.OnEqual(from, bucket);
        return true;
    }

    // The peer has repaired this bucket in its own exchange and sent back what was missing here, so no request is needed.
    private void SkipBucket(NodeId peer, int bucket)
    {
        if (!_exchangesByPeer.TryGetValue(peer, out var exchange) || !exchange.Queue.Remove(bucket)) return;
        initialSync.OnBucketRepaired(peer, bucket);
        Advance(peer, exchange);
    }

    // Both nodes must end up with the same cells and context. So the peer is sent what it is missing, or told to request it if that is too
    // much.
    private void FinishBucket(NodeId peer, RepairExchange exchange, BucketRepair repair, RepairCells cells, DotContext remoteContext)
    {
        if (Assertions.Enabled)
            Assertions.Check(cells.Last && repair.Request == 0, "a bucket is finished only by the last page, with no request outstanding");
        // A peer that is only handing the bucket off needs none of its cells.
        if (store.Find(repair.Bucket) is { } bucket && turn.Placement.Holds(peer, repair.Bucket))
        {
            if ((!remoteContext.Covers(bucket.Context) && !repair.IsPeerSupplied) || repair.LocalOnlyDigests.Count > 0)
                Supply(peer, bucket, remoteContext, repair.LocalOnlyDigests);
            if (repair is { FetchesEverything: true, WasRequestedByPeer: false } && bucket.Digest != cells.Digest)
                turn.Send(peer, new RepairNudge(repair.Bucket, true));
        }

        if (store.Find(repair.Bucket) is { CopyProgress: { } copying } copied
            && (copying.Sender == peer || copied.Context.Covers(copying.RemoteContext)))
            copied.CopyProgress = null;
        exchange.Pending.Remove(repair.Bucket);
        initialSync.OnBucketRepaired(peer, repair.Bucket);
        Advance(peer, exchange);
    }

    private void Supply(NodeId peer, Bucket bucket, DotContext remoteContext, IReadOnlyCollection<ulong> localOnlyDigests)
    {
        if (supplier.TrySupply(peer, bucket, remoteContext, localOnlyDigests)) _supplied.Enqueue((peer, bucket.Number));
    }

    private bool TryAddSymbols(BucketRepair repair, RepairSymbols symbols)
    {
        if (symbols.From == 0)
        {
            var localDigests = (store.Find(symbols.Bucket)?.Cells ?? []).Select(static cell => cell.Digest);
            if (!repair.TryStartDecoding(localDigests, symbols.Snapshot)) return false;
        }

        if (repair.Decoder is not { } decoder || repair.Snapshot != symbols.Snapshot || decoder.SymbolCount != symbols.From) return false;
        decoder.Add(symbols.Symbols);
        return !decoder.IsBroken;
    }

    // The total grows by at least a quarter, and to 1.4 symbols for each known difference. That balances wasted bytes against round trips.
    private void RequestMoreSymbols(NodeId peer, BucketRepair repair)
    {
        var decoder = repair.Decoder!;
        long received = decoder.SymbolCount;
        var total = Math.Max(Math.Max(InitialSymbolCount * 4, received + (received / 4)), decoder.AtLeast + (decoder.AtLeast * 2 / 5));
        if (total <= RepairSymbols.CountMax) RequestSymbols(peer, repair, repair.Snapshot, (int)(total - received));
        else RequestEverything(peer, repair);
    }

    /// <summary>Requests <c>count</c> further coded symbols. A <c>snapshot</c> of 0 asks the peer to start a new set.</summary>
    private void RequestSymbols(NodeId peer, BucketRepair repair, long snapshot, int count)
    {
        repair.Request = ++_lastRequestNumber;
        turn.Send(peer,
            new RepairSketchAsk(repair.Request, repair.Bucket, snapshot, snapshot == 0 ? 0 : repair.Decoder!.SymbolCount, count));
    }

    private void RequestDecodedCells(NodeId peer, BucketRepair repair)
    {
        repair.TakeDecodedDifference();
        RestartBucket(peer, repair);
    }

    private void RequestEverything(NodeId peer, BucketRepair repair)
    {
        repair.FetchesEverything = true;
        RestartBucket(peer, repair);
    }

    private void RestartBucket(NodeId peer, BucketRepair repair)
    {
        repair.Rewind();
        RequestPage(peer, repair);
    }

    private void RequestPage(NodeId peer, BucketRepair repair)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _exchangesByPeer.GetValueOrDefault(peer)?.Pending.GetValueOrDefault(repair.Bucket) == repair && !repair.IsWaiting,
                "a page is requested only for an active bucket of the open exchange");
        }

        repair.Request = ++_lastRequestNumber;
        var localContext = repair.FetchesEverything ? null : store.Find(repair.Bucket)?.Context.Clone();
        var oldWorkflows = repair.After is null ? refusalTracker.OldWorkflowsToCheck(repair.Bucket) : [];
        var after = repair.Detours?.After ?? repair.After;
        turn.Send(peer, new RepairAsk(repair.Request, repair.Bucket, localContext ?? new DotContext(), after, repair.RemoteOnlyDigests)
        {
            OldWorkflows = oldWorkflows,
        });
    }

    private void ResumeWaitingBuckets(NodeId peer, RepairExchange exchange)
    {
        foreach (var repair in exchange.Pending.Values.Where(static repair => repair.IsWaiting))
        {
            // If no response is outstanding, the peer is silent only because this node is throttling, so that isn't a stall.
            if (exchange.OutstandingCount == 0) exchange.ProgressTicks = turn.Now.Ticks;
            initialSync.ExtendTimeout(peer);
            if (IsBlockedByOtherPeer(peer, repair)) continue;
            if (turn.Now.Since(repair.LastPageTicks) >= CopyThrottle.StallWarningDelay && _throttle.IsOutOfMemory(repair))
                RefreshStoppedBucket(peer, repair);
            else if (_throttle.TryDetourAgain(exchange, repair)) ResumeBucket(peer, exchange, repair);
            else if (CountStreams() < _throttle.StreamLimit && _throttle.MayStartBucket(exchange)
                && _throttle.MayRequestNextPage(exchange, repair))
                ResumeBucket(peer, exchange, repair);
        }
    }

    private void ResumeBucket(NodeId peer, RepairExchange exchange, BucketRepair repair)
    {
        repair.IsWaiting = false;
        exchange.ProgressTicks = turn.Now.Ticks;
        exchange.LastStartTicks = turn.Now.Ticks;
        RequestPage(peer, repair);
    }

    // Requesting the same page again takes no more memory. The response carries the peer's current context, which lets this node archive
    // the workflows that have finished since.
    private void RefreshStoppedBucket(NodeId peer, BucketRepair repair)
    {
        _throttle.Warn(repair.Bucket);
        repair.IsWaiting = false;
        repair.Detours?.Abandon();
        repair.RepeatLastPage();
        _exchangesByPeer[peer].ProgressTicks = turn.Now.Ticks;
        RequestPage(peer, repair);
    }

    // The peer is silent only because this node has sent no request, so its timeout is extended.
    private void ResumeThrottledExchange(NodeId peer, RepairExchange exchange)
    {
        initialSync.ExtendTimeout(peer);
        if (turn.Now.Since(exchange.LastStartTicks) >= CopyThrottle.StallWarningDelay && _throttle.IsOutOfMemory(exchange))
            _throttle.Warn(exchange.Queue.Keys[0]);
        Advance(peer, exchange);
    }

    private int CountStreams() =>
        _exchangesByPeer.Values.Sum(
            static exchange => exchange.Pending.Values.Count(static repair => repair is { FirstPageContext: not null, IsWaiting: false }));

    private void RepairBucket(NodeId peer, BucketRepair repair)
    {
        // A partial exchange compares no digests, so its root hash is 0.
        if (!_exchangesByPeer.TryGetValue(peer, out var exchange))
            _exchangesByPeer[peer] = exchange = new RepairExchange(++_lastRequestNumber, 0) { IsPartial = true, HasDigests = true };
        // The digests that are still to come will reveal the bucket, and a pending bucket is already being repaired.
        if (!exchange.HasDigests || exchange.Pending.ContainsKey(repair.Bucket)) return;
        if (repair.FetchesEverything || !exchange.Queue.ContainsKey(repair.Bucket)) exchange.Queue[repair.Bucket] = repair;

        // New work doesn't count as progress. Otherwise a peer that keeps triggering repairs would keep a stalled exchange from timing out.
        if (exchange.OutstandingCount == 0) exchange.ProgressTicks = turn.Now.Ticks;
        StartQueuedBuckets(peer, exchange);
    }

    private void Advance(NodeId peer, RepairExchange exchange)
    {
        exchange.ProgressTicks = turn.Now.Ticks;
        StartQueuedBuckets(peer, exchange);
    }

    private void StartQueuedBuckets(NodeId peer, RepairExchange exchange)
    {
        if (IsSuspended) exchange.SkipWorkflowBuckets();
        while (exchange.Pending.Count < exchange.Window && exchange.Queue.Count > 0 && _throttle.MayStartBucket(exchange))
        {
            // If two nodes repair with each other, they start at opposite ends, so that each can skip the buckets that the other has
            // repaired.
            var repair = exchange.Dequeue(fromStart: turn.Self < peer);
            var bucket = repair.Bucket;
            exchange.Pending.Add(bucket, repair);
            exchange.LastStartTicks = turn.Now.Ticks;

            // An interrupted stream is resumed, unless it fetched only the missing cells and all cells are needed now.
            if (_interrupted.Remove((peer, bucket), out var interrupted) && (interrupted.FetchesEverything || !repair.FetchesEverything))
                repair.Resume(interrupted);
            RequestPage(peer, repair);
        }

        if (Assertions.Enabled) Assertions.Check(exchange.Pending.Count <= Window, "the buckets in progress never exceed the window");
        if (exchange.Pending.Count > 0 || exchange.Queue.Count > 0) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                exchange.HasDigests && _exchangesByPeer.GetValueOrDefault(peer) == exchange,
                "only the open exchange completes, and only after its digests have arrived");
        }

        _exchangesByPeer.Remove(peer);
        _timeouts.OnCompleted(peer);
        _finished.Enqueue(new FinishedExchange(peer, exchange, IsComplete: exchange is { IsOnSameRing: true, HasSkippedBuckets: false }));
    }

    private void Abandon(NodeId peer, RepairExchange exchange)
    {
        _exchangesByPeer.Remove(peer);
        foreach (var repair in exchange.Pending.Values)
        {
            if (repair.FirstPageContext is not null && _interrupted.Count < InterruptedMax) _interrupted[(peer, repair.Bucket)] = repair;
        }
    }

    private SortedSet<int> FindDifferingBuckets(NodeId peer, RepairExchange exchange, IReadOnlyList<BucketDigest> remoteDigests)
    {
        var differing = new SortedSet<int>();
        var same = new HashSet<int>();
        foreach (var digest in remoteDigests)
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

        foreach (var bucket in _shared.CommonWith(peer, exchange.Groups))
        {
            if (!same.Contains(bucket.Number)) differing.Add(bucket.Number);
        }

        return differing;
    }

    private void RecordEqualBuckets(NodeId peer, IEnumerable<Bucket> buckets)
    {
        foreach (var bucket in buckets) acks.OnEqual(peer, bucket);
    }

    private BucketRepair? FindAwaitedRepair(NodeId peer, int bucket, long request) =>
        request != 0 && _exchangesByPeer.TryGetValue(peer, out var exchange) && exchange.Pending.TryGetValue(bucket, out var repair)
            && repair.Request == request
            ? repair
            : null;

    private RepairExchange RecordResponse(NodeId peer, BucketRepair repair)
    {
        repair.Request = 0;
        var exchange = _exchangesByPeer[peer];
        exchange.ProgressTicks = turn.Now.Ticks;
        return exchange;
    }
}
