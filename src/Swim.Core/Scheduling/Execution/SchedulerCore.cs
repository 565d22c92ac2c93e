using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Planning.Majority;
using Swim.Core.Pools;
using Swim.Core.Primitives;

namespace Swim.Core.Execution;

/// <summary>
/// The executor: the side of a node that runs tasks. It grants its free slots to planners as credits, starts the attempts that they
/// dispatch, sends heartbeats, and resends each outcome until an owner has it on disk. It stores nothing, so a crash loses only the running
/// attempts, which planners retry.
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
public sealed class SchedulerCore
{
    /// <summary>The number of finished attempts that are remembered, so that a delayed dispatch doesn't run one again.</summary>
    public const int RememberedMax = 4_096;

    /// <summary>
    /// The maximum number of unacknowledged outcomes of built-in tools. Beyond it, the oldest is dropped, and its task runs again.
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
    private readonly HashSet<AttemptId> _mayBeSignalled = [];
    private readonly EndReports _ended = new();
    private readonly NoteBook _notes = new();
    private readonly SlotLedger _ledger;
    private readonly WorkerTable _workers;
    private readonly LeaseLedger _leases = new();
    private readonly List<SlotGroup> _ungranted = [];
    private bool _isUngranted;
    private Placement? _placement;
    private long _heartbeatDue;
    private long _leaseTimerTicks = long.MaxValue;

    /// <summary>Creates an executor that runs the given number of built-in tools at once. Workers bring their own slots.</summary>
    public SchedulerCore(int slots) => (_ledger, _workers) = (new SlotLedger(slots), new WorkerTable(_ended, _notes));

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

    /// <summary>Returns the health and load of the worker with the given ID.</summary>
    public Pools.Elastic.WorkerLoad LoadOf(string worker) => _workers.Find(worker)?.Load ?? default;

    /// <summary>True if nothing is running and every outcome is on an owner's disk.</summary>
    public bool IsIdle => _running.Count == 0 && WorkerAttempts == 0 && _ended.Count == 0;

    /// <summary>The number of the node's own free slots that are granted to planners as credits.</summary>
    public long Granted => _ledger.Outstanding;

    /// <summary>True if free slots are granted only by <see cref="EndTurn"/>, once for all inputs of the turn.</summary>
    internal bool SavesGrants { get; set; }

    /// <summary>True while <see cref="EndTurn"/> may have grants to send.</summary>
    internal bool OwesGrants => _isUngranted || _ungranted.Count > 0;

    /// <summary>Grants the slots that were freed or requested since the last call.</summary>
    internal void EndTurn(Outbox outbox)
    {
        var call = new ExecutorCall(default, _placement!, outbox);
        foreach (var group in _ungranted) group.Grant(call);
        _ungranted.Clear();
        if (_isUngranted) call.Grant(_ledger.Grant(_running.Count));
        _isUngranted = false;
    }

    /// <summary>Starts the periodic timer.</summary>
    public void Start(Now now, Outbox outbox) => outbox.SetTimer(new NodeTimer(TickTimer, 0, 0), now.After(TickPeriod));

    /// <summary>Applies a change of the member list, and frees the credits of planners that are gone.</summary>
    public void OnPlacement(Now now, Placement placement, Outbox outbox)
    {
        _placement = placement;
        _ledger.Keep(placement);
        _workers.OnPlacement(CallOf(now, outbox));
        TellGrants(outbox);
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
        TellGrants(outbox);
    }

    /// <summary>
    /// Records that the node was told to stop. The signal may have reached its programs too, so a running program that now exits with an
    /// error counts as interrupted.
    /// </summary>
    internal void OnStopSignal() => _mayBeSignalled.UnionWith(_running.Keys);

    /// <summary>Handles a message from a planner or another owner.</summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (_placement is null || (message is CreditDemand demand && demand.ExecutorEpoch != _placement.Epoch)) return;
        var call = CallOf(now, outbox);
        switch (message)
        {
            case CreditDemand { Group: 0 } m: _ledger.OnDemand(from, m); break;
            case CreditDemand m: _workers.OnDemand(call, from, m); break;
            case Dispatch m: OnDispatch(call, from, m); break;
            case LeaseExtended m: _leases.Extend(now, m); _workers.Attempts.OnLeases(call, m); break;
            case AttemptHasKey m: _workers.Attempts.OnKey(call, m); break;
            case StopAttempt m: OnStop(call, from, m); break;
            case Preempt m when m.ExecutorEpoch == _placement.Epoch: OnPreempt(call, from, m); break;
            case AttemptEndedAck m: _ended.OnAck(m); _workers.Attempts.OnAck(call, m); break;
            case AttemptNotesAck m: _notes.OnAck(m); break;
            case WorkerCatalogAck m: _workers.Catalog.OnAck(from, m); break;
            default: return;
        }

        TellGrants(outbox);
    }

    /// <summary>
    /// Handles an input from the worker on the given connection. A hello must already have passed <see cref="HelloRules"/>.
    /// </summary>
    public void OnWorker(Now now, long connection, WorkerInput input, Outbox outbox)
    {
        if (_placement is not null) _workers.OnInput(CallOf(now, outbox), connection, input);
        else outbox.Add(new DismissWorker(connection, new Refused(RefusalReason.Unavailable, "NOT_READY", "This node has not joined yet.")));
    }

    /// <summary>Logs text that the program of a <see cref="StartTask"/> attempt has written to the given stream.</summary>
    public void OnTaskOutput(Now now, AttemptId attempt, string stream, string text, Outbox outbox)
    {
        if (_running.ContainsKey(attempt)) _notes.Of(CallOf(now, outbox), attempt).Log(now, stream, text);
    }

    /// <summary>Handles the outcome of an attempt that <see cref="StartTask"/> started.</summary>
    public void OnTaskFinished(Now now, AttemptId attempt, AttemptOutcome outcome, Outbox outbox)
    {
        if (!_running.Remove(attempt, out var planner)) return;
        _leases.Remove(attempt);
        if (_mayBeSignalled.Remove(attempt) && outcome.Failure.Code == ProgramFailed)
            outcome = outcome with { Kind = AttemptOutcomeKind.Stopped, Failure = Losses.Stop };
        if (_ledger.Preemptibles.Remove(attempt) && outcome.Kind == AttemptOutcomeKind.Stopped)
            outcome = outcome with { Failure = Losses.Preemption };
        // The output of a short program is already in its outcome, so it isn't stored twice.
        var notes = _notes.Take(attempt) is { WasSent: true } begun ? begun.Rest : null;
        _ended.Add(CallOf(now, outbox), new AttemptEnded(attempt, outcome) { Notes = notes }, planner);
        TellGrants(outbox);
    }

    /// <summary>Extends the time limits of all running handlers by the time for which a debugger has paused the process.</summary>
    public void OnHeldByDebugger(TimeSpan time) => _workers.Attempts.Excuse(time);

    /// <summary>Handles one of this class's timers.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer.Kind == LeaseTimer) StopExpired(now, outbox);
        if (timer.Kind == ProgressTimer) _workers.Attempts.Reports.Flush(CallOf(now, outbox));
        if (timer.Kind != TickTimer) return;
        outbox.SetTimer(timer, now.After(TickPeriod));
        if (_placement is null) return;
        var call = CallOf(now, outbox);
        _ended.Tend(call);
        _notes.Tend(call);
        _workers.Tend(call, TickPeriod, now.Ticks >= _heartbeatDue);
        if (now.Ticks >= _heartbeatDue) Heartbeat(now, outbox);
        _ledger.RecallAgain();
        TellGrants(outbox);
    }

    private ExecutorCall CallOf(Now now, Outbox outbox) => new(now, _placement!, outbox) { Ungranted = SavesGrants ? _ungranted : null };

    private void OnDispatch(ExecutorCall call, NodeId from, Dispatch dispatch)
    {
        var attempt = dispatch.Attempt;
        var isForThisLife = dispatch.ExecutorEpoch == call.Placement.Epoch;
        var group = isForThisLife && dispatch.ForWorker is { } terms ? _workers.Groups.Find(terms.Group) : null;
        if (isForThisLife)
            (dispatch.ForWorker is null ? _ledger : group?.Ledger)?.OnDispatch(from, dispatch.PlannerEpoch, dispatch.CreditsUsed);
        // A repeated dispatch asks what became of the attempt. One for another epoch is otherwise ignored, because an earlier process may
        // have started it. The planner learns of the restart from the member list.
        if (_running.ContainsKey(attempt) || _workers.Attempts.Runs(attempt))
            call.Send(from, new AttemptsRunning(call.Placement.Epoch, [attempt]));
        else if (isForThisLife && !_ended.IsDone(attempt) && !_ended.TryRepeat(call, attempt)) BeginOrHandBack(call, from, dispatch);
        group?.Grant(call);
    }

    private void BeginOrHandBack(ExecutorCall call, NodeId from, Dispatch dispatch)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !_running.ContainsKey(dispatch.Attempt) && !_workers.Attempts.Runs(dispatch.Attempt) && !_ended.Has(dispatch.Attempt),
                "an attempt that is running or has an outcome is not started again");
        }
        if (Assertions.Enabled)
            Assertions.Check(dispatch.ExecutorEpoch == call.Placement.Epoch, "an attempt starts only in the epoch that its claim names");
        var isExpired = dispatch.LeaseUntilUnixMs > 0 && call.Now.WallMs >= dispatch.LeaseUntilUnixMs;
        var mayBegin = !isExpired && !IsDraining && !_leases.IsTurnedAway(dispatch.Attempt);
        if (mayBegin && (dispatch.ForWorker is null ? TryBegin(call, from, dispatch) : _workers.TryAssign(call, from, dispatch))) return;
        // The planner will let another attempt start, so a delayed copy of this dispatch must not start this one.
        _leases.TurnAway(dispatch.Attempt);
        call.Send(from, new AttemptHandedBack(dispatch.Attempt));
    }

    private bool TryBegin(ExecutorCall call, NodeId from, Dispatch dispatch)
    {
        if (_running.Count >= Slots) return false;
        _running[dispatch.Attempt] = from;
        _ledger.Preemptibles.Add(dispatch);
        if (dispatch.LeaseUntilUnixMs > 0)
        {
            _leases.Begin(call.Now, dispatch.Attempt, dispatch.LeaseUntilUnixMs);
            WatchLeases(call.Outbox);
        }

        call.Outbox.Add(new StartTask(dispatch.Attempt, dispatch.Tool, dispatch.Arguments, dispatch.Timeout)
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
        WatchLeases(outbox);
    }

    // One timer serves all leases. If the lease that it was set for has been extended, it is set again when it fires.
    private void WatchLeases(Outbox outbox)
    {
        if (_leases.NextTicks is not { } next || next >= _leaseTimerTicks) return;
        _leaseTimerTicks = next;
        outbox.SetTimer(new NodeTimer(LeaseTimer, 0, 0), next);
    }

    private void OnStop(ExecutorCall call, NodeId from, StopAttempt stop)
    {
        var attempt = stop.Attempt;
        if (_running.ContainsKey(attempt)) call.Outbox.Add(new StopTask(attempt));
        if (_running.ContainsKey(attempt) || _workers.Attempts.TryStop(call, attempt) || _ended.TryRepeat(call, attempt)) return;
        if (stop.ExecutorEpoch != 0 && stop.ExecutorEpoch < call.Placement.Epoch) return;
        _ended.Remember(attempt);
        var why = new TaskFailure("CANCELLED", "Stopped before it began.", false);
        call.Send(from, new AttemptEnded(attempt, new AttemptOutcome(AttemptOutcomeKind.Stopped, default, why, 0, 0)));
    }

    private void OnPreempt(ExecutorCall call, NodeId from, Preempt preempt)
    {
        var group = _workers.Groups.Find(preempt.Group);
        if ((preempt.Group == 0 ? _ledger : group?.Ledger)?.OnPreempt(from, preempt) is not { } attempt) return;
        if (!_workers.Attempts.TryStop(call, attempt, Losses.Preemption)) call.Outbox.Add(new StopTask(attempt));
        group?.Grant(call);
    }

    private void Heartbeat(Now now, Outbox outbox)
    {
        _heartbeatDue = now.After(HeartbeatPeriod);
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

    private void TellGrants(Outbox outbox)
    {
        _isUngranted = _placement is not null;
        if (!SavesGrants) EndTurn(outbox);
    }
}
