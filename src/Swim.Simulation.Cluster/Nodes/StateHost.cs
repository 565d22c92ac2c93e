using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Hosts the production <c>StateKernel</c> in one simulated process. It passes in peer messages, client commands, timers and task results,
/// and performs the kernel's outputs on the simulated disk and network, all in virtual time. Peer messages are encoded and decoded, as they
/// would be on a real network.
/// </summary>
internal sealed class StateHost
{
    private static readonly TimeSpan CrossThreadDelayMax = TimeSpan.FromMilliseconds(0.5);

    private readonly NodeSetup _setup;
    private readonly ProcessLife _life;
    private readonly NodeClock _clock;
    private readonly SimWorld _world;
    private readonly SimDisk _disk;
    private readonly Prng _prng;
    private readonly StateKernel _kernel;
    private readonly SimLogWriter _log;
    private readonly TaskRunner _tasks;
    private readonly HistoryHost _history;
    private readonly RateStartFile _rateStarts;
    private readonly TurnLengthGenerator? _turns;
    private readonly ReplyTrace? _replies;
    private readonly SortedDictionary<long, Action<Reply>> _replyCallbacks = [];
    private readonly List<Action<WorkerOutput>> _workers = [];
    private readonly HashSet<(int To, PeerLane Lane)> _unflushed = [];
    private readonly AdmissionController _admission;
    private readonly TimerQueue _timers = new();
    private readonly Action<NodeTimer> _fire;
    private readonly Action _fireDue;
    private long _lastCommandId;

    // The due times of the last cross-thread event and the last frame. Later ones are never due earlier, which keeps them in order.
    private long _crossThreadDueTicks;
    private long _framesDueTicks;
    private MembersSnapshot _members = MembersSnapshot.Empty;

    /// <summary>Creates the kernel, and recovers its state from the log on the node's disk.</summary>
    public StateHost(NodeSetup setup, ulong number, ProcessLife life, NodeClock clock, SimWorld world, SimStorage storage)
    {
        var (disk, copies, acceptsDamage) = storage;
        (_setup, _life, _clock, _world, _disk) = (setup, life, clock, world, disk);
        _prng = new Prng(StableHash.Of(world.Seed, setup.Id.Value, seed: number + 1_000));
        var settings = KernelFactory.CreateSettings(setup, world, MembershipHost.ReadKnownMembers(disk));
        _admission = new AdmissionController(Math.Min(AdmissionController.BytesMax, new MemoryShares(settings.MemoryBytes).OfBuffer));
        _fire = Fire;
        _fireDue = FireDue;
        Replica = KernelFactory.CreateReplica(settings, world, new Prng(_prng.NextUInt64()), copies);
        Scheduler = KernelFactory.CreateScheduler(setup);
        _kernel = new StateKernel(setup.Id, Replica, Scheduler) { HasLongTurns = world.HasLongTurns };
        _tasks = new TaskRunner(setup, life, clock, world, new Prng(_prng.NextUInt64()), OnTaskEnd);
        _history = new HistoryHost(setup.Index, life, world, disk, copies, new Prng(StableHash.Of(world.Seed, setup.Id.Value, ~number)))
        {
            OnDone = OnHistoryDone,
        };
        // The index's swap file gets a separate disk. It needn't outlive the process, and checkers must be able to read it after a power
        // failure.
        Replica.SwapIndexTo(new IndexSwap(new SimDisk()));
        Replica.ReadHistoryFrom(disk);
        _log = new SimLogWriter(setup, life, world, new Prng(_prng.NextUInt64()), disk, _kernel, OnDurable, acceptsDamage)
        {
            OnFullChanged = OnFullChanged,
            EndTurn = EndAllTurns,
        };
        _turns = world.HasLongTurns ? new TurnLengthGenerator(new Prng(_prng.NextUInt64())) : null;
        _replies = world.TracesReplies ? new ReplyTrace(world.Timeline, setup.Index) : null;
        Processor = world.Costs is { } costs ? new SimProcessor(costs, world.Timeline, setup.Index, life, EndTurn) : null;
        _log.ReadQuarantinedLogs(Replica);
        _rateStarts = new RateStartFile(disk);
        Replica.RestoreRateStarts(clock.Now, _rateStarts.Read());
    }

    /// <summary>Called with the removed members whenever the state core learns of a removal.</summary>
    public Action<IReadOnlyList<Removal>>? OnRemovals { get; set; }

    /// <summary>Called with the cluster's language level whenever it rises.</summary>
    public Action<int>? OnLevelRaised { get; set; }

    /// <summary>Called once, when the node has caught up with the other members after its start.</summary>
    public Action? OnSettled { get; set; }

    /// <summary>Can delay or veto acknowledgments. It is null without database discovery.</summary>
    public DiscoveryHost? Discovery { get; set; }

    /// <summary>The node's stored state, for checkers to inspect.</summary>
    public ReplicaCore Replica { get; }

    /// <summary>The number of checkpoints that this process has completed.</summary>
    public int Checkpoints => _log.Checkpoints;

    /// <summary>The number of buckets that this process couldn't read from the disk.</summary>
    public int DamagedBuckets => _log.DamagedBuckets;

    /// <summary>The number of damaged regions that this process found in the log.</summary>
    public int DamagedRegions => _log.DamagedRegions;

    /// <summary>The core that manages the node's slots, for checkers to inspect.</summary>
    public SchedulerCore Scheduler { get; }

    /// <summary>The simulated CPU, or null if work takes no time.</summary>
    public SimProcessor? Processor { get; }

    /// <summary>The time until the first attempt of a built-in tool finishes, or null if none is running.</summary>
    public TimeSpan? UntilTaskEnd => _tasks.UntilEnd;

    /// <summary>The number of frames that couldn't be decoded.</summary>
    public long MalformedFrameCount { get; private set; }

    /// <summary>
    /// The number of network writes that a real node would have made. It makes one for each peer and lane with queued messages, before it
    /// appends a log record and after its last output.
    /// </summary>
    public long NetworkWrites { get; private set; }

    /// <summary>Starts the kernel.</summary>
    public void Start() => RunInput(() => _kernel.Start(_clock.Now));

    /// <summary>
    /// Passes a new member list to the kernel. It arrives slightly later, because a real node runs the two cores on separate threads.
    /// </summary>
    public void OnMembers(MembersSnapshot members)
    {
        _members = members;
        PostAcrossThreads(() => RunInput(() => _kernel.OnMembers(_clock.Now, members)));
    }

    // Simulates passing an event between the node's two threads, with a short delay and in order.
    private void PostAcrossThreads(Action action)
    {
        _crossThreadDueTicks =
            Math.Max(_crossThreadDueTicks, _world.Timeline.Ticks + _prng.Between(TimeSpan.Zero, CrossThreadDelayMax).Ticks);
        _world.Timeline.At(_crossThreadDueTicks, new SimEvent(EventKind.Members, _setup.Index, _life, default, action));
    }

    /// <summary>How long each incoming frame waits before the kernel handles it.</summary>
    public TimeSpan FrameDelay { get; set; }

    /// <summary>Handles a frame from a peer.</summary>
    public void OnFrame(NodeId from, ReadOnlyMemory<byte> frame)
    {
        _framesDueTicks = Math.Max(_framesDueTicks, _world.Timeline.Ticks + FrameDelay.Ticks);
        if (_framesDueTicks == _world.Timeline.Ticks) DecodeFrame(from, frame);
        else _world.Timeline.At(
            _framesDueTicks, new SimEvent(EventKind.Frame, _setup.Index, _life, default, () => DecodeFrame(from, frame)));
    }

    private void DecodeFrame(NodeId from, ReadOnlyMemory<byte> frame)
    {
        if (PeerCodec.TryDecode(frame, out var message))
            RunInput(() => _kernel.OnMessage(_clock.Now, from, message!), Processor is null ? 0 : PeerBatch.PartsOf(message!).Count);
        else RunInput(() => MalformedFrameCount++);
    }

    /// <summary>Handles a client's command. <paramref name="onReply"/> is called once, or never if the process ends first.</summary>
    public void HandleCommand(Command command, Action<Reply> onReply)
    {
        var guarded = Discovery is { } discovery ? reply => discovery.Guard(command, reply, onReply) : onReply;
        if (_world.ShedsLoad && command is SubmitCommand submit) Admit(submit, guarded);
        else Serve(command, guarded);
    }

    private void Admit(SubmitCommand submit, Action<Reply> onReply)
    {
        if (_admission.Enter(_clock.Now, submit.Definition.Length + submit.Input.Length, out var retryAfter) is not { } ticket)
        {
            _world.Notices.Count(_setup.Index, new AdmissionRejected(submit.Id));
            onReply(new Refused(RefusalReason.ResourceExhausted, "BUSY", "This node is overloaded.") { RetryAfter = retryAfter });
            return;
        }

        Serve(submit, reply =>
        {
            _admission.Leave(_clock.Now, ticket, isAnswered: reply is Submitted);
            onReply(reply);
        });
    }

    private void Serve(Command command, Action<Reply> onReply)
    {
        var id = ++_lastCommandId;
        _replyCallbacks[id] = onReply;
        RunInput(() => _kernel.OnCommand(_clock.Now, id, command), messages: 1);
    }

    /// <summary>Connects a worker. Returns the callback through which the worker sends its messages.</summary>
    public Action<WorkerInput> Connect(Action<WorkerOutput> onOutput)
    {
        var connection = _workers.Count;
        _workers.Add(onOutput);
        return input => RunInput(() => _kernel.OnWorker(_clock.Now, connection, input), messages: 1);
    }

    /// <summary>Drains the node, so that it takes no new tasks.</summary>
    public void Stop() => RunInput(() => _kernel.Drain(_clock.Now, true));

    /// <summary>True if the node is leaving, and has handed over all its data and finished its tasks.</summary>
    public bool IsHandoverComplete => _kernel.HasLeftNothing;

    /// <summary>Simulates the effect of a crash on the disk.</summary>
    public void End(SimDisk disk, bool losesPower)
    {
        if (losesPower) _history.CutPower();
        if (losesPower) _log.CutPower(disk);
        else _log.Kill(disk);
    }

    private void OnTaskEnd(AttemptId attempt, AttemptOutcome outcome) =>
        RunInput(() => _kernel.OnTaskFinished(_clock.Now, attempt, outcome));

    private void OnHistoryDone(HistoryDone done) => RunInput(() => _kernel.OnHistoryDone(_clock.Now, done));

    private void OnFullChanged(bool isFull) => RunInput(() => _kernel.OnDiskFull(_clock.Now, isFull));

    private void OnDurable(long position) => RunInput(() => _kernel.OnPersisted(_clock.Now, position));

    private void Schedule(SetTimer timer)
    {
        var due = _clock.ToVirtual(timer.DueTicks);
        if (_world.ShedsLoad) _timers.Add(timer.Timer, due);
        var fire = _world.ShedsLoad ? _fireDue : () => Fire(timer.Timer);
        _world.Timeline.At(due, new SimEvent(EventKind.StateTimer, _setup.Index, _life, default, fire));
    }

    private void FireDue()
    {
        var saved = _timers.FireDue(_world.Timeline.Ticks, TimerQueue.TurnRequest, _fire);
        if (saved > 0) _world.Notices.Count(_setup.Index, new TimersMerged(saved));
    }

    private void Fire(NodeTimer timer) => RunInput(() => _kernel.OnTimer(_clock.Now, timer));

    private void RunInput(Action input, int messages = 0)
    {
        if (Processor is not null)
        {
            Processor.Enqueue(messages, input);
            return;
        }

        input();
        AfterInput();
    }

    private void AfterInput()
    {
        // A turn is a batch of inputs. Zero ends the turn now, a positive time ends it later, and null means that its end is already
        // scheduled.
        var remaining = _turns is null ? TimeSpan.Zero : _turns.OnInput();
        if (remaining == TimeSpan.Zero)
        {
            EndTurn();
            return;
        }

        if (remaining is { } time) EndTurnAfter(time, _turns!.Number);
        PerformOutputs();
    }

    private void EndTurnAfter(TimeSpan time, long number) => _world.Timeline.After(
        time, new SimEvent(EventKind.TurnEnd, _setup.Index, _life, default, () =>
        {
            if (_turns!.Number == number) EndTurn();
        }));

    private void EndTurn()
    {
        _turns?.End();
        _kernel.EndTurn(_clock.Now);
        PerformOutputs();
    }

    // A simulated client may send its next command as soon as it gets a reply, which opens another turn.
    private void EndAllTurns()
    {
        do EndTurn();
        while (Replica.HasOpenTurn);
    }

    private void PerformOutputs()
    {
        while (_kernel.TryTake(out var output)) Perform(output!);
        CountWrites();
    }

    private void CountWrites()
    {
        NetworkWrites += _unflushed.Count;
        _unflushed.Clear();
    }

    private void Perform(Output output)
    {
        switch (output)
        {
            case Persist persist:
                CountWrites();
                Processor?.Spend(messages: 0, persist.LocalCellCount);
                _log.Append(persist, Replica.StoredLevel);
                break;
            case HistoryJob job:
                _history.Start(job);
                break;
            case SendToPeer send when Discovery is not null && AcknowledgmentVeto.NeedsFlag(send.Message, Replica):
                Discovery.WhenFlagged(() => Send(send));
                break;
            case SendToPeer send:
                Send(send);
                break;
            case SetTimer timer:
                Schedule(timer);
                break;
            case RemovalsChanged changed:
                PostAcrossThreads(() => OnRemovals?.Invoke(changed.Removals));
                break;
            case LevelRaised raised:
                PostAcrossThreads(() => OnLevelRaised?.Invoke(raised.Level));
                break;
            case NodeSettled:
                PostAcrossThreads(() => OnSettled?.Invoke());
                break;

            // The other nodes have everything in the quarantined log, so it is no longer needed.
            case AsideCovered:
                QuarantinedLog.Delete(_disk);
                break;
            case StartTask start:
                _tasks.Start(start);
                break;
            case WorkerOutput workerOutput:
                _replies?.Add(workerOutput);
                _workers[(int)workerOutput.Connection](workerOutput);
                break;
            case TakeClockBack back:
                _clock.StepBack(back.MostMs);
                break;
            case JoinSlew slew:
                _clock.JoinSlew(slew.AheadMs);
                break;
            case FollowClockDrift:
                _clock.FollowDrift();
                break;
            case FollowClockStep:
                _clock.FollowStep();
                break;
            case StopTask stop:
                _tasks.Stop(stop);
                break;
            case Answer answer:
                Invariant.Holds(_replyCallbacks.Remove(answer.CommandId, out var onReply), "a command is answered once");
                Processor?.Spend(messages: 1, cells: 0);
                _replies?.Add(answer.CommandId, answer.Reply);
                onReply(answer.Reply);
                break;
            case SaveRateStarts save:
                Save(save);
                break;
            case Notice notice:
                _world.Notices.Count(_setup.Index, notice);
                break;
            default:
                Invariant.Holds(false, $"the host can do what the kernel asks, and {output.GetType().Name} it cannot");
                break;
        }
    }

    // A real node syncs the file up to a second later. Here it is never synced after an append, so a power failure can tear it.
    private void Save(SaveRateStarts save)
    {
        try
        {
            _rateStarts.Add(save);
            _rateStarts.Write();
        }
        catch (DiskException)
        {
            // As on a real node, the bytes stay queued for the next write.
        }
    }

    private void Send(SendToPeer send)
    {
        // A node can't send to a peer whose address it doesn't know yet.
        if (!_members.Members.ContainsKey(send.To))
        {
            _world.Network.Counters.Lost++;
            return;
        }

        var to = _world.IndexOf(send.To);
        if (to < 0) return;
        foreach (var part in PeerBatch.PartsOf(send.Message)) _world.Observers.OnSent(_setup.Index, to, part);
        Processor?.Spend(PeerBatch.PartsOf(send.Message).Count, cells: 0);
        var frame = PeerCodec.Encode(_world.RewriteMessage(_setup.Index, send.Message));
        _unflushed.Add((to, send.Message.Lane));
        _world.Network.SendFrame(_setup.Index, to, send.Message.Lane, frame);
    }
}

/// <summary>
/// The storage that a new process inherits from its machine. <c>AcceptsDamage</c> is true only if the disk was corrupted on purpose, and
/// otherwise no durable data may be missing.
/// </summary>
internal sealed record SimStorage(SimDisk Disk, ArchiveCopies Copies, bool AcceptsDamage);
