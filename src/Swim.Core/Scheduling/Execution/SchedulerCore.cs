using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The executor: the side of a node that runs tasks. It promises its free slots to planners (the nodes that decide what a workflow runs
/// next) as credits, starts the attempts that they dispatch, sends heartbeats, and resends each outcome until an owner has it on disk. It
/// stores nothing, so a crash loses only the running attempts, which planners retry.
/// </summary>
/// <remarks>
/// This is a state machine without I/O: each method takes an input, and adds the host's actions to an outbox. An attempt goes through these
/// steps:
/// <list type="number">
/// <item>A planner's <c>CreditDemand</c> arrives in <c>OnMessage</c>. <c>SlotLedger</c> grants it free slots, of the node itself or of a
/// group of workers.</item>
/// <item>The planner spends a credit on a <c>Dispatch</c>. For an attempt that is already known, the executor repeats its heartbeat or
/// unacknowledged outcome.</item>
/// <item>Otherwise, the attempt starts: a built-in tool through <c>StartTask</c>, and a handler through <c>WorkerTable.TryAssign</c>. If no
/// slot is free, the node is draining or the lease has expired, the executor replies with <c>AttemptHandedBack</c>.</item>
/// <item>While the attempt runs, <c>OnTimer</c> sends a heartbeat to the current planner every second, and forwards logs and checkpoints. A
/// stop request, a preemption, a timeout or an expired lease stops the attempt.</item>
/// <item>The outcome arrives in <c>OnTaskFinished</c> or <c>OnWorker</c>, and the slot can be granted again.</item>
/// <item><c>OutcomeReporter</c> resends the outcome until <c>AttemptEndedAck</c> arrives. Only then may a worker discard its result.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>No more attempts are started than there are slots, whatever credits the planners believe they have.</item>
/// <item>A repeated dispatch doesn't start an attempt that is running, recently finished or was handed back.</item>
/// <item>A dispatch for another epoch of this node never starts an attempt, because an earlier process may already have started it.</item>
/// </list>
/// </remarks>
internal sealed class SchedulerCore
{
    /// <summary>The number of finished attempts that are remembered, so that a delayed dispatch doesn't run one again.</summary>
    public const int RememberedMax = 4_096;

    /// <summary>
    /// The maximum number of unacknowledged outcomes of built-in tools. Beyond it, one of them is dropped, and its task runs again.
    /// </summary>
    public const int UnackedMax = 10_000;

    /// <summary>Timer kinds from this value upward belong to this class. Lower kinds belong to the state core.</summary>
    public const int TimersFrom = 100;

    /// <summary>The kind of the timer that is due when progress may be reported again.</summary>
    internal const int ProgressTimer = TimersFrom + 2;

    private const string ProgramFailed = "SHELL_EXIT";
    private const int TickTimer = TimersFrom;
    private const int LeaseTimer = TimersFrom + 1;
    private static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HeartbeatPeriod = WorkerTiming.PingPeriod;

    // The running attempts of built-in tools, each with the planner that dispatched it. Attempts on workers are in _workers.
    private readonly SortedDictionary<AttemptId, NodeId> _running = [];

    /// <summary>The attempts that were running when the node was told to stop. See <c>OnStopSignal</c>.</summary>
    private readonly HashSet<AttemptId> _mayBeSignaled = [];
    private readonly OutcomeReporter _outcomes = new();
    private readonly NoteBufferTable _notes = new();
    private readonly SlotLedger _ledger;
    private readonly WorkerTable _workers;
    private readonly LeaseTracker _leases = new();
    private readonly AtMostOnceLedger _atMostOnce = new();

    /// <summary>The worker groups whose slots <c>EndTurn</c> must grant.</summary>
    private readonly List<SlotGroup> _groupsToGrant = [];

    /// <summary>True if <c>EndTurn</c> must grant the node's own slots.</summary>
    private bool _mustGrant;
    private PlacementView? _placement;
    private long _nextHeartbeatTicks;

    /// <summary>When the pending lease timer is due, or <c>long.MaxValue</c> if none is set.</summary>
    private long _leaseTimerTicks = long.MaxValue;

    /// <summary>Creates an executor that runs the given number of built-in tools at once. Workers bring their own slots.</summary>
    public SchedulerCore(int slots) => (_ledger, _workers) = (new SlotLedger(slots), new WorkerTable(_outcomes, _notes));

    /// <summary>True if a worker that fails repeatedly gets no tasks for a while. The default is false.</summary>
    public bool HasWorkerBreakers { get => _workers.Groups.HasBreakers; init => _workers.Groups.HasBreakers = value; }

    /// <summary>The number of built-in tools that may run at once.</summary>
    public int Slots => _ledger.Slots;

    /// <summary>The number of built-in tools that are running.</summary>
    public int Running => _running.Count;

    /// <summary>The number of attempts that this node's workers have, including finished ones whose outcome isn't stored yet.</summary>
    public int WorkerAttempts => _workers.Attempts.Count;

    /// <summary>A snapshot of this node's worker groups.</summary>
    public IReadOnlyList<WorkerGroup> WorkerGroups => _workers.Groups.Describe();

    /// <summary>Counts the attempts that this node's workers are running, by pool. An idle pool has the count 0.</summary>
    internal Dictionary<string, int> CountRunningByPool()
    {
        var counts = _workers.Attempts.CountRunningByPool().ToDictionary();
        foreach (var group in _workers.Groups.All) counts.TryAdd(group.Kind.Pool, 0);
        return counts;
    }

    /// <summary>Returns the health and load of the worker with the given ID.</summary>
    public WorkerLoad LoadOf(string worker) => _workers.Find(worker)?.Load ?? default;

    /// <summary>True if nothing is running and every outcome is on an owner's disk.</summary>
    public bool IsIdle => _running.Count == 0 && WorkerAttempts == 0 && _outcomes.Count == 0;

    /// <summary>The number of the node's own free slots that are granted to planners as credits.</summary>
    public long Granted => _ledger.Outstanding;

    /// <summary>
    /// True if free slots are granted only by <see cref="EndTurn"/>, once for each turn, which is a batch of inputs that are handled
    /// together.
    /// </summary>
    internal bool DefersGrants { get; set; }

    /// <summary>True while <see cref="EndTurn"/> may have grants to send.</summary>
    internal bool HasDeferredGrants => _mustGrant || _groupsToGrant.Count > 0;

    /// <summary>Grants the slots that were freed or requested since the last call.</summary>
    internal void EndTurn(Outbox outbox)
    {
        var context = new ExecutorContext(default, _placement!, outbox);
        foreach (var group in _groupsToGrant) group.Grant(context);
        _groupsToGrant.Clear();
        if (_mustGrant) context.SendGrants(_ledger.Grant(_running.Count));
        _mustGrant = false;
    }

    /// <summary>Starts the periodic timer.</summary>
    public void Start(Now now, Outbox outbox) => outbox.SetTimer(new NodeTimer(TickTimer, 0, 0), now.After(TickPeriod));

    /// <summary>Applies a change of the member list, and frees the credits of planners that are gone.</summary>
    public void OnPlacement(Now now, PlacementView placement, Outbox outbox)
    {
        _placement = placement;
        _ledger.Keep(placement);
        _workers.OnPlacementChanged(ContextOf(now, outbox));
        RequestGrant(outbox);
    }

    /// <summary>True while the executor starts no new attempts.</summary>
    public bool IsDraining => _ledger.IsClosed;

    /// <summary>
    /// Starts or ends draining. While the executor is draining, running attempts continue, new dispatches are handed back, and all credits
    /// are recalled. The setting doesn't survive a restart.
    /// </summary>
    public void Drain(bool isDraining, Outbox outbox)
    {
        if (isDraining == IsDraining) return;
        _ledger.Close(isDraining);
        _workers.IsDraining = isDraining;
        RequestGrant(outbox);
    }

    /// <summary>
    /// Records that the node was told to stop. The signal may have reached its programs too, so a running program that now exits with an
    /// error counts as interrupted.
    /// </summary>
    internal void OnStopSignal() => _mayBeSignaled.UnionWith(_running.Keys);

    /// <summary>Handles a message from a planner or another owner.</summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (_placement is null || (message is CreditDemand demand && demand.ExecutorEpoch != _placement.Epoch)) return;
        var context = ContextOf(now, outbox);
        switch (message)
        {
            // Group 0 stands for the node's own slots, which run built-in tools.
            case CreditDemand { Group: 0 } m: _ledger.OnDemand(from, m); break;
            case CreditDemand m: _workers.OnDemand(context, from, m); break;
            case Dispatch m: OnDispatch(context, from, m); break;
            case LeaseExtended m: _leases.Extend(now, m); _workers.Attempts.OnLeases(context, m); break;
            case AttemptHasKey m: _workers.Attempts.OnKeyNotice(context, m); break;
            case StopAttempt m: OnStop(context, from, m); break;
            case Preempt m when m.ExecutorEpoch == _placement.Epoch: OnPreempt(context, from, m); break;
            case AttemptEndedAck m: _outcomes.OnAck(context, m); _workers.Attempts.OnAck(context, m); break;
            case AttemptNotesAck m: _notes.OnAck(m); break;
            case WorkerCatalogAck m: _workers.Catalog.OnAck(from, m); break;
            default: return;
        }

        RequestGrant(outbox);
    }

    /// <summary>
    /// Handles an input from the worker on the given connection. A hello must already have passed <see cref="HelloRules"/>.
    /// </summary>
    public void OnWorker(Now now, long connection, WorkerInput input, Outbox outbox)
    {
        if (_placement is not null) _workers.OnInput(ContextOf(now, outbox), connection, input);
        else outbox.Add(
            new DismissWorker(connection, new Refused(RefusalReason.Unavailable, "NOT_READY", "This node has not joined yet.")));
    }

    /// <summary>Logs text that the program of a <see cref="StartTask"/> attempt has written to the given stream.</summary>
    public void OnTaskOutput(Now now, AttemptId attempt, string stream, string text, Outbox outbox)
    {
        if (_running.ContainsKey(attempt)) _notes.GetOrAdd(ContextOf(now, outbox), attempt).Log(now, stream, text);
    }

    /// <summary>Handles the outcome of an attempt that <see cref="StartTask"/> started.</summary>
    public void OnTaskFinished(Now now, AttemptId attempt, AttemptOutcome outcome, Outbox outbox)
    {
        if (!_running.Remove(attempt, out var planner)) return;
        _leases.Remove(attempt);
        if (_mayBeSignaled.Remove(attempt) && outcome.Failure.Code == ProgramFailed)
            outcome = outcome with { Kind = AttemptOutcomeKind.Stopped, Failure = LossPolicy.Stop };
        if (_ledger.Preemptibles.Remove(attempt) && outcome.Kind == AttemptOutcomeKind.Stopped)
            outcome = outcome with { Failure = LossPolicy.Preemption };
        // The output of a short program is already in its outcome, so it isn't stored twice.
        var notes = _notes.Take(attempt) is { WasSent: true } buffer ? buffer.Unacknowledged : null;
        _outcomes.Add(ContextOf(now, outbox), new AttemptEnded(attempt, outcome) { Notes = notes }, planner);
        RequestGrant(outbox);
    }

    /// <summary>Extends the time limits of all running handlers by the time for which a debugger has paused the process.</summary>
    public void OnHeldByDebugger(TimeSpan time) => _workers.Attempts.ExtendLimitsBy(time);

    /// <summary>Handles one of this class's timers.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer.Kind == LeaseTimer) StopExpired(now, outbox);
        if (timer.Kind == ProgressTimer) _workers.Attempts.Reports.Flush(ContextOf(now, outbox));
        if (timer.Kind != TickTimer) return;
        outbox.SetTimer(timer, now.After(TickPeriod));
        if (_placement is null) return;
        var context = ContextOf(now, outbox);
        _outcomes.OnTick(context);
        _notes.OnTick(context);
        _workers.OnTick(context, TickPeriod, now.Ticks >= _nextHeartbeatTicks);
        if (now.Ticks >= _nextHeartbeatTicks) SendHeartbeats(now, outbox);
        _ledger.RecallAgain();
        RequestGrant(outbox);
    }

    private ExecutorContext ContextOf(Now now, Outbox outbox) =>
        new(now, _placement!, outbox) { DeferredGrants = DefersGrants ? _groupsToGrant : null };

    private void OnDispatch(ExecutorContext context, NodeId from, Dispatch dispatch)
    {
        var attempt = dispatch.Attempt;
        var isForThisEpoch = dispatch.ExecutorEpoch == context.Placement.Epoch;
        var group = isForThisEpoch && dispatch.ForWorker is { } options ? _workers.Groups.Find(options.Group) : null;
        if (isForThisEpoch)
            (dispatch.ForWorker is null ? _ledger : group?.Ledger)?.OnDispatch(from, dispatch.PlannerEpoch, dispatch.CreditsUsed);
        // A planner repeats a dispatch to find out what became of the attempt. A dispatch for another epoch (an earlier or later run of
        // this node's process) never starts anything, because the other process may have started it. The planner learns of the restart from
        // the member list.
        if (_running.ContainsKey(attempt) || _workers.Attempts.IsRunning(attempt))
            context.Send(from, new AttemptsRunning(context.Placement.Epoch, [attempt]));
        else if (isForThisEpoch && !_outcomes.IsDone(attempt) && !_outcomes.TryResend(context, attempt) && !MayHaveRun(dispatch))
            StartOrHandBack(context, from, dispatch);
        group?.Grant(context);
    }

    // This also records the attempt, so it returns false only once, except for an attempt that is about to be handed back again.
    private bool MayHaveRun(Dispatch dispatch) =>
        dispatch.RunsAtMostOnce && !_atMostOnce.TryAdd(dispatch.Attempt) && !_leases.WasHandedBack(dispatch.Attempt);

    private void StartOrHandBack(ExecutorContext context, NodeId from, Dispatch dispatch)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !_running.ContainsKey(dispatch.Attempt) && !_workers.Attempts.IsRunning(dispatch.Attempt)
                    && !_outcomes.Has(dispatch.Attempt),
                "an attempt that is running or has an outcome is not started again");
            Assertions.Check(dispatch.ExecutorEpoch == context.Placement.Epoch, "an attempt starts only in the epoch that its claim names");
        }

        var isExpired = dispatch.LeaseUntilUnixMs > 0 && context.Now.WallMs >= dispatch.LeaseUntilUnixMs;
        var mayStart = !isExpired && !IsDraining && !_leases.WasHandedBack(dispatch.Attempt);
        if (mayStart
            && (dispatch.ForWorker is null ? TryStartBuiltIn(context, from, dispatch) : _workers.TryAssign(context, from, dispatch)))
            return;
        // The planner will let another attempt start, so a delayed copy of this dispatch must not start this one.
        _leases.MarkHandedBack(dispatch.Attempt);
        context.Send(from, new AttemptHandedBack(dispatch.Attempt));
    }

    private bool TryStartBuiltIn(ExecutorContext context, NodeId from, Dispatch dispatch)
    {
        if (_running.Count >= Slots) return false;
        _running[dispatch.Attempt] = from;
        _ledger.Preemptibles.Add(dispatch);
        if (dispatch.LeaseUntilUnixMs > 0)
        {
            _leases.Begin(context.Now, dispatch.Attempt, dispatch.LeaseUntilUnixMs);
            SetLeaseTimer(context.Outbox);
        }

        context.Outbox.Add(new StartTask(dispatch.Attempt, dispatch.Tool, dispatch.Arguments, dispatch.Timeout)
        {
            TaskName = dispatch.TaskName,
            HasPrivateHttp = dispatch.HasPrivateHttp,
            Call = dispatch.Call,
        });
        return true;
    }

    private void StopExpired(Now now, Outbox outbox)
    {
        foreach (var attempt in _leases.TakeExpired(now)) outbox.Add(new StopTask(attempt));
        if (now.Ticks >= _leaseTimerTicks) _leaseTimerTicks = long.MaxValue;
        SetLeaseTimer(outbox);
    }

    // One timer serves all leases. If the lease that it was set for has been extended, it is set again when it fires.
    private void SetLeaseTimer(Outbox outbox)
    {
        if (_leases.NextTicks is not { } next || next >= _leaseTimerTicks) return;
        _leaseTimerTicks = next;
        outbox.SetTimer(new NodeTimer(LeaseTimer, 0, 0), next);
    }

    private void OnStop(ExecutorContext context, NodeId from, StopAttempt stop)
    {
        var attempt = stop.Attempt;
        if (_running.ContainsKey(attempt)) context.Outbox.Add(new StopTask(attempt));
        if (_running.ContainsKey(attempt) || _workers.Attempts.TryStop(context, attempt) || _outcomes.TryResend(context, attempt)) return;

        // The attempt is unknown here. If an earlier process was given it, a worker may still be running it, so nothing is reported.
        // Otherwise the stop has overtaken the dispatch, which must not start the attempt when it arrives.
        if (stop.ExecutorEpoch != 0 && stop.ExecutorEpoch < context.Placement.Epoch) return;
        _outcomes.MarkDone(attempt);
        var reason = new TaskFailure("CANCELLED", "Stopped before it began.", false);
        context.Send(from, new AttemptEnded(attempt, new AttemptOutcome(AttemptOutcomeKind.Stopped, default, reason, 0, 0)));
    }

    private void OnPreempt(ExecutorContext context, NodeId from, Preempt preempt)
    {
        var group = _workers.Groups.Find(preempt.Group);
        if ((preempt.Group == 0 ? _ledger : group?.Ledger)?.OnPreempt(from, preempt) is not { } attempt) return;
        if (!_workers.Attempts.TryStop(context, attempt, LossPolicy.Preemption)) context.Outbox.Add(new StopTask(attempt));
        group?.Grant(context);
    }

    private void SendHeartbeats(Now now, Outbox outbox)
    {
        _nextHeartbeatTicks = now.After(HeartbeatPeriod);
        var byPlanner = new SortedDictionary<NodeId, List<AttemptId>>();
        foreach (var attempt in _running.Keys)
        {
            if (_placement!.ActingOwners(Buckets.BucketOf(attempt.Workflow.Place)) is not [var planner, ..]) continue;
            if (!byPlanner.TryGetValue(planner, out var attempts)) byPlanner[planner] = attempts = [];
            attempts.Add(attempt);
        }

        foreach (var (planner, attempts) in byPlanner)
            outbox.Add(new SendToPeer(planner, new AttemptsRunning(_placement!.Epoch, attempts)));
    }

    private void RequestGrant(Outbox outbox)
    {
        _mustGrant = _placement is not null;
        if (!DefersGrants) EndTurn(outbox);
    }
}
