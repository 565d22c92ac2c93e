using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Planning.Queue;
using Swim.Core.Planning.Sagas;
using Swim.Core.Planning.WorkStealing;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;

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
/// <item>Claim. The planner checks the task again and calls <c>Claim</c>, which repeats <c>Admit</c>, chooses the slot
/// (<c>WorkStealingScheduler.Choose</c>) and resolves the arguments. <c>WriteClaimAndDispatch</c> then writes the CLAIMED status, whose
/// timestamp is the attempt's fencing token. A <c>majority</c> task first needs the votes of <c>MajorityClaimCoordinator</c>.</item>
/// <item>Dispatch. <c>DispatchBuilder.Build</c> creates the message, which leaves once the turn's log record is on disk.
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
    TaskOutcomeWriter outcomes, DecisionCoordinator decisions)
{
    private static readonly TimeSpan MemoryRetryDelay = TimeSpan.FromSeconds(5);

    // When a job finishes, it wakes the jobs that wait for its key. This delay only matters if the job disappears without finishing.
    private static readonly TimeSpan PredecessorRetryDelay = TimeSpan.FromMinutes(1);

    private readonly EffectWriter _effects = new(turn, writes);

    public LowMemoryGate LowMemory { get; } = new(turn, store, writes.Memory, claims, waiting.Timers);

    /// <summary>Queues the attempt for a slot, once its limits allow it.</summary>
    public void Enqueue(NextAttempt next)
    {
        if (Admit(next, hasSlot: false) is { } options) waiting.Queue.Enter(options);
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
        if (options.Failure is null && dequeued.Preference is { } preference)
            ClaimSlot(next, ChooseSlot(next, preference, dequeued), preference.Home);
        else FailUnstarted(next, options.Failure ?? NoSlot(next.Task));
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
    /// <remarks>Waiting for a journal's quorum isn't one of these reasons. <see cref="TryHold"/> checks that separately.</remarks>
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
        if (reason == HoldReason.None && !claims.Quorum.MustWait(cells)) return false;
        if (reason != HoldReason.MethodBlocked) majority.RemoveTask(cells.Id, task.Index);

        if (reason is HoldReason.OwnerMemoryFull or HoldReason.MethodBlocked) Defer(cells, task, MemoryRetryDelay);
        else if (reason == HoldReason.KeyInUse) Defer(cells, task, PredecessorRetryDelay);
        else waiting.Leave(new TaskRef(cells.Id, task.Index));

        if (reason == HoldReason.OwnerMemoryFull) LowMemory.Enqueue(cells, task);
        if (reason == HoldReason.PoolPaused)
            waiting.Paused.Hold(new ResolvedTaskOptions(cells, task, turn.Now), store.System.Pause.Pools.PauseOf(cells, task));
        if (reason == HoldReason.WorkflowPaused) cells.Root!.Run!.Cache.Paused.Add(cells.Id);
        return true;
    }

    // A task that was admitted and is collecting votes continues, so that it doesn't have to ask for them twice.
    private bool WaitsForMemory(WorkflowCells cells, TaskDefinition task) => LowMemory.MustWait(cells, task.Tool) && !cells.IsCleanup(task)
        && !(writes.Memory.Overdraft.Contains(cells) && majority.Find(cells.Id, task.Index) is not null);

    // If a method exceeds its memory share, its steps are held only once a decision is due, whose failure shows the user the cause.
    private bool IsBlockedByMemory(WorkflowCells run) =>
        run.Method!.Journal.Calls?.Finished.Count != 0 && writes.Memory.FindWorkflowLimitFailure(run, 0) is not null;

    // Returns null if the attempt must wait for something other than a slot, or has just been claimed after a successful majority vote.
    private ResolvedTaskOptions? Admit(NextAttempt next, bool hasSlot)
    {
        var (cells, task, generation, number) = next;
        if (TryHold(cells, task) || TryHoldLarge(cells, task) || (next.NeedsVotes && !MayRequestVotes(next))) return null;
        var options = new ResolvedTaskOptions(cells, task, turn.Now, store.System.Pause.Pools.ThrottlesOf(cells, task));
        // A task that no worker serves would keep its permit, and block the rest of its pool.
        if (options.Throttles.Length > 0 && !hasSlot && !waiting.Queue.HasWorkerFor(options))
            options = new ResolvedTaskOptions(cells, task, turn.Now);
        if (options.Failure == FlowCodes.NotHereYet || Generations.IsRetryCellMissing(cells, task, generation))
            Defer(cells, task, ReplanQueue.RetryDelay);
        else if (options.Failure is null && !waiting.Breakers.Allows(options, number)) WaitForBreaker(options, number);
        else if (options.Failure is null && !waiting.LimitGate.TryPass(cells, options, generation, number))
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

    // Returns the callbacks that report the outcome to the breaker, adaptive limits and learned placement, or null if none applies.
    private Action<AttemptHealth>? OutcomeObserversOf(NextAttempt next, SlotSource slot)
    {
        var (cells, task, _, number) = next;
        if (cells.Level < LanguageLevel.OfFailures) return null;
        var observers = task.Scheduling.Breaker is null
            ? null
            : waiting.Breakers.OnClaimed(new ResolvedTaskOptions(cells, task, turn.Now), number);
        if (task.Scheduling.Limits.Any(static limit => limit.IsAdaptive))
            observers += health => waiting.LimitGate.OnEnded(new TaskRef(cells.Id, task.Index), health);
        if (task.Scheduling.Placement.Strategy != Strategy.Learned) return observers;
        var claimedTicks = turn.Now.Ticks;
        return observers + (health => waiting.Offers.Find(slot)?.Costs.Learn(task.Tool, health, turn.Now.Since(claimedTicks)));
    }

    // If the vote has already been won, this claims the attempt and returns false.
    private bool MayRequestVotes(NextAttempt next)
    {
        var (cells, task, generation, number) = next;
        if (majority.TakeWon(cells.Id, task.Index, generation, number) is not { } won)
            return !majority.IsInProgress(cells.Id, task.Index, generation, number)
                && majority.CheckVotersReachable(cells, task.Index, generation, number);
        // The arguments are resolved again, because results may have changed during the vote.
        if (Resolve(next) is { } arguments)
            WriteClaimAndDispatch(next, new ClaimParameters(won.Slot, won.Home, new(won.Attempt.Token), 0, arguments));
        else waiting.Credits.Unreserve(won.Slot);
        return false;
    }

    // A workflow method's decision goes to the same workers as its last one, which saves a replay. A decision that has failed there may do
    // better elsewhere.
    private SlotSource ChooseSlot(NextAttempt next, SlotPreference preference, DequeuedTask dequeued)
    {
        var method = next.Task.IsReplayed ? next.Cells.Method : null;
        var slot = waiting.Credits.Choose(HashOf(next), preference, dequeued.Priority, next.Number == 1 ? method?.LastSentTo : null);
        method?.LastSentTo = (slot.Executor, slot.Group);
        return slot;
    }

    // If the dispatch must wait for votes or a quorum, the credit is reserved instead of spent. A task that needs votes is planned again
    // when they arrive.
    private void ClaimSlot(NextAttempt next, SlotSource slot, NodeId? home)
    {
        if (Resolve(next) is not { } arguments || TryHoldLarge(next.Cells, next.Task)) return;
        if (QuorumClaims.NeedsQuorum(next.Cells, next.Task))
            WriteClaimAndDispatch(next, new ClaimParameters(slot, home, writes.NextTimestamp(), 0, arguments));
        else if (!next.NeedsVotes)
            WriteClaimAndDispatch(next, new ClaimParameters(slot, home, writes.NextTimestamp(), waiting.Credits.TryUse(slot), arguments));
        else if (waiting.Credits.TryReserve(slot))
            majority.RequestVotes(next.Cells, next.Task.Index, next.Generation, next.Number, slot, home);
    }

    // Also called after the arguments are resolved, because only then is the size of a workflow's first task known.
    private bool TryHoldLarge(WorkflowCells cells, TaskDefinition task)
    {
        if (!claims.Large.IsFullFor(cells) || majority.Find(cells.Id, task.Index) is not null) return false;
        Defer(cells, task, MemoryRetryDelay);
        claims.Large.Enqueue(new TaskRef(cells.Id, task.Index));
        return true;
    }

    private static TaskFailure NoSlot(TaskDefinition task) => new(
        "NO_SLOT",
        $"No slot for {task.Tool} was free within {(long)task.Scheduling.Placement.Wait.TotalMilliseconds} ms: add slots or workers, "
        + "or change 'wait_ms' or 'fallback' in the task's 'placement'.",
        task.Scheduling.Placement.Fallback == Fallback.Retry);

    private void FailUnstarted(NextAttempt next, TaskFailure failure)
    {
        var (cells, task, generation, number) = next;
        claims.UntrackTask(cells.Id, task.Index);
        var outcome = new AttemptOutcome(AttemptOutcomeKind.Failed, default, failure, 0, 0);
        var end = new AttemptEnded(new AttemptId(cells.Id, task.Index, generation, number, 0), outcome);
        if (outcomes.FailAttempt(NodeId.None, cells, task, end) is { } wait) Defer(cells, task, wait);
    }

    private static ulong HashOf(NextAttempt next) =>
        StableHash.Of(StableHash.Of(next.Cells.Id.Place, next.Cells.Id.Content), (ulong)next.Task.Index, (ulong)next.Number >> 1);

    private void WriteClaimAndDispatch(NextAttempt next, ClaimParameters parameters)
    {
        var (cells, task, generation, number) = next;
        if (Assertions.Enabled)
        {
            Assertions.Check(cells.Run!.IsReady(task), "a task is claimed only when its dependencies allow it");
            Assertions.Check(
                !cells.IsPaused && !store.System.Pause.IsPaused && store.System.Pause.Pools.PauseOf(cells, task) is null,
                "a paused workflow, pool or handler is not claimed");
            Assertions.Check(number > 1 || !cells.Run!.MustStop(task), "a task does not start after its workflow was stopped");
            Assertions.Check(
                cells.StatusOf(task.Index) is not { } prior
                    || (prior.Rank == 0 && prior.Generation == generation && prior.Attempt <= number),
                "a claim never follows an outcome or a later attempt");
        }

        var inputs = StaleInputs.CurrentInputsOf(cells, task);
        var detail = TaskStatusDetail.Empty with { Executor = parameters.Slot.Executor, ExecutorEpoch = parameters.Slot.Epoch };
        var status = new TaskStatus(generation, TaskState.Claimed, number, parameters.Timestamp, turn.Self, detail);
        turn.Outbox.Notify(new TaskClaimed(cells.Id, task.Id, number, parameters.Slot.Executor, cells.QueueTimeOf(task, turn.Now)));
        var dot = writes.WriteStatus(cells.Id, task.Index, parameters.Timestamp, status);
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        writes.WriteInputs(attempt, parameters.Slot.Executor, inputs);
        _effects.OnClaimed(cells, attempt, inputs);
        if (parameters.Home is { } home && home != parameters.Slot.Executor)
            RecordSteal(cells, task, attempt, parameters.Slot.Executor, home);
        var claim = claims.Track(attempt, status);
        claim.OutcomeObservers = OutcomeObserversOf(next, parameters.Slot);
        if (Assertions.Enabled) Assertions.Check(cells.StatusOf(task.Index)?.CompareTo(status) >= 0, "a dispatch follows its stored claim");
        var dispatch = DispatchBuilder.Build(turn, cells, attempt, parameters.Slot, parameters.Arguments) with
        {
            CreditsUsed = parameters.CreditsUsed,
        };
        if (task.IsReplayed) dispatch = decisions.AttachRequest(cells, dispatch);
        claims.Large.Add(claim, cells);
        if (QuorumClaims.NeedsQuorum(cells, task))
        {
            claims.Quorum.DispatchWhenCommitted(cells, claim, dispatch, parameters.Slot);
            return;
        }

        if (claim.Ballot is not null)
        {
            majority.DispatchWhenDurable(parameters.Slot,
                dispatch with { LeaseUntilUnixMs = MajorityTiming.ExecutorDeadlineMs(attempt.Token, turn.Settings.Lease) }, dot.Seq);
            return;
        }

        if (Assertions.Enabled) Assertions.Check(!next.NeedsVotes, "a majority task is not dispatched before most owners have its claim");
        claim.Dispatch = dispatch;
        turn.Send(parameters.Slot.Executor, dispatch);
    }

    // A task counts as stolen if it runs on a node other than its home, the node that its affinity key prefers.
    private void RecordSteal(WorkflowCells cells, TaskDefinition task, AttemptId attempt, NodeId executor, NodeId home)
    {
        turn.Outbox.Notify(new TaskStolen(cells.Id, task.Id, attempt.Attempt, executor, home));
        var key = CellPayloads.AttemptEndKey(task.Index, attempt.Generation, attempt.Attempt, executor);
        if (cells.Find(CellKind.Stolen, key) is null)
            writes.Write(new CellKey(cells.Id, CellKind.Stolen, key), StolenAttemptCell.Encode(home));
    }

    private CallArguments? Resolve(NextAttempt next)
    {
        var (cells, task, generation, number) = next;
        if (task.IsReplayed && cells.Method!.Journal.Decisions.Count > 0) return new CallArguments(DecisionCoordinator.NoArguments, null);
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
        else outcomes.FailUnclaimed(cells, task, generation, number, arguments.Failure);
        return arguments.Failure is null ? arguments : null;
    }

    // Home is the task's preferred node at the time that the slot was chosen. CreditsUsed is 0 if the credit is reserved until the dispatch
    // is sent.
    private readonly record struct ClaimParameters(
        SlotSource Slot, NodeId? Home, HlcTimestamp Timestamp, long CreditsUsed, CallArguments Arguments);
}

/// <summary>An attempt that the planner wants to start, and has not claimed yet.</summary>
internal readonly record struct NextAttempt(WorkflowCells Cells, TaskDefinition Task, int Generation, int Number)
{
    public bool NeedsVotes => Cells.Definition!.Consistency == WorkflowConsistency.Majority;
}
