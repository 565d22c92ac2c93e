using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Handles the attempts for which no outcome can be expected. It records each loss, and then fails the task or allows another attempt, by
/// the rules of <see cref="LossPolicy"/>.
/// </summary>
internal sealed class LossHandler(
    TurnContext turn, RunWriter writes, ClaimTracker claims, MajorityClaimCoordinator majority, FailureConfirmer failures,
    TaskOutcomeWriter outcomes, JobKeyEnforcer jobKeys)
{
    // A claim that is lost within this time is treated as never started. Failure detection takes longer, so another node must already have
    // considered the executor dead when the claim was made.
    private const long NotStartedMs = 250;

    private const string LostAtMostOnce = "The executor was lost, and the task may run at most once. Swim can't tell whether it has "
        + "started, so check for its effect before you retry it.";

    /// <summary>Records the loss of a claimed attempt, and then continues like <see cref="FailOrRetry"/>.</summary>
    public TimeSpan? OnClaimLost(WorkflowCells cells, RunState run, TaskDefinition task, TaskStatus status, TrackedClaim claim)
    {
        // A recorded loss stops the attempt, and an `at_most_once` task gets no other.
        if (task.AtMostOnce
            && !failures.TryPassFinalCheck(cells, task.Index, status.Generation, status.Attempt, !claims.IsExecutorGone(claim)))
            return null;
        var attempt = ClaimedAttempt.Of(cells.Id, task.Index, status);
        var isUndispatched = majority.IsAwaitingDurability(attempt);
        // A restart proves that the executor's built-in tools have stopped. Being declared dead doesn't.
        var hasEnded = !task.Need.IsForWorker && turn.Placement.EpochOf(claim.Executor) > claim.ExecutorEpoch;
        if (claim.Ballot is not null && (isUndispatched || hasEnded)) majority.RecordEnded(attempt);
        var neverStarted = isUndispatched
            || (status.State == TaskState.Claimed && turn.Now.WallMs - status.Timestamp.PhysicalMs < NotStartedMs);
        var wasStopped = turn.Placement.WasStopped(claim.Executor, claim.ExecutorEpoch)
            || turn.Placement.ReportsStop(claim.Executor, claim.ExecutorEpoch);
        var (code, message) = wasStopped ? (LossPolicy.Stopped, "The executor was stopped.")
            : claims.IsFromBeforeRestore(claim) ? (LossPolicy.Stopped, "The executor was a member of the cluster before the restore.")
            : neverStarted ? (LossPolicy.NotStarted, "The executor was taken for lost before it can have begun.")
            : ("LOST", "The executor was lost.");

        // The two flags mark the attempt as lost, and its failure as retryable.
        outcomes.RecordLoss(cells.Id, task.Index, status, claim.Executor, new AttemptEndValue(true, new TaskFailure(code, message, true)));
        return FailOrRetry(cells, run, task, status);
    }

    /// <summary>
    /// Handles a task whose last attempt is recorded as lost. Returns the delay before its next attempt, or null if the task has failed,
    /// must stop, or waits for a quorum check.
    /// </summary>
    public TimeSpan? FailOrRetry(WorkflowCells cells, RunState run, TaskDefinition task, TaskStatus status)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.HasEnded(task.Index, status.Generation, status.Attempt),
                "a lost attempt is recorded before its task fails or is retried");
        }

        claims.UntrackTask(cells.Id, task.Index);
        var (code, reason) = task.AtMostOnce
            ? ("LOST", LostAtMostOnce)
            : (LossPolicy.Poisoned, LossPolicy.FindPoisonReason(cells, task, status.Generation));
        if (reason is null || (code == LossPolicy.Poisoned && !turn.Settings.BlamesTasksForCrashes)) return Retry(cells, run, task, status);
        var mayStillRun = !task.AtMostOnce && FailureConfirmer.HasSeveralWriters(cells);
        if (failures.TryPassFinalCheck(cells, task.Index, status.Generation, status.Attempt, mayStillRun))
            outcomes.Fail(cells.Id, task.Index, status, code, reason);
        return null;
    }

    private TimeSpan? Retry(WorkflowCells cells, RunState run, TaskDefinition task, TaskStatus status)
    {
        if (Assertions.Enabled) Assertions.Check(!task.AtMostOnce, "a task that runs at most once is not retried after a loss");
        var delay = LossPolicy.RetryDelayOf(cells, task, status.Generation);
        // The next attempt may wait long for votes or a slot, and the task must not appear to be running meanwhile. Nor can the key rules
        // supersede a job that appears to be running.
        if (cells.Level >= DocumentFormat.SchedulingSettings || run.Definition.Consistency == WorkflowConsistency.Majority
            || JobKeyEnforcer.MayStop(cells))
        {
            var (timestamp, dueMs) = (writes.NextTimestamp(), turn.Now.WallMs + (long)delay.TotalMilliseconds);
            var detail = TaskStatusDetail.Empty with { Executor = status.Detail.Executor, RetryAtUnixMs = dueMs };
            var retryWait = status with { State = TaskState.RetryWait, Timestamp = timestamp, Node = turn.Self, Detail = detail };
            if (status.State is TaskState.Claimed or TaskState.Running) writes.WriteStatus(cells.Id, task.Index, timestamp, retryWait);
            // A job that is waiting to retry is superseded if another job has replaced it in the meantime.
            jobKeys.OnChanged(cells.Id);
            if (run.MustStop(task)) return null;
        }

        return delay;
    }
}
