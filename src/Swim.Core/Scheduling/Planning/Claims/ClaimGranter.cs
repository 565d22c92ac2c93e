using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Holds;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Planning.Queue;
using Swim.Core.Planning.WorkStealing;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// Takes a ready task through its limits and the ready queue, and then claims it: it stores which node runs the attempt, and sends that
/// node the dispatch. Every ready task is queued first, and gets its executor only when a credit (a promised free slot) is available.
/// </summary>
/// <remarks>
/// An attempt goes through these steps:
/// <list type="number">
/// <item>Ready. <c>Planner.NextAttemptOf</c> finds that the task's dependencies and retry delay allow an attempt, and <c>Planner.Start</c>
/// calls <c>Enqueue</c>.</item>
/// <item>Limits. <c>Admit</c> checks pauses and memory (<c>TryHold</c>), the circuit breaker (<c>CircuitBreakerTable.Allows</c>), and the
/// concurrency and rate limits (<c>LimitGate.TryPass</c>). The component that blocks a task has it planned again later.</item>
/// <item>Queue. The task waits in <c>ReadyQueue</c>, while <c>BacklogAdvertiser.Flush</c> asks executors for credits.
/// <c>ReadyQueue.TakeNext</c> removes the first task for which a credit has arrived.</item>
/// <item>Claim. The planner checks the task again and calls <c>Claim</c>, which repeats <c>Admit</c>. <c>ClaimTask</c>, or
/// <c>ClaimDecision</c> for a workflow method, chooses the slot (<c>WorkStealingScheduler.Choose</c>) and resolves the arguments.
/// <c>ClaimWriter.Write</c> then writes the CLAIMED status, whose timestamp is the attempt's fencing token. A <c>majority</c> task first
/// needs the votes of <c>MajorityClaimCoordinator</c>, and an <c>at_most_once</c> task needs the right from
/// <c>ExclusiveClaims</c>.</item>
/// <item>Dispatch. <c>ClaimWriter.Send</c> sends the message, which leaves once the turn's log record is on disk.
/// <c>SchedulerCore.OnDispatch</c> starts the attempt, or hands it back, which returns it to step 1 with the same number.</item>
/// <item>Heartbeat. The executor reports the attempt every second, and <c>ClaimTracker.OnHeartbeat</c> marks it RUNNING. After a silence,
/// <c>ClaimTracker.OnTick</c> resends the dispatch.</item>
/// <item>Commit. The executor resends the outcome until <c>AttemptCommitter.Commit</c> has stored it. A failure that can be retried returns
/// the task to step 1 after its delay.</item>
/// <item>Loss. If <c>ClaimTracker.IsLost</c> becomes true instead, <c>Planner.OnClaimLost</c> records the loss. The task returns to step 1,
/// or fails if it is <c>at_most_once</c> or poisoned.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>A task is claimed only while it is ready and unfinished, and while no pause applies to it.</item>
/// <item>A task acquires its limits before its slot, so a task with a slot never waits for a permit.</item>
/// <item>Within a generation, attempt numbers never decrease.</item>
/// <item>A dispatch is sent only after its claim is stored, together with the inputs that the attempt uses.</item>
/// <item>Waiting for limits or a slot stores nothing, so a new planner simply repeats steps 1 to 3.</item>
/// </list>
/// </remarks>
internal sealed class ClaimGranter(
    TurnContext turn, CellStore store, RunWriter writes, ReadyTaskPipeline waiting, ClaimTracker claims, MajorityClaimCoordinator majority,
    TaskOutcomeWriter outcomes, DecisionCoordinator decisions, HeldDecisions holds)
{
    private static readonly TimeSpan MemoryRetryDelay = TimeSpan.FromSeconds(5);

    // When a job finishes, it wakes the jobs that wait for its key. This delay only matters if the job disappears without finishing.
    private static readonly TimeSpan PredecessorRetryDelay = TimeSpan.FromMinutes(1);

    private readonly ClaimWriter _writer = new(turn, store, writes, waiting, claims, majority);

    public LowMemoryGate LowMemory { get; } = new(turn, store, writes.Memory, claims, waiting.Timers);

    public ExclusiveClaims Exclusive { get; } = new(turn, writes, holds, waiting, outcomes);

    /// <summary>Queues the attempt for a slot once its limits allow it, or claims the slot that was reserved for it.</summary>
    public void Enqueue(NextAttempt next)
    {
        if (Admit(next, hasSlot: false) is not { } options) return;
        if (Exclusive.TakeReservation(next) is not { } slot || options.Failure is not null) waiting.Queue.Enter(options);
        else if (slot.IsNone) FailForLackOfSlot(next);
        else if (!waiting.Queue.IsServed(options)) waiting.Queue.Enter(options);
        else if (Resolve(next) is { } arguments && !TryHoldLarge(next.Cells, next.Task))
            _writer.Send(next, _writer.Write(next, TakeSlot(next, slot.Source, slot.Home, arguments)));
    }

    /// <summary>Claims and dispatches an attempt that has left the queue. The attempt fails if its arguments can't be resolved.</summary>
    public void Claim(NextAttempt next, DequeuedTask dequeued)
    {
        if (Admit(next, hasSlot: dequeued.Preference is not null) is not { } options) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                options.Failure is not null || waiting.LimitGate.DescribeWait(options.Ref) is null,
                "a task gets a slot only after all its limits have admitted it");
        }

        LowMemory.OnStart(next);

        // A task without a slot preference has left the queue because it waited too long for a slot.
        if (options.Failure is not null) FailUnstarted(next, options.Failure);
        else if (dequeued.Preference is not { } preference) FailForLackOfSlot(next);
        else if (next.Task.IsReplayed) ClaimDecision(next, preference, dequeued.Priority);
        else ClaimTask(next, preference, dequeued.Priority);
    }

    /// <summary>Releases the task's limits, and plans the task again after the delay.</summary>
    public void Defer(WorkflowCells cells, TaskDefinition task, TimeSpan delay)
    {
        waiting.Leave(new TaskRef(cells.Id, task.Index));
        waiting.Timers.Add(new TaskRef(cells.Id, task.Index), delay, isCritical: task.Scheduling.Priority == Priority.Critical);
    }

    /// <summary>
    /// Returns the reason why a ready task may not start. Adds this planner's own reasons to those of <see cref="HoldReasons.Of"/>.
    /// </summary>
    /// <remarks>Waiting for a quorum isn't one of these reasons. <see cref="TryHold"/> checks that separately.</remarks>
    public HoldReason FindHoldReason(WorkflowCells cells, TaskDefinition task)
    {
        if (WaitsForMemory(cells, task)) return HoldReason.OwnerMemoryFull;
        if (cells.IsHaltedByFork || (cells.IsStep && !task.IsReplayed && IsBlockedByMemory(cells.Parent!))) return HoldReason.MethodBlocked;
        if (HoldReasons.Of(cells, task) is not HoldReason.None and var reason) return reason;
        if (store.System.Pause.IsPaused) return HoldReason.ClusterPaused;
        return store.System.Pause.Pools.PauseOf(cells, task) is null ? HoldReason.None : HoldReason.PoolPaused;
    }

    /// <summary>If the task may not start, releases its limits, arranges for it to be planned again, and returns true.</summary>
    public bool TryHold(WorkflowCells cells, TaskDefinition task)
    {
        var reason = FindHoldReason(cells, task);
        if (reason == HoldReason.None && !claims.Quorum.MustWait(cells) && !AwaitsCheck(cells, task)) return false;
        if (reason != HoldReason.MethodBlocked) majority.RemoveTask(cells.Id, task.Index);

        if (reason is HoldReason.OwnerMemoryFull or HoldReason.MethodBlocked) Defer(cells, task, MemoryRetryDelay);
        else if (reason == HoldReason.KeyInUse) Defer(cells, task, PredecessorRetryDelay);
        else waiting.Leave(new TaskRef(cells.Id, task.Index));

        if (reason == HoldReason.OwnerMemoryFull) LowMemory.Enqueue(cells, task);
        if (reason == HoldReason.PoolPaused)
            waiting.Paused.Hold(waiting.OptionsOf(cells, task), store.System.Pause.Pools.PauseOf(cells, task)!);
        if (reason == HoldReason.WorkflowPaused) cells.Root!.Run!.Cache.Paused.Add(cells.Id);
        return true;
    }

    // The other side of a partition may have finished the work that this task would compensate, or whose failure it would handle.
    private bool AwaitsCheck(WorkflowCells cells, TaskDefinition task)
    {
        if (cells.IsUndo && cells.Effects!.RollbackCauseOf(cells.SagaId) == StopCause.None)
            return !holds.MayDecide(cells, task.Index, DecisionKind.Compensation, facts: 0);

        // The stop that follows a held timeout plans all tasks again.
        if (task.Flow.Section == Section.Tasks && cells.Phase == WorkflowPhase.Active
            && holds.Find(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Timeout)?.Facts == (ulong)cells.Generation)
            return true;
        if (task.Flow.Section == Section.OnFailure && cells.StatusOf(task.Index) is not { State: not TaskState.Pending })
            return !holds.MayDecide(cells, task.Index, DecisionKind.FailureHandler, (ulong)cells.Generation);
        return task.Flow.Body is { } body && !holds.MayStartChild(cells, task.Index, cells.StatusOf(task.Index)?.Generation ?? 0, body);
    }

    // A task that was already let through despite full memory (`Overdraft`) and is collecting votes continues, so that it doesn't have to
    // ask for the votes twice.
    private bool WaitsForMemory(WorkflowCells cells, TaskDefinition task) => LowMemory.MustWait(cells, task.Tool) && !cells.IsCleanup(task)
        && !(writes.Memory.Overdraft.Contains(cells) && majority.Find(cells.Id, task.Index) is not null);

    // If a method exceeds its memory share, its steps are held only once a decision is due, whose failure shows the user the cause.
    private bool IsBlockedByMemory(WorkflowCells run) =>
        run.Method!.Journal.Calls?.Finished.Count != 0 && writes.Memory.FindWorkflowLimitFailure(run, 0) is not null;

    // Returns null if the attempt must wait for something other than a slot, or has just been claimed after a successful majority vote.
    private ResolvedTaskOptions? Admit(NextAttempt next, bool hasSlot)
    {
        // Each of these checks has effects: it parks a task that must wait, and `MayRequestVotes` may claim the attempt.
        if (TryHold(next.Cells, next.Task) || TryHoldLarge(next.Cells, next.Task)) return null;
        return (!next.NeedsVotes || MayRequestVotes(next)) && Exclusive.Admit(next) ? PassLimits(next, hasSlot) : null;
    }

    // Returns null if the attempt must wait for its circuit breaker, a permit or a value.
    private ResolvedTaskOptions? PassLimits(NextAttempt next, bool hasSlot)
    {
        var (cells, task, generation, number) = next;
        var options = waiting.OptionsOf(cells, task, store.System.Pause.Pools.ThrottlesOf(cells, task));

        // A task that nothing can run would keep its permits from the tasks behind it. So it waits for a slot first, and comes back here
        // when it gets one. That always applies to a throttle, which is an operator's rate limit on a pool.
        var isUnserved = options.Limits.Count > 0 && !hasSlot && !waiting.Queue.IsServed(options);
        if (isUnserved && options.Throttles.Length > 0) options = waiting.OptionsOf(cells, task);
        if (options.Failure == FlowCodes.NotHereYet || Generations.IsRetryCellMissing(cells, task, generation))
            Defer(cells, task, ReplanQueue.RetryDelay);
        else if (options.Failure is null && !waiting.Breakers.Allows(options, number)) WaitForBreaker(options, number);
        else if (options.Failure is null && !(isUnserved && waiting.LimitGate.TryPostpone(options))
            && !waiting.LimitGate.TryPass(cells, options, generation, number))
            waiting.Queue.Leave(options.Ref);
        else return options;
        return null;
    }

    // The breaker is checked on entering and on leaving the queue. A held task releases its limits, which other tasks may need.
    private void WaitForBreaker(ResolvedTaskOptions options, int attempt)
    {
        waiting.Leave(options.Ref);
        majority.RemoveTask(options.Ref.Workflow, options.Ref.Task);
        waiting.Breakers.Block(options, attempt);
    }

    // Returns true if a new vote may start. If the vote has already been won, this tries to claim the attempt, and returns false.
    private bool MayRequestVotes(NextAttempt next)
    {
        var (cells, task, generation, number) = next;
        if (majority.TakeWon(cells.Id, task.Index, generation, number) is not { } won)
            return !majority.IsInProgress(cells.Id, task.Index, generation, number)
                && majority.CheckVotersReachable(cells, task.Index, generation, number);
        if (!TryClaimWon(next, won)) majority.Abandon(won);
        return false;
    }

    // The breaker, the limits and the arguments are checked again, because each of them may have changed during the vote.
    private bool TryClaimWon(NextAttempt next, PendingMajorityClaim won)
    {
        // Another planner's claim may have arrived and been handed back during the vote. Only a newer token outranks it.
        if (next.Cells.StatusOf(next.Task.Index) is { } prior && prior.Attempt == next.Number && prior.Timestamp.Value >= won.Attempt.Token)
        {
            Defer(next.Cells, next.Task, TimeSpan.Zero);
            return false;
        }

        if (PassLimits(next, hasSlot: true) is not { } options) return false;
        if (options.Failure is not null) waiting.Queue.Enter(options);
        if (options.Failure is not null || Resolve(next) is not { } arguments) return false;
        _writer.Send(next, _writer.Write(next, new ClaimParameters(won.Slot, won.Home, new(won.Attempt.Token), 0, arguments)));
        return true;
    }

    private void ClaimTask(NextAttempt next, SlotPreference preference, Priority priority)
    {
        var slot = waiting.Credits.Choose(HashOf(next), preference, priority, null);
        if (Resolve(next) is not { } arguments || TryHoldLarge(next.Cells, next.Task)) return;
        if (!Exclusive.TryAcquire(next, new ReservedSlot(slot, preference.Home))) return;
        if (!next.NeedsVotes || QuorumClaims.NeedsQuorum(next.Cells, next.Task))
        {
            _writer.Send(next, _writer.Write(next, TakeSlot(next, slot, preference.Home, arguments)));
        }
        else if (waiting.Credits.TryReserve(slot))
        {
            // The task is planned again when the votes arrive, and `MayRequestVotes` then writes its claim.
            majority.RequestVotes(next.Cells, next.Task.Index, next.Generation, next.Number, slot, preference.Home);
        }
    }

    // Claims an attempt of a workflow method, and adds the request for its next decision to the dispatch.
    private void ClaimDecision(NextAttempt next, SlotPreference preference, Priority priority)
    {
        var method = next.Cells.Method!;
        if (Assertions.Enabled) Assertions.Check(!next.NeedsVotes, "a workflow method relies on its term, never on a majority lease");

        // A decision goes to the same workers as the previous one, which saves a replay. A decision that has failed there may do better
        // elsewhere.
        var slot = waiting.Credits.Choose(HashOf(next), preference, priority, next.Number == 1 ? method.LastSentTo : null);
        method.LastSentTo = (slot.Executor, slot.Group);

        // Only the first decision needs the method's arguments. Later ones replay them from the journal.
        var resolved = method.Journal.Decisions.Count > 0 ? new CallArguments(DecisionCoordinator.NoArguments, null) : Resolve(next);
        if (resolved is not { } arguments || TryHoldLarge(next.Cells, next.Task)) return;
        var written = _writer.Write(next, TakeSlot(next, slot, preference.Home, arguments));
        _writer.Send(next, written with { Dispatch = decisions.AttachRequest(next.Cells, written.Dispatch) });
    }

    // Spends the slot's credit, unless the dispatch must wait for a quorum. In that case, `QuorumClaims` reserves the credit instead.
    private ClaimParameters TakeSlot(NextAttempt next, SlotSource slot, NodeId? home, CallArguments arguments)
    {
        var timestamp = writes.NextTimestamp();
        var creditsUsed = QuorumClaims.NeedsQuorum(next.Cells, next.Task) ? 0 : waiting.Credits.TryUse(slot);
        return new ClaimParameters(slot, home, timestamp, creditsUsed, arguments);
    }

    // Defers the task and returns true if running attempts already hold too many large values. It is also called after the arguments are
    // resolved, because only then is the size of a workflow's first task known.
    private bool TryHoldLarge(WorkflowCells cells, TaskDefinition task)
    {
        if (!claims.Large.IsFullFor(cells) || majority.Find(cells.Id, task.Index) is not null) return false;
        Defer(cells, task, MemoryRetryDelay);
        claims.Large.Enqueue(new TaskRef(cells.Id, task.Index));
        return true;
    }

    // Error: NO_SLOT (attempt). No slot became free within the task's
    // [`placement.wait_ms`](docs/reference/priorities-and-limits.md#placement).
    // Remedy: Add slots or workers, or change `wait_ms` or `fallback`.
    private static TaskFailure NoSlot(TaskDefinition task) => new(
        "NO_SLOT",
        $"No slot for {task.Tool} was free within {(long)task.Scheduling.Placement.Wait.TotalMilliseconds} ms: add slots or workers, "
        + "or change 'wait_ms' or 'fallback' in the task's 'placement'.",
        task.Scheduling.Placement.Fallback == Fallback.Retry);

    // A retry uses up the attempt's number, and would hide an `at_most_once` attempt that another planner has started with that number.
    private void FailForLackOfSlot(NextAttempt next)
    {
        var failure = NoSlot(next.Task);

        // Within a workflow method, only a dispatch waits for a quorum, so nothing would stop a deposed planner from writing that retry.
        if (next.Task.AtMostOnce && next.Cells.MethodRoot is not null && turn.Placement.Map.HomeOwners(next.Cells.Bucket).Length > 1)
            failure = failure with { Retryable = false };
        if (!failure.Retryable || Exclusive.TryAcquire(next, ReservedSlot.None)) FailUnstarted(next, failure);
    }

    private void FailUnstarted(NextAttempt next, TaskFailure failure)
    {
        var (cells, task, generation, number) = next;
        claims.UntrackTask(cells.Id, task.Index);

        // The task never ran, so the made-up outcome has no output, no start and finish times, and no token.
        var outcome = new AttemptOutcome(AttemptOutcomeKind.Failed, default, failure, 0, 0);
        var end = new AttemptEnded(new AttemptId(cells.Id, task.Index, generation, number, 0), outcome);

        // If the attempt was handed back, its claim is still stored, and would look like a running attempt while the failure is held.
        var executor = cells.StatusOf(task.Index) is { State: TaskState.Claimed } claim && claim.Attempt == number
            ? claim.Detail.Executor
            : NodeId.None;
        if (outcomes.FailAttempt(executor, cells, task, end) is { } wait) Defer(cells, task, wait);
    }

    // The hash spreads tasks over equally good slots. The shift makes it change with every second attempt.
    private static ulong HashOf(NextAttempt next) =>
        StableHash.Of(StableHash.Of(next.Cells.Id.Place, next.Cells.Id.Content), (ulong)next.Task.Index, (ulong)next.Number >> 1);

    // Returns the attempt's arguments. If they can't be resolved, defers or fails the task and returns null.
    private CallArguments? Resolve(NextAttempt next)
    {
        var (cells, task, generation, number) = next;

        // If there is no memory for the result, fail the task before it has any effect.
        var arguments = writes.Memory.FindWorkflowLimitFailure(cells, WorkflowLimits.ResultBytesMax) is { } memoryFailure
            && !cells.IsCleanup(task)
            && !cells.IsStep
            ? new CallArguments(default, memoryFailure)
            : CallArguments.Of(cells, task, generation, number);
        if (arguments.Failure == FlowCodes.NotHereYet && cells.IsUndo && turn.Now.WallMs - cells.Created.PhysicalMs > FlowCodes.LostAfterMs)
            arguments = arguments with { Failure = FlowCodes.UndoWithoutValues };
        if (arguments.Failure is null) cells.Run!.LastArgumentBytes = arguments.Json.Length;
        else if (arguments.Failure == FlowCodes.NotHereYet) Defer(cells, task, ReplanQueue.RetryDelay);
        else FailUnresolved(next, arguments.Failure);
        return arguments.Failure is null ? arguments : null;
    }

    // The failure may have to wait for a quorum check, during which the task must not keep its limits.
    private void FailUnresolved(NextAttempt next, TaskFailure failure)
    {
        waiting.Leave(new TaskRef(next.Cells.Id, next.Task.Index));
        outcomes.FailUnclaimed(next.Cells, next.Task, next.Generation, next.Number, failure);
    }
}

/// <summary>An attempt that the planner wants to start, and has not claimed yet.</summary>
internal readonly record struct NextAttempt(WorkflowCells Cells, TaskDefinition Task, int Generation, int Number)
{
    public bool NeedsVotes => Cells.Definition!.Consistency == WorkflowConsistency.Majority;
}
