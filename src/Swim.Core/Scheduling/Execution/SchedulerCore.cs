using Swim.Core.Contract;
using Swim.Core.Execution.Workers;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Planning.Majority;
using Swim.Core.Pools;
using Swim.Core.Primitives;

namespace Swim.Core.Execution;

/// <summary>
/// The executing side of a node: grants slots as credits, starts what planners dispatch, shows what runs in heartbeats, and keeps
/// each end until an owner has it on disk. It writes no state; a crash loses only attempts, which planners run again.
/// </summary>
public sealed class SchedulerCore
{
    /// <summary>Attempts remembered as done, so that a late dispatch of one is not run again.</summary>
    public const int RememberedMax = 4_096;

    /// <summary>Ends kept for owners that do not answer; beyond it the oldest is dropped and its task runs again.</summary>
    public const int UnackedMax = 10_000;

    /// <summary>Timers of this kind and above are its own; those below belong to the state core.</summary>
    public const int TimersFrom = 100;

    /// <summary>Due when progress may be told again.</summary>
    internal const int ProgressTimer = TimersFrom + 2;

    private const string ProgramFailed = "SHELL_EXIT";
    private const int TickTimer = TimersFrom;
    private const int LeaseTimer = TimersFrom + 1;
    private static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HeartbeatPeriod = WorkerTiming.PingPeriod;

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

    /// <summary>A node that runs so many tasks of the built-in tools at once. Workers bring their own slots.</summary>
    public SchedulerCore(int slots) => (_ledger, _workers) = (new SlotLedger(slots), new WorkerTable(_ended, _notes));

    /// <summary>True where a worker that fails again and again gets no tasks for a while. Default false.</summary>
    public bool HasWorkerBreakers { get => _workers.Groups.HasBreakers; init => _workers.Groups.HasBreakers = value; }

    /// <summary>How many tasks of the built-in tools may run at once.</summary>
    public int Slots => _ledger.Slots;

    /// <summary>How many run now.</summary>
    public int Running => _running.Count;

    /// <summary>How many attempts the workers of this node have.</summary>
    public int WorkerAttempts => _workers.Attempts.Count;

    /// <summary>The workers of this node as they are now.</summary>
    public IReadOnlyList<WorkerGroup> WorkerGroups => _workers.Groups.Describe();

    /// <summary>How the worker with that ID is doing.</summary>
    public Pools.Elastic.WorkerLoad LoadOf(string worker) => _workers.Find(worker)?.Load ?? default;

    /// <summary>True when nothing runs and an owner has each end on its disk.</summary>
    public bool IsIdle => _running.Count == 0 && WorkerAttempts == 0 && _ended.Count == 0;

    /// <summary>Free slots that are granted to planners.</summary>
    public long Granted => _ledger.Outstanding;

    /// <summary>True where free slots are granted only by <see cref="EndTurn"/>, once for all inputs before it.</summary>
    internal bool SavesGrants { get; set; }

    /// <summary>True while <see cref="EndTurn"/> may have something to say.</summary>
    internal bool OwesGrants => _isUngranted || _ungranted.Count > 0;

    /// <summary>Grants the slots that the inputs since the last call have freed or asked for.</summary>
    internal void EndTurn(Outbox outbox)
    {
        var call = new ExecutorCall(default, _placement!, outbox);
        foreach (var group in _ungranted) group.Grant(call);
        _ungranted.Clear();
        if (_isUngranted) call.Grant(_ledger.Grant(_running.Count));
        _isUngranted = false;
    }

    /// <summary>Begins.</summary>
    public void Start(Now now, Outbox outbox) => outbox.SetTimer(new NodeTimer(TickTimer, 0, 0), now.After(TickPeriod));

    /// <summary>The members changed.</summary>
    public void OnPlacement(Now now, Placement placement, Outbox outbox)
    {
        _placement = placement;
        _ledger.Keep(placement);
        _workers.OnPlacement(CallOf(now, outbox));
        TellGrants(outbox);
    }

    /// <summary>True while no dispatched attempt is begun.</summary>
    public bool IsDraining => _ledger.IsClosed;

    /// <summary>
    /// Begins no attempt from now on, or begins attempts again. What runs goes on; what is dispatched goes back unstarted, and all
    /// credits are recalled. Lost with a restart.
    /// </summary>
    public void Drain(bool isDraining, Outbox outbox)
    {
        if (isDraining == IsDraining) return;
        _ledger.Close(isDraining);
        _workers.IsDraining = isDraining;
        TellGrants(outbox);
    }

    /// <summary>
    /// The node was told to stop. The signal may have reached its programs too, so one that runs now and exits with an error was interrupted.
    /// </summary>
    internal void OnStopSignal() => _mayBeSignalled.UnionWith(_running.Keys);

    /// <summary>A planner said something.</summary>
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

    /// <summary>A worker said something on the connection with that number; a hello has passed <see cref="HelloRules"/>.</summary>
    public void OnWorker(Now now, long connection, WorkerInput input, Outbox outbox)
    {
        if (_placement is not null) _workers.OnInput(CallOf(now, outbox), connection, input);
        else outbox.Add(new DismissWorker(connection, new Refused(RefusalReason.Unavailable, "NOT_READY", "This node has not joined yet.")));
    }

    /// <summary>The program of an attempt that <see cref="StartTask"/> began has written to that stream.</summary>
    public void OnTaskOutput(Now now, AttemptId attempt, string stream, string text, Outbox outbox)
    {
        if (_running.ContainsKey(attempt)) _notes.Of(CallOf(now, outbox), attempt).Log(now, stream, text);
    }

    /// <summary>An attempt that <see cref="StartTask"/> began has ended.</summary>
    public void OnTaskFinished(Now now, AttemptId attempt, AttemptOutcome outcome, Outbox outbox)
    {
        if (!_running.Remove(attempt, out var planner)) return;
        _leases.Remove(attempt);
        if (_mayBeSignalled.Remove(attempt) && outcome.Failure.Code == ProgramFailed)
            outcome = outcome with { Kind = AttemptOutcomeKind.Stopped, Failure = Losses.Stop };
        if (_ledger.Preemptibles.Remove(attempt) && outcome.Kind == AttemptOutcomeKind.Stopped)
            outcome = outcome with { Failure = Losses.Preemption };
        // What a short program wrote is in its outcome, and is not stored twice.
        var notes = _notes.Take(attempt) is { WasSent: true } begun ? begun.Rest : null;
        _ended.Add(CallOf(now, outbox), new AttemptEnded(attempt, outcome) { Notes = notes }, planner);
        TellGrants(outbox);
    }

    /// <summary>A debugger has held the process for so long. That counts against the time limits of no handler.</summary>
    public void OnHeldByDebugger(TimeSpan time) => _workers.Attempts.Excuse(time);

    /// <summary>A timer is due.</summary>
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
        // Who sends it again asks what became of it. Another life may have begun it: that this is a new one the members say.
        if (_running.ContainsKey(attempt) || _workers.Attempts.Runs(attempt))
            call.Send(from, new AttemptsRunning(call.Placement.Epoch, [attempt]));
        else if (isForThisLife && !_ended.IsDone(attempt) && !_ended.TryRepeat(call, attempt)) BeginOrHandBack(call, from, dispatch);
        group?.Grant(call);
    }

    private void BeginOrHandBack(ExecutorCall call, NodeId from, Dispatch dispatch)
    {
        var isExpired = dispatch.LeaseUntilUnixMs > 0 && call.Now.WallMs >= dispatch.LeaseUntilUnixMs;
        var mayBegin = !isExpired && !IsDraining && !_leases.IsTurnedAway(dispatch.Attempt);
        if (mayBegin && (dispatch.ForWorker is null ? TryBegin(call, from, dispatch) : _workers.TryAssign(call, from, dispatch))) return;
        // Whoever hears of it lets another begin: a copy of this dispatch must not.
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

    // One timer for all leases: it looks again where those that it was set for were extended.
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
