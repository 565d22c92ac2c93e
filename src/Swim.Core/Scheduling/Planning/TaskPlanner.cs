using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Chooses the next action for one task, and performs it. Planning a task again is harmless, so <see cref="Planner"/> calls this whenever
/// the task might have changed.
/// </summary>
internal sealed class TaskPlanner(
    TurnContext turn, ReadyTaskPipeline waiting, ClaimTracker claims, MajorityClaimCoordinator majority, ClaimGranter granter,
    TaskParker parker, LossHandler losses, FailureConfirmer failures, HeldDecisions holds, TaskOutcomeWriter outcomes,
    ControlFlowPlanner flow, MethodPlanner methods)
{
    private enum NextAction
    {
        None,

        /// <summary>The task has finished or waits elsewhere, so it gives up its place in the queue, its limits and its claim.</summary>
        Release,

        /// <summary>The task's workflow has been stopped.</summary>
        Cancel,

        /// <summary>A concurrency or rate limit has rejected the task, or has replaced it with a newer one.</summary>
        CancelForLimit,

        /// <summary>Starts the first attempt, unless the task's <c>when</c> condition is false.</summary>
        Begin,

        /// <summary>Starts the next attempt once the retry delay has passed.</summary>
        Retry,

        /// <summary>Watches a stored claim, which may be another planner's.</summary>
        MonitorClaim,

        /// <summary>The claimed attempt is already recorded as lost.</summary>
        HandleLoss,
    }

    /// <summary>Plans a task. <paramref name="dequeued"/> is null unless the task has just been taken from the ready queue.</summary>
    public void Plan(WorkflowCells cells, RunState run, TaskDefinition task, DequeuedTask? dequeued)
    {
        // `AdvanceTask` performs a workflow method's next action, and returns false unless the task needs ordinary planning.
        if (cells.HasImpossibleStatus(task) || (run.Method is not null && !methods.AdvanceTask(cells, run, task)))
        {
            Release(cells, task.Index);
            return;
        }

        // A handler that returned a workflow has given up its slot and its limits.
        if (task.Need.IsForWorker && cells.ChildIdOf(task.Index) is not null) Release(cells, task.Index);

        // The planner runs control tasks, such as loops and waits, itself. They need no executor.
        if (flow.TryReconcile(cells, run, task)) return;

        var status = cells.StatusOf(task.Index);
        var action = ChooseAction(cells, run, task, status);

        // A held failure takes over any unfinished task, and a full loop takes over any task that isn't being cancelled.
        if (action != NextAction.Release && failures.TryConfirm(cells, task)) action = NextAction.None;
        else if (action is not (NextAction.Release or NextAction.Cancel or NextAction.CancelForLimit)
            && ControlFlowPlanner.TryWaitForLoopCapacity(cells, task)) action = NextAction.Release;
        Perform(action, cells, run, task, status, dequeued);

        // A document of the first format has no limits. In any document, though, a task that has lost attempts may hold
        // the permit that keeps suspected causes of crashes apart (see `TrialGate`).
        var mayBeHeld = run.Definition.Level >= DocumentFormat.SchedulingSettings || cells.MayHave(CellKind.AttemptEnd);
        if (mayBeHeld && !task.IsControl) UpdateLimits(cells, run, task);
    }

    private NextAction ChooseAction(WorkflowCells cells, RunState run, TaskDefinition task, TaskStatus? status)
    {
        var state = run[task.Index];
        if (state.IsTerminal() || status is { State: TaskState.Succeeded }) return NextAction.Release;

        // A workflow that never had its key doesn't even run its cleanup tasks.
        if (run.MustStop(task) || cells.AwaitsKey) return NextAction.Cancel;
        if (waiting.LimitGate.CancellationOf(new TaskRef(cells.Id, task.Index)) is not null) return NextAction.CancelForLimit;

        // This applies to a claimed task too: its arguments can't be resolved until the results of its dependencies have arrived.
        if (!run.IsReady(task)) return NextAction.None;
        return state switch
        {
            TaskState.Pending => NextAction.Begin,
            TaskState.RetryWait => NextAction.Retry,
            _ => cells.HasEnded(task.Index, status!.Generation, status.Attempt) ? NextAction.HandleLoss : NextAction.MonitorClaim,
        };
    }

    private void Perform(
        NextAction action, WorkflowCells cells, RunState run, TaskDefinition task, TaskStatus? status, DequeuedTask? dequeued)
    {
        var generation = status?.Generation ?? 0;
        switch (action)
        {
            case NextAction.Release: Release(cells, task.Index); break;
            case NextAction.Cancel: Cancel(cells, run, task, reason: null); break;
            case NextAction.CancelForLimit: CancelForLimit(cells, run, task); break;
            case NextAction.Begin:
                if (flow.EvaluateCondition(cells, task, generation)) Start(new NextAttempt(cells, task, generation, 1), dequeued);
                break;
            case NextAction.Retry: RetryAfter(RetryWaitOf(cells, task, status!), cells, task, status!, dequeued); break;
            case NextAction.MonitorClaim: MonitorClaim(cells, run, task, status!, dequeued); break;
            case NextAction.HandleLoss:
                if (losses.FailOrRetry(cells, run, task, status!) is { } delay) RetryAfter(delay, cells, task, status!, dequeued);
                break;
        }
    }

    private void Start(NextAttempt next, DequeuedTask? dequeued)
    {
        if (!next.Task.IsControl) granter.Advance(next, dequeued);
        else if (granter.TryAdmitControlTask(next)) flow.Begin(next.Cells, next.Task, next.Generation);
    }

    private void RetryAfter(TimeSpan delay, WorkflowCells cells, TaskDefinition task, TaskStatus status, DequeuedTask? dequeued)
    {
        if (delay > TimeSpan.Zero) parker.Defer(cells, task, delay);
        else Start(new NextAttempt(cells, task, status.Generation, status.Attempt + 1), dequeued);
    }

    private void MonitorClaim(WorkflowCells cells, RunState run, TaskDefinition task, TaskStatus status, DequeuedTask? dequeued)
    {
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        var claim = claims.Track(attempt, status);
        if (claim.HandedBack)
        {
            // The attempt never started, so it gets another slot under the same number.
            if (claim.Ballot is not null) majority.RecordEnded(attempt);
            Start(new NextAttempt(cells, task, status.Generation, status.Attempt), dequeued);
        }
        else if (claims.IsLost(claim) && losses.OnClaimLost(cells, run, task, status, claim) is { } delay)
        {
            RetryAfter(delay, cells, task, status, dequeued);
        }
    }

    // The reason is null if the whole workflow is cancelled. A running attempt is first asked to stop, and the task is cancelled when it
    // has stopped.
    private void Cancel(WorkflowCells cells, RunState run, TaskDefinition task, TaskFailure? reason)
    {
        var status = cells.StatusOf(task.Index);
        if (run[task.Index] is TaskState.Pending or TaskState.RetryWait)
        {
            Release(cells, task.Index);
            outcomes.Cancel(cells, task.Index, status, reason);
            return;
        }

        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status!);
        var claim = claims.Track(attempt, status!);
        if (claim.HandedBack || claims.IsLost(claim) || cells.HasEnded(task.Index, status!.Generation, status.Attempt))
        {
            outcomes.Cancel(cells, task.Index, status, reason);
            claims.UntrackTask(cells.Id, task.Index);
        }
        else if (!claim.StopSent)
        {
            (claim.StopSent, claim.Cancellation, claim.SentTicks) = (true, reason, turn.Now.Ticks);
            claims.SendStop(attempt, claim);
        }
    }

    private void CancelForLimit(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var reason = waiting.LimitGate.CancellationOf(new TaskRef(cells.Id, task.Index));
        var generation = (ulong)(cells.StatusOf(task.Index)?.Generation ?? 0);
        if (holds.TryPermit(cells, task.Index, DecisionKind.Cancellation, generation)) Cancel(cells, run, task, reason);
        // During an outage, a task that hasn't started makes way for others with its key, and asks for its limits again afterward.
        else if (run[task.Index] is TaskState.Claimed or TaskState.Running) return;
        else if (holds.Checker.IsStalled(cells.Bucket)) waiting.Leave(new TaskRef(cells.Id, task.Index));
        else flow.Replans.AddDelayed(cells.Id, task.Index);
    }

    // An attempt holds its limits from its claim until it finishes. Between two attempts, the task holds none.
    private void UpdateLimits(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        var (status, taskRef) = (cells.StatusOf(task.Index), new TaskRef(cells.Id, task.Index));
        if (run[task.Index].IsTerminal()) waiting.Leave(taskRef);
        else if (status is { State: TaskState.Claimed or TaskState.Running }
            && !cells.HasEnded(task.Index, status.Generation, status.Attempt))
            waiting.LimitGate.OnClaimed(cells, task, status.Generation, status.Attempt);
        else if (!run.IsReady(task)) waiting.Leave(taskRef);
    }

    private void Release(WorkflowCells cells, int task)
    {
        waiting.Leave(new TaskRef(cells.Id, task));
        claims.UntrackTask(cells.Id, task);
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority) majority.RemoveTask(cells.Id, task);
    }

    private TimeSpan RetryWaitOf(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        // The stored time may come from a clock that was ahead, so the wait is capped. Attempt 0 is the pause between two `until` rounds.
        var longestMs = (long)(status.Attempt == 0 ? task.Flow.Every : task.Retry.MaxBackoff).TotalMilliseconds;
        // A handler or an operator may have requested more than the maximum backoff, which can even be zero.
        if ((task.Need.IsForHandler && status.Detail.Failure.Retryable) || cells.Root?.MayHave(CellKind.Intervention) == true)
            longestMs = Math.Max(longestMs, (long)turn.Settings.SleepMax.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(Math.Clamp(status.Detail.RetryAtUnixMs - turn.Now.WallMs, 0, longestMs));
    }
}
