using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides whether a ready task may start, and otherwise returns the <see cref="HoldReason"/>. It never parks a task: the caller passes the
/// reason to <see cref="TaskParker"/>.
/// </summary>
/// <remarks>
/// The <c>Find</c> methods change nothing, so <c>swim explain</c> calls them too. The <c>Admit</c> and <c>Request</c> methods also ask for
/// whatever the task lacks, such as a term, a quorum check or a permit.
/// </remarks>
internal sealed class TaskAdmission(
    TurnContext turn, CellStore store, OwnerMemoryMonitor memory, LowMemoryGate lowMemory, LargePayloadLimiter largePayloads,
    Proposer proposer, HeldDecisions holds, MajorityClaimCoordinator majority, ReadyTaskPipeline waiting, MinorityWork minority)
{
    /// <summary>
    /// Runs all checks for an attempt that needs an executor. They run when the task enters the ready queue, and again when it leaves the
    /// queue, which is when <paramref name="dequeued"/> isn't null.
    /// </summary>
    public AdmissionResult Admit(NextAttempt next, ClaimGuard guard, DequeuedTask? dequeued)
    {
        var reason = AdmitTask(next.Cells, next.Task);
        if (reason == HoldReason.None) reason = FindPayloadReason(next.Cells, next.Task);
        if (reason != HoldReason.None) return new(reason);

        var guarded = guard.Admit(next);
        if (!guarded.IsAdmitted) return guarded;

        // Without the cell of its manual retry, the attempt's idempotency key is unknown.
        if (Generations.IsRetryCellMissing(next.Cells, next.Task, next.Generation))
        {
            return next.Cells.Run!.Cache.IsRetryLost(next.Task.Index, next.Generation, turn.Now)
                ? guarded with { Failure = FlowCodes.RetryLost }
                : guarded with { Reason = HoldReason.CellsMissing };
        }

        var reserved = guarded.Reserved;
        reason = RequestLimits(next, hasSlot: reserved is not null || dequeued?.Preference is not null, out var options);
        if (reason == HoldReason.None && dequeued is null) reserved ??= guard.TakeReservation(next);
        return new(reason) { Options = options, Reserved = reserved };
    }

    /// <summary>Runs the checks that apply to every task, including a control task, which needs no executor.</summary>
    public HoldReason AdmitTask(WorkflowCells cells, TaskDefinition task)
    {
        var reason = FindHoldReason(cells, task);
        if (reason == HoldReason.None) reason = RequestTerm(cells);
        return reason == HoldReason.None && !TryPassQuorumCheck(cells, task) ? HoldReason.QuorumCheck : reason;
    }

    /// <summary>Returns the reason for which this planner holds a ready task, for <c>swim explain</c>.</summary>
    public HoldReason FindReason(WorkflowCells cells, TaskDefinition task)
    {
        var reason = FindHoldReason(cells, task);
        if (reason == HoldReason.None) reason = FindPayloadReason(cells, task);
        if (reason != HoldReason.None) return reason;

        // The later checks make requests, so they aren't repeated here. The place where the task is parked shows what they returned.
        var taskRef = new TaskRef(cells.Id, task.Index);
        if (majority.Find(cells.Id, task.Index) is not null) return HoldReason.Votes;
        if (waiting.Breakers.DescribeWait(taskRef) is not null) return HoldReason.Breaker;
        if (waiting.LimitGate.DescribeWait(taskRef) is not null) return HoldReason.Limit;
        if (waiting.Queue.Tasks.Find(taskRef) is not null) return HoldReason.Slot;
        return holds.Find(cells.Id, task.Index, DecisionKind.Claim) is { HasPassed: true, Check.NeedsAll: true }
            ? HoldReason.RivalProposal
            : HoldReason.None;
    }

    /// <summary>Returns the reason that follows from the cells alone, which every owner knows.</summary>
    public HoldReason FindStoredReason(WorkflowCells cells, TaskDefinition task)
    {
        if (HoldReasons.Of(cells, task) is not HoldReason.None and var reason) return reason;
        if (store.System.Pause.IsPaused) return HoldReason.ClusterPaused;
        return store.System.Pause.Pools.PauseOf(cells, task) is null ? HoldReason.None : HoldReason.PoolPaused;
    }

    /// <summary>Returns a reason if running attempts hold too many large values, unless the task is already collecting votes.</summary>
    public HoldReason FindPayloadReason(WorkflowCells cells, TaskDefinition task) =>
        largePayloads.IsFullFor(cells) && majority.Find(cells.Id, task.Index) is null ? HoldReason.LargePayloads : HoldReason.None;

    /// <summary>Returns the nearest method above a step that hasn't yet responded to its cancellation, or null.</summary>
    public static WorkflowCells? FindCancellingMethod(WorkflowCells cells) => IsInOpenMethod(cells)
        ? cells.Parent?.SelfAndAncestors().FirstOrDefault(static ancestor => ancestor is { Method.IsCancelPending: true, IsOpen: true })
        : null;

    private static bool IsInOpenMethod(WorkflowCells cells) => cells is { Lineage: not null, MethodRoot.IsOpen: true };

    private HoldReason FindHoldReason(WorkflowCells cells, TaskDefinition task)
    {
        if (WaitsForMemory(cells, task)) return HoldReason.OwnerMemoryFull;
        if (cells.IsHaltedByFork || (cells.IsStep && !task.IsReplayed && IsBlockedByMemory(cells.Parent!))) return HoldReason.MethodBlocked;
        if (FindStoredReason(cells, task) is not HoldReason.None and var reason) return reason;
        if (turn.IsInMinority && (minority.Holds(cells) || HasSharedLimit(cells, task))) return HoldReason.Minority;
        return FindCancellingMethod(cells) is null ? HoldReason.None : HoldReason.MethodCancelling;
    }

    // The other side of a partition keeps its own count of these limits. A workflow's `max_concurrency` isn't among them.
    private bool HasSharedLimit(WorkflowCells cells, TaskDefinition task) =>
        !task.IsControl && waiting.OptionsOf(cells, task, store.System.Pause.Pools.ThrottlesOf(cells, task)).Limits.Count > 0;

    // A task that was already let through despite full memory (`Overdraft`) and is collecting votes continues, so that it doesn't have to
    // ask for the votes twice.
    private bool WaitsForMemory(WorkflowCells cells, TaskDefinition task) => lowMemory.MustWait(cells, task.Tool) && !cells.IsCleanup(task)
        && !(memory.Overdraft.Contains(cells) && majority.Find(cells.Id, task.Index) is not null);

    // If a method exceeds its memory share, its steps are held only once a decision is due, whose failure shows the user the cause.
    private bool IsBlockedByMemory(WorkflowCells run) =>
        run.Method!.Journal.Calls?.Finished.Count != 0 && memory.FindWorkflowLimitFailure(run, 0) is not null;

    // No step of a workflow method starts unless this node holds the run's term, a period of leadership that a quorum has confirmed.
    private HoldReason RequestTerm(WorkflowCells cells) =>
        IsInOpenMethod(cells) && proposer.EnsureLeadership(cells.MethodRoot!) is null ? HoldReason.Term : HoldReason.None;

    // The other side of a partition may have finished the work that this task would compensate, or whose failure it would handle.
    private bool TryPassQuorumCheck(WorkflowCells cells, TaskDefinition task)
    {
        if (cells.IsUndo && cells.Effects!.RollbackCauseOf(cells.SagaId) == StopCause.None)
            return holds.TryPermit(cells, task.Index, DecisionKind.Compensation, facts: 0);

        // The stop that follows a held timeout plans all tasks again.
        if (task.Flow.Section == Section.Tasks && cells.Phase == WorkflowPhase.Active
            && holds.Find(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Timeout)?.Facts == (ulong)cells.Generation)
            return false;
        if (task.Flow.Section == Section.OnFailure && cells.StatusOf(task.Index) is not { State: not TaskState.Pending })
            return holds.TryPermit(cells, task.Index, DecisionKind.FailureHandler, (ulong)cells.Generation);
        return task.Flow.Body is not { } body
            || holds.TryPermitChild(cells, task.Index, cells.StatusOf(task.Index)?.Generation ?? 0, body);
    }

    // Resolves the task's options, and takes the task through its circuit breaker and its concurrency and rate limits.
    private HoldReason RequestLimits(NextAttempt next, bool hasSlot, out ResolvedTaskOptions options)
    {
        var (cells, task, generation, number) = next;
        options = waiting.OptionsOf(cells, task, store.System.Pause.Pools.ThrottlesOf(cells, task));

        // A task that nothing can run would keep its permits from the tasks behind it. So it waits for a slot first, and comes back here
        // when it gets one. That always applies to a throttle, which is an operator's rate limit on a pool.
        var isUnserved = options.Limits.Count > 0 && !hasSlot && !waiting.Queue.IsServed(options);
        if (isUnserved && options.Throttles.Length > 0) options = waiting.OptionsOf(cells, task);
        if (options.Failure == FlowCodes.NotHereYet) return HoldReason.CellsMissing;

        // A task whose options can't be resolved fails when it leaves the ready queue.
        if (options.Failure is not null) return HoldReason.None;
        if (!waiting.Breakers.TryPass(options, number)) return HoldReason.Breaker;
        if (isUnserved && waiting.LimitGate.TryPostpone(options)) return HoldReason.None;
        return waiting.LimitGate.TryPass(cells, options, generation, number) ? HoldReason.None : HoldReason.Limit;
    }
}
