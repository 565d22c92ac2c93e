using Swim.Core.Api;
using Swim.Core.Api.Schedules;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Collection;
using Swim.Core.Replication.Gossip;
using Swim.Core.Replication.Handoff;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;
using Swim.Core.Replication.Writers;
using Swim.Core.Runs;

namespace Swim.Core.Kernel;

/// <summary>
/// The state core of a node: the cells of its buckets, their spread and repair, and the planning of their workflows. Synchronous
/// and deterministic; every call ends with at most one record for the log. Its outputs are held until that record is durable.
/// </summary>
public sealed partial class ReplicaCore
{
    private const int TickTimer = 1;
    private static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(100);

    // Nobody takes the place of a node that is silent for less.
    private static readonly TimeSpan StandstillMin = TimeSpan.FromSeconds(2);

    private readonly ReplicaState _state;
    private readonly ReplicationAcks _acks;
    private readonly Readiness _readiness;
    private readonly InitialSync _initialSync;
    private readonly Handoff _handoff;
    private readonly ClockMonitor _clock;
    private readonly Repairer _repairer;
    private readonly RepairRounds _rounds;
    private readonly RepairAnswers _answers;
    private readonly RunTable _table = new();
    private readonly OpenRuns _runs;
    private readonly GossipHandler _gossip;
    private readonly Planner _planner;
    private readonly CommandHandler _commands;
    private readonly SystemHandler _system;
    private readonly ReplacedMembers _replaced;
    private readonly UnreplicatedData _lost;
    private readonly ListHandler _lists;
    private readonly FrameIntake _intake;
    private readonly Checkpointer _checkpointer;
    private readonly GarbageCollector _collector;
    private readonly WriterRetirement _retirement;
    private readonly WriterCap _cap;
    private readonly Refusals _refusals;
    private readonly DisplacedEnds _displaced;
    private readonly Duties _duties;
    private readonly SortedSet<WorkflowId> _dirty = [];
    private readonly List<WorkflowId> _changed = [];
    private readonly SeenPeers _peers = new();
    private readonly RingViews _views;

    /// <summary>A core that holds nothing yet.</summary>
    public ReplicaCore(ReplicaSettings settings, Prng prng)
    {
        _state = new ReplicaState(settings, prng);
        Keeper = new RingKeeper(settings.Self, settings.ClusterId, settings.Replicas, settings.Ring);
        _state.Store.Opened = OnOpened;
        _views = new RingViews(_state);
        _acks = new ReplicationAcks(_state);
        _intake = new FrameIntake(_state);
        _checkpointer = new Checkpointer(_state.Store);
        _clock = new ClockMonitor(_state);
        _readiness = new Readiness(_state) { Clock = _clock };
        _retirement = new WriterRetirement(_state, _acks);
        _collector = new GarbageCollector(_state, _acks, _readiness, _retirement);
        _cap = new WriterCap(_state, _retirement);
        _refusals = new Refusals(_state);
        _initialSync = new InitialSync(_state);
        _duties = new Duties(_state, _readiness, _initialSync);
        _displaced = new DisplacedEnds(_state, workflow => _duties.Commits(workflow) && !_cap.IsBarred(Buckets.BucketOf(workflow.Place)));
        _state.Store.Merging = _displaced.Foresee;
        var supplier = new Supplier(_state);
        _repairer = new Repairer(_state, supplier, _initialSync, _acks);
        _handoff = new Handoff(_state, supplier, _repairer);
        _gossip = new GossipHandler(_state, _intake, _repairer);
        _rounds = new RepairRounds(_state, _repairer);
        _answers = new RepairAnswers(_state);
        _planner = new Planner(_state, _acks);
        _runs = new OpenRuns(_state, _planner.Claims, _table);
        _system = new SystemHandler(_state, _acks);
        _replaced = new ReplacedMembers(_state);
        _lost = new UnreplicatedData(_state);
        var explainer = new Explainer(_state, _planner, _duties);
        _commands = new CommandHandler(_state, _acks, _readiness, _initialSync)
        {
            Cap = _cap,
            System = _system,
            Explainer = explainer,
            Planner = _planner,
            Duties = _duties,
        };
        _lists = new ListHandler(_state, _readiness, new WorkflowLister(_state, _acks, _initialSync, _table, _commands.Schedules));
    }

    /// <summary>Makes the placements that <see cref="OnPlacement"/> is told of.</summary>
    public RingKeeper Keeper { get; }

    /// <summary>Begins.</summary>
    public void Start(Now now, Outbox outbox)
    {
        outbox.SetTimer(new NodeTimer(TickTimer, 0, 0), now.After(TickPeriod));
        TellOfSystem(outbox);
    }

    /// <summary>The members changed; the first call makes the node take part.</summary>
    public void OnPlacement(Now now, Placement placement, Outbox outbox) => Handle(now, outbox, () =>
    {
        var previous = _state.Placement;
        _state.Placement = placement = placement.WithOff(_clock.Off);
        FlapNotices.Tell(previous, placement, outbox);
        _planner.OnPlacement();
        var (returned, strangers) = _peers.OnPlacement(placement);
        // Until it has exchanged state with somebody it is as if it had just started, whomever it hears of next.
        var begins = previous is null || (!_readiness.HasExchanged && (previous.Map != placement.Map || returned.Count > 0));
        var awaited = begins ? placement.LivePeers.ToList() : returned;
        if (previous is null) _clock.Begin();
        if (previous is null) StartWriting(placement, awaited.Count);
        _readiness.Await(awaited);
        var asked = _initialSync.OnPlacement(begins ? null : previous);
        EndInitialSync();
        if (previous?.Map != placement.Map) _handoff.OnRing();
        _acks.OnPlacement(previous);
        foreach (var peer in asked) _repairer.OpenAnew(peer);
        foreach (var peer in awaited.Union(strangers)) _repairer.Open(peer);
        _collector.OnPlacement();
        PlanAll();
    });

    /// <summary>Another node said something; a malformed part of it is refused alone.</summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (_state.Placement is null || IsRemoved(from)) return;
        Begin(now, outbox);
        Dispatch(from, message);
        End(outbox);
    }

    /// <summary>A probe of that member was answered after so long.</summary>
    public void OnRoundTrip(NodeId node, TimeSpan took) => _planner.Waiting.Offers.OnRoundTrip(node, took);

    /// <summary>Someone outside asks something; answered exactly once. Not before the first placement.</summary>
    public void OnCommand(Now now, long commandId, Command command, Outbox outbox)
    {
        if (_state.Placement is null)
        {
            outbox.Add(new Answer(commandId, new Refused(RefusalReason.Unavailable, "NOT_READY", "This node has not joined the cluster yet. Try again, or use another node.")));
            return;
        }

        Handle(now, outbox, () =>
        {
            if (command is ListCommand list) _lists.OnCommand(commandId, list);
            else _commands.OnCommand(commandId, command);
        });
    }

    /// <summary>A timer is due.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer.Kind == TickTimer) outbox.SetTimer(timer, now.After(TickPeriod));
        if (_state.Placement is null) return;
        Handle(now, outbox, () =>
        {
            if (timer.Kind == TickTimer) Tick();
            else if (timer.Kind == GossipHandler.TimerKind) _gossip.OnTimer();
        });
    }

    private void Handle(Now now, Outbox outbox, Action body)
    {
        Begin(now, outbox);
        body();
        End(outbox);
    }

    private void Begin(Now now, Outbox outbox)
    {
        var away = _state.Placement is null ? TimeSpan.Zero : now.Since(_state.Now.Ticks);
        (_state.Now, _state.Outbox) = (now, outbox);
        _state.Store.Budget.Renew();
        if (away >= StandstillMin) AskAfterStandstill(away);
    }

    // Others may have planned in its place, and what waits to be read is as old: first it hears where they are.
    private void AskAfterStandstill(TimeSpan away)
    {
        var peers = _state.Placement.LivePeers.ToList();
        foreach (var peer in peers) _repairer.OpenAnew(peer);
        _readiness.Await(peers, InjectedBugs.Is(Mutant.SlowMemberNotAwaited) ? default : away);
    }

    private void End(Outbox outbox)
    {
        PassOn();
        EndInitialSync();
        Settle();
        TellFlips(outbox);
        _displaced.Settle();
        var gossip = _acks.Push(_state.Store.Commit(outbox));
        for (var at = 0; at < gossip.Count; at++) _gossip.OnWritten(gossip[at]);
        _gossip.Settle();
        TellOfSystem(outbox);
        _planner.Waiting.Tell();
    }

    private void TellFlips(Outbox outbox)
    {
        foreach (var (before, after) in _state.Store.TakeFlips())
        {
            _displaced.Note(before);
            var (from, to) = (before.Status, after.Status);
            var task = _state.NameOf(after.Key.Workflow, (int)after.Key.Subkey.A);
            outbox.Notify(new WinnerFlipped(after.Key.Workflow, task, from.State, from.Detail.Executor, to.State, to.Attempt, to.Detail.Executor));
        }
    }

    // Plans what changed: a plan changes only the workflow it is about, and rivals for its key, which it plans as well.
    private void Settle()
    {
        _changed.Clear();
        _state.Store.TakeChanged(_changed);
        foreach (var workflow in _changed) _dirty.Add(workflow);
        while (_dirty.Count > 0)
        {
            var next = _dirty.Min;
            _dirty.Remove(next);
            PlanIfMine(next);
        }

        _commands.Schedules.Tend();
        _planner.PlaceWaiting(_duties.Plans);
        _state.Store.TakeChanged(_changed);
        _changed.SortOnce();
        _commands.Review(_changed);
    }

    private void Tick()
    {
        _initialSync.Expire();
        EndInitialSync();
        while (_intake.TryTakeDue(out var from, out var message)) Dispatch(from, message);
        if (_clock.Tend()) OnClocks();
        if (_readiness.Expire()) BecomeReady();
        _repairer.Tend();
        PassOn();
        foreach (var peer in _initialSync.Awaited.ToList()) _repairer.Open(peer);
        _answers.Tend();
        foreach (var (bucket, peer) in _acks.TakeOverdue()) _repairer.Mend(peer, bucket);
        if (_readiness.IsReady) _dirty.UnionWith(_planner.Tend(_duties.Plans));
        _planner.Waiting.Tend();
        _commands.Tend();
        _system.Review();
        if (_readiness.IsReady) _replaced.Tend();
        _lost.Tend();
        _lists.Tend();
        _table.Tend(_state.Now);
        _state.Store.Commons.Parsed.Tend(_state.Now);
        _state.Memory.Tend();
        _collector.Tend(_duties.IsComplete);
        _cap.Tend();
        _handoff.Tend();
        _rounds.Tend();
    }

    // Nobody who could tell which writes this node made before it dropped the bucket is there: they must not be taken for the next ones.
    private void EndInitialSync()
    {
        var done = _initialSync.TakeDone();
        if (done.Count == 0) return;
        if (done.Any(bucket => (!bucket.IsAnswered || _state.IsWriterGivenUp) && _state.Store.HasForgottenWrites(bucket.Bucket))) RenewWriter();
        foreach (var (bucket, _) in done) _dirty.UnionWith(_runs.Of(bucket));
        _displaced.LookAgain();
        _commands.Schedules.LookAgain();
    }

    private void OnDropped(int bucket)
    {
        _commands.OnDrop(bucket);
        _acks.Forget(bucket);
        _repairer.Forget(bucket);
    }

    private void OnExchanged(EndedExchange ended)
    {
        var (peer, exchange, hasAll) = ended;
        if (hasAll) _collector.OnHeard(peer, exchange.Ring, exchange.HeardMs);
        if (!exchange.IsMend && _readiness.OnExchanged(peer, _state.Placement.IsDown(peer))) BecomeReady();
    }

    // After a start without an answer from each other member this node may have lost writes it once sent, and nobody who was asked knows: it
    // takes a new writer id. So it does where others know of a later one than its own: its disk is older than it was, or it had left.
    private void BecomeReady()
    {
        _clock.EndWait();
        if ((_readiness.Begin() && !InjectedBugs.Is(Mutant.RollbackUnseen)) || _state.IsWriterGivenUp) RenewWriter();
        _commands.OnReady();
        PlanAll();
    }

    // What this node plans may be other workflows than before.
    private void PlanAll()
    {
        _dirty.UnionWith(_runs.All());
        _displaced.LookAgain();
        _commands.Schedules.LookAgain();
    }

    private void PlanIfMine(WorkflowId workflow)
    {
        if (ScheduleClock.Has(workflow)) _commands.Schedules.Note(workflow);
        else if (_duties.Plans(workflow)) _planner.Plan(workflow);
    }

    private void OnOpened(WorkflowCells cells)
    {
        if (ScheduleClock.Has(cells.Id)) _commands.Schedules.Note(cells.Id);
        else _table.Add(cells);
    }
}
