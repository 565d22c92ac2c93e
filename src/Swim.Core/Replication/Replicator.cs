using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Keeps this node's buckets consistent with those of the other owners. It creates the components of all replication protocols, routes
/// their messages, drives their periodic work, and passes the results of one component on to the others.
/// </summary>
/// <remarks>
/// State consists of cells, which are CRDTs, so replicas can merge them in any order. Each bucket also has a causal context: the set of
/// writes that the replica has seen. A write is identified by its node's writer ID and a sequence number. A turn is a batch of inputs that
/// share one log record. The protocols fit together as follows, and the named type describes each of them in detail.
/// <list type="number">
/// <item>Push (<c>Pusher</c> and <c>ReplicationAcks</c>). At the end of each turn, <c>Commit</c> writes one log record and sends the new
/// cells to the other owners, which acknowledge them.</item>
/// <item>Gossip (<c>GossipHandler</c>) replaces the push for the system bucket, and for all buckets if they have more than five
/// owners.</item>
/// <item>Repair, or anti-entropy (<c>Repairer</c>), compares buckets with one peer at a time in an exchange, and fetches whatever push and
/// gossip have missed. It runs periodically, and immediately after a missed acknowledgment or a change of members.</item>
/// <item><c>Readiness</c>, <c>InitialSync</c> and <c>PlannerTakeover</c> delay planning after a start, a ring change or a planner's
/// failure, until repair has brought the data.</item>
/// <item>Handoff (<c>Handoff</c>) gives away the buckets that this node no longer owns, and drops them once every owner has them.</item>
/// <item>Garbage collection (<c>GarbageCollector</c>) deletes expired workflows. It relies on completed repairs for its horizon, the time
/// up to which this node has every member's writes. A bucket's low-water mark then keeps deleted workflows from returning.</item>
/// <item>Withdrawal (<c>WithdrawalDecider</c>) suspends push and repair for an owner that has run out of memory or disk space.</item>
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

    private readonly TurnContext _turn;
    private readonly CellStore _store;
    private readonly OwnerMemoryMonitor _memory;
    private readonly IReplicationListener _listener;
    private readonly LocalWriterId _writer;
    private readonly RepairScheduler _repairScheduler;
    private readonly RepairResponder _responder;
    private readonly GossipHandler _gossip;
    private readonly MissingBucketTracker _missingBuckets;
    private readonly WithdrawalDecider _withdrawal;
    private readonly WithdrawnPeerTracker _withdrawnPeers;
    private readonly DeletionFetcher _deletions;
    private readonly PeerLivenessTracker _peers = new();
    private long _nextRareSweepTicks;

    public Replicator(TurnContext turn, CellStore store, CellWriter writes, IReplicationListener listener, IArchiveUser archiveUser)
    {
        (_turn, _store, _memory, _listener) = (turn, store, writes.Memory, listener);
        RepairedPeers = new RepairedPeerTracker(turn);
        PeerRings = new PeerRingTracker(turn);
        Acks = new ReplicationAcks(turn, store);
        Pusher = new Pusher(turn, store, Acks);
        Clock = new ClockMonitor(turn) { LogicalClock = store.Clock };
        Jobs = new HistoryJobRunner(turn);
        ArchiveLoader = new ArchiveLoader(turn, store, Jobs, archiveUser);
        Arrivals = new ArchiveArrivalGate(turn, store, ArchiveLoader, archiveUser);
        Intake = new FrameIntake(turn, store, Clock, Arrivals, HasRepairedWith);
        Readiness = new Readiness(turn) { Clock = Clock };
        Retirement = new WriterRetirement(turn, store, Acks);
        Origins = new OriginWriter(turn, store, writes, Readiness);
        WriterCap = new WriterCap(turn, store, Retirement);
        Collector = new GarbageCollector(turn, store, writes, Acks, Readiness, Retirement, Origins, new(turn, store, Acks, WriterCap));
        InitialSync = new InitialSync(turn, store);
        Refusals = new RefusalTracker(turn, store, InitialSync, HasRepairedWith);
        Takeover = new PlannerTakeover(turn);
        _missingBuckets = new MissingBucketTracker(turn, InitialSync);
        _withdrawal = new WithdrawalDecider(turn, store, _memory, InitialSync);
        _withdrawnPeers = new WithdrawnPeerTracker(turn, store);
        _deletions = new DeletionFetcher(turn, store, Intake);
        MissingReplicas = new MissingReplicaMonitor(turn, Acks, Clock, _missingBuckets, RepairedPeers, _withdrawal);
        var supplier = new CellSupplier(turn, store) { IsPeerFull = _memory.IsTooFullToCopy };
        Repairer = new Repairer(turn, store, supplier, InitialSync, Acks, Refusals);
        RolloutReadiness = new RolloutReadiness(turn, Readiness, InitialSync, _missingBuckets, Repairer);
        Handoff = new Handoff(turn, store, supplier, Repairer);
        UnreplicatedData = new UnreplicatedData(turn, store);
        LevelRaiser = new LevelRaiser(turn, store, writes, Readiness, RepairedPeers);
        _writer = new LocalWriterId(turn, store, Clock, Acks);
        _gossip = new GossipHandler(turn, store, Intake, Repairer);
        _repairScheduler = new RepairScheduler(turn, Repairer);
        _responder = new RepairResponder(turn, store, ArchiveLoader, OnPeerFullySupplied);
        store.CloseRecord = Commit;
    }

    public RepairedPeerTracker RepairedPeers { get; }

    public MissingReplicaMonitor MissingReplicas { get; }

    public PeerRingTracker PeerRings { get; }

    public ReplicationAcks Acks { get; }

    public Pusher Pusher { get; }

    public ClockMonitor Clock { get; }

    public HistoryJobRunner Jobs { get; }

    public ArchiveLoader ArchiveLoader { get; }

    public ArchiveArrivalGate Arrivals { get; }

    public FrameIntake Intake { get; }

    public Readiness Readiness { get; }

    public WriterRetirement Retirement { get; }

    public OriginWriter Origins { get; }

    public GarbageCollector Collector { get; }

    public WriterCap WriterCap { get; }

    public RefusalTracker Refusals { get; }

    public InitialSync InitialSync { get; }

    public PlannerTakeover Takeover { get; }

    public Repairer Repairer { get; }

    public RolloutReadiness RolloutReadiness { get; }

    public Handoff Handoff { get; }

    public UnreplicatedData UnreplicatedData { get; }

    public LevelRaiser LevelRaiser { get; }

    /// <summary>
    /// True if sweeps (garbage collection, the check of writer IDs, and handoff) run only twice per grace period, which is the time for
    /// which deletions are remembered. A host with a virtual clock sets it, because each jump of that clock would otherwise cause a sweep
    /// over all buckets.
    /// </summary>
    public bool SweepsRarely { get; set; }

    /// <summary>
    /// Adds to a placement what the members have announced: which of them can't write, have withdrawn, or are still copying buckets.
    /// </summary>
    public PlacementView ApplyPeerStatus(PlacementView placement)
    {
        var withdrawn = _withdrawnPeers.MembersIn(placement);
        return placement.WithOff(Clock.ReadOnlyMembers).WithMissingBuckets(_missingBuckets.ByMember)
            .WithWithdrawn(_withdrawal.IsWithdrawn ? withdrawn.Append(_turn.Self) : withdrawn);
    }

    /// <summary>Records an announcement that arrives while the disk is full. It takes effect with the next placement.</summary>
    public void OnMissingBucketsWhileDiskIsFull(NodeId from, BucketsLacked missing) => _missingBuckets.Update(from, missing.Buckets);

    /// <summary>
    /// Recovers from the loss of some cells of a bucket. This node copies the bucket as a new owner would, and no longer rejects anything
    /// in it as too old.
    /// </summary>
    public void ResyncBucket(Bucket bucket)
    {
        // If no other owner has this node's earlier writes, its further writes would stay beyond a permanent gap. A new writer ID avoids
        // that.
        var written = bucket.Context.Highest(_store.Writer);
        var owners = _turn.Placement.Map.HomeOwners(bucket.Number).ToArray();
        if (written > 0 && !owners.Any(owner => Acks.IsOnDisk(owner, bucket.Number, new WriteRange(1, written)))) _writer.Renew();
        _store.ResetAfterDataLoss(bucket);
        Collector.ResetHorizon();
        Acks.Forget(bucket.Number);
        var peersToSync = InitialSync.Restart(bucket.Number);
        // An exchange that is in progress compared the bucket before the loss, so it must start over.
        foreach (var peer in owners.Where(owner => owner != _turn.Self && !_turn.Placement.IsDown(owner)).Union(peersToSync))
            Repairer.Reopen(peer);
        Repairer.ForgetBucket(bucket.Number);
    }

    /// <summary>
    /// Handles a change of the members or the ring. <paramref name="previous"/> is null when the node has just joined the cluster.
    /// </summary>
    public void OnPlacement(PlacementView? previous)
    {
        var placement = _turn.Placement;
        var (returned, newPeers) = _peers.OnPlacement(placement);
        // Until this node has exchanged state with some peer, it treats each newly reachable set of members as it would at startup.
        var isStarting = previous is null || (!Readiness.HasExchanged && (previous.Map != placement.Map || returned.Count > 0));
        var awaited = isStarting ? placement.LivePeers.ToList() : returned;
        _withdrawal.OnPlacement();
        _missingBuckets.Retract(awaited.Union(newPeers));
        if (Readiness.FirstContact.Update()) OnFirstContactOver();
        if (previous is null) Start(isAlone: awaited.Count == 0);
        else Origins.OnPlacement(previous);
        Readiness.WaitFor(awaited);
        // A node that is configured to decide alone prefers availability to avoiding repeated work.
        if (_turn.Settings.DecideAloneAfter != TimeSpan.Zero && MayHaveMissedWork(previous, returned)) Readiness.DelayWrites();
        var peersToSync = InitialSync.OnPlacement(isStarting ? null : previous);
        if (previous is not null) peersToSync.UnionWith(Takeover.OnPlacement(previous));
        FinishInitialSyncs();
        if (previous?.Map != placement.Map) Handoff.OnRingChanged();
        Acks.OnPlacement(previous);
        foreach (var peer in peersToSync) Repairer.Reopen(peer);
        foreach (var peer in awaited.Union(newPeers)) Repairer.Open(peer);
        Collector.OnPlacement();
        RepairedPeers.OnPlacement(previous, returned);
        LevelRaiser.OnPlacement();
    }

    /// <summary>
    /// Returns true if this node has completed a repair with the peer since startup, and so has received everything that the peer stored
    /// for it at that time.
    /// </summary>
    public bool HasRepairedWith(NodeId peer) => RepairedPeers.HasRepairedWith(peer);

    /// <summary>
    /// Repairs with all live peers after this process was suspended. They may have planned in its place, so it must catch up before it
    /// plans again.
    /// </summary>
    public void ResyncAfterPause(TimeSpan pauseDuration)
    {
        var peers = _turn.Placement.LivePeers.ToList();
        foreach (var peer in peers) Repairer.Reopen(peer);
        Readiness.WaitFor(peers, pauseDuration);
    }

    /// <summary>Handles a replication message, and ignores any other message.</summary>
    public void OnMessage(NodeId from, PeerMessage message)
    {
        if (from != _turn.Self && Readiness.FirstContact.OnMessage()) OnFirstContactOver();
        PeerRings.OnMessage(from, message);
        if (message is RepairGroups or RepairDigests or RepairCells or RepairSymbols) InitialSync.ExtendTimeout(from);
        Route(from, message);
        _writer.CheckRollback(from);
        PropagateEvents();
    }

    public void OnGossipDue() => _gossip.OnTimer();

    /// <summary>
    /// Handles the timeouts and retries that can unblock this node or its peers. It runs before planning, so that planning sees the
    /// results.
    /// </summary>
    public void OnTickBeforePlanning()
    {
        if (Readiness.FirstContact.Update()) OnFirstContactOver();
        if (_withdrawnPeers.OnTick()) ApplyWithdrawals();
        if (Repairer.IsSuspended) OnTickWhileSuspended();
        InitialSync.ExpireWaits();
        FinishInitialSyncs();
        while (Intake.TryTakeDue(out var from, out var message)) OnMessage(from, message);
        if (Clock.OnTick()) OnClockStatusChanged();
        if (_missingBuckets.OnTick()) OnMissingBucketsChanged();
        if (Readiness.TryTimeOut()) BecomeReady();
        else if (Readiness.TryAllowReads()) _listener.OnReady();
        if (Takeover.TryTimeOut() is { } takenOver) _listener.OnBucketsSynced(takenOver.Members);
        if (Refusals.TryClear()) _listener.OnPlannerRoleChanged();
        Repairer.OnTick();
        PropagateEvents();
        foreach (var peer in InitialSync.Awaited.ToList()) Repairer.Open(peer);
        _responder.OnTick();
        foreach (var (bucket, peer) in Acks.TakeOverdue()) Repairer.RepairBucket(peer, bucket);
    }

    /// <summary>
    /// Runs the background work: garbage collection, handoff, periodic repair and monitoring. It runs after planning. <c>isComplete</c>
    /// tells whether this node has a complete replica of a bucket.
    /// </summary>
    public void OnTickAfterPlanning(Func<int, bool> isComplete)
    {
        UnreplicatedData.OnTick();
        _memory.OnTick();
        if (!SweepsRarely || Collector.HasExpeditedBuckets || _turn.Now.Ticks >= _nextRareSweepTicks) Sweep(isComplete);
        _repairScheduler.OnTick();
        RolloutReadiness.OnTick();
        MissingReplicas.OnTick();
        LevelRaiser.OnTick();
    }

    /// <summary>Applies the consequences of the exchanges and handoffs that this turn has completed. It runs before planning.</summary>
    public void ProcessCompletions()
    {
        UpdateWithdrawal();
        PropagateEvents();
        FinishInitialSyncs();
    }

    /// <summary>
    /// Appends one log record with everything written since the previous record, and sends the new writes to the other owners by push or
    /// gossip.
    /// </summary>
    public void Commit()
    {
        var gossip = Pusher.Push(_store.Commit(_turn.Outbox));
        for (var at = 0; at < gossip.Count; at++) _gossip.OnWritten(gossip[at]);
        _gossip.SendDueRound();
    }

    private void Sweep(Func<int, bool> isComplete)
    {
        Collector.OnTick(isComplete);
        WriterCap.OnTick();
        Handoff.OnTick();
        if (_turn.Now.Ticks < _nextRareSweepTicks) return;
        // A sweep that has found more than it can delete at once is soon followed by another.
        var pause = Collector.HasExpeditedBuckets ? Collector.RoundTime : _turn.Settings.Forgetting.Grace / RareSweepsPerGrace;
        _nextRareSweepTicks = _turn.Now.After(pause);
    }

    private void Route(NodeId from, PeerMessage message)
    {
        switch (message)
        {
            case PushCells push:
                OnPush(from, push);
                break;
            case PushAck ack:
                Acks.OnAck(from, ack);
                Pusher.OnAck(from, ack);
                _listener.OnAcked(ack.Bucket);
                break;
            case PeerBatch batch:
                foreach (var part in batch.Messages) OnMessage(from, part);
                break;
            case GossipCells gossip when _withdrawal.IsWithdrawn:
                _gossip.OnGossip(from, new GossipCells([.. gossip.Rumours.Where(static rumor => rumor.Frame.Bucket == Buckets.System)]));
                break;
            case GossipCells gossip:
                _gossip.OnGossip(from, gossip);
                break;
            case MemoryReport report:
                _memory.OnReport(from, report);
                break;
            case RoomRequest request:
                _withdrawnPeers.OnRequest(from, request, _withdrawal.OfferedRoom);
                ApplyWithdrawals();
                break;
            case RoomResponse response:
                _withdrawal.OnResponse(from, response);
                break;
            case BucketsLacked missing:
                if (_missingBuckets.Update(from, missing.Buckets)) OnMissingBucketsChanged();
                break;
            case RepairOpen open:
                // `Asked` lists the buckets that the peer is about to copy, so its earlier acknowledgments for them no longer count.
                if (open is { Asked: not null, Groups: null }) Acks.OnLossReported(from, open.Asked);
                Repairer.OnOpen(from, open);
                break;
            case RepairGroups groups:
                Repairer.OnGroups(from, groups);
                break;
            case RepairDigests digests:
                Repairer.OnDigests(from, digests);
                break;
            case RepairAsk request:
                Intake.RejectPurged(from, request);
                _responder.OnPageRequest(from, request);
                break;
            case RepairCells cells when DeletionFetcher.IsResponse(cells):
                _deletions.OnResponse(from, cells);
                break;
            case RepairCells cells:
                var before = Intake.TooFarAheadCount;
                OnRepairCells(from, cells);
                if (Intake.TooFarAheadCount > before) OnRepairPageRejected(from);
                break;
            case RepairSketchAsk request:
                _responder.OnSketchRequest(from, request);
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
            case ContextAsk request:
                UnreplicatedData.OnContextRequest(from, request);
                break;
            case ContextTell response:
                UnreplicatedData.OnContextResponse(from, response);
                break;
            case ClockAsk request:
                Clock.OnTimeRequest(from, request);
                break;
            case ClockTell response:
                if (Clock.OnTimeResponse(from, response)) OnClockStatusChanged();
                break;
            case ClockOff off:
                OnClockOff(from, off);
                break;
            case ClockAhead ahead:
                Clock.OnClockAhead(from, ahead);
                break;
        }
    }

    // Returns true if this node lacked a majority, and a member has returned that kept running. That member may have finished work that
    // looks open here. The majority's side must not wait for as long, because one slow member would then stall the cluster.
    private bool MayHaveMissedWork(PlacementView? previous, List<NodeId> returned) =>
        previous is not null && previous.LiveMembers * 2 <= previous.Map.Members.Length
        && returned.Exists(peer => previous.EpochOf(peer) == _turn.Placement.EpochOf(peer));

    private void Start(bool isAlone)
    {
        Clock.Start();
        _writer.Start();
        Origins.OnStart();
        if (_turn.Placement.OtherHolders.Any(_turn.Placement.IsDown)) Readiness.RecordMissedMember();
        if (!isAlone) return;
        Readiness.StartAlone();
        if (_turn.Placement.Map.Members.Length > 1) _writer.Renew();
        _listener.OnReady();
    }

    // If some member didn't respond after a restart, it may have writes of this node that the local disk has lost. A new writer ID keeps
    // their sequence numbers from being used twice.
    private void BecomeReady()
    {
        Clock.StopWaiting();
        if (Readiness.MarkReady() || _writer.IsSuperseded) _writer.Renew();
        LevelRaiser.OnReady();
        _listener.OnReady();
        _listener.OnPlannerRoleChanged();
    }

    // The wait at startup may have timed out in the meantime, so the node repairs before it plans.
    private void OnFirstContactOver()
    {
        if (Readiness.IsReady) ResyncAfterPause(TimeSpan.Zero);
        if (Readiness.IsReady) BecomeReady();
    }

    // If this node wrote to a bucket before dropping it, and no peer has returned those writes, it takes a new writer ID. Otherwise its
    // next writes could be confused with the old writes.
    private void FinishInitialSyncs()
    {
        var done = InitialSync.TakeFinished();
        if (done.Count == 0) return;
        if (done.Any(result => (!result.IsAnswered || _writer.IsSuperseded) && _store.IsMissingLocalWrites(result.Bucket))) _writer.Renew();
        _listener.OnBucketsSynced(done.Select(static result => result.Bucket));
    }

    // `Handoff` and `Repairer` queue their results instead of calling back. This method delivers those results.
    private void PropagateEvents()
    {
        while (Handoff.TryTakeDropped(out var bucket)) OnDropped(bucket);
        while (Repairer.TryTakeSupplied(out var supplied)) Handoff.OnPeerFullySupplied(supplied.Peer, supplied.Bucket);
        while (Repairer.TryTakeFinished(out var finished)) OnExchangeFinished(finished);
    }

    private void OnDropped(int bucket)
    {
        _listener.OnBucketDropped(bucket);
        Acks.Forget(bucket);
        Repairer.ForgetBucket(bucket);
    }

    private void OnExchangeFinished(FinishedExchange finished)
    {
        var (peer, exchange, isComplete) = finished;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !isComplete || (exchange.IsOnSameRing && exchange.Pending.Count == 0 && exchange.Queue.Count == 0),
                "the horizon advances only with an exchange that fetched every bucket on one ring");
        }

        if (isComplete) Collector.OnRepairCompleted(peer, exchange.Ring, exchange.AsOfMs);
        if (isComplete && !exchange.IsPartial) InitialSync.SilentMembers.Remove(peer);
        // A node without room would otherwise hold up the deployment that gives it more, and would lose its clients.
        if ((isComplete || exchange.HasSkippedBuckets) && !exchange.IsPartial) RolloutReadiness.OnRepairCompleted(peer, exchange.Ring);
        if (isComplete && !exchange.IsPartial) _withdrawal.OnRepairCompleted(peer);
        if (isComplete && !exchange.IsPartial) RepairedPeers.OnRepairCompleted(peer, exchange.Ring);
        if (isComplete && !exchange.IsPartial) _listener.OnRepairCompleted(peer, exchange.Ring);
        if (!exchange.IsPartial && Readiness.OnExchangeFinished(peer, _turn.Placement.IsDown(peer))) BecomeReady();
        if (!exchange.IsPartial && Takeover.OnExchangeFinished(peer) is { } takenOver) _listener.OnBucketsSynced(takenOver.Members);
    }

    // A member with a full disk can't respond to an exchange until it has space again, so it doesn't get the long timeout of a slow member.
    private void OnClockOff(NodeId from, ClockOff off)
    {
        if (off.IsDiskFull)
        {
            InitialSync.OnPeerDiskFull(from);
            Readiness.OnPeerDiskFull(from);
        }

        if (Clock.OnClockOff(from, off)) OnClockStatusChanged();
    }

    // An exchange can't complete with a member whose timestamps are too far ahead. If the member itself admits that, this node stops
    // waiting for it.
    private void OnRepairPageRejected(NodeId from)
    {
        if (!Clock.AcceptsWrites || !Clock.ReadOnlyMembers.Contains(from)) return;
        InitialSync.GiveUp(from);
        if (Readiness.OnExchangeFinished(from, isDown: true)) BecomeReady();
    }

    // A member that can't write isn't an acting owner. So when that status changes, other nodes take over its planning or give it back.
    private void OnClockStatusChanged()
    {
        _turn.SetPlacement(ApplyPeerStatus(_turn.Placement));
        if (Readiness.IsReady) _listener.OnReady();
        _listener.OnPlannerRoleChanged();
    }

    private void OnMissingBucketsChanged()
    {
        _turn.SetPlacement(ApplyPeerStatus(_turn.Placement));
        _listener.OnPlannerRoleChanged();
    }

    private void UpdateWithdrawal()
    {
        var (previous, wasWithdrawn) = (_withdrawal.State, _withdrawal.IsWithdrawn);
        _withdrawal.Update();
        if (_withdrawal.State == previous) return;
        if (_withdrawal.IsWithdrawn != wasWithdrawn)
        {
            if (wasWithdrawn) RestartSyncs();
            ApplyWithdrawals();
            // The next planner starts as soon as it gets the announcement, so it must have this node's writes first.
            Commit();
            _withdrawal.SendRequests();
            _turn.Outbox.Notify(new WithdrawalChanged(_withdrawal.IsWithdrawn));
        }

        _deletions.Reset();
        Repairer.SetSuspended(_withdrawal.State == Participation.Suspended);
        if (Repairer.IsSuspended) return;
        // After a return, these exchanges follow the announcement. So the peers have stopped planning here when they respond.
        foreach (var peer in _turn.Placement.LivePeers) Repairer.Reopen(peer);
    }

    // The other owners have kept writing since the last repair, so this node serves and plans nothing until it has repaired once more.
    private void RestartSyncs()
    {
        for (var bucket = 0; bucket < Buckets.Count; bucket++) InitialSync.Restart(bucket);
    }

    private void ApplyWithdrawals()
    {
        var previous = _turn.Placement;
        _turn.SetPlacement(ApplyPeerStatus(previous));
        if (ReferenceEquals(previous, _turn.Placement)) return;
        foreach (var peer in Takeover.OnPlacement(previous)) Repairer.Reopen(peer);
        _listener.OnPlannerRoleChanged();
    }

    // No copy can finish now. The buckets are synchronized again when the node returns.
    private void OnTickWhileSuspended()
    {
        foreach (var peer in InitialSync.Awaited.ToList()) InitialSync.GiveUp(peer);
        _deletions.OnTick();
    }

    private void OnPush(NodeId from, PushCells push)
    {
        for (var at = 0; at < push.Frames.Count; at++)
        {
            var frame = push.Frames[at];
            // The sender is about to learn of the withdrawal, and then no longer waits for an acknowledgment.
            if (_withdrawal.IsWithdrawn && frame.Bucket != Buckets.System) continue;
            _store.CloseRecordIfLarge();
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
        if (ack.SeenUpTo < frame.SeqTo && InitialSync.IsInProgress(frame.Bucket))
        {
            ack = ack with { BeyondGap = bucket.Context.RangeBeyondGap(new Dot(frame.Writer, frame.SeqTo), BeyondGapMax) };
            if (frame.Cells.Any(MayMissEarlierWrites)) Repairer.Expedite(writer, frame.Bucket);
        }

        if (Assertions.Enabled)
            Assertions.Check(ack.BeyondGap == default || ack.BeyondGap.First > ack.SeenUpTo + 1, "an acknowledged range lies beyond a gap");
        _turn.Send(writer, ack);

        // `Find` returns null for a tombstone, which needs no earlier write.
        bool MayMissEarlierWrites(Cell cell) => bucket.Find(cell.Key.Workflow) is { } cells
            && (bucket.Find(cells.RootId)?.Submission is null || cells.Submission is null
                || cells.FirstWriteOf(frame.Writer) < ack.BeyondGap.First);
    }

    private void OnRepairCells(NodeId from, RepairCells cells)
    {
        if (Repairer.ShouldDrop(cells))
        {
            // This makes sure that the sender gets a report of how full this node is.
            _memory.OnPushed(from);
            return;
        }

        _withdrawal.OnFetched(cells.Frame);

        // `Pause` has the system cells that pause the cluster. They are merged first, so that restored workflows never arrive without them.
        if (cells.Pause is { } pause && !Intake.TryMerge(from, pause, () => cells)) return;
        if (!Intake.TryMerge(
            from, Repairer.PrepareMerge(from, cells), () => cells, Repairer.MayRestoreLostCells(from, cells), cells.Frame.Context))
            return;

        // A new owner, or the recipient of a handoff, adopts the sender's low-water mark together with the data.
        var isCopy = InitialSync.IsInProgress(cells.Frame.Bucket) || _withdrawal.IsWithdrawn
            || !_turn.Placement.Holds(from, cells.Frame.Bucket);
        if (isCopy && cells is { Last: true, Frame.Context: { } seen })
            Collector.OnBucketCopied(cells.Frame.Bucket, cells.LowWaterMark, seen);
        Collector.OnLowWaterMarkOffered(cells.Frame.Bucket, cells.LowWaterMark);
        Repairer.OnCells(from, cells, Intake.HasRejectedCells);
        _writer.CheckRollback(from);
        PropagateEvents();

        // The rest applies only after the bucket's last page.
        if (!cells.Last || cells.Frame.Context is not { } remoteContext || _store.Find(cells.Frame.Bucket) is not { } bucket) return;
        // The sender has on disk all writes in its context, so the context can replace a lost acknowledgment. This node acknowledges the
        // sender's writes in turn.
        Acks.OnAck(from, bucket.Number, _store.Writer, remoteContext.SeenUpTo(_store.Writer));
        foreach (var writer in remoteContext.Vector.Keys.ToList())
            _turn.Send(from, new PushAck(bucket.Number, writer, Math.Max(bucket.Context.SeenUpTo(writer), Intake.SkippedUpTo(writer))));
    }

    // Repair and handoff send a peer whatever it was missing at its last response. This call keeps them from resending what the peer has
    // fetched since then.
    private void OnPeerFullySupplied(NodeId peer, int bucket)
    {
        Repairer.OnPeerFullySupplied(peer, bucket);
        Handoff.OnPeerFullySupplied(peer, bucket);
    }
}
