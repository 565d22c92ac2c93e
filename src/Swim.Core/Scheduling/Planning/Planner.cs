using Swim.Core.Cells;
using Swim.Core.Consensus;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.FollowUps;
using Swim.Core.Planning.Holds;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Planning.Methods.Messages;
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
    // A claim that is lost within this time is treated as never started. Failure detection takes longer, so another node must already have
    // considered the executor dead when the claim was made.
    private const long NotStartedMs = 250;

    // Limits the tasks visited per turn. A visit can write a failure without using a slot, and the log record must stay small.
    private const int VisitsMax = 1_000;

    private readonly TurnContext _turn;
    private readonly CellStore _store;
    private readonly RunWriter _writes;
    private readonly TaskOutcomeWriter _outcomes;
    private readonly WinnerChangeHandler _winnerChanges;
    private readonly ControlFlowPlanner _flow;
    private readonly ContinuationPlanner _continuations;
    private readonly FailureReporter _failureReporter;
    private readonly SuccessConfirmer _successes;
    private readonly MethodPlanner _methods;

    public Planner(
        TurnContext turn, CellStore store, RunWriter writes, ClockMonitor clock, ReplicationAcks acks, ArchiveLoader loads,
        JournalAgreement agreement, Action<BucketCommand, Action<Reply>> sendCommand)
    {
        _turn = turn;
        _store = store;
        _writes = writes;
        var proposer = agreement.Proposer;
        Waiting = new ReadyTaskPipeline(turn, store);
        Holds = new HeldDecisions(turn, store, agreement.Checker, Waiting.Timers);
        Keys = new KeyArbiter(turn, store, writes, Holds);
        _outcomes = new TaskOutcomeWriter(turn, store, writes, Holds);
        var decisions = new DecisionCoordinator(turn, store, writes, proposer, Waiting.Offers);
        Claims = new ClaimTracker(
            turn, store, writes, Waiting.Offers, Waiting.Timers, new QuorumClaims(turn, store, proposer, Waiting.Credits));
        Relocator = new ClaimRelocator(turn, store, writes, Claims, Waiting.LimitGate);
        Notes = new AttemptNotesWriter(turn, store, writes);
        Majority = new MajorityClaimCoordinator(turn, store, acks, Waiting.Credits, Claims);
        Voter = new MajorityVoter(turn, store, clock);
        Renewals = new MajorityLeaseRenewer(turn, writes, Claims, Majority.IsAwaitingDurability);
        Granter = new ClaimGranter(turn, store, writes, Waiting, Claims, Majority, _outcomes, decisions, Holds);
        Failures = new FailureConfirmer(turn, store, writes, Holds, Waiting, Claims, _outcomes);
        _winnerChanges = new WinnerChangeHandler(turn, store, writes, Claims, Majority);
        _flow = new ControlFlowPlanner(turn, store, writes, new ReplanQueue(Waiting.Timers, turn.Settings.SleepMax), _outcomes, Holds);
        Committer = new AttemptCommitter(
            turn, store, writes, Claims, Majority, _outcomes, Relocator, Notes, _flow, Waiting.Credits.Durations, decisions);
        JobKeys = new JobKeyEnforcer(store, writes, _flow.Replans);
        _continuations = new ContinuationPlanner(turn, store, writes, _flow.Replans, loads);
        _failureReporter = new FailureReporter(store, writes, _flow.Replans, Holds);
        _successes = new SuccessConfirmer(writes, Holds);
        var handovers = new HandoverCoordinator(store, writes, proposer, _flow.Replans, loads);
        Courier = new MessageCourier(turn, store, writes, proposer, _flow.Replans, sendCommand);
        _methods =
            new MethodPlanner(turn, store, writes, proposer, decisions, Waiting.Offers, _flow.Replans, _outcomes, handovers, Courier);
    }

    public JobKeyEnforcer JobKeys { get; }

    /// <summary>The decisions that wait for a quorum check.</summary>
    public HeldDecisions Holds { get; }

    public KeyArbiter Keys { get; }

    public FailureConfirmer Failures { get; }

    /// <summary>The queues and timers in which tasks wait until they are claimed.</summary>
    public ReadyTaskPipeline Waiting { get; }

    public ClaimGranter Granter { get; }

    public ClaimTracker Claims { get; }

    public ClaimRelocator Relocator { get; }

    public AttemptNotesWriter Notes { get; }

    public MajorityClaimCoordinator Majority { get; }

    public MajorityVoter Voter { get; }

    public MajorityLeaseRenewer Renewals { get; }

    public AttemptCommitter Committer { get; }

    public MessageCourier Courier { get; }

    /// <summary>Plans the tasks of a workflow that have changed (see <see cref="RunState.TakeTouched"/>).</summary>
    public void Plan(WorkflowId id)
    {
        JobKeys.OnChanged(id);
        _continuations.OnChanged(id);
        if (_store.Find(id) is not { } cells)
        {
            _methods.RemoveRun(id);
            Waiting.RemoveWorkflow(id);
            return;
        }

        // Deriving the workflow's state would use scarce memory, and this turn has no budget left to plan it anyway.
        if (_store is { Budget.IsExhausted: true, Resources.IsMemoryFull: true } && !DerivedRun.Of(cells).HasTaskStates)
        {
            _flow.Replans.AddNow(id);
            return;
        }

        if (cells.Run is null) return;
        using var scope = cells.BeginWorkScope();
        Waiting.Refresh();
        foreach (var conflicting in cells.Rivals) YieldKey(conflicting);
        YieldKey(cells);
        Advance(cells);
    }

    // After a partition, two workflows may have the same idempotency key (`Rivals`). One keeps the key, and the others are cancelled.
    private void YieldKey(WorkflowCells cells)
    {
        if (cells is not { Phase: WorkflowPhase.Active, Run: { } run, SupersededBy: { } holder } || run.Outcome.IsTerminal()) return;
        // A workflow method may have started on other owners, so it yields only if the conflicting run is known to have started.
        if (run.Method is not null && !cells.AwaitsKey && _store.Find(holder)?.HasCommittedEntry != true) return;
        if (!Keys.MayCancel(cells, holder))
        {
            _flow.Replans.AddAfter(KeyArbiter.LoserPollMs, cells.Id, HeldDecisions.WholeWorkflow);
            return;
        }

        _turn.Outbox.Notify(new KeyYielded(cells.Id, holder));
        _writes.WriteStop(cells, StopCause.Cancelled);
        Advance(cells);
    }

    // Returns true if nothing of the workflow may be planned, because it has neither been given its key nor been stopped for losing it.
    private bool HoldForKey(WorkflowCells cells)
    {
        if (!cells.AwaitsKey) return false;
        if (cells.IsKeyUndecided && Keys.TryDecide(cells, hasCaller: false))
        {
            foreach (var rival in cells.Rivals) _flow.Replans.AddNow(rival.Id);
            YieldKey(cells);
        }

        // A tie also depends on repairs and on time, which wake no workflow.
        if (cells.IsKeyUndecided && cells.SharesPlace) _flow.Replans.AddDelayed(cells.Id);
        return cells.IsKeyUndecided || (cells.AwaitsKey && cells.Phase == WorkflowPhase.Active);
    }

    private void Advance(WorkflowCells cells)
    {
        if (HoldForKey(cells)) return;
        _winnerChanges.Apply(cells);
        var run = cells.Run!;
        cells.WasSeenOpen |= !run.Outcome.IsTerminal();
        _continuations.Reconcile(cells);
        if (!_flow.Prepare(cells, run)) return;
        if (!_store.Budget.IsExhausted) PlanTouchedTasks(cells, run);
        if (run.Effects is { } effects) _flow.Rollbacks.Plan(cells, effects);
        if (_store.Budget.IsExhausted) _flow.Replans.AddNow(cells.Id);
        if (run.Outcome.IsTerminal()) _successes.OnFinished(cells, run, isNew: cells.WasSeenOpen);
        ReportIfFinished(cells, run);
        if (run.Outcome.IsTerminal()) OnFinished(cells, run);
        var parent = _flow.Conclude(cells, run);

        // If this node stops planning before the report's check passes, a later scan must find the workflow again.
        if (FailureReports.IsPending(cells, run)) DerivedRun.Of(cells).RequestReview();
        if (parent is not null) Advance(parent);
    }

    private void OnFinished(WorkflowCells cells, RunState run)
    {
        JobKeys.OnFinished(cells);
        _continuations.OnChanged(cells.Id);
        _failureReporter.Report(cells, run);
        if (run.Method is not null) _methods.RemoveRun(cells.Id);
    }

    private void PlanTouchedTasks(WorkflowCells cells, RunState run)
    {
        var hadFinished = run.Rules.HasMainEnded;
        foreach (var index in run.TakeTouched())
        {
            // Planning a task can reopen a finished workflow. Its timeout and its parent must then be checked before anything starts.
            var isOpenAgain = hadFinished && !run.Rules.HasMainEnded;
            if (_store.Budget.IsExhausted || isOpenAgain) run.Touch(index);
            else PlanTask(cells, run, run.Definition.Tasks[index], dequeued: null);
        }
    }

    // `dequeued` is null unless the task has just been taken from the ready queue.
    private void PlanTask(WorkflowCells cells, RunState run, TaskDefinition task, DequeuedTask? dequeued)
    {
        // `AdvanceTask` performs a workflow method's next action, and returns false unless the task needs ordinary planning.
        if (cells.HasImpossibleStatus(task) || (run.Method is not null && !_methods.AdvanceTask(cells, run, task)))
        {
            ReleaseTask(cells, task.Index);
            return;
        }

        // A handler that returned a workflow has given up its slot and its limits.
        if (task.Need.IsForWorker && cells.ChildIdOf(task.Index) is not null) ReleaseTask(cells, task.Index);

        // The planner runs control tasks, such as loops and waits, itself. They need no executor.
        if (_flow.TryReconcile(cells, run, task)) return;
        if (run[task.Index].IsTerminal() || cells.StatusOf(task.Index) is { State: TaskState.Succeeded }) ReleaseTask(cells, task.Index);
        else if (!Failures.TryConfirm(cells, task)) PlanOpenTask(cells, run, task, dequeued);
        // Limits exist only from `Scheduling.Level` on. At any level, though, a task that has lost attempts may hold the permit that keeps
        // suspected causes of crashes apart (see `TrialGate`).
        var mayBeHeld = run.Definition.Level >= Scheduling.Level || cells.MayHave(CellKind.AttemptEnd);
        if (mayBeHeld && !task.IsControl) UpdateLimits(cells, run, task);
    }

    private void PlanOpenTask(WorkflowCells cells, RunState run, TaskDefinition task, DequeuedTask? dequeued)
    {
        // A workflow that never had its key doesn't even run its cleanup tasks.
        if (run.MustStop(task) || cells.AwaitsKey) Cancel(cells, run, task, null);
        else if (Waiting.LimitGate.CancellationOf(new TaskRef(cells.Id, task.Index)) is { } reason) CancelForLimit(cells, task, reason);
        else if (ControlFlowPlanner.TryWaitForLoopCapacity(cells, task)) ReleaseTask(cells, task.Index);
        else if (NextAttemptOf(cells, run, task) is { } next) Start(next, dequeued);
    }

    private void CancelForLimit(WorkflowCells cells, TaskDefinition task, TaskFailure reason)
    {
        var generation = (ulong)(cells.StatusOf(task.Index)?.Generation ?? 0);
        if (Holds.MayDecide(cells, task.Index, DecisionKind.Cancellation, generation)) Cancel(cells, cells.Run!, task, reason);
        // During an outage, a task that hasn't started makes way for others with its key, and asks for its limits again afterward.
        else if (cells.Run![task.Index] is TaskState.Claimed or TaskState.Running) return;
        else if (Holds.Checker.IsStalled(cells.Bucket)) Waiting.Leave(new TaskRef(cells.Id, task.Index));
        else _flow.Replans.AddDelayed(cells.Id, task.Index);
    }

    // An attempt holds its limits from its claim until it finishes. Between two attempts, the task holds none.
    private void UpdateLimits(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var (status, taskRef) = (cells.StatusOf(task.Index), new TaskRef(cells.Id, task.Index));
        if (run[task.Index].IsTerminal()) Waiting.Leave(taskRef);
        else if (status is { State: TaskState.Claimed or TaskState.Running }
            && !cells.HasEnded(task.Index, status.Generation, status.Attempt))
            Waiting.LimitGate.OnClaimed(cells, task, status.Generation, status.Attempt);
        else if (!run.IsReady(task)) Waiting.Leave(taskRef);
    }

    /// <summary>Handles a change of the member list, which can change the planners of buckets and the set of voters.</summary>
    public void OnPlacementChanged()
    {
        Voter.OnPlacementChanged();
        Holds.OnPlacementChanged();
        Claims.OnPlacementChanged();
        _continuations.OnPlacementChanged();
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
    public SortedSet<WorkflowId> OnTick(Func<WorkflowId, bool> plans)
    {
        var touched = Claims.OnTick();
        touched.UnionWith(Majority.OnTick(plans));
        touched.UnionWith(_winnerChanges.Undecided);
        Renewals.OnTick(plans);
        Voter.OnTick();
        Granter.Exclusive.OnTick();
        _methods.OnTick();
        return touched;
    }

    /// <summary>Plans the tasks whose timers are due, and claims queued tasks in order while there are credits.</summary>
    public void PlanWaitingTasks(Func<WorkflowId, bool> plans)
    {
        Waiting.Refresh();
        Waiting.RecountIfLimitsChanged(Claims.Attempts);
        Granter.LowMemory.Wake();
        var timerBudget = Waiting.BeginTimerStep();
        for (var visits = 0; visits < VisitsMax && !_store.Budget.IsExhausted; visits++)
        {
            _methods.Wake();

            // Timers go first, up to their budget. Then urgent timers alternate with queued tasks, so that a burst of timers can't starve
            // the queue.
            var isPastStep = visits >= timerBudget;
            if (isPastStep) Waiting.EndTimerStep();
            var dequeued = isPastStep && visits % 2 == 0 ? Waiting.TryDequeue() : null;
            var due = dequeued is null ? Waiting.TakeDue(isUrgentOnly: isPastStep) : null;
            if (due is null) dequeued ??= Waiting.TryDequeue();
            if ((due ?? dequeued?.Task) is not { } next) return;
            _store.CloseRecordIfLarge();
            if (_store.Find(next.Workflow) is not { } cells) continue;
            if (plans(next.Workflow) && cells.Run is { } run) Visit(cells, run, next, dequeued);
            else DerivedRun.Of(cells).TouchAll();
        }

        Waiting.WakeSoon();
    }

    // Planning the task may finish it, so the rest of the workflow advances afterward.
    private void Visit(WorkflowCells cells, RunState run, TaskRef next, DequeuedTask? dequeued)
    {
        using var scope = cells.BeginWorkScope();

        // A negative task index stands for a timer of the whole workflow. See `ReplanQueue`.
        if (ReplanQueue.IsForMethod(next) && run.Method is { } method) run.Touch(method.Task.Index);
        if (cells.HasLostKey || cells.IsKeyGuarded) YieldKey(cells);

        // The key may have been cancelled under another planner, and the scan after the takeover may not have reached this workflow.
        if (JobKeyEnforcer.MayStop(cells)) JobKeys.OnChanged(cells.Id);
        if (!ReplanQueue.IsWholeWorkflow(next) && !HoldForKey(cells) && _flow.Prepare(cells, run))
            PlanTask(cells, run, run.Definition.Tasks[next.Task], dequeued);
        else if (!ReplanQueue.IsWholeWorkflow(next)) run.Touch(next.Task);
        Advance(cells);
    }

    private void Start(NextAttempt next, DequeuedTask? dequeued)
    {
        if (next.Task.IsControl)
        {
            if (Granter.TryHold(next.Cells, next.Task)) return;
            Granter.LowMemory.OnStart(next);
            _flow.Begin(next.Cells, next.Task, next.Generation);
        }
        else if (dequeued is null) Granter.Enqueue(next);
        else Granter.Claim(next, dequeued);
    }

    private void ReleaseTask(WorkflowCells cells, int task)
    {
        Waiting.Leave(new TaskRef(cells.Id, task));
        Claims.UntrackTask(cells.Id, task);
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority) Majority.RemoveTask(cells.Id, task);
    }

    private void ReportIfFinished(WorkflowCells cells, RunState run)
    {
        Waiting.Backlog.Update(cells, run);
        var wasOpen = cells.WasSeenOpen;
        cells.WasSeenOpen = !run.Outcome.IsTerminal();
        if (!wasOpen || cells.WasSeenOpen) return;
        if (FinishedNoticeOf(cells, run) is { } notice) _turn.Outbox.Notify(notice);
        if (cells.Lineage is null) SpanReporter.ReportWorkflow(_turn, cells, run);
        StatisticsReporter.ReportRun(_turn, cells, run.Outcome);
        if (run.Method is not null) _methods.ReportLeftoverSignals(cells);
    }

    private Notice? FinishedNoticeOf(WorkflowCells cells, RunState run)
    {
        var duration = TimeSpan.FromMilliseconds(Math.Max(0, _turn.Now.WallMs - cells.Created.PhysicalMs));
        if (cells.Lineage is not { } lineage)
            return new WorkflowEnded(cells.Id, run.Outcome) { Stages = run.Definition.Layers, Took = duration };
        return run.Definition.Group?.Kind == GroupKind.Stage
            ? new StageEnded(cells.Parent!.Definition!.WrittenIdOf(lineage.Task), duration)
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
            TaskState.Pending => _flow.EvaluateCondition(cells, task, generation) ? new NextAttempt(cells, task, generation, 1) : null,
            TaskState.RetryWait => RetryAfter(RetryWaitOf(cells, task, status!), cells, task, status!),
            _ => CheckClaim(cells, task, status!),
        };
    }

    private TimeSpan RetryWaitOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        // The stored time may come from a clock that was ahead, so the wait is capped. Attempt 0 is the pause between two `until` rounds.
        var longestMs = (long)(status.Attempt == 0 ? task.Flow.Every : task.Retry.MaxBackoff).TotalMilliseconds;
        // A handler or an operator may have requested more than the maximum backoff, which can even be zero.
        if ((task.Need.IsForHandler && status.Detail.Failure.Retryable) || cells.Root?.MayHave(CellKind.Intervention) == true)
            longestMs = Math.Max(longestMs, (long)_turn.Settings.SleepMax.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(Math.Clamp(status.Detail.RetryAtUnixMs - _turn.Now.WallMs, 0, longestMs));
    }

    private NextAttempt? RetryAfter(TimeSpan delay, WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (delay <= TimeSpan.Zero) return new NextAttempt(cells, task, status.Generation, status.Attempt + 1);
        Granter.Defer(cells, task, delay);
        return null;
    }

    // Monitors a stored claim, which may be another planner's. Returns the next attempt if the claim was lost, or if the executor handed it
    // back without starting it.
    private NextAttempt? CheckClaim(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (cells.HasEnded(task.Index, status.Generation, status.Attempt)) return FailOrRetryLost(cells, task, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        var claim = Claims.Track(attempt, status);
        if (!claim.HandedBack) return Claims.IsLost(claim) ? OnClaimLost(cells, task, status, claim) : null;
        // The attempt never started, so it gets another slot under the same number.
        if (Claims.Find(attempt)?.Ballot is not null) Majority.RecordEnded(attempt);
        return new NextAttempt(cells, task, status.Generation, status.Attempt);
    }

    private NextAttempt? OnClaimLost(WorkflowCells cells, TaskDefinition task, TaskStatus status, TrackedClaim claim)
    {
        // A recorded loss stops the attempt, and an `at_most_once` task gets no other.
        if (task.AtMostOnce && !Failures.MayGiveUp(cells, task.Index, status.Generation, status.Attempt, !Claims.IsExecutorGone(claim)))
            return null;
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        var isUndispatched = Majority.IsAwaitingDurability(attempt);
        // A restart proves that the executor's built-in tools have stopped. Being declared dead doesn't.
        var hasEnded = !task.Need.IsForWorker && _turn.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch;
        if (claim.Ballot is not null && (isUndispatched || hasEnded)) Majority.RecordEnded(attempt);
        var neverStarted = isUndispatched
            || (status.State == TaskState.Claimed && _turn.Now.WallMs - status.Timestamp.PhysicalMs < NotStartedMs);
        var (code, message) = _turn.Placement.WasStopped(claim.Executor, claim.ExecutorEpoch)
            ? (LossPolicy.Stopped, "The executor was stopped.")
            : Claims.IsFromBeforeRestore(claim) ? (LossPolicy.Stopped, "The executor was a member of the cluster before the restore.")
            : neverStarted ? (LossPolicy.NotStarted, "The executor was taken for lost before it can have begun.")
            : ("LOST", "The executor was lost.");

        // The two flags mark the attempt as lost, and its failure as retryable.
        _outcomes.RecordLoss(cells.Id, task.Index, status, claim.Executor, new AttemptEndValue(true, new TaskFailure(code, message, true)));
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

        Claims.UntrackTask(cells.Id, task.Index);
        var (code, reason) = task.AtMostOnce
            ? ("LOST", "The executor was lost, and the task may run at most once.")
            : (LossPolicy.Poisoned, LossPolicy.FindPoisonReason(cells, task, status.Generation));
        if (reason is null || (code == LossPolicy.Poisoned && !_turn.Settings.BlamesTasksForCrashes)) return RetryLost(cells, task, status);
        var mayStillRun = !task.AtMostOnce && FailureConfirmer.HasSeveralWriters(cells);
        if (Failures.MayGiveUp(cells, task.Index, status.Generation, status.Attempt, mayStillRun))
            _outcomes.Fail(cells.Id, task.Index, status, code, reason);
        return null;
    }

    private NextAttempt? RetryLost(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        if (Assertions.Enabled) Assertions.Check(!task.AtMostOnce, "a task that runs at most once is not retried after a loss");
        var delay = LossPolicy.RetryDelayOf(cells, task, status.Generation);
        // The next attempt may wait long for votes or a slot, and the task must not appear to be running meanwhile. Nor can the key rules
        // supersede a job that appears to be running.
        if (cells.Level >= Scheduling.Level || cells.Definition!.Consistency == WorkflowConsistency.Majority
            || JobKeyEnforcer.MayStop(cells))
        {
            var (timestamp, dueMs) = (_writes.NextTimestamp(), _turn.Now.WallMs + (long)delay.TotalMilliseconds);
            var detail = TaskStatusDetail.Empty with { Executor = status.Detail.Executor, RetryAtUnixMs = dueMs };
            var retryWait = status with { State = TaskState.RetryWait, Timestamp = timestamp, Node = _turn.Self, Detail = detail };
            if (status.State is TaskState.Claimed or TaskState.Running) _writes.WriteStatus(cells.Id, task.Index, timestamp, retryWait);
            // A job that is waiting to retry is superseded if another job has replaced it in the meantime.
            JobKeys.OnChanged(cells.Id);
            if (cells.Run!.MustStop(task)) return null;
        }

        return RetryAfter(delay, cells, task, status);
    }

    // The reason is null if the whole workflow is cancelled. A running attempt is first asked to stop, and the task is cancelled when it
    // has stopped.
    private void Cancel(WorkflowCells cells, RunState run, TaskDefinition task, TaskFailure? reason)
    {
        var status = cells.StatusOf(task.Index);
        if (run[task.Index] is TaskState.Pending or TaskState.RetryWait)
        {
            ReleaseTask(cells, task.Index);
            _outcomes.Cancel(cells, task.Index, status, reason);
            return;
        }

        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status!);
        var claim = Claims.Track(attempt, status!);
        if (claim.HandedBack || Claims.IsLost(claim) || cells.HasEnded(task.Index, status!.Generation, status.Attempt))
        {
            _outcomes.Cancel(cells, task.Index, status, reason);
            Claims.UntrackTask(cells.Id, task.Index);
        }
        else if (!claim.StopSent)
        {
            (claim.StopSent, claim.Cancellation, claim.SentTicks) = (true, reason, _turn.Now.Ticks);
            Claims.SendStop(attempt, claim);
        }
    }
}
