using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Takes a ready task through its limits and the ready queue, and then claims it: it stores which node runs the attempt, and sends that
/// node the dispatch. Every ready task is queued first, and gets its executor only when a credit (a promised free slot) is available.
/// </summary>
/// <remarks>
/// An attempt goes through these steps:
/// <list type="number">
/// <item>Ready. <c>TaskPlanner</c> finds that the task's dependencies and retry delay allow an attempt, and calls <c>Advance</c>.</item>
/// <item>Admit. <c>TaskAdmission.Admit</c> checks pauses and memory, the task's <c>ClaimGuard</c>, its circuit breaker, and its
/// concurrency and rate limits. If it returns a reason to wait, <c>TaskParker.Park</c> has the task planned again later.</item>
/// <item>Queue. The task waits in <c>ReadyQueue</c>, while <c>BacklogAdvertiser.Flush</c> asks executors for credits. When a credit
/// arrives, the first task leaves the queue, and repeats steps 1 and 2.</item>
/// <item>Claim. <c>TryClaim</c> chooses the slot, resolves the arguments, and acquires the right to claim from the guard.
/// <c>ClaimWriter.Write</c> then writes the CLAIMED status, whose timestamp is the attempt's fencing token. If the guard needs a round
/// trip, it reserves the slot, and the task returns to step 1 and skips the queue.</item>
/// <item>Dispatch. <c>ClaimGuard.Dispatch</c> sends the message, which leaves once the claim is durable enough for the guard.
/// <c>SchedulerCore.OnDispatch</c> starts the attempt, or hands it back, which returns it to step 1 with the same number.</item>
/// <item>Heartbeat. The executor reports the attempt every second, and <c>ClaimTracker.OnHeartbeat</c> marks it RUNNING. After a silence,
/// <c>ClaimTracker.OnTick</c> resends the dispatch.</item>
/// <item>Commit. The executor resends the outcome until <c>AttemptCommitter.Commit</c> has stored it. A failure that can be retried returns
/// the task to step 1 after its delay.</item>
/// <item>Loss. If <c>ClaimTracker.IsLost</c> becomes true instead, <c>LossHandler.OnClaimLost</c> records the loss. The task returns to
/// step 1, or fails if it is <c>at_most_once</c> or poisoned.</item>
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
    TurnContext turn, RunWriter writes, ReadyTaskPipeline waiting, ClaimTracker claims, TaskAdmission admission, TaskParker parker,
    LowMemoryGate lowMemory, ClaimGuards guards, ClaimWriter writer, TaskOutcomeWriter outcomes, DecisionCoordinator decisions)
{
    private enum NextAction
    {
        /// <summary>Admission has returned a reason to wait.</summary>
        Park,

        /// <summary>The guard has found that the attempt can never be claimed.</summary>
        Reject,
        Enqueue,

        /// <summary>A key in the task's options can't be resolved.</summary>
        FailForOptions,

        /// <summary>The task has waited too long for a slot.</summary>
        FailForLackOfSlot,
        Claim,
    }

    /// <summary>
    /// Takes an attempt as far toward its claim as it can go now. <paramref name="dequeued"/> is null unless the task has just been taken
    /// from the ready queue.
    /// </summary>
    public void Advance(NextAttempt next, DequeuedTask? dequeued)
    {
        var guard = guards[ClaimGuard.For(next.Cells, next.Task)];
        var result = admission.Admit(next, guard, dequeued);
        if (dequeued is not null && result is { IsAdmitted: true, Reserved: null })
        {
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    result.Options!.Failure is not null || waiting.LimitGate.DescribeWait(next.Ref) is null,
                    "a task gets a slot only after all its limits have admitted it");
            }

            lowMemory.OnStart(next);
        }

        switch (ChooseAction(result, dequeued))
        {
            case NextAction.Park: parker.Park(next, result.Reason, result.Options); break;
            case NextAction.Reject: FailUnclaimed(next, result.Failure!); break;
            case NextAction.Enqueue: parker.Park(next, HoldReason.Slot, result.Options); break;
            case NextAction.FailForOptions: FailUnstarted(next, result.Options!.Failure!); break;
            case NextAction.FailForLackOfSlot: FailForLackOfSlot(next, guard); break;
            case NextAction.Claim:
                if (TryClaim(next, guard, result.Reserved ?? ChooseSlot(next, dequeued!))) return;
                break;
        }

        if (result.Reserved is { } unused) guard.Release(next, unused);
    }

    /// <summary>Returns true if a control task, which needs no slot or claim, may begin now. Otherwise, parks it.</summary>
    public bool TryAdmitControlTask(NextAttempt next)
    {
        var reason = admission.AdmitTask(next.Cells, next.Task);
        if (reason == HoldReason.None) lowMemory.OnStart(next);
        else parker.Park(next, reason);
        return reason == HoldReason.None;
    }

    private NextAction ChooseAction(in AdmissionResult result, DequeuedTask? dequeued)
    {
        if (result.Failure is not null) return NextAction.Reject;
        if (result is not { Reason: HoldReason.None, Options: { } options }) return NextAction.Park;
        if (result.Reserved is { } slot)
        {
            if (options.Failure is not null) return NextAction.Enqueue;
            if (slot.IsNone) return NextAction.FailForLackOfSlot;

            // Without a lease, the task didn't count as having a slot, so it may have skipped its limits if nothing can run it.
            return slot.HasLease || waiting.Queue.IsServed(options) ? NextAction.Claim : NextAction.Enqueue;
        }

        if (dequeued is null) return NextAction.Enqueue;
        if (options.Failure is not null) return NextAction.FailForOptions;
        return dequeued.Preference is null ? NextAction.FailForLackOfSlot : NextAction.Claim;
    }

    private ChosenSlot ChooseSlot(NextAttempt next, DequeuedTask dequeued)
    {
        // A workflow method's decision goes to the same workers as the previous one, which saves a replay. A decision that has failed there
        // may do better elsewhere.
        var (method, preference) = (next.Task.IsReplayed ? next.Cells.Method : null, dequeued.Preference!);
        var source = waiting.Credits.Choose(HashOf(next), preference, dequeued.Priority, next.Number == 1 ? method?.LastSentTo : null);
        method?.LastSentTo = (source.Executor, source.Group);
        return new ChosenSlot(source, preference.Home);
    }

    // Returns false if the task has been parked, has failed, or waits for its guard.
    private bool TryClaim(NextAttempt next, ClaimGuard guard, ChosenSlot slot)
    {
        var arguments = ResolveArguments(next);
        if (arguments.Failure is { } failure)
        {
            if (failure == FlowCodes.NotHereYet) parker.Park(next, HoldReason.CellsMissing);
            else FailUnclaimed(next, failure);
            return false;
        }

        // The size of a workflow's first task is known only now. A task that has won its vote continues anyway.
        if (!slot.HasLease && admission.FindPayloadReason(next.Cells, next.Task) is not HoldReason.None and var reason)
        {
            parker.Park(next, reason);
            return false;
        }

        if (guard.Acquire(next, slot) is not { } right) return false;
        var written = writer.Write(next, slot, right, arguments);
        if (next.Task.IsReplayed) written = written with { Dispatch = decisions.AttachRequest(next.Cells, written.Dispatch) };
        claims.Large.Add(written.Claim, next.Cells);
        guard.Dispatch(next, written);
        return true;
    }

    // Also records the size of the arguments, from which `LargePayloadLimiter` estimates the workflow's next task.
    private CallArguments ResolveArguments(NextAttempt next)
    {
        var (cells, task, generation, number) = next;

        // Only a workflow method's first decision needs its arguments. Later ones replay them from the journal.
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
        return arguments;
    }

    // The failure may have to wait for a quorum check, during which the task must not keep its limits.
    private void FailUnclaimed(NextAttempt next, TaskFailure failure)
    {
        waiting.Leave(next.Ref);
        outcomes.FailUnclaimed(next.Cells, next.Task, next.Generation, next.Number, failure);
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
    private void FailForLackOfSlot(NextAttempt next, ClaimGuard guard)
    {
        var failure = NoSlot(next.Task);

        // Within a workflow method, only a dispatch waits for a quorum, so nothing would stop a deposed planner from writing that retry.
        if (next.Task.AtMostOnce && next.Cells.MethodRoot is not null && turn.Placement.Map.HomeOwners(next.Cells.Bucket).Length > 1)
            failure = failure with { Retryable = false };
        if (!failure.Retryable || guard.TryAcquireWithoutSlot(next)) FailUnstarted(next, failure);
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
        if (outcomes.FailAttempt(executor, cells, task, end) is { } wait) parker.Defer(cells, task, wait);
    }

    // The hash spreads tasks over equally good slots. The shift makes it change with every second attempt.
    private static ulong HashOf(NextAttempt next) =>
        StableHash.Of(StableHash.Of(next.Cells.Id.Place, next.Cells.Id.Content), (ulong)next.Task.Index, (ulong)next.Number >> 1);
}
