using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.FollowUps;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Replication.Push;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning;

/// <summary>
/// Advances workflows: it claims ready tasks against credits (free slots that executors have promised), and handles lost executors, retries
/// and cancellation. It runs on a workflow's first acting owner and decides from the cells alone, so any owner can take over. Two
/// simultaneous planners are safe, because the ranking of statuses and the fencing token resolve their conflicts.
/// </summary>
/// <remarks>
/// The planner works in turns. A turn is a batch of inputs that ends with one log record, and has these steps:
/// <list type="number">
/// <item>Inputs write cells, which marks the affected tasks as touched in <c>RunState</c>. <c>PlannerInbox.OnMessage</c> delivers outcomes,
/// heartbeats, credits and permits. On the periodic tick, <c>OnTick</c> finds claims that have timed out.</item>
/// <item><c>PlanningWorklist.Plan</c> calls <c>Plan</c> for each changed workflow that this node plans.</item>
/// <item><c>Advance</c> handles the workflow as a whole: replaced results, continuations and timeouts. It then calls <c>PlanTask</c> for
/// each touched task.</item>
/// <item><c>PlanTask</c> releases a finished task, cancels a stopped one, checks a running one (<c>CheckClaim</c>), starts a control task
/// (<c>ControlFlowPlanner.Begin</c>), or queues a ready one (<c>ClaimGranter.Enqueue</c>).</item>
/// <item><c>Advance</c> then starts pending compensations and reports a finished workflow. If a child workflow has finished, its parent
/// advances too.</item>
/// <item><c>PlanWaitingTasks</c> visits the tasks whose timers are due, and the queued tasks for which there is a credit. Each goes through
/// <c>PlanTask</c> again, which now claims a dequeued task (<c>ClaimGranter.Claim</c>).</item>
/// <item><c>ReadyTaskPipeline.EndTurn</c> sends the requests for credits and permits, and sets the next timer.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>The planner's memory is only a cache. Queues, timers and tracked claims can be rebuilt from the cells.</item>
/// <item>Planning a task again is harmless, so a caller may touch a task whenever it might have changed.</item>
/// <item>A turn's work is bounded. When the budget is exhausted, the remaining tasks stay touched, and the workflow is replanned in the
/// next turn.</item>
/// <item>A lost attempt is recorded before its task is retried, and an <c>at_most_once</c> task is never retried after a loss.</item>
/// </list>
/// </remarks>
internal sealed class Planner
{
    // Failure detection takes longer than this. If a younger claim is lost, another node already considered its executor dead.
    private const long UnbegunMs = 250;

    // Limits the tasks visited per turn. A visit can write a failure without using a slot, and the log record must stay small.
    private const int TurnsMax = 1_000;

    private readonly ReplicaCall _call;
    private readonly CellStore _store;
    private readonly RunWriter _writes;
    private readonly TaskEnds _ends;
    private readonly ReplacedResults _replacedResults;
    private readonly ControlFlow _flow;
    private readonly Continuations _continuations;
    private readonly FailureHooks _hooks;
    private readonly MethodPlanner _methods;

    public Planner(
        ReplicaCall call, CellStore store, RunWriter writes, ClockMonitor clock, ReplicationAcks acks, PackLoads loads, Proposer proposer)
    {
        _call = call;
        _store = store;
        _writes = writes;
        _ends = new TaskEnds(call, store, writes);
        Waiting = new WaitingRoom(call, store);
        var decisions = new Decisions(call, store, writes, proposer, Waiting.Offers);
        Claims = new ClaimBook(call, store, writes, Waiting.Offers, Waiting.Retries, new FirmClaims(call, proposer, Waiting.Credits));
        Moves = new ClaimMoves(call, store, writes, Claims);
        Notes = new NoteCommits(call, store, writes);
        Majority = new MajorityClaims(call, store, acks, Waiting.Credits, Claims);
        Voter = new MajorityVoter(call, store, clock);
        Renewals = new MajorityRenewals(call, writes, Claims, Majority.IsUndurable);
        Grants = new ClaimGrants(call, store, writes, Waiting, Claims, Majority, _ends, decisions);
        _replacedResults = new ReplacedResults(call, store, writes, Claims, Majority);
        _flow = new ControlFlow(call, store, writes, new Agenda(Waiting.Retries, call.Settings.SleepMax), _ends);
        Commits = new AttemptCommits(call, store, writes, Claims, Majority, _ends, Moves, Notes, _flow, Waiting.Credits.Times, decisions);
        Keys = new KeyKeeper(store, writes, _flow.Agenda);
        _continuations = new Continuations(call, store, writes, _flow.Agenda, loads);
        _hooks = new FailureHooks(store, writes, _flow.Agenda);
        var handovers = new Handovers(store, writes, proposer, _flow.Agenda, loads);
        _methods = new MethodPlanner(call, store, writes, proposer, decisions, Waiting.Offers, _flow.Agenda, _ends, handovers);
    }

    public KeyKeeper Keys { get; }

    public WaitingRoom Waiting { get; }

    public ClaimGrants Grants { get; }

    public ClaimBook Claims { get; }

    public ClaimMoves Moves { get; }

    public NoteCommits Notes { get; }

    public MajorityClaims Majority { get; }

    public MajorityVoter Voter { get; }

    public MajorityRenewals Renewals { get; }

    public AttemptCommits Commits { get; }

    /// <summary>Plans the tasks of a workflow that have changed (see <see cref="RunState.TakeTouched"/>).</summary>
    public void Plan(WorkflowId id)
    {
        Keys.OnChanged(id);
        _continuations.OnChanged(id);
        if (_store.Find(id) is not { } cells)
        {
            _methods.Forget(id);
            Waiting.Forget(id);
            return;
        }

        // Deriving the workflow's state would use scarce memory, and this turn has no budget left to plan it anyway.
        if (_store is { Budget.IsSpent: true, Commons.IsTight: true } && !DerivedRun.Of(cells).IsAwake)
        {
            _flow.Agenda.Soon(id);
            return;
        }

        if (cells.Run is null) return;
        using var holding = cells.TakeInHand();
        Waiting.Refresh();
        foreach (var rival in cells.Rivals) YieldKey(rival);
        YieldKey(cells);
        Advance(cells);
    }

    // After a partition, two workflows may have the same idempotency key. One keeps it, and the others are cancelled.
    private void YieldKey(WorkflowCells cells)
    {
        if (cells is not { Phase: WorkflowPhase.Active, Run: { } run, SupersededBy: { } holder } || run.Outcome.IsTerminal()) return;
        // A workflow method may have started on other owners, so it yields only if the conflicting run is known to have started.
        if (run.Method is not null && _store.Find(holder)?.HasFirmEntry != true) return;
        _call.Outbox.Notify(new KeyYielded(cells.Id, holder));
        _writes.WriteStop(cells, StopCause.Cancelled);
        Advance(cells);
    }

    private void Advance(WorkflowCells cells)
    {
        _replacedResults.Answer(cells);
        var run = cells.Run!;
        cells.WasSeenOpen |= !run.Outcome.IsTerminal();
        _continuations.Follow(cells);
        if (!_flow.Prepare(cells, run)) return;
        if (!_store.Budget.IsSpent) PlanTouchedTasks(cells, run);
        if (run.Effects is { } book) _flow.Rollbacks.Plan(cells, book);
        if (_store.Budget.IsSpent) _flow.Agenda.Soon(cells.Id);
        ReportIfFinished(cells, run);
        if (run.Outcome.IsTerminal()) FollowUp(cells, run);
        if (_flow.Conclude(cells, run) is { } parent) Advance(parent);
    }

    private void FollowUp(WorkflowCells ended, RunState run)
    {
        Keys.OnEnded(ended);
        _continuations.OnChanged(ended.Id);
        _hooks.Report(ended, run);
        if (run.Method is not null) _methods.Forget(ended.Id);
    }

    private void PlanTouchedTasks(WorkflowCells cells, RunState run)
    {
        var hadEnded = run.Rules.HasMainEnded;
        foreach (var index in run.TakeTouched())
        {
            // Planning a task can reopen a finished workflow. Its timeout and its parent must then be checked before anything starts.
            var isOpenAgain = hadEnded && !run.Rules.HasMainEnded;
            if (_store.Budget.IsSpent || isOpenAgain) run.Touch(index);
            else PlanTask(cells, run, run.Definition.Tasks[index], turn: null);
        }
    }

    // `dequeued` is null unless the task has just been taken from the ready queue.
    private void PlanTask(WorkflowCells cells, RunState run, TaskDefinition task, Turn? turn)
    {
        if (cells.HasImpossibleStatus(task) || (run.Method is not null && !_methods.Follow(cells, run, task)))
        {
            Forget(cells, task.Index);
            return;
        }

        // A handler that returned a workflow has given up its slot and its limits.
        if (task.Need.IsForWorker && cells.ChildIdOf(task.Index) is not null) Forget(cells, task.Index);

        // The planner runs control tasks, such as loops and waits, itself. They need no executor.
        if (_flow.Follow(cells, run, task)) return;
        if (run[task.Index].IsTerminal() || cells.StatusOf(task.Index) is { State: TaskState.Succeeded }) Forget(cells, task.Index);
        else if (run.Stops(task)) Cancel(cells, run, task, null);
        else if (Waiting.Gates.CancellationOf(new TaskRef(cells.Id, task.Index)) is { } why) Cancel(cells, run, task, why);
        else if (ControlFlow.AwaitPlace(cells, task)) Forget(cells, task.Index);
        else if (NextAttemptOf(cells, run, task) is { } next) Start(next, turn);
        // At any language level, a task that has lost attempts may be held for a trial run.
        var mayBeHeld = run.Definition.Level >= Scheduling.Level || cells.MayHave(CellKind.AttemptEnd);
        if (mayBeHeld && !task.IsControl) UpdateLimits(cells, run, task);
    }

    // An attempt holds its limits from its claim until it finishes. Between two attempts, the task holds none.
    private void UpdateLimits(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var (status, self) = (cells.StatusOf(task.Index), new TaskRef(cells.Id, task.Index));
        if (run[task.Index].IsTerminal()) Waiting.Leave(self);
        else if (status is { State: TaskState.Claimed or TaskState.Running }
            && !cells.HasEnded(task.Index, status.Generation, status.Attempt))
            Waiting.Gates.Hold(cells, task, status.Generation, status.Attempt);
        else if (!run.IsReady(task)) Waiting.Leave(self);
    }

    /// <summary>Handles a change of the member list, which can change the planners of buckets and the set of voters.</summary>
    public void OnPlacement()
    {
        Voter.OnPlacement();
        Claims.OnPlacement();
        _continuations.OnPlacement();
    }

    /// <summary>Counts a voter's votes, and returns the workflows to plan again.</summary>
    public SortedSet<WorkflowId> OnVotes(NodeId from, MajorityVotes votes)
    {
        var touched = new SortedSet<WorkflowId>();
        foreach (var vote in votes.Votes)
        {
            if (Majority.OnVote(from, votes.Round, vote) is { } workflow) touched.Add(workflow);
        }

        Renewals.OnVotes(from, votes);
        return touched;
    }

    /// <summary>Checks claims and leases for timeouts, and returns the workflows to plan again.</summary>
    public SortedSet<WorkflowId> Tend(Func<WorkflowId, bool> plans)
    {
        var touched = Claims.Tend();
        touched.UnionWith(Majority.Tend(plans));
        touched.UnionWith(_replacedResults.Undecided);
        Renewals.Tend(plans);
        Voter.Tend();
        _methods.Tend();
        return touched;
    }

    /// <summary>Plans the tasks whose timers are due, and claims queued tasks in order while there are credits.</summary>
    public void PlaceWaiting(Func<WorkflowId, bool> plans)
    {
        Waiting.Refresh();
        Grants.Oldest.Wake();
        var step = Waiting.BeginStep();
        for (var turns = 0; turns < TurnsMax && !_store.Budget.IsSpent; turns++)
        {
            _methods.Wake();

            // Timers go first, up to their budget. Then urgent timers alternate with queued tasks, so that a burst of timers can't starve
            // the queue.
            var isLong = turns >= step;
            if (isLong) Waiting.EndStep();
            var turn = isLong && turns % 2 == 0 ? Waiting.TakeTurn() : null;
            var due = turn is null ? Waiting.TakeDue(isUrgentOnly: isLong) : null;
            if (due is null) turn ??= Waiting.TakeTurn();
            if ((due ?? turn?.Task) is not { } next) return;
            _store.CutIfWide();
            if (_store.Find(next.Workflow) is not { } cells) continue;
            if (plans(next.Workflow) && cells.Run is { } run) Visit(cells, run, next, turn);
            else DerivedRun.Of(cells).TouchAll();
        }

        Waiting.WakeSoon();
    }

    // Planning the task may finish it, so the rest of the workflow advances afterward.
    private void Visit(WorkflowCells cells, RunState run, TaskRef next, Turn? turn)
    {
        using var holding = cells.TakeInHand();

        // A negative task index stands for a timer of the whole workflow. See `ReplanQueue`.
        if (next.Task == Agenda.Timer && run.Method is { } method) run.Touch(method.Task.Index);
        if (cells.HasLostKey) YieldKey(cells);

        // The key may have been cancelled under another planner, and the scan after the takeover may not have reached this workflow.
        if (KeyKeeper.MayStop(cells)) Keys.OnChanged(cells.Id);
        if (!Agenda.IsWhole(next) && _flow.Prepare(cells, run)) PlanTask(cells, run, run.Definition.Tasks[next.Task], turn);
        else if (!Agenda.IsWhole(next)) run.Touch(next.Task);
        Advance(cells);
    }

    private void Start(NextAttempt next, Turn? turn)
    {
        if (next.Task.IsControl)
        {
            if (Grants.TryHold(next.Cells, next.Task)) return;
            Grants.Oldest.OnStart(next);
            _flow.Begin(next.Cells, next.Task, next.Generation);
        }
        else if (turn is null) Grants.Enqueue(next);
        else Grants.Claim(next, turn);
    }

    private void Forget(WorkflowCells cells, int task)
    {
        Waiting.Leave(new TaskRef(cells.Id, task));
        Claims.Forget(cells.Id, task);
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority) Majority.Forget(cells.Id, task);
    }

    private void ReportIfFinished(WorkflowCells cells, RunState run)
    {
        Waiting.Backlog.Follow(cells, run);
        var wasOpen = cells.WasSeenOpen;
        cells.WasSeenOpen = !run.Outcome.IsTerminal();
        if (!wasOpen || cells.WasSeenOpen) return;
        if (EndOf(cells, run) is { } notice) _call.Outbox.Notify(notice);
        if (cells.Lineage is null) Spans.OfWorkflow(_call, cells, run);
        if (run.Method is not null) _methods.ReportLeftoverSignals(cells);
    }

    private Notice? EndOf(WorkflowCells cells, RunState run)
    {
        var took = TimeSpan.FromMilliseconds(Math.Max(0, _call.Now.WallMs - cells.Created.PhysicalMs));
        if (cells.Lineage is not { } lineage)
            return new WorkflowEnded(cells.Id, run.Outcome) { Stages = run.Definition.Layers, Took = took };
        return run.Definition.Group?.Kind == GroupKind.Stage
            ? new StageEnded(cells.Parent!.Definition!.WrittenIdOf(lineage.Task), took)
            : null;
    }

    // Returns the attempt that should start now, or null if the task is waiting, is running or has just finished.
    private NextAttempt? NextAttemptOf(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        // This applies to a claimed task too: its arguments can't be resolved until the results of its dependencies have arrived.
        if (!run.IsReady(task)) return null;
        var status = cells.StatusOf(task.Index);
        var generation = status?.Generation ?? 0;
        return run[task.Index] switch
        {
            TaskState.Pending => _flow.Allows(cells, task, generation) ? new NextAttempt(cells, task, generation, 1) : null,
            TaskState.RetryWait => RetryAfter(RetryWaitOf(cells, task, status!), cells, task, status!),
            _ => WatchClaim(cells, task, status!),
        };
    }

    private TimeSpan RetryWaitOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var longestMs = (long)(status.Attempt == 0 ? task.Flow.Every : task.Retry.MaxBackoff).TotalMilliseconds;
        // A handler or an operator may have requested more than the maximum backoff, which can even be zero.
        if ((task.Need.IsForHandler && status.Detail.Failure.Retryable) || cells.Root?.MayHave(CellKind.Intervention) == true)
            longestMs = Math.Max(longestMs, (long)_call.Settings.SleepMax.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(Math.Clamp(status.Detail.RetryAtUnixMs - _call.Now.WallMs, 0, longestMs));
    }

    private NextAttempt? RetryAfter(TimeSpan pause, WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (pause <= TimeSpan.Zero) return new NextAttempt(cells, task, status.Generation, status.Attempt + 1);
        Grants.Pause(cells, task, pause);
        return null;
    }

    // Monitors a stored claim, which may be another planner's. Returns the next attempt if the claim was lost or handed back.
    private NextAttempt? WatchClaim(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (cells.HasEnded(task.Index, status.Generation, status.Attempt)) return FailOrRetryLost(cells, task, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        var claim = Claims.Watch(attempt, status);
        if (!claim.HandedBack) return Claims.IsLost(claim) ? Lose(cells, task, status, claim) : null;
        // The attempt never started, so it gets another slot under the same number.
        if (Claims.Find(attempt)?.Ballot is not null) Majority.NoteEnded(attempt);
        return new NextAttempt(cells, task, status.Generation, status.Attempt);
    }

    private NextAttempt? Lose(WorkflowCells cells, TaskDefinition task, TaskStatus status, ClaimWatch claim)
    {
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        var isUndispatched = Majority.IsUndurable(attempt);
        // A restart proves that the executor's built-in tools have stopped. Being declared dead doesn't.
        var hasEnded = !task.Need.IsForWorker && _call.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch;
        if (claim.Ballot is not null && (isUndispatched || hasEnded)) Majority.NoteEnded(attempt);
        var isUnbegun = isUndispatched || (status.State == TaskState.Claimed && _call.Now.WallMs - status.Timestamp.PhysicalMs < UnbegunMs);
        var (code, message) = _call.Placement.WasStopped(claim.Executor, claim.ExecutorEpoch) ? (Losses.Stopped, "The executor was stopped.")
            : Claims.IsOfFormerCluster(claim) ? (Losses.Stopped, "The executor was a member of the cluster before the restore.")
            : isUnbegun ? (Losses.Unbegun, "The executor was taken for lost before it can have begun.")
            : ("LOST", "The executor was lost.");
        _ends.Lose(cells.Id, task.Index, status, claim.Executor, new AttemptEndValue(true, new TaskFailure(code, message, true)));
        return FailOrRetryLost(cells, task, status);
    }

    private NextAttempt? FailOrRetryLost(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.HasEnded(task.Index, status.Generation, status.Attempt),
                "a lost attempt is recorded before its task fails or is retried");
        }
        Claims.Forget(cells.Id, task.Index);
        if (task.AtMostOnce) _ends.Fail(cells.Id, task.Index, status, "LOST", "The executor was lost, and the task may run at most once.");
        else if (Losses.WhyPoisoned(cells, task, status.Generation) is { } why)
            _ends.Fail(cells.Id, task.Index, status, Losses.Poisoned, why);
        else return RetryLost(cells, task, status);
        return null;
    }

    private NextAttempt? RetryLost(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (Assertions.Enabled) Assertions.Check(!task.AtMostOnce, "a task that runs at most once is not retried after a loss");
        var pause = Losses.PauseOf(cells, task, status.Generation);
        // The next attempt may wait long for votes or a slot, and the task must not appear to be running meanwhile.
        if (cells.Level >= Scheduling.Level || cells.Definition!.Consistency == WorkflowConsistency.Majority)
        {
            var (stamp, dueMs) = (_writes.Tick(), _call.Now.WallMs + (long)pause.TotalMilliseconds);
            var detail = TaskStatusDetail.Empty with { Executor = status.Detail.Executor, RetryAtUnixMs = dueMs };
            var waits = status with { State = TaskState.RetryWait, Timestamp = stamp, Node = _call.Self, Detail = detail };
            if (status.State is TaskState.Claimed or TaskState.Running) _writes.WriteStatus(cells.Id, task.Index, stamp, waits);
            // A job that is waiting to retry is superseded if another job has replaced it in the meantime.
            Keys.OnChanged(cells.Id);
            if (cells.HasReusableKey && cells.Run!.Stops(task)) return null;
        }

        return RetryAfter(pause, cells, task, status);
    }

    // The reason is null if the whole workflow is cancelled. A running attempt is first asked to stop, and the task is cancelled when it
    // has stopped.
    private void Cancel(WorkflowCells cells, RunState run, TaskDefinition task, TaskFailure? why)
    {
        var status = cells.StatusOf(task.Index);
        if (run[task.Index] is TaskState.Pending or TaskState.RetryWait)
        {
            Forget(cells, task.Index);
            _ends.Cancel(cells, task.Index, status, why);
            return;
        }

        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status!);
        var claim = Claims.Watch(attempt, status!);
        if (claim.HandedBack || Claims.IsLost(claim) || cells.HasEnded(task.Index, status!.Generation, status.Attempt))
        {
            _ends.Cancel(cells, task.Index, status, why);
            Claims.Forget(cells.Id, task.Index);
        }
        else if (!claim.StopSent)
        {
            (claim.StopSent, claim.Cancellation, claim.SentTicks) = (true, why, _call.Now.Ticks);
            Claims.SendStop(attempt, claim);
        }
    }
}
