using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Gossip;
using Swim.Core.Replication.Handoff;
using Swim.Core.Replication.Packs;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;
using Swim.Core.Replication.Writers;

namespace Swim.Core.Replication;

/// <summary>
/// Keeps this node's buckets consistent with those of the other owners. It creates the components of all replication protocols, routes
/// their messages, drives their periodic work, and passes the results of one component on to the others.
/// </summary>
/// <remarks>
/// State consists of cells, which are CRDTs, so replicas can merge them in any order. Each bucket also has a causal context: the set of
/// writes that the replica has seen. The protocols fit together as follows, and the named type describes each of them in detail.
/// <list type="number">
/// <item>Push (<c>ReplicationAcks</c>). At the end of each turn, <c>Commit</c> writes one log record and sends the new cells to the other
/// owners, which acknowledge them.</item>
/// <item>Gossip (<c>GossipHandler</c>) replaces the push for the system bucket, and for all buckets if they have more than five
/// owners.</item>
/// <item>Repair, or anti-entropy (<c>Repairer</c>), compares buckets with one peer at a time, and fetches whatever push and gossip have
/// missed. It runs periodically, and immediately after a missed acknowledgment or a change of members.</item>
/// <item><c>Readiness</c>, <c>InitialSync</c> and <c>PlannerTakeover</c> delay planning after a start, a ring change or a planner's
/// failure, until repair has brought the data.</item>
/// <item>Handoff (<c>Handoff</c>) gives away the buckets that this node no longer owns, and drops them once every owner has them.</item>
/// <item>Garbage collection (<c>GarbageCollector</c>) deletes expired workflows. It relies on completed repairs to know that no member
/// still has unseen writes.</item>
/// <item>Consensus (<c>Proposer</c>) is built on push and repair, and is used only for the journals of workflow methods.
/// <c>JournalAgreement</c> creates its components.</item>
/// </list>
/// <para>These rules hold for all of the protocols:</para>
/// <list type="bullet">
/// <item>Every cell from a peer enters through <c>FrameIntake</c>, which validates it and keeps deleted workflows from returning.</item>
/// <item>A context never contains a write whose cell is missing. Leaving a write out of a context is always safe, because repair then sends
/// it again.</item>
/// <item>The kernel holds back a turn's messages until its log record is on disk, so whatever a node reports to a peer is durable.</item>
/// <item>Any message may be lost or duplicated. Repair alone is enough for the replicas to converge.</item>
/// </list>
/// </remarks>
internal sealed class Replicator
{
    private const int RareSweepsPerGrace = 2;

    private readonly ReplicaCall _call;
    private readonly CellStore _store;
    private readonly MemoryRoom _memory;
    private readonly IReplicationListener _listener;
    private readonly OwnWriter _writer;
    private readonly RepairRounds _rounds;
    private readonly RepairAnswers _answers;
    private readonly GossipHandler _gossip;
    private readonly LackedBuckets _lacked;
    private readonly SeenPeers _peers = new();
    private long _rareSweepTicks;

    public Replicator(ReplicaCall call, CellStore store, CellWriter writes, IReplicationListener listener, IPackUser packUser)
    {
        (_call, _store, _memory, _listener) = (call, store, writes.Memory, listener);
        Copied = new CopiedPeers(call);
        Views = new RingViews(call);
        Acks = new ReplicationAcks(call, store);
        Clock = new ClockMonitor(call) { Stamps = store.Clock };
        Jobs = new HistoryJobs(call);
        Loads = new PackLoads(call, store, Jobs, packUser);
        Arrivals = new SealedArrivals(call, store, Loads, packUser);
        Intake = new FrameIntake(call, store, Clock, Arrivals, HasCopiedFrom);
        Readiness = new Readiness(call) { Clock = Clock };
        Retirement = new WriterRetirement(call, store, Acks);
        Origins = new OriginWriter(call, store, writes, Readiness);
        Collector = new GarbageCollector(call, store, writes, Acks, Readiness, Retirement, Origins);
        Cap = new WriterCap(call, store, Retirement);
        InitialSync = new InitialSync(call, store);
        Refusals = new Refusals(call, store, InitialSync, HasCopiedFrom);
        Takeover = new Takeover(call);
        _lacked = new LackedBuckets(call, InitialSync);
        MissingCopies = new MissingCopies(call, Acks, Clock, _lacked, Copied);
        var supplier = new Supplier(call, store) { IsFull = _memory.IsAtCeiling };
        Repairer = new Repairer(call, store, supplier, InitialSync, Acks, Refusals);
        Settling = new Settling(call, Readiness, InitialSync, _lacked, Repairer);
        Handoff = new Handoff.Handoff(call, store, supplier, Repairer);
        Lost = new UnreplicatedData(call, store);
        _writer = new OwnWriter(call, store, Clock, Acks);
        _gossip = new GossipHandler(call, store, Intake, Repairer);
        _rounds = new RepairRounds(call, Repairer);
        _answers = new RepairAnswers(call, store, Loads, OnToldAll);
        store.Cut = Commit;
    }

    public CopiedPeers Copied { get; }

    public MissingCopies MissingCopies { get; }

    public RingViews Views { get; }

    public ReplicationAcks Acks { get; }

    public ClockMonitor Clock { get; }

    public HistoryJobs Jobs { get; }

    public PackLoads Loads { get; }

    public SealedArrivals Arrivals { get; }

    public FrameIntake Intake { get; }

    public Readiness Readiness { get; }

    public WriterRetirement Retirement { get; }

    public OriginWriter Origins { get; }

    public GarbageCollector Collector { get; }

    public WriterCap Cap { get; }

    public Refusals Refusals { get; }

    public InitialSync InitialSync { get; }

    public Takeover Takeover { get; }

    public Repairer Repairer { get; }

    public Settling Settling { get; }

    public Handoff.Handoff Handoff { get; }

    public UnreplicatedData Lost { get; }

    /// <summary>
    /// True if sweeps run only a few times per grace period. A host with a virtual clock sets it, because each jump of that clock would
    /// otherwise cause a sweep over all buckets.
    /// </summary>
    public bool SweepsRarely { get; set; }

    /// <summary>
    /// Adds to a placement what the members have announced: which of them can't write, and which are still copying buckets.
    /// </summary>
    public Placement Adjust(Placement placement) => placement.WithOff(Clock.Off).WithLacking(_lacked.All);

    /// <summary>Records an announcement that arrives while the disk is full. It takes effect with the next placement.</summary>
    public void OnLackedWhileDiskIsFull(NodeId from, BucketsLacked lacked) => _lacked.OnTold(from, lacked.Buckets);

    /// <summary>
    /// Recovers from the loss of some cells of a bucket. This node copies the bucket as a new owner would, and no longer rejects anything
    /// in it as too old.
    /// </summary>
    public void CopyAgain(Bucket bucket)
    {
        // If no other owner has this node's earlier writes, its further writes would stay beyond a permanent gap. A new writer ID avoids
        // that.
        var written = bucket.Context.Highest(_store.Writer);
        var owners = _call.Placement.Map.HomeOwners(bucket.Number).ToArray();
        if (written > 0 && !owners.Any(owner => Acks.IsOnDisk(owner, bucket.Number, new WriteRange(1, written)))) _writer.Renew();
        _store.LoseKnowledgeOf(bucket);
        Collector.ForgetHorizon();
        Acks.Forget(bucket.Number);
        var asked = InitialSync.BeginAgain(bucket.Number);
        // An exchange that is in progress compared the bucket before the loss, so it must start over.
        foreach (var peer in owners.Where(owner => owner != _call.Self && !_call.Placement.IsDown(owner)).Union(asked))
            Repairer.OpenAnew(peer);
        Repairer.Forget(bucket.Number);
    }

    /// <summary>
    /// Handles a change of the members or the ring. <paramref name="previous"/> is null when the node has just joined the cluster.
    /// </summary>
    public void OnPlacement(Placement? previous)
    {
        var placement = _call.Placement;
        var (returned, strangers) = _peers.OnPlacement(placement);
        // Until this node has exchanged state with some peer, it treats each newly reachable set of members as it would at startup.
        var begins = previous is null || (!Readiness.HasExchanged && (previous.Map != placement.Map || returned.Count > 0));
        var awaited = begins ? placement.LivePeers.ToList() : returned;
        _lacked.Retract(awaited.Union(strangers));
        if (previous is null) Start(isAlone: awaited.Count == 0);
        else Origins.OnPlacement(previous);
        Readiness.Await(awaited);
        var asked = InitialSync.OnPlacement(begins ? null : previous);
        if (previous is not null) asked.UnionWith(Takeover.OnPlacement(previous));
        EndInitialSync();
        if (previous?.Map != placement.Map) Handoff.OnRing();
        Acks.OnPlacement(previous);
        foreach (var peer in asked) Repairer.OpenAnew(peer);
        foreach (var peer in awaited.Union(strangers)) Repairer.Open(peer);
        Collector.OnPlacement();
        Copied.OnPlacement(previous, returned);
    }

    /// <summary>
    /// Returns true if this node has completed a repair with the peer since startup, and so has received everything that the peer stored
    /// for it at that time.
    /// </summary>
    public bool HasCopiedFrom(NodeId peer) => Copied.Has(peer);

    /// <summary>
    /// Repairs with all live peers after this process was suspended. They may have planned in its place, so it must catch up before it
    /// plans again.
    /// </summary>
    public void AskAfterPause(TimeSpan away)
    {
        var peers = _call.Placement.LivePeers.ToList();
        foreach (var peer in peers) Repairer.OpenAnew(peer);
        Readiness.Await(peers, away);
    }

    /// <summary>Handles a replication message, and ignores any other message.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        Views.Note(from, message);
        if (message is RepairGroups or RepairDigests or RepairCells or RepairSymbols) InitialSync.Heard(from);
        Take(from, message);
        _writer.CheckRollback(from);
        PassOn();
    }

    public void OnGossipDue() => _gossip.OnTimer();

    /// <summary>
    /// Handles the timeouts and retries that can unblock this node or its peers. It runs before planning, so that planning sees the
    /// results.
    /// </summary>
    public void TendExchanges()
    {
        InitialSync.Expire();
        EndInitialSync();
        while (Intake.TryTakeDue(out var from, out var message)) OnMessage(from, message);
        if (Clock.Tend()) OnClocks();
        if (_lacked.Tend()) OnLacked();
        if (Readiness.Expire()) BecomeReady();
        if (Takeover.Expire() is { } taken) _listener.OnSynced(taken.Members);
        if (Refusals.TryForget()) _listener.OnDutiesChanged();
        Repairer.Tend();
        PassOn();
        foreach (var peer in InitialSync.Awaited.ToList()) Repairer.Open(peer);
        _answers.Tend();
        foreach (var (bucket, peer) in Acks.TakeOverdue()) Repairer.Mend(peer, bucket);
    }

    /// <summary>Runs the background work: garbage collection, handoff, periodic repair and monitoring. It runs after planning.</summary>
    public void TendData(Func<int, bool> isComplete)
    {
        Lost.Tend();
        _memory.Tend();
        if (!SweepsRarely || Collector.IsHastened || _call.Now.Ticks >= _rareSweepTicks) Sweep(isComplete);
        _rounds.Tend();
        Settling.Tend();
        MissingCopies.Tend();
    }

    /// <summary>Applies the consequences of the exchanges and handoffs that this turn has completed. It runs before planning.</summary>
    public void Settle()
    {
        PassOn();
        EndInitialSync();
    }

    /// <summary>
    /// Appends one log record with everything written since the previous record, and sends the new writes to the other owners by push or
    /// gossip.
    /// </summary>
    public void Commit()
    {
        var gossip = Acks.Push(_store.Commit(_call.Outbox));
        for (var at = 0; at < gossip.Count; at++) _gossip.OnWritten(gossip[at]);
        _gossip.Settle();
    }

    private void Sweep(Func<int, bool> isComplete)
    {
        Collector.Tend(isComplete);
        Cap.Tend();
        Handoff.Tend();
        if (_call.Now.Ticks < _rareSweepTicks) return;
        // A sweep that has found more than it can delete at once is soon followed by another.
        var pause = Collector.IsHastened ? Collector.RoundTime : _call.Settings.Forgetting.Grace / RareSweepsPerGrace;
        _rareSweepTicks = _call.Now.After(pause);
    }

    private void Take(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case PushCells push:
                OnPush(from, push);
                break;
            case PushAck ack:
                Acks.OnAck(from, ack);
                _listener.OnAcked(ack.Bucket);
                break;
            case PeerBatch batch:
                foreach (var part in batch.Messages) OnMessage(from, part);
                break;
            case GossipCells gossip:
                _gossip.OnGossip(from, gossip);
                break;
            case MemoryReport report:
                _memory.OnReport(from, report);
                break;
            case BucketsLacked lacked:
                if (_lacked.OnTold(from, lacked.Buckets)) OnLacked();
                break;
            case RepairOpen open:
                if (open is { Asked: not null, Groups: null }) Acks.OnLossReported(from, open.Asked);
                Repairer.OnOpen(from, open);
                break;
            case RepairGroups groups:
                Repairer.OnGroups(from, groups);
                break;
            case RepairDigests digests:
                Repairer.OnDigests(from, digests);
                break;
            case RepairAsk ask:
                Intake.RefuseForgotten(from, ask);
                _answers.OnAsk(from, ask);
                break;
            case RepairCells cells:
                var before = Intake.TooFarAheadCount;
                OnRepairCells(from, cells);
                if (Intake.TooFarAheadCount > before) OnRepairRefused(from);
                break;
            case RepairSketchAsk ask:
                _answers.OnSketchAsk(from, ask);
                break;
            case RepairSymbols symbols:
                Repairer.OnSymbols(from, symbols);
                break;
            case RepairNudge nudge:
                Repairer.OnNudge(from, nudge);
                break;
            case HandoffOffer offer:
                Handoff.OnOffer(from, offer);
                break;
            case HandoffAnswer answer:
                Handoff.OnAnswer(from, answer);
                break;
            case WorkflowsRefused refused:
                Origins.OnRefused(refused);
                Refusals.OnRefused(from, refused);
                break;
            case WritersRetired retired:
                Retirement.OnRetired(from, retired);
                break;
            case ContextAsk ask:
                Lost.OnAsk(from, ask);
                break;
            case ContextTell tell:
                Lost.OnTell(from, tell);
                break;
            case ClockAsk ask:
                Clock.OnAsk(from, ask);
                break;
            case ClockTell tell:
                if (Clock.OnTell(from, tell)) OnClocks();
                break;
            case ClockOff off:
                OnOff(from, off);
                break;
            case ClockAhead ahead:
                Clock.OnAhead(from, ahead);
                break;
        }
    }

    private void Start(bool isAlone)
    {
        Clock.Begin();
        _writer.Begin();
        Origins.OnStart();
        if (_call.Placement.OtherHolders.Any(_call.Placement.IsDown)) Readiness.Miss();
        if (!isAlone) return;
        Readiness.StartAlone();
        if (_call.Placement.Map.Members.Length > 1) _writer.Renew();
        _listener.OnReady();
    }

    // If some member didn't respond after a restart, it may have writes of this node that the local disk has lost. A new writer ID keeps
    // their sequence numbers from being used twice.
    private void BecomeReady()
    {
        Clock.EndWait();
        if (Readiness.Begin() || _writer.IsGivenUp) _writer.Renew();
        _listener.OnReady();
        _listener.OnDutiesChanged();
    }

    // If this node wrote to a bucket before dropping it, and no peer has returned those writes, it takes a new writer ID. Otherwise its
    // next writes could be confused with the old writes.
    private void EndInitialSync()
    {
        var done = InitialSync.TakeDone();
        if (done.Count == 0) return;
        if (done.Any(one => (!one.IsAnswered || _writer.IsGivenUp) && _store.HasForgottenWrites(one.Bucket))) _writer.Renew();
        _listener.OnSynced(done.Select(static one => one.Bucket));
    }

    // Components queue their events instead of calling each other. This method delivers those events.
    private void PassOn()
    {
        while (Handoff.TryTakeDropped(out var bucket)) OnDropped(bucket);
        while (Repairer.TryTakeSupplied(out var supplied)) Handoff.OnToldAll(supplied.Peer, supplied.Bucket);
        while (Repairer.TryTakeEnded(out var ended)) OnExchanged(ended);
    }

    private void OnDropped(int bucket)
    {
        _listener.OnDropped(bucket);
        Acks.Forget(bucket);
        Repairer.Forget(bucket);
    }

    private void OnExchanged(EndedExchange ended)
    {
        var (peer, exchange, hasAll) = ended;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !hasAll || (exchange.IsOnOneRing && exchange.Pending.Count == 0 && exchange.Queue.Count == 0),
                "the horizon advances only with an exchange that fetched every bucket on one ring");
        }
        if (hasAll) Collector.OnHeard(peer, exchange.Ring, exchange.HeardMs);
        if (hasAll && !exchange.IsMend) Settling.OnExchanged(peer, exchange.Ring);
        if (hasAll && !exchange.IsMend) Copied.OnCopied(peer, exchange.Ring);
        if (hasAll && !exchange.IsMend) _listener.OnCopied(peer, exchange.Ring);
        if (!exchange.IsMend && Readiness.OnExchanged(peer, _call.Placement.IsDown(peer))) BecomeReady();
        if (!exchange.IsMend && Takeover.OnExchanged(peer) is { } taken) _listener.OnSynced(taken.Members);
    }

    // A member with a full disk can't respond to an exchange until it has space again, so it doesn't get the long timeout of a slow member.
    private void OnOff(NodeId from, ClockOff off)
    {
        if (off.IsDiskFull)
        {
            InitialSync.OnFull(from);
            Readiness.OnFull(from);
        }

        if (Clock.OnOff(from, off)) OnClocks();
    }

    // An exchange can't complete with a member whose timestamps are too far ahead. If the member itself admits that, this node stops
    // waiting for it.
    private void OnRepairRefused(NodeId from)
    {
        if (!Clock.AcceptsWrites || !Clock.Off.Contains(from)) return;
        InitialSync.GiveUp(from);
        if (Readiness.OnExchanged(from, isDown: true)) BecomeReady();
    }

    // A member that can't write isn't an acting owner. So when that status changes, other nodes take over its planning or give it back.
    private void OnClocks()
    {
        _call.See(Adjust(_call.Placement));
        if (Readiness.IsReady) _listener.OnReady();
        _listener.OnDutiesChanged();
    }

    private void OnLacked()
    {
        _call.See(Adjust(_call.Placement));
        _listener.OnDutiesChanged();
    }

    private void OnPush(NodeId from, PushCells push)
    {
        for (var at = 0; at < push.Frames.Count; at++)
        {
            var frame = push.Frames[at];
            _store.CutIfWide();
            if (Intake.TryMerge(from, frame)) Acknowledge(from, frame);
        }

        _memory.OnPushed(from);
    }

    // An acknowledgment normally covers all writes up to a sequence number, but a new owner can take minutes to copy the earlier writes. So
    // it also acknowledges the range that it has beyond the gap, which fully covers any workflow that started meanwhile. If the frame
    // belongs to an older workflow, its bucket is copied next.
    private void Acknowledge(NodeId writer, DeltaFrame frame)
    {
        const int BeyondGapMax = 1_024;
        var bucket = _store.Find(frame.Bucket)!;
        var ack = new PushAck(frame.Bucket, frame.Writer, bucket.Context.SeenUpTo(frame.Writer));
        if (ack.SeenUpTo < frame.SeqTo && InitialSync.IsUnderWay(frame.Bucket))
        {
            ack = ack with { BeyondGap = bucket.Context.RangeBeyondGap(new Dot(frame.Writer, frame.SeqTo), BeyondGapMax) };
            if (frame.Cells.Any(MayLackEarlier)) Repairer.Hasten(writer, frame.Bucket);
        }

        if (Assertions.Enabled)
            Assertions.Check(ack.BeyondGap == default || ack.BeyondGap.First > ack.SeenUpTo + 1, "an acknowledged range lies beyond a gap");
        _call.Send(writer, ack);

        // `Find` returns null for a tombstone, which needs no earlier write.
        bool MayLackEarlier(Cell cell) => bucket.Find(cell.Key.Workflow) is { } cells
            && (bucket.Find(cells.RootId)?.Submission is null || cells.Submission is null
                || cells.FirstWriteOf(frame.Writer) < ack.BeyondGap.First);
    }

    private void OnRepairCells(NodeId from, RepairCells cells)
    {
        if (Repairer.Declines(cells))
        {
            // This makes sure that the sender gets a report of how full this node is.
            _memory.OnPushed(from);
            return;
        }

        if (cells.Pause is { } pause && !Intake.TryMerge(from, pause, () => cells)) return;
        if (!Intake.TryMerge(from, Repairer.Settle(from, cells), () => cells, Repairer.MendsLoss(from, cells), cells.Frame.Context)) return;

        // A new owner, or the recipient of a handoff, adopts the sender's low-water mark together with the data.
        var isCopy = InitialSync.IsUnderWay(cells.Frame.Bucket) || !_call.Placement.Holds(from, cells.Frame.Bucket);
        if (isCopy && cells is { Last: true, Frame.Context: { } seen }) Collector.OnCopied(cells.Frame.Bucket, cells.Floor, seen);
        Collector.OnFloorOffered(cells.Frame.Bucket, cells.Floor);
        Repairer.OnCells(from, cells, Intake.HasLeftOut);
        _writer.CheckRollback(from);
        PassOn();
        if (!cells.Last || cells.Frame.Context is not { } theirs || _store.Find(cells.Frame.Bucket) is not { } bucket) return;
        // The sender has on disk all writes in its context, so the context can replace a lost acknowledgment. This node acknowledges the
        // sender's writes in turn.
        Acks.OnAck(from, bucket.Number, _store.Writer, theirs.SeenUpTo(_store.Writer));
        foreach (var writer in theirs.Vector.Keys.ToList())
            _call.Send(from, new PushAck(bucket.Number, writer, Math.Max(bucket.Context.SeenUpTo(writer), Intake.SkippedUpTo(writer))));
    }

    // Repair and handoff send a peer whatever it was missing at its last response. This call keeps them from resending what the peer has
    // fetched since then.
    private void OnToldAll(NodeId asker, int bucket)
    {
        Repairer.OnToldAll(asker, bucket);
        Handoff.OnToldAll(asker, bucket);
    }
}
