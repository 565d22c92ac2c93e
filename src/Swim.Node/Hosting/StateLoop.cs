using System.Collections.Concurrent;
using System.Globalization;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Execution;
using Swim.Core.Execution.Workers;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Ownership;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Ring;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Secrets;
using Swim.Node.Transport;
using Swim.Node.Workers;
using Swim.Node.Workers.Http;

namespace Swim.Node.Hosting;

/// <summary>Runs the state kernel on its own thread: commands, peers' frames, ends of tasks and the disk's answers in, its outputs out.</summary>
internal sealed class StateLoop : IDisposable
{
    private const int InputsMax = 65_536;
    private const int IdleInputsMax = 256;
    private const int IdleBacklogMax = 256;

    // Timers are due several times within it.
    private static readonly TimeSpan TimerGapMax = TimeSpan.FromMilliseconds(300);

    private readonly Func<bool> _isDebugged;
    private readonly InputLoop _loop;
    private readonly HeapTrimmer _heap = new();
    private readonly ToolRunner _tools;
    private readonly ConcurrentDictionary<long, (TaskCompletionSource<Reply> Answer, AnswerLease? Lease)> _commands = new();
    private readonly LargeAnswers _largeAnswers;
    private readonly Admission _admission;
    private readonly Lock _admissionLock = new();
    private readonly long _framesBytesMax;
    private readonly Counters _counters;
    private readonly NodeMetrics _metrics;
    private readonly NodeLog _log;
    private readonly SpanQueue _spans;
    private readonly Func<IDisk, HistoryThreads> _newHistoryThreads;
    private StateKernel _kernel;
    private ReplicaCore _replica;
    private SchedulerCore _scheduler;
    private HistoryWatch _historyWatch;
    private HistoryThreads? _history;
    private IndexSwap? _swap;
    private DiskWriter? _disk;
    private PeerStreams? _peers;
    private long _nextCommand;
    private ulong _ring;
    private volatile int _plansAmong;
    private volatile IReadOnlySet<NodeId> _flapping = new SortedSet<NodeId>();
    private volatile PoolDirectory _pools = PoolDirectory.Empty;
    private volatile IReadOnlySet<ulong> _revoked = new SortedSet<ulong>();
    private volatile IReadOnlyList<Removal> _removals = [];
    private volatile IReadOnlyList<PoolPause> _poolPauses = [];
    private volatile string? _whyUnsettled;
    private volatile string? _whyDegraded;
    private volatile string? _methodTrouble;
    private volatile bool _awaitsPartner;
    private volatile bool _isClockOff;
    private volatile bool _areStampsRefused;
    private volatile bool _isClusterPaused;
    private volatile bool _isDiskFull;
    private volatile bool _waitsForDisk;
    private volatile Refused? _refusal;
    private volatile BucketMap? _mapWhileIdle;
    private long _framesBytes;
    private bool _isToldFull;
    private long _timerTicks;

    public StateLoop(NodeId self, ReplicaCore replica, SchedulerCore scheduler, NodeOptions options, Counters counters, NodeMetrics metrics, NodeLog log, Action<Exception> onFatal)
    {
        _kernel = new StateKernel(self, replica, scheduler) { HasLongTurns = true };
        (_counters, _metrics, _log) = (counters, metrics, log);
        _spans = new SpanQueue(log.Faults);
        (_replica, _scheduler) = (replica, scheduler);
        _whyUnsettled = replica.WhyUnsettled;
        _isDebugged = options.IsDebugged;
        _historyWatch = new HistoryWatch(replica, options, log.History);
        _newHistoryThreads = disk =>
            new HistoryThreads(disk, options.Memory.OfPackCache, done => Post(now => _kernel.OnHistoryDone(now, done)), onFatal);
        _framesBytesMax = Math.Min(Admission.BytesMax, options.Memory.OfBuffer);
        _admission = new Admission(_framesBytesMax);
        _largeAnswers = new LargeAnswers(options.Memory);
        _loop = new InputLoop("swim-state", InputsMax, ThreadPriority.Normal, OnTimer, onFatal)
        {
            OnTurnEnded = EndTurn,
            Coalesced = TimerQueue.TurnRequest,
            Clock = options.Clock,
        };
        _tools = new ToolRunner(
            options.AllowShell, new HttpAccess(options.HttpAllow),
            (attempt, outcome) => Post(now => _kernel.OnTaskFinished(now, attempt, outcome)), log.Work, metrics.Tasks)
        {
            ChecksGrants = options.Tls == TlsMode.On,
            Secrets = new SecretStore(options.Secrets),
            OnOutput = (attempt, stream, text) => _loop.TryPost(now => _kernel.OnTaskOutput(now, attempt, stream, text)),
        };
        Connections = new WorkerConnections((connection, input, done) => Post(now =>
        {
            _kernel.OnWorker(now, connection, input);
            done();
        }))
        { Secrets = _tools.Secrets };
    }

    /// <summary>For the watchdog.</summary>
    public InputLoop Loop => _loop;

    /// <summary>What the core is working on.</summary>
    public InHand InHand => _replica.InHand;

    /// <summary>Protects this node from automatic removal, and tells whether that worked in time. Null if nothing removes it.</summary>
    public Func<ValueTask<bool>>? FlagRegistration { get; set; }

    /// <summary>True while the loop waits for room in the disk's queue.</summary>
    public bool WaitsForDisk => _waitsForDisk;

    /// <summary>Unless null, the answer to every command, also to those that wait.</summary>
    public Refused? Refusal
    {
        get => _refusal;
        set
        {
            if ((_refusal = value) is null) return;
            foreach (var (_, waiting) in _commands) waiting.Answer.TrySetResult(value!);
        }
    }

    /// <summary>Told when a workflow or schedule that was set aside is deleted.</summary>
    public event Action<WorkflowId>? OffenderDeleted;

    /// <summary>Among how many live members this node plans; 0 while it waits for an exchange of state.</summary>
    public int PlansAmong => _plansAmong;

    /// <summary>
    /// The ring, while new workflows are best planned here: every member stores all of them anyway, none has a greater weight or is the
    /// centre, and this one has time. Else null.
    /// </summary>
    public BucketMap? MapWhileIdle => _mapWhileIdle;

    /// <summary>The workers that are connected here.</summary>
    public WorkerConnections Connections { get; }

    /// <summary>Which workers the members said that they have.</summary>
    public PoolDirectory Pools => _pools;

    /// <summary>The IDs of revoked tokens, known from the start. From any thread.</summary>
    public IReadOnlySet<ulong> RevokedTokens => _revoked;

    /// <summary>The members that were removed. From any thread.</summary>
    public IReadOnlyList<Removal> Removals => _removals;

    /// <summary>Which workers this node has right now; null before it takes part.</summary>
    public Task<IReadOnlyList<WorkerGroup>?> LookAtWorkersAsync() => LookAtRingAsync((_, _) => _scheduler.WorkerGroups);

    /// <summary>What <paramref name="look"/> makes of the scheduler; null before the node takes part.</summary>
    public Task<T?> LookAtSchedulerAsync<T>(Func<SchedulerCore, T> look) where T : class => LookAtRingAsync((_, _) => look(_scheduler));

    /// <summary>True while the disk has no room for what this node would write.</summary>
    public bool IsDiskFull => _isDiskFull;

    /// <summary>The disk is full, or takes records again.</summary>
    public void OnFullChanged(bool isFull)
    {
        _isDiskFull = isFull;
        // EndTurn sees it, after whatever turn is next.
        Post(static _ => { });
    }

    /// <inheritdoc cref="ReplicaView.WhyUnsettled"/>
    public string? WhyUnsettled => _whyUnsettled;

    /// <inheritdoc cref="ReplicaView.WhyDegraded"/>
    public string? WhyDegraded => _whyDegraded;

    /// <summary>Says which runs of workflow methods need an operator. It is null if none does.</summary>
    public string? MethodTrouble => _methodTrouble;

    /// <inheritdoc cref="ReplicaView.AwaitsPartner"/>
    public bool AwaitsPartner => _awaitsPartner;

    /// <summary>True while this node's clock is off the others', so that it originates nothing.</summary>
    public bool IsClockOff => _isClockOff;

    /// <inheritdoc cref="ReplicaView.AreStampsRefused"/>
    public bool AreStampsRefused => _areStampsRefused;

    /// <summary>True from a restore until the cluster is resumed.</summary>
    public bool IsClusterPaused => _isClusterPaused;

    /// <summary>The pools and handlers that are paused or throttled.</summary>
    public IReadOnlyList<PoolPause> PoolPauses => _poolPauses;

    /// <summary>The node's history files are in this directory; before its log is opened.</summary>
    public void ReadHistoryFrom(IDisk disk)
    {
        _replica.SwapIndexTo(_swap = new IndexSwap(disk));
        _replica.ReadHistoryFrom(disk);
        _history = _newHistoryThreads(disk);
    }

    /// <summary>Takes in what is found in the log; before <see cref="Start"/>.</summary>
    public LogReceiver Receiver => _kernel.Receiver;

    /// <summary>Takes in logs of lives of this node that were removed; before <see cref="Start"/>.</summary>
    public LogReceiver AsideReceiver => _replica.AsideReceiver;

    /// <summary>All such logs were taken in.</summary>
    public void BeginUnreplicatedData() => _replica.BeginUnreplicatedData();

    /// <summary>Told of all removed members whenever this node learns of one.</summary>
    public event Action<IReadOnlyList<Removal>>? Removed;

    /// <summary>The cluster uses a higher level of the workflow language.</summary>
    public event Action<int>? LevelRaised;

    /// <summary>The language level that the cluster uses.</summary>
    public int Level { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Told what this loop finds out about members and clocks.</summary>
    public event Action<Notice>? AboutMembers;

    /// <summary>True for a member that dies and comes back again and again. Of any thread.</summary>
    public bool IsFlapping(NodeId member) => _flapping.Contains(member);

    /// <summary>Told when all that was put aside is held by others.</summary>
    public event Action? AllCovered;

    /// <summary>As <see cref="ReplicaCore.RebuildIndex"/>.</summary>
    public long RebuildIndex(IDisk disk) => _replica.RebuildIndex(disk);

    /// <summary>The log was read; its last record has this position.</summary>
    public void OnRecovered(long position) => _kernel.OnRecovered(position);

    /// <summary>What the loop holds and does now.</summary>
    public Task<StateSnapshot> LookAsync()
    {
        var look = new TaskCompletionSource<StateSnapshot>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ => look.SetResult(Look()));
        return look.Task;
    }

    /// <summary>Inputs that wait for the loop.</summary>
    public int InputsWaiting => _loop.Waiting;

    /// <summary>Takes no new task, or takes them again; <paramref name="announce"/> is told in the order of the calls.</summary>
    public void SetDraining(bool isDraining, Action<bool> announce) => Post(now =>
    {
        _kernel.Drain(now, isDraining);
        announce(isDraining);
    });

    /// <summary>How many buckets each home owner still lacks of what this node holds and should not.</summary>
    public Task<IReadOnlyDictionary<NodeId, int>> LookAtHandoffAsync()
    {
        var seen = new TaskCompletionSource<IReadOnlyDictionary<NodeId, int>>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ => seen.SetResult(_replica.HandoffMissing));
        return seen.Task;
    }

    /// <summary>What <paramref name="look"/> makes of the ring in use and of the core that uses it; null before the node takes part.</summary>
    public Task<T?> LookAtRingAsync<T>(Func<Placement, ReplicaCore, T> look) where T : class
    {
        var seen = new TaskCompletionSource<T?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(_ => seen.SetResult(_replica.Placement is { } placement ? look(placement, _replica) : null));
        return seen.Task;
    }

    public void Start(DiskWriter disk, PeerStreams peers)
    {
        (_disk, _peers, _revoked) = (disk, peers, _replica.RevokedTokens);
        _timerTicks = HostClock.Read(_loop.Clock).Ticks;
        Post(_kernel.Start);
        _loop.Start();
    }

    // What the disk has released leaves at once, so that handlers and callers work while this turn goes on.
    public void OnPersisted(long position) => Post(now =>
    {
        // Otherwise the replies that depend on the next record would leave before it is on disk.
        Invariant.Holds(position <= _kernel.Appended, "the log confirms only records that were appended");
        _kernel.OnPersisted(now, position);
        CarryOutputs();
    });

    /// <summary>It is time for a checkpoint.</summary>
    public void OnCheckpointDue() => Post(GivePiece);

    /// <summary>A piece of a checkpoint was dealt with.</summary>
    public void OnPieceWritten(CheckpointStep step) => Post(now =>
    {
        if (step == CheckpointStep.Written) GivePiece(now);
        else _kernel.OnCheckpointEnded(step == CheckpointStep.Completed);
    });

    public void OnMembers(MembersSnapshot members) => Post(now =>
    {
        _peers!.Keep(members);
        _kernel.OnMembers(now, members);
    });

    /// <summary>Resumes the planning that was deferred during the <see cref="PeerSearch"/>.</summary>
    public void OnPeerSearchEnded(MembersSnapshot members) => Post(now =>
    {
        _replica.SetSearchingForPeers(false);
        _kernel.OnMembers(now, members);
    });

    public void OnRoundTrip(NodeId node, TimeSpan took) => _loop.TryPost(_ => _replica.OnRoundTrip(node, took));

    /// <summary>Queues a batch of frames from another node, without waiting. Frames that don't fit in the queue are dropped.</summary>
    public void OnFrames(NodeId from, IEnumerable<ReadOnlyMemory<byte>> frames)
    {
        var messages = new List<(PeerMessage Message, int Bytes)>();
        foreach (var frame in frames)
        {
            if (PeerCodec.TryDecode(frame, out var message)) messages.Add((message!, frame.Length));
            else _counters.Add("peer_frames_malformed");
            _metrics.Peers.FrameReceived(message, frame.Length);
        }

        var dropped = 0;
        _loop.PostTogether(() => dropped = messages.Count(one => !TryPost(from, one.Message, one.Bytes)));
        for (; dropped > 0; dropped--) _counters.Add("peer_frames_refused");
    }

    // A frame of any size finds room in an empty queue.
    private bool TryPost(NodeId from, PeerMessage message, int bytes)
    {
        var isTaken = Interlocked.Add(ref _framesBytes, bytes) - bytes < _framesBytesMax && _loop.TryPost(now =>
        {
            Interlocked.Add(ref _framesBytes, -bytes);
            _kernel.OnMessage(now, from, message);
        });
        if (!isTaken) Interlocked.Add(ref _framesBytes, -bytes);
        return isTaken;
    }

    /// <summary>Asks the state core; null when the node has too much to do. A submission that would wait too long is refused at once.</summary>
    public Task<Reply?> AskAsync(Command command, CancellationToken cancellation) =>
        command is SubmitCommand submit ? AdmitAsync(submit, cancellation) : AnswerAsync(command, null, cancellation);

    /// <summary>Asks a command that changes nothing. A large answer waits for room, which it keeps by the <paramref name="lease"/>.</summary>
    public async Task<Reply?> ReadAsync(Command command, AnswerLease lease, CancellationToken cancellation)
    {
        var reply = await AnswerAsync(command, lease, cancellation).ConfigureAwait(false);
        if (reply is not LargeAnswers.Withheld withheld) return reply;
        await _largeAnswers.WaitAsync(withheld, lease, cancellation).ConfigureAwait(false);
        var again = command is GetCommand get ? get with { Wait = TimeSpan.Zero } : command;
        return await AnswerAsync(again, null, cancellation).ConfigureAwait(false);
    }

    private async Task<Reply?> AdmitAsync(SubmitCommand submit, CancellationToken cancellation)
    {
        if (Enter(submit, out var comeBack) is not { } place) return Busy(comeBack);
        Reply? reply = null;
        try
        {
            return reply = await AnswerAsync(submit, null, cancellation).ConfigureAwait(false);
        }
        finally
        {
            var now = HostClock.Now;
            lock (_admissionLock) _admission.Leave(now, place, isAnswered: reply is Submitted);
        }
    }

    private LinkedListNode<(long, long)>? Enter(SubmitCommand submit, out TimeSpan comeBack)
    {
        var now = HostClock.Now;
        lock (_admissionLock) return _admission.Enter(now, submit.Definition.Length + submit.Input.Length, out comeBack);
    }

    // Without an answer, the forwarding node asks the next owner.
    private async Task SendWhenFlaggedAsync(SendToPeer answer)
    {
        if (await FlagRegistration!().ConfigureAwait(false)) _loop.TryPost(_ => _peers!.Send(answer.To, answer.Message));
    }

    private Refused Busy(TimeSpan comeBack)
    {
        _metrics.Tasks.Answered(null, TimeSpan.Zero);
        return new Refused(RefusalReason.ResourceExhausted, "BUSY", string.Create(
            CultureInfo.InvariantCulture,
            $"This node is overloaded with submissions. Try again in {Math.Ceiling(comeBack.TotalSeconds)} s, or use another node."))
        { RetryAfter = comeBack };
    }

    private async Task<Reply?> AnswerAsync(Command command, AnswerLease? lease, CancellationToken cancellation)
    {
        var id = Interlocked.Increment(ref _nextCommand);
        var answer = new TaskCompletionSource<Reply>(TaskCreationOptions.RunContinuationsAsynchronously);
        _commands[id] = (answer, lease);
        var asked = HostClock.Now;
        try
        {
            if (_refusal is { } refusal) return refusal;
            if (!_loop.TryPost(now => Serve(now, id, command)))
            {
                _metrics.Tasks.Answered(null, TimeSpan.Zero);
                return null;
            }

            using var waiting = cancellation.UnsafeRegister(
                static (source, token) => ((TaskCompletionSource<Reply>)source!).TrySetCanceled(token), answer);
            var reply = await answer.Task.ConfigureAwait(false);
            _metrics.Tasks.Answered(reply, HostClock.Now.Since(asked.Ticks));
            Tell(command, reply);
            return reply;
        }
        finally
        {
            _commands.TryRemove(id, out _);
        }
    }

    public void Dispose()
    {
        // First the loop: an attempt that ends because this node does is not one that was cancelled.
        _loop.Dispose();
        _tools.Dispose();
        _history?.Dispose();
        _swap?.Dispose();
        _spans.Dispose();
    }

    /// <summary>Frees the state of a disposed loop for its successor, even while clients or requests still refer to this node.</summary>
    public void ReleaseState() => (_kernel, _replica, _scheduler, _historyWatch, _swap) = (null!, null!, null!, null!, null);

    // Nothing is begun for callers that gave up while their command waited.
    private void Serve(Now now, long id, Command command)
    {
        if (_commands.ContainsKey(id)) _kernel.OnCommand(now, id, command);
    }

    private void Tell(Command command, Reply reply)
    {
        if (reply is Submitted submitted) _log.Work.Submitted(submitted.Id, submitted.Acked, submitted.Existing);
        if (command is CancelCommand cancel && reply is CancelAccepted accepted) _log.Work.CancelAsked(cancel.Id, accepted.State);
    }

    private void Post(Action<Now> input) => _loop.Post(input);

    private void OnTimer(Now now, NodeTimer timer)
    {
        if (now.Since(_timerTicks) is var gap && gap > TimerGapMax && _isDebugged()) _scheduler.OnHeldByDebugger(gap);
        _timerTicks = now.Ticks;
        _historyWatch.Tend(now, _disk!.CheckpointBytes);
        _kernel.OnTimer(now, timer);
        _whyDegraded = _replica.WhyDegraded;
        _methodTrouble = _replica.Methods.Report;
        EndTurn(now);
    }

    // All that came before it is handed to the writer first.
    private void GivePiece(Now now)
    {
        EndTurn(now);
        _disk!.Write(_kernel.NextPiece());
    }

    private StateSnapshot Look() => StateSnapshot.Of(_kernel, _replica, _scheduler, _disk!) with
    {
        Flapping = _flapping.Count,
        DiskFreeBytes = _historyWatch.Space.FreeBytes,
        IsDiskShort = _historyWatch.Space.IsShort,
        DiskLasts = _historyWatch.Space.Lasts,
    };

    private void EndTurn(Now now)
    {
        _heap.TrimIfNeeded(_loop.IsInApplication, _replica.HeldBytes);
        if (_loop.IsAbandoned) return;
        // Not in its turn among the inputs: those before it would go on filling the writer's queue, and the loop would wait for that.
        if (_isToldFull != _isDiskFull) _kernel.OnDiskFull(now, _isToldFull = !_isToldFull);
        _kernel.EndTurn(now);
        if (_loop.IsAbandoned) return;
        // Before anybody is told of a change of it.
        _flapping = _replica.Placement?.Flapping ?? _flapping;
        _isClusterPaused = _replica.IsClusterPaused;
        _poolPauses = _replica.PoolPauses;
        _pools = _replica.Pools;
        CarryOutputs();
        _isClockOff = _replica.ClockOffByMs != 0;
        _areStampsRefused = _replica.AreStampsRefused;
        _whyUnsettled = _replica.WhyUnsettled;
        _awaitsPartner = _replica.AwaitsPartner;
        _revoked = _replica.RevokedTokens;
        // Whatever input it was that changed it: the window ends with a timer.
        if (_replica.RingFingerprint != _ring) _metrics.Membership.RingChanged();
        _ring = _replica.RingFingerprint;
        _plansAmong = _replica is { IsReady: true, Placement: { } placement } ? placement.LiveMembers : 0;
        var isIdle = _plansAmong > 1 && _replica.BacklogCount < IdleBacklogMax && !_scheduler.IsDraining && _loop.Waiting < IdleInputsMax;
        _mapWhileIdle = isIdle && AreAllAlike(_replica.Placement!.Map) ? _replica.Placement.Map : null;
    }

    private static bool AreAllAlike(BucketMap map)
    {
        if (map.Replicas != map.Members.Length || map.Members.IsEmpty || map.Centre is not null) return false;
        foreach (var member in map.Members)
        {
            if (member.Weight != map.Members[0].Weight) return false;
        }

        return true;
    }

    private void CarryOutputs()
    {
        while (!_loop.IsAbandoned && _kernel.TryTake(out var output)) Carry(output!);
        _peers!.Flush();
    }

    private void Append(Persist persist)
    {
        // Appending can block, and must not delay the messages that are already released.
        _peers!.Flush();
        _waitsForDisk = true;
        if (persist.WantsCheckpoint) _disk!.HastenCheckpoint();
        _disk!.Append(persist.Record, persist.Buckets);
        _waitsForDisk = false;
    }

    private void Carry(Output output)
    {
        switch (output)
        {
            case Persist persist:
                Append(persist);
                break;
            case Core.Api.OffenderDeleted deleted:
                OffenderDeleted?.Invoke(deleted.Id);
                break;
            case HistoryJob job:
                _history!.Start(job);
                break;
            case SendToPeer send when FlagRegistration is not null && AcknowledgmentVeto.NeedsFlag(send.Message, _replica):
                _ = SendWhenFlaggedAsync(send);
                break;
            case SendToPeer send:
                _peers!.Send(send.To, send.Message);
                break;
            case SetTimer timer:
                _loop.SetTimer(timer.Timer, timer.DueTicks);
                break;
            case StartTask task:
                _tools.Start(task);
                break;
            case WorkerOutput said:
                Connections.Send(said);
                break;
            case TakeClockBack back:
                HostClock.TakeBack(back.MostMs);
                break;
            case JoinSlew slew:
                HostClock.JoinSlew(slew.AheadMs);
                break;
            case FollowClockStep:
                HostClock.FollowStep();
                break;
            case StopTask task:
                _tools.Stop(task.Attempt);
                break;
            case RemovalsChanged changed:
                _removals = changed.Removals;
                Removed?.Invoke(changed.Removals);
                break;
            case LevelRaised raised:
                Level = raised.Level;
                LevelRaised?.Invoke(raised.Level);
                break;
            case AsideCovered:
                AllCovered?.Invoke();
                break;
            case Answer answer:
                if (_commands.TryGetValue(answer.CommandId, out var waiting))
                    waiting.Answer.TrySetResult(waiting.Lease is null ? answer.Reply : _largeAnswers.Admit(answer.Reply, waiting.Lease));
                break;
            case SpanEnded span:
                _spans.Add(span);
                break;
            case Notice notice:
                _metrics.Tasks.On(notice);
                _log.Notice(notice);
                if (notice is ClockIsOff or StampRefused or MemberFlaps or MemberSteady) AboutMembers?.Invoke(notice);
                break;
            default:
                throw new InvariantException($"the host can do what the kernel asks, and {output.GetType().Name} it cannot");
        }
    }
}
