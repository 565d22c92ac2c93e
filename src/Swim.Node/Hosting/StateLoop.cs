using System.Collections.Concurrent;
using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;
using Swim.Node.Observability.Statistics;
using Swim.Node.Platform;
using Swim.Node.Secrets;
using Swim.Node.Transport;
using Swim.Node.Workers;
using Swim.Node.Workers.Http;

namespace Swim.Node.Hosting;

/// <summary>
/// Hosts the <c>StateKernel</c>, the state machine that stores, replicates, plans and schedules workflows. The kernel does no I/O itself.
/// This class feeds it API commands, messages from peers, task results and disk events on one dedicated thread, and performs the actions
/// that it returns.
/// </summary>
/// <remarks>
/// Inputs are processed in batches called turns. Other threads never touch the kernel. They either post an input, or read one of the
/// properties that the loop publishes after a turn.
/// </remarks>
internal sealed class StateLoop : IDisposable
{
    private const int InputsMax = 65_536;
    private const int IdleInputsMax = 256;

    // Timers normally fire several times within this period. A longer gap while a debugger is attached means that the process was paused.
    private static readonly TimeSpan TimerGapMax = TimeSpan.FromMilliseconds(300);

    private readonly Func<bool> _isDebugged;
    private readonly InputLoop _loop;
    private readonly HeapTrimmer _heap = new();
    private readonly ToolRunner _tools;
    private readonly ConcurrentDictionary<long, (TaskCompletionSource<Reply> Completion, ResponseLease? Lease)> _pendingCommands = new();
    private readonly LargeResponseLimiter _largeResponses;
    private readonly AdmissionController _admission;
    private readonly Lock _admissionLock = new();
    private readonly long _queuedFrameBytesMax;
    private readonly Counters _counters;
    private readonly NodeMetrics _metrics;
    private readonly NodeLog _log;
    private readonly SpanQueue _spans;
    private readonly Func<IDisk, HistoryThreads> _newHistoryThreads;
    private StateKernel _kernel;
    private ReplicaCore _replica;
    private SchedulerCore _scheduler;
    private DiskSpaceMonitor _diskSpace;
    private volatile bool _isDiskFilling;
    private HistoryThreads? _history;
    private RateStartWriter? _rateStarts;
    private IndexSwap? _swap;
    private DiskWriter? _disk;
    private PeerStreams? _peers;
    private long _nextCommand;
    private ulong _ringFingerprint;
    private volatile int _planningMembers;
    private volatile IReadOnlySet<NodeId> _flapping = new SortedSet<NodeId>();
    private volatile PoolDirectory _pools = PoolDirectory.Empty;
    private volatile IReadOnlySet<ulong> _revoked = new SortedSet<ulong>();
    private volatile DeclaredMarks _marks = DeclaredMarks.Empty;
    private volatile IReadOnlyList<Removal> _removals = [];
    private volatile IReadOnlyList<PoolPause> _poolPauses = [];
    private volatile string? _unsettledReason;
    private volatile string? _degradedReason;
    private volatile string? _methodTrouble;
    private volatile string? _heldWork;
    private volatile string? _minority;
    private volatile string? _overloadReason;
    private volatile bool _awaitsPartner;
    private volatile bool _isClockOff;
    private volatile bool _areTimestampsRejected;
    private volatile bool _isClusterPaused;
    private volatile bool _isDiskFull;
    private volatile bool _canRaiseLevel;
    private volatile bool _waitsForDisk;
    private volatile Refused? _rejection;
    private volatile BucketSet? _preferredBuckets;
    private long _queuedFrameBytes;
    private bool _isKernelDiskFull;
    private long _lastTimerTicks;

    public StateLoop(NodeId self, ReplicaCore replica, SchedulerCore scheduler, NodeOptions options, Counters counters, NodeMetrics metrics,
        NodeLog log, Action<Exception> onFatal)
    {
        _kernel = new StateKernel(self, replica, scheduler) { HasLongTurns = true };
        (_counters, _metrics, _log) = (counters, metrics, log);
        _spans = new SpanQueue(log.Faults);
        Keys = new RandomKeyGenerator(() => _preferredBuckets);
        (_replica, _scheduler) = (replica, scheduler);
        _unsettledReason = replica.WhyUnsettled;
        _isDebugged = options.IsDebugged;
        _diskSpace = new DiskSpaceMonitor(replica, options, log.History);
        _newHistoryThreads = disk =>
            new HistoryThreads(disk, options.Memory.OfPackCache, done => Post(now => _kernel.OnHistoryDone(now, done)), onFatal);
        _queuedFrameBytesMax = Math.Min(AdmissionController.BytesMax, options.Memory.OfBuffer);
        _admission = new AdmissionController(_queuedFrameBytesMax);
        _largeResponses = new LargeResponseLimiter(options.Memory);
        _loop = new InputLoop("swim-state", InputsMax, ThreadPriority.Normal, OnTimer, onFatal)
        {
            OnTurnEnded = EndTurn,
            CoalescedTimer = TimerQueue.TurnRequest,
            Clock = options.Clock,
        };
        _tools = new ToolRunner(
            options.AllowShell, new HttpAccess(options.HttpAllow),
            (attempt, outcome) => Post(now => _kernel.OnTaskFinished(now, attempt, outcome)), log.Work, metrics.Tasks)
        {
            ChecksGrants = options.KnowsAllSubmitters,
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

    /// <summary>The underlying event loop, which the watchdog monitors.</summary>
    public InputLoop Loop => _loop;

    /// <summary>
    /// The workflow or schedule that the core is currently processing, which the watchdog blames for a hang or an exception.
    /// </summary>
    public InHand CurrentWork => _replica.InHand;

    /// <summary>
    /// Flags this node's entry in the discovery table, which protects the node from automatic removal, and returns true if that succeeded
    /// in time. It is null unless the node is ephemeral and uses discovery.
    /// </summary>
    public Func<ValueTask<bool>>? FlagRegistration { get; set; }

    /// <summary>True while the loop is blocked because the disk writer's queue is full.</summary>
    public bool WaitsForDisk => _waitsForDisk;

    /// <summary>
    /// If not null, the reply to every command, including the commands that are already waiting. It is set when the node has stalled or
    /// failed.
    /// </summary>
    public Refused? Rejection
    {
        get => _rejection;
        set
        {
            if ((_rejection = value) is null) return;
            foreach (var (_, waiting) in _pendingCommands) waiting.Completion.TrySetResult(value!);
        }
    }

    /// <summary>Raised when a workflow or schedule is deleted that was quarantined for crashing or hanging this node.</summary>
    public event Action<WorkflowId>? QuarantinedWorkflowDeleted;

    /// <summary>
    /// The number of live members that share the planning of workflows, including this node. It is 0 while the node waits to exchange state
    /// with them.
    /// </summary>
    public int PlansAmong => _planningMembers;

    /// <summary>
    /// Generates keys for the buckets that this node plans. A workflow that is planned where it was submitted costs less.
    /// </summary>
    public RandomKeyGenerator Keys { get; }

    /// <summary>The workers that are connected to this node.</summary>
    public WorkerConnections Connections { get; }

    /// <summary>The workers that each member has reported.</summary>
    public PoolDirectory Pools => _pools;

    /// <summary>The IDs of revoked tokens, which are available from startup. Any thread can read this.</summary>
    public IReadOnlySet<ulong> RevokedTokens => _revoked;

    /// <summary>The sensitive paths that workers have declared. Any thread can read this.</summary>
    public DeclaredMarks Marks => _marks;

    /// <summary>The members that have been removed. Any thread can read this.</summary>
    public IReadOnlyList<Removal> Removals => _removals;

    /// <summary>Returns the workers that are connected to this node, or null if it has no ring yet or has stopped.</summary>
    public Task<IReadOnlyList<WorkerGroup>?> GetWorkersAsync() => InspectRingAsync((_, _) => _scheduler.WorkerGroups);

    /// <summary>Runs a callback against the scheduler on the loop's thread. Returns null like <see cref="InspectRingAsync"/>.</summary>
    public Task<T?> InspectSchedulerAsync<T>(Func<SchedulerCore, T> inspect) where T : class =>
        InspectRingAsync((_, _) => inspect(_scheduler));

    /// <summary>True while the disk is full.</summary>
    public bool IsDiskFull => _isDiskFull;

    /// <inheritdoc cref="ReplicaView.CanRaiseLevel"/>
    public bool CanRaiseLevel => _canRaiseLevel;

    /// <summary>Reports that the disk has become full, or accepts writes again.</summary>
    public void OnFullChanged(bool isFull)
    {
        _isDiskFull = isFull;
        // Trigger a turn, at the end of which EndTurn passes the change to the kernel.
        Post(static _ => { });
    }

    /// <inheritdoc cref="ReplicaView.WhyUnsettled"/>
    public string? UnsettledReason => _unsettledReason;

    /// <inheritdoc cref="ReplicaView.DegradedReason"/>
    public string? DegradedReason => _degradedReason;

    /// <inheritdoc cref="DiskSpace.IsFilling"/>
    public bool IsDiskFilling => _isDiskFilling;

    /// <summary>Describes the runs of workflow methods that need an operator's attention. It is null if there are none.</summary>
    public string? MethodTrouble => _methodTrouble;

    /// <summary>Describes the decisions that have waited for a quorum for several seconds. It is null if there are none.</summary>
    public string? HeldWork => _heldWork;

    /// <inheritdoc cref="HeldWorkHealth.Minority"/>
    public string? Minority => _minority;

    /// <summary>Says why this node rejects new work, or why a recent submission to it was rejected. Null if neither applies.</summary>
    public string? OverloadReason => _overloadReason ?? _metrics.Rejections.Problem;

    /// <inheritdoc cref="ReplicaView.AwaitsPartner"/>
    public bool AwaitsPartner => _awaitsPartner;

    /// <summary>
    /// True while this node's clock differs so much from the other members' clocks that the node makes no writes of its own.
    /// </summary>
    public bool IsClockOff => _isClockOff;

    /// <inheritdoc cref="ReplicaView.AreTimestampsRejected"/>
    public bool AreTimestampsRejected => _areTimestampsRejected;

    /// <summary>True from a restore until the cluster is resumed.</summary>
    public bool IsClusterPaused => _isClusterPaused;

    /// <summary>The pools and handlers that are paused or throttled.</summary>
    public IReadOnlyList<PoolPause> PoolPauses => _poolPauses;

    /// <summary>Sets the directory that contains the node's history files. Call this before the log is opened.</summary>
    public void ReadHistoryFrom(IDisk disk)
    {
        _replica.SwapIndexTo(_swap = new IndexSwap(disk));
        _replica.ReadHistoryFrom(disk);
        _history = _newHistoryThreads(disk);
    }

    /// <summary>
    /// Restores the counts of rate limits from the directory, and keeps them there. Call this before <see cref="Start"/>.
    /// </summary>
    public void KeepRateStartsIn(IDisk disk)
    {
        _rateStarts = new RateStartWriter(new RateStartFile(disk), _log);
        if (!_replica.RestoreRateStarts(HostClock.Read(_loop.Clock), _rateStarts.Read()))
            _log.Limits.RateStartsNotRestored("A part of it is damaged.");
    }

    /// <summary>Receives the content of the write-ahead log during recovery, before <see cref="Start"/>.</summary>
    public LogReceiver Receiver => _kernel.Receiver;

    /// <summary>Receives the logs that were quarantined when this node was removed from its cluster, before <see cref="Start"/>.</summary>
    public LogReceiver QuarantinedLogReceiver => _replica.AsideReceiver;

    /// <summary>Reports that all quarantined logs have been read, so that the core can check whether other nodes have their data.</summary>
    public void BeginUnreplicatedData() => _replica.BeginUnreplicatedData();

    /// <summary>Raised with the list of all removed members whenever this node learns of a removal.</summary>
    public event Action<IReadOnlyList<Removal>>? Removed;

    /// <summary>Raised when the cluster's language level has increased.</summary>
    public event Action<int>? LevelRaised;

    /// <summary>Raised once, when the node has caught up with the other members after its start.</summary>
    public event Action? Settled;

    /// <summary>Called with the stored language level before each record is appended. See <see cref="CellLog.RequireLevel"/>.</summary>
    public Action<int>? RequireLogLevel { get; set; }

    /// <summary>The language level that the cluster uses.</summary>
    public int Level { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = ClusterVersion.Minimum;

    /// <summary>Raised for the core's notices about clock problems and flapping members.</summary>
    public event Action<Notice>? MemberNoticeRaised;

    /// <summary>The dashboard's statistics. Use them only on the loop's thread, for example in <c>InspectRingAsync</c>.</summary>
    public StatisticsRecorder Statistics { get; } = new(HostClock.Now.WallMs);

    /// <summary>Returns true if a member is repeatedly declared dead and then comes back. Any thread can call this.</summary>
    public bool IsFlapping(NodeId member) => _flapping.Contains(member);

    /// <summary>Raised when other nodes have all the data in the quarantined logs, so that those files can be deleted.</summary>
    public event Action? QuarantinedDataReplicated;

    /// <summary>
    /// Calls <see cref="ReplicaCore.RebuildIndex"/>, which recovers the index of archived workflows from the history files.
    /// </summary>
    public long RebuildIndex(IDisk disk) => _replica.RebuildIndex(disk);

    /// <summary>Reports that the log has been replayed, with the position of its last record.</summary>
    public void OnRecovered(long position) => _kernel.OnRecovered(position);

    /// <summary>
    /// Takes a snapshot of the loop's statistics. Returns null if the loop has stopped. The task doesn't complete while it is stalled.
    /// </summary>
    public Task<StateSnapshot?> GetSnapshotAsync() => _loop.CallAsync(_ => TakeSnapshot());

    /// <summary>Like <see cref="GetSnapshotAsync"/>, but includes the counts that are kept only for metrics.</summary>
    public Task<StateSnapshot?> GetMetricsSnapshotAsync() =>
        _loop.CallAsync(_ => TakeSnapshot() with { Attention = _replica.ReadAttention() });

    /// <summary>The number of queued inputs.</summary>
    public int InputsWaiting => _loop.QueueLength;

    /// <summary>
    /// Stops or resumes accepting new tasks. <paramref name="announce"/> runs on the loop's thread, so announcements are made in the order
    /// of the calls.
    /// </summary>
    public void SetDraining(bool isDraining, Action<bool> announce) => Post(now =>
    {
        _kernel.Drain(now, isDraining);
        announce(isDraining);
    });

    /// <summary>Calls <see cref="StateKernel.CloseBreakers"/>. Returns null if the loop has stopped.</summary>
    public Task<List<BreakerLook>?> CloseBreakersAsync(string @namespace, string category) =>
        _loop.CallAsync(now => _kernel.CloseBreakers(now, @namespace, category));

    /// <summary>
    /// Returns, for each owner, the number of buckets that this node still has to hand over to it. Returns null if the loop has stopped.
    /// </summary>
    public Task<IReadOnlyDictionary<NodeId, int>?> GetPendingHandoffAsync() =>
        _loop.CallAsync<IReadOnlyDictionary<NodeId, int>>(_ => _replica.HandoffMissing);

    /// <summary>
    /// Runs a callback against the current ring and the replica core on the loop's thread. Returns null before the node has a ring, and
    /// if the loop has stopped.
    /// </summary>
    public Task<T?> InspectRingAsync<T>(Func<PlacementView, ReplicaCore, T> inspect) where T : class =>
        _loop.CallAsync(_ => _replica.Placement is { } placement ? inspect(placement, _replica) : null);

    public void Start(DiskWriter disk, PeerStreams peers)
    {
        (_disk, _peers, _revoked) = (disk, peers, _replica.RevokedTokens);
        _lastTimerTicks = HostClock.Read(_loop.Clock).Ticks;
        Post(_kernel.Start);
        _loop.Start();
    }

    // The outputs that were waiting for these records are executed immediately, so that handlers and callers can work while this turn
    // continues.
    public void OnPersisted(long position) => Post(now =>
    {
        // Otherwise the replies that depend on the next record would leave before it is on disk.
        Invariant.Holds(position <= _kernel.Appended, "the log confirms only records that were appended");
        _kernel.OnPersisted(now, position);
        ExecuteOutputs();
    });

    /// <summary>Starts a checkpoint.</summary>
    public void OnCheckpointDue() => Post(WriteCheckpointPiece);

    /// <summary>Continues or completes the checkpoint after the disk writer has processed one piece.</summary>
    public void OnPieceWritten(CheckpointStep step) => Post(now =>
    {
        if (step == CheckpointStep.Written) WriteCheckpointPiece(now);
        else _kernel.OnCheckpointEnded(step == CheckpointStep.Completed);
    });

    public void OnMembers(MembersSnapshot members) => Post(now =>
    {
        _peers!.RetainMembers(members);
        _kernel.OnMembers(now, members);
    });

    /// <summary>Resumes the planning that was deferred during the <see cref="PeerSearch"/>.</summary>
    public void OnPeerSearchEnded(MembersSnapshot members) => Post(now =>
    {
        _replica.SetSearchingForPeers(false);
        _kernel.OnMembers(now, members);
    });

    public void OnRoundTrip(NodeId node, TimeSpan roundTrip) => _loop.TryPost(_ => _replica.OnRoundTrip(node, roundTrip));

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
        _loop.PostTogether(() => dropped = messages.Count(entry => !TryPost(from, entry.Message, entry.Bytes)));
        for (; dropped > 0; dropped--) _counters.Add("peer_frames_refused");
    }

    // A frame of any size is accepted if no other frames are queued.
    private bool TryPost(NodeId from, PeerMessage message, int bytes)
    {
        var isQueued = Interlocked.Add(ref _queuedFrameBytes, bytes) - bytes < _queuedFrameBytesMax && _loop.TryPost(now =>
        {
            Interlocked.Add(ref _queuedFrameBytes, -bytes);
            _kernel.OnMessage(now, from, message);
        });
        if (!isQueued) Interlocked.Add(ref _queuedFrameBytes, -bytes);
        return isQueued;
    }

    /// <summary>
    /// Sends a command to the state core, and returns its reply. Returns null if the loop's queue is full or the loop has stopped. A
    /// submission that would wait too long is rejected immediately.
    /// </summary>
    public Task<Reply?> SendAsync(Command command, CancellationToken cancellation) =>
        command is SubmitCommand submit ? AdmitAsync(submit, cancellation) : PostCommandAsync(command, null, cancellation);

    /// <summary>
    /// Sends a read-only command. If the reply is large, this method waits for memory, and the <paramref name="lease"/> then holds the
    /// reservation.
    /// </summary>
    public async Task<Reply?> ReadAsync(Command command, ResponseLease lease, CancellationToken cancellation)
    {
        var reply = await PostCommandAsync(command, lease, cancellation).ConfigureAwait(false);
        if (reply is not LargeResponseLimiter.DeferredReply deferred) return reply;
        await _largeResponses.WaitAsync(deferred, lease, cancellation).ConfigureAwait(false);
        var again = command is GetCommand get ? get with { Wait = TimeSpan.Zero } : command;
        return await PostCommandAsync(again, null, cancellation).ConfigureAwait(false);
    }

    private async Task<Reply?> AdmitAsync(SubmitCommand submit, CancellationToken cancellation)
    {
        if (TryAdmit(submit, out var retryAfter) is not { } ticket) return Busy(retryAfter);
        Reply? reply = null;
        try
        {
            reply = await PostCommandAsync(submit, null, cancellation).ConfigureAwait(false);
            _metrics.Rejections.OnReply(reply);
            return reply;
        }
        finally
        {
            var now = HostClock.Now;
            lock (_admissionLock) _admission.Leave(now, ticket, isAnswered: reply is Submitted);
        }
    }

    private LinkedListNode<(long, long)>? TryAdmit(SubmitCommand submit, out TimeSpan retryAfter)
    {
        var now = HostClock.Now;
        lock (_admissionLock) return _admission.Enter(now, submit.Definition.Length + submit.Input.Length, out retryAfter);
    }

    // Acknowledges a forwarded job only after this node is protected from removal. If no reply is sent, the forwarding node tries the next
    // owner.
    private async Task SendWhenFlaggedAsync(SendToPeer send)
    {
        if (await FlagRegistration!().ConfigureAwait(false)) _loop.TryPost(_ => _peers!.Send(send.To, send.Message));
    }

    private Refused Busy(TimeSpan retryAfter)
    {
        _metrics.Tasks.OnReply(null, TimeSpan.Zero);
        _metrics.Rejections.OnReply(null);
        return new Refused(RefusalReason.ResourceExhausted, "BUSY", string.Create(
            CultureInfo.InvariantCulture,
            $"This node is overloaded with submissions. Try again in {Math.Ceiling(retryAfter.TotalSeconds)} s, or use another node."))
        { RetryAfter = retryAfter };
    }

    private async Task<Reply?> PostCommandAsync(Command command, ResponseLease? lease, CancellationToken cancellation)
    {
        var id = Interlocked.Increment(ref _nextCommand);
        var completion = new TaskCompletionSource<Reply>(TaskCreationOptions.RunContinuationsAsynchronously);
        _pendingCommands[id] = (completion, lease);
        var startedAt = HostClock.Now;
        try
        {
            if (_rejection is { } rejection) return rejection;
            if (!_loop.TryPost(now => Serve(now, id, command)))
            {
                _metrics.Tasks.OnReply(null, TimeSpan.Zero);
                return null;
            }

            using var waiting = cancellation.UnsafeRegister(
                static (source, token) => ((TaskCompletionSource<Reply>)source!).TrySetCanceled(token), completion);
            var reply = await completion.Task.ConfigureAwait(false);
            _metrics.Tasks.OnReply(reply, HostClock.Now.Since(startedAt.Ticks));
            LogCommand(command, reply);
            return reply;
        }
        finally
        {
            _pendingCommands.TryRemove(id, out _);
        }
    }

    public void Dispose()
    {
        // Stop the loop first, so that the core doesn't record the attempts that end with this node as cancelled.
        _loop.Dispose();
        _tools.Dispose();
        _history?.Dispose();
        _rateStarts?.Dispose();
        _swap?.Dispose();
        _spans.Dispose();
    }

    /// <summary>Frees the state of a disposed loop for its successor, even while clients or requests still refer to this node.</summary>
    public void ReleaseState() => (_kernel, _replica, _scheduler, _diskSpace, _swap) = (null!, null!, null!, null!, null);

    // Skips the command if its caller gave up while it was queued.
    private void Serve(Now now, long id, Command command)
    {
        if (_pendingCommands.ContainsKey(id)) _kernel.OnCommand(now, id, command);
    }

    private void LogCommand(Command command, Reply reply)
    {
        if (reply is Submitted submitted) _log.Work.Submitted(submitted.Id, submitted.Acked, submitted.Existing);
        if (command is CancelCommand cancel && reply is CancelAccepted accepted) _log.Work.CancelAsked(cancel.Id, accepted.State);
    }

    private void Post(Action<Now> input) => _loop.Post(input);

    private void OnTimer(Now now, NodeTimer timer)
    {
        if (now.Since(_lastTimerTicks) is var gap && gap > TimerGapMax && _isDebugged()) _scheduler.OnHeldByDebugger(gap);
        _lastTimerTicks = now.Ticks;
        _diskSpace.OnTick(now, _disk!.CheckpointBytes);
        _kernel.OnTimer(now, timer);
        _canRaiseLevel = _replica.CanRaiseLevel;
        _degradedReason = _replica.DegradedReason;
        _isDiskFilling = _diskSpace.Space.IsFilling;
        _methodTrouble = _replica.Methods.Report;
        (_heldWork, _minority) = (_replica.HeldWork.Report, _replica.HeldWork.Minority);
        _overloadReason = _replica.OverloadReason;
        EndTurn(now);
    }

    // Ends the turn first, so that the writer gets all earlier log records before the piece.
    private void WriteCheckpointPiece(Now now)
    {
        EndTurn(now);
        _disk!.Write(_kernel.NextPiece());
    }

    private StateSnapshot TakeSnapshot() => StateSnapshot.Of(_kernel, _replica, _scheduler, _disk!) with
    {
        Flapping = _flapping.Count,
        DiskFreeBytes = _diskSpace.Space.FreeBytes,
        IsDiskLow = _diskSpace.Space.IsLow,
        TimeUntilDiskLow = _diskSpace.Space.TimeUntilLow,
    };

    private void EndTurn(Now now)
    {
        _heap.TrimIfNeeded(_loop.IsInApplication, _replica.HeldBytes);
        if (_loop.IsAbandoned) return;
        // The change is passed on here instead of through the input queue. The inputs ahead of it would keep filling the writer's queue,
        // and the loop would then block on that queue.
        if (_isKernelDiskFull != _isDiskFull) _kernel.OnDiskFull(now, _isKernelDiskFull = !_isKernelDiskFull);
        _kernel.EndTurn(now);
        if (_loop.IsAbandoned) return;
        // Publish these values before the outputs report a change of them.
        _flapping = _replica.Placement?.Flapping ?? _flapping;
        _isClusterPaused = _replica.IsClusterPaused;
        _poolPauses = _replica.PoolPauses;
        _pools = _replica.Pools;
        ExecuteOutputs();
        _isClockOff = _replica.ClockOffByMs != 0;
        _areTimestampsRejected = _replica.AreTimestampsRejected;
        _unsettledReason = _replica.WhyUnsettled;
        _awaitsPartner = _replica.AwaitsPartner;
        _revoked = _replica.RevokedTokens;
        _marks = _replica.Marks;
        // This is checked after every turn, because a timer can change the ring too.
        if (_replica.RingFingerprint != _ringFingerprint) _metrics.Membership.RingChanged();
        _ringFingerprint = _replica.RingFingerprint;
        _planningMembers = _replica is { IsReady: true, Placement: { } placement } ? placement.LiveMembers : 0;
        _preferredBuckets = !_scheduler.IsDraining && _loop.QueueLength < IdleInputsMax ? _replica.PreferredBuckets : null;
    }

    private void ExecuteOutputs()
    {
        while (!_loop.IsAbandoned && _kernel.TryTake(out var output)) Execute(output!);
        _peers!.Flush();
    }

    private void Append(Persist persist)
    {
        // Appending can block, and must not delay the messages that are already released.
        _peers!.Flush();
        _waitsForDisk = true;
        if (persist.WantsCheckpoint) _disk!.ExpediteCheckpoint();
        RequireLogLevel?.Invoke(_replica.StoredLevel);
        _disk!.Append(persist.Record, persist.Buckets);
        _waitsForDisk = false;
    }

    private void Execute(Output output)
    {
        switch (output)
        {
            case Persist persist:
                Append(persist);
                break;
            case Core.Api.OffenderDeleted deleted:
                QuarantinedWorkflowDeleted?.Invoke(deleted.Id);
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
            case WorkerOutput workerOutput:
                if (workerOutput is AssignToWorker) _metrics.Tasks.Started();
                Connections.Send(workerOutput);
                break;
            case TakeClockBack back:
                HostClock.AcceptBackwardJump(back.MostMs);
                break;
            case JoinSlew slew:
                HostClock.JoinSlew(slew.AheadMs);
                break;
            case FollowClockDrift:
                HostClock.FollowDrift();
                break;
            case FollowClockStep:
                HostClock.AcceptForwardJump();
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
            case NodeSettled:
                Settled?.Invoke();
                break;
            case AsideCovered:
                QuarantinedDataReplicated?.Invoke();
                break;
            case Answer answer:
                if (_pendingCommands.TryGetValue(answer.CommandId, out var waiting))
                    waiting.Completion.TrySetResult(waiting.Lease is null
                        ? answer.Reply
                        : _largeResponses.Admit(answer.Reply, waiting.Lease));
                break;
            case SaveRateStarts save:
                _rateStarts?.Save(save);
                break;
            case StatisticsSample sample:
                Statistics.Add(sample);
                break;
            case SpanEnded span:
                _spans.Add(span);
                break;
            case Notice notice:
                _metrics.Tasks.On(notice);
                _log.Notice(notice);
                if (notice is ClockIsOff or StampRefused or MemberFlaps or MemberSteady) MemberNoticeRaised?.Invoke(notice);
                break;
            default:
                throw new InvariantException($"the host can do what the kernel asks, and {output.GetType().Name} it cannot");
        }
    }
}
