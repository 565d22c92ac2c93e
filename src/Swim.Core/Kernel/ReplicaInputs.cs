using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Kernel;

/// <summary>
/// Runs the turns of the state core. A turn routes one or more inputs to their components, plans the workflows that changed, and writes a
/// log record. <c>ReplicaCore</c> delegates its inputs to this class, unless the disk is full. See docs/internals/state.md.
/// </summary>
internal sealed class ReplicaInputs(ReplicaComponents components)
{
    // The periodic timer, which has kind 1.
    public static readonly NodeTimer Tick = new(1, 0, 0);

    private static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(100);

    // If the process was suspended for less than this, no other node has taken over, so no repair is needed.
    private static readonly TimeSpan SuspensionMin = TimeSpan.FromSeconds(2);

    // Error: NOT_READY (unavailable). The node hasn't joined the cluster, is still synchronizing, or is
    // [restarting after a failure](docs/operations/troubleshooting.md#when-the-node-fails).
    // Remedy: Retry. If it persists, [check the node](docs/operations/troubleshooting.md#a-node-is-not-ready).
    private static readonly Refused NotJoined =
        new(RefusalReason.Unavailable, "NOT_READY", "This node has not joined the cluster yet. Try again, or use another node.");

    private readonly TurnContext _turn = components.Turn;
    private readonly CellStore _store = components.Store;
    private readonly Replicator _replicator = components.Replicator;
    private readonly List<WorkflowId> _changed = [];
    private bool _wasPaused;

    /// <summary>True if inputs have been handled, but their planning and their log record are still pending.</summary>
    public bool HasOpenTurn { get; private set; }

    public static void SetTick(Now now, Outbox outbox) => outbox.SetTimer(Tick, now.After(TickPeriod));

    public void Start(Now now, Outbox outbox)
    {
        _store.EndReadingHistory();

        // Discard the list of changed workflows. Recovered workflows are planned in steps later, once the node knows which buckets it
        // plans.
        _store.TakeChanged([]);
        _store.History.WokenWorkflows.Clear();
        components.DormantRuns.OnStart(now);
        SetTick(now, outbox);
        PublishClusterChanges(outbox);
    }

    public void OnPlacement(Now now, PlacementView placement, Outbox outbox)
    {
        Begin(now, outbox);
        var previous = _turn.Placement;
        _turn.SetPlacement(_replicator.ApplyPeerStatus(placement));
        FlapNotices.ReportChanges(previous, _turn.Placement, outbox);
        components.Agreement.OnPlacement();
        components.Planner.OnPlacementChanged();
        components.MinorityWork.OnPlacement();
        components.Minority.OnPlacement();
        _replicator.OnPlacement(previous);
        components.OnPlannerRoleChanged();
        End();
    }

    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        JoinTurn(now, from, message, outbox);
        if (HasOpenTurn) End();
    }

    public void OnCommand(Now now, long commandId, Command command, Outbox outbox)
    {
        JoinTurn(now, commandId, command, outbox);
        if (HasOpenTurn) End();
    }

    /// <summary>Handles a message as part of the open turn, and usually leaves the turn open for further inputs.</summary>
    public void JoinTurn(Now now, NodeId from, PeerMessage message, Outbox outbox)
    {
        if (!AcceptsMessagesFrom(from)) return;
        Begin(now, outbox);
        if (!components.Minority.OnMessage(from, message)) Route(from, message);
        AfterInput();
    }

    /// <summary>Routes a message within a turn. A message about an archived workflow is delivered again once that is loaded.</summary>
    public void Route(NodeId from, PeerMessage message)
    {
        if (_store.History.All.Count > 0 && DeferUntilUnarchived(from, message)) return;
        components.Agreement.OnMessage(from, message);
        _replicator.OnMessage(from, message);
        components.Commands.OnMessage(from, message);
        if (components.Inbox.OnMessage(from, message) is { Count: > 0 } progressed) components.Commands.Reevaluate(progressed);
    }

    /// <summary>Handles a completed job on history files. It is also called while the disk is full, because reads continue.</summary>
    public void OnHistoryDone(Now now, HistoryDone done, Outbox outbox)
    {
        Begin(now, outbox);
        // Evict first, so that the newly loaded workflows stay in memory for the rest of this turn.
        _replicator.ArchiveLoader.OnTick();
        _replicator.Jobs.OnDone(done);
        if (!_turn.IsDiskFull) End();
    }

    public void JoinTurn(Now now, long commandId, Command command, Outbox outbox)
    {
        if (_turn.Placement is null)
        {
            outbox.Add(new Answer(commandId, NotJoined));
            return;
        }

        Begin(now, outbox);
        components.Commands.OnCommand(commandId, command);
        AfterInput();
    }

    public void EndTurn(Now now, Outbox outbox)
    {
        Begin(now, outbox);
        End();
    }

    // The planner's timer needs no handler, because every turn ends with planning.
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox)
    {
        if (timer == Tick) SetTick(now, outbox);
        if (_turn.Placement is null) return;
        Begin(now, outbox);
        _turn.IsTimerTurn = timer == Tick || timer.Kind == ReadyTaskPipeline.TimerKind;
        if (timer == Tick) OnTick();
        else if (timer.Kind == GossipHandler.TimerKind) _replicator.OnGossipDue();
        else if (timer == Archiver.Timer) components.History.Archiver.OnTimer();
        else if (timer == IdleMarker.Timer) components.DormantRuns.Marker.OnTimer();
        else if (timer == RunScanner.Timer) components.Commands.Scanner.OnTimer();
        End();
    }

    /// <summary>
    /// Returns false until this node has joined, for a sender that was removed and hasn't rejoined, and for a sender below the cluster's
    /// level. The last would otherwise copy new work in a repair, and run it alone once it finds that the members ignore it.
    /// </summary>
    public bool AcceptsMessagesFrom(NodeId node) =>
        _turn.Placement is { } placement && !IsRemoved(node) && !(placement.Find(node)?.Meta.Level < _store.System.Level.Value);

    /// <summary>
    /// Prepares for an input. If the process has been suspended since the last one, this starts a repair before anything is planned.
    /// </summary>
    public void Begin(Now now, Outbox outbox)
    {
        var elapsed = _turn.Placement is null ? TimeSpan.Zero : SinceLastInput(now);
        _turn.Begin(now, outbox);
        if (!HasOpenTurn) _store.Budget.Reset();
        if (elapsed >= SuspensionMin) _replicator.ResyncAfterPause(elapsed);
    }

    /// <summary>Ends the turn: plans, serves the commands that this node has sent to itself, and creates the log record.</summary>
    public void End()
    {
        if (Assertions.Enabled) Assertions.Check(!_turn.IsDiskFull, "no turn is committed while the disk is full");
        _replicator.ProcessCompletions();
        components.Commands.UnconfirmedCalls.StoreSpares();
        components.Commands.HeldSkips.StoreSaved();
        components.LostInputs.Flush();
        _store.IsRecordIncomplete = false;

        // Serving a command that this node sent to itself can change workflows, which must then be planned too.
        do Plan();
        while (components.Commands.Relay.DeliverLocal(components.Commands.Server) && _store.HasChanged);
        components.DisplacedEnds.Flush();
        _replicator.Commit();
        components.Agreement.EndTurn();
        _store.Budget.Reset();
        HasOpenTurn = false;
        _turn.IsTimerTurn = false;
        PublishClusterChanges(_turn.Outbox);
        if (_store.History.WokenWorkflows.Count > 0) components.Planner.Waiting.WakeNextTurn();
        components.Planner.Waiting.EndTurn();
    }

    // The monotonic clock stops while the machine sleeps. So the wall clock is consulted too, minus any known step of that clock.
    private TimeSpan SinceLastInput(Now now)
    {
        var last = _turn.Now;
        var sleptMs = Math.Clamp(now.WallMs - last.WallMs - last.SteppedMs, 0, int.MaxValue);
        return new TimeSpan(Math.Max(now.Ticks - last.Ticks, sleptMs * Now.TicksPerMs));
    }

    private void AfterInput()
    {
        HasOpenTurn = true;
        components.Commands.Relay.DeliverLocal(components.Commands.Server);
        // The next input must see a new language level or a removal, and planning needs the rest of the work budget. So both end the turn.
        // So does a call that was saved from a tombstone, because it must be stored in the same log record.
        if (_store.HasSystemChanges || _store.IsRecordIncomplete || _store.Budget.IsExhaustedForInputs) End();
        else _store.CloseRecordIfLarge();
    }

    private void Plan()
    {
        _changed.Clear();
        _store.TakeChanged(_changed);

        // A workflow that is given its key here starts in the same turn.
        if (components.Commands.KeyWaits.ResumeDue(_changed)) _store.TakeChanged(_changed);
        foreach (var id in _changed)
        {
            if (ScheduleClock.IsSchedule(id)) components.Commands.Schedules.OnChanged(id);
            else components.DuePlans.AddChanged(id);
        }

        components.DuePlans.Plan();
        components.Commands.Schedules.FireDue();
        components.Planner.PlanWaitingTasks(components.PlannerRole.Plans);
        _store.TakeChanged(_changed);
        _changed.SortDistinct();
        components.Commands.Reevaluate(_changed);
        components.Commands.Backups.CompletenessChecker.Reevaluate();
        components.DuePlans.TrimIfMemoryIsLow();
    }

    private void OnTick()
    {
        _replicator.OnTickBeforePlanning();
        components.Minority.OnTick();
        if (_replicator.Readiness.IsReady) components.DuePlans.Add(components.Planner.OnTick(components.PlannerRole.Plans));
        components.Planner.Waiting.OnTick();
        components.Planner.Holds.OnTick();
        components.Inbox.OnTick();
        components.Agreement.OnTick();
        components.Commands.OnTick();
        if (_replicator.Readiness.IsReady) components.MemberRemover.OnTick();
        if (_replicator.Readiness.IsReady) components.Writes.WriteDeclaredMarks();
        components.Runs.OnTick(_turn.Now);
        _store.Resources.ParsedValues.OnTick(_turn.Now);
        _store.Resources.DecodedCells.Clear();
        _store.Resources.Pages.ShrinkIfIdle(_turn.Now, _store.Buckets);
        _replicator.OnTickAfterPlanning(components.PlannerRole.HasCompleteReplica);
        components.History.OnTick();
        components.DormantRuns.OnTick();
    }

    // Returns true if the message must wait for an archived workflow. A message that covers many workflows, such as a heartbeat, never
    // waits for one of them. That workflow is loaded in the background instead, in time for the next such message.
    private bool DeferUntilUnarchived(NodeId from, PeerMessage message)
    {
        // An attempt's outcome is urgent, because it exists only in memory, and may be a late success that needs a compensation.
        if (message is not (AttemptsRunning or AttemptsHeld or TermAsks))
            return _replicator.Arrivals.TryDefer(from, message, WorkflowsOf(message), isUrgent: message is AttemptEnded);
        // The first request of a run that has woken would otherwise be lost. This copy queues behind the frame that it refers to.
        if (message is TermAsks asks && asks.Asks.Where(IsForDormantRun).ToList() is [_, ..] dormant)
            _replicator.Arrivals.TryDefer(from, asks with { Asks = dormant }, dormant.Select(static ask => ask.Run), isUrgent: false);
        var places = WorkflowsOf(message).Select(static id => id.Place).Where(_replicator.ArchiveLoader.MustLoad).ToList();
        if (places.Count > 0) _replicator.ArchiveLoader.TryLoad(places, 0, static _ => { });
        return false;
    }

    private bool IsForDormantRun(TermAsk ask) => _store.Find(Buckets.BucketOf(ask.Run.Place))?.HasUnloadedDormantAt(ask.Run.Place) == true;

    // Replicated writes and commands aren't listed, because their handlers load archived workflows themselves.
    private static IEnumerable<WorkflowId> WorkflowsOf(PeerMessage message) => message switch
    {
        AttemptEnded ended => [ended.Attempt.Workflow],
        AttemptNotes notes => [notes.Attempt.Workflow],
        AttemptsRunning running => running.Attempts.Select(static attempt => attempt.Workflow),
        AttemptsHeld held => held.Attempts.Select(static entry => entry.Attempt.Workflow),
        MajorityAsk ask => ask.Leases.Select(static lease => lease.Attempt.Workflow),
        TermAsks asks => asks.Asks.Select(static ask => ask.Run),
        WorkflowsRefused refused => refused.Workflows,
        _ => [],
    };

    private bool IsRemoved(NodeId node) => _store.System.Removals.Find(node) is { } removal
        && _turn.Placement.Find(node) is { } member && (member.Epoch <= removal.Epoch || member.State == MemberState.Left);

    // Tells the host about changes in the cluster-wide state: the language level, the pause after a restore, and removed members.
    private void PublishClusterChanges(Outbox outbox)
    {
        var (level, removals) = (_store.System.Level, _store.System.Removals);
        if (level.Refresh(_store))
        {
            outbox.Add(new LevelRaised(level.Value));
            // This node may now have to plan stored workflows that their first owner can't read.
            if (_turn.Placement is not null) components.DuePlans.AddAll();
        }

        if (_store.System.Pause.IsPaused != _wasPaused)
        {
            _wasPaused = !_wasPaused;
            outbox.Notify(new ClusterPauseChanged(_wasPaused));
            if (_turn.Placement is not null) components.OnPlannerRoleChanged();
        }

        if (!removals.Refresh(_store)) return;
        outbox.Add(new RemovalsChanged(removals.All));
        foreach (var removal in removals.All) _store.Writers.OnNodeRemoved(removal.Node, removal.AtUnixMs);
    }
}
