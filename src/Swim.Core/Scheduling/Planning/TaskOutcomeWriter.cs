using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Writes the cells for tasks and attempts that finish without a result: cancellations, failures and lost attempts. For a failed attempt,
/// it also applies the task's retry policy. An attempt can also ask to be repeated later without counting as a failure, which is called a
/// snooze.
/// </summary>
internal sealed class TaskOutcomeWriter(TurnContext turn, CellStore store, RunWriter writes, HeldDecisions holds)
{
    /// <summary>The maximum size of a stored error message. Longer messages are truncated.</summary>
    public const int ErrorMessageBytesMax = 4_096;

    private readonly MethodStatusWriter _methodStatuses = new(turn, writes);

    /// <summary>Marks a task as CANCELLED. If no reason is given, the reason is that its workflow was stopped.</summary>
    public void Cancel(WorkflowCells cells, int task, TaskStatus? status, TaskFailure? reason)
    {
        var timestamp = writes.NextTimestamp();

        // `StopReasonOf` returns a failure that describes why the workflow was stopped, or null if there is no special reason.
        reason ??= FlowText.StopReasonOf(cells);
        var (code, message) = reason is not null ? (reason.Code, CellPayloads.Clip(reason.Message, ErrorMessageBytesMax))
            : cells.SupersededBy is { } holder
            ? ("SUPERSEDED", $"Workflow {holder} has the same idempotency key: both were submitted during a split.")
            : ("CANCELLED", "The workflow was cancelled.");
        var detail = RetainedDetailOf(status) with { Failure = new TaskFailure(code, message, false) };
        writes.WriteStatus(cells.Id, task, timestamp,
            new TaskStatus(status?.Generation ?? 0, TaskState.Cancelled, status?.Attempt ?? 0, timestamp, turn.Self, detail));
    }

    /// <summary>Marks a task as FAILED after the attempt in <paramref name="status"/>, without a retry.</summary>
    public void Fail(WorkflowId workflow, int task, TaskStatus status, string code, string message)
    {
        // A workflow method (a workflow written as code) is the last task of its definition, the one that `IsReplayed`. It fails only by
        // its own decision. Any other failure blocks the run until it is retried.
        if (store.Find(workflow) is { Definition: { Kind: WorkflowKind.Method } definition } root && task == definition.Tasks.Count - 1)
        {
            _methodStatuses.Block(root, status.Generation, status.Attempt, new TaskFailure(code, message, false));
            return;
        }

        var timestamp = writes.NextTimestamp();
        var failure = new TaskFailure(code, CellPayloads.Clip(message, ErrorMessageBytesMax), false);
        var detail = RetainedDetailOf(status) with { Failure = failure, Token = TokenOf(workflow, task, status) };
        writes.WriteStatus(
            workflow, task, timestamp, new TaskStatus(status.Generation, TaskState.Failed, status.Attempt, timestamp, turn.Self, detail));
    }

    /// <summary>Returns true if the task may fail now. Otherwise, it is planned again after a quorum check.</summary>
    public bool TryPermitFailure(WorkflowCells cells, int task, int generation, int attempt) =>
        holds.TryPermit(cells, task, DecisionKind.Failure, StableHash.Of((ulong)generation, (ulong)attempt));

    /// <summary>Marks a task as FAILED with the failure that has waited for a quorum check.</summary>
    public void FailAfterCheck(WorkflowCells cells, int task, int generation, HeldFailure held)
    {
        var timestamp = writes.NextTimestamp();
        var detail = TaskStatusDetail.Empty with
        {
            Executor = held.Executor,
            Failure = held.Failure,
            Token = held.Detail.Token,
            StartedUnixMs = held.Detail.StartedUnixMs,
        };
        writes.WriteStatus(
            cells.Id, task, timestamp, new TaskStatus(generation, TaskState.Failed, held.Attempt, timestamp, turn.Self, detail));
    }

    /// <summary>
    /// Fails a task before its attempt is claimed, because its arguments or conditions can't be evaluated. If that must wait for a quorum
    /// check, nothing is written, and the task is planned again.
    /// </summary>
    public void FailUnclaimed(WorkflowCells cells, TaskDefinition task, int generation, int attempt, TaskFailure failure)
    {
        if (!TryPermitFailure(cells, task.Index, generation, attempt)) return;

        // No attempt was claimed, so the inputs are recorded with token 0 and without an executor.
        writes.WriteInputs(
            new AttemptId(cells.Id, task.Index, generation, attempt, 0), NodeId.None, StaleInputs.CurrentInputsOf(cells, task));
        var status = new TaskStatus(generation, TaskState.Pending, attempt, default, NodeId.None, TaskStatusDetail.Empty);
        Fail(cells.Id, task.Index, status, failure.Code, failure.Message);
    }

    // A control task has no executor, because it follows a child workflow or a wait. Its status must keep referring to that child or wait.
    private static TaskStatusDetail RetainedDetailOf(TaskStatus? status) =>
        status?.IsControl == true ? status.Detail : TaskStatusDetail.Empty with { Executor = status?.Detail.Executor ?? NodeId.None };

    /// <summary>
    /// Records a failed attempt. Returns the delay before the retry, or null if there is none. The task is then FAILED, unless that must
    /// wait for a quorum check (see <c>FailureConfirmer</c>).
    /// </summary>
    public TimeSpan? FailAttempt(NodeId executor, WorkflowCells cells, TaskDefinition task, AttemptEnded report)
    {
        var (attempt, outcome) = report;
        if (task.IsReplayed) return _methodStatuses.Block(cells, attempt.Generation, attempt.Attempt, outcome.Failure);
        var message = CellPayloads.Clip(outcome.Failure.Message, ErrorMessageBytesMax);
        var failure = new TaskFailure(outcome.Failure.Code, message, outcome.Failure.Retryable);
        var isSnooze = outcome.Failure.IsSnooze && MaySnooze(cells, attempt);
        var key = new CellKey(
            cells.Id, CellKind.AttemptEnd, CellPayloads.AttemptEndKey(task.Index, attempt.Generation, attempt.Attempt, executor));
        var timestamp = writes.NextTimestamp();
        var failures = cells.CountFailures(task.Index, attempt.Generation) + (cells.Find(key.Kind, key.Subkey) is null ? 1 : 0);
        var delay = isSnooze ? RequestedDelayOf(outcome) : RetryDelayOf(cells, task, report, failures);
        var isHeld = delay is null && holds.NeedsCheck(cells, DecisionKind.Failure) && !cells.Run!.MustStop(task);
        var held = isHeld ? new HeldAttemptDetail(attempt.Token, outcome.StartedUnixMs) : null;
        writes.Write(timestamp, key, CellPayloads.Encode(new AttemptEndValue(false, failure) { IsSnooze = isSnooze, Held = held }));
        if (!isSnooze) turn.Outbox.Notify(new AttemptFailed(task.Tool, failure.Code));
        if (isHeld) return null;
        var detail = TaskStatusDetail.Empty with
        {
            Executor = executor,
            Failure = failure,
            Token = attempt.Token,
            StartedUnixMs = outcome.StartedUnixMs,
            RetryAtUnixMs = delay is null ? 0 : turn.Now.WallMs + (long)delay.Value.TotalMilliseconds,
        };
        var next = delay is null ? TaskState.Failed : TaskState.RetryWait;
        writes.WriteStatus(
            cells.Id, task.Index, timestamp, new TaskStatus(attempt.Generation, next, attempt.Attempt, timestamp, turn.Self, detail));
        return delay;
    }

    private static TimeSpan RequestedDelayOf(AttemptOutcome outcome) =>
        new(Math.Min(outcome.Failure.RetryAfter.Ticks, WorkflowLimits.RetryAfterMax.Ticks));

    private static bool MaySnooze(WorkflowCells cells, AttemptId attempt) =>
        cells.CountSnoozes(attempt.Task, attempt.Generation) < WorkflowLimits.SnoozesMax;

    private static TimeSpan? RetryDelayOf(WorkflowCells cells, TaskDefinition task, AttemptEnded report, int failures)
    {
        var allowed = WorkerTerms.AttemptsOf(
            task.Retry.MaxAttempts, report.HandlerAttempts, task.Scheduling.UsesHandlerSettings, WorkerTerms.IsRecurring(cells, task));
        if (!report.Outcome.Failure.Retryable || failures >= allowed || cells.Run!.MustStop(task)) return null;
        if (task.Retry.IsFinal(report.Outcome.Failure.Code)) return null;

        // The jitter is derived from the task's idempotency key, so every planner computes the same delay.
        var key = task.Retry.JitterPercent == 0 ? 0 : TaskKeys.Of(cells, task.Index, report.Attempt.Generation);
        var requested = RequestedDelayOf(report.Outcome);
        var capped = task.Retry.WaitAfter(failures, (long)requested.TotalMilliseconds, key);
        // The cap keeps a remote server from delaying a task indefinitely. A handler is the user's own code, so it may request more.
        return task.Need.IsForHandler && requested > capped ? requested : capped;
    }

    // Returns the attempt's fencing token, which is the timestamp of its claim, or 0 if no attempt is claimed. A failed status keeps the
    // token, because the attempt's recorded inputs are looked up by it.
    private static ulong TokenOf(WorkflowId workflow, int task, TaskStatus status) =>
        status.State is TaskState.Claimed or TaskState.Running ? ClaimedAttempt.Of(workflow, task, status).Token : 0;

    /// <summary>Records that an attempt was lost or interrupted. The task's status doesn't change, so the task can be retried.</summary>
    public void RecordLoss(WorkflowId workflow, int task, TaskStatus status, NodeId executor, AttemptEndValue end)
    {
        var key = CellPayloads.AttemptEndKey(task, status.Generation, status.Attempt, executor);
        var name = store.TaskNameOf(workflow, task);
        if (end.Failure.Code == LossPolicy.Preempted) turn.Outbox.Notify(new AttemptPreempted(workflow, name, status.Attempt, executor));
        else turn.Outbox.Notify(
            new AttemptLost(workflow, name, status.Attempt, executor) { WasStopped = end.Failure.Code == LossPolicy.Stopped });
        var timestamp = writes.NextTimestamp();
        var withDuration = end with { RunMs = RunMsOf(TokenOf(workflow, task, status), timestamp) };
        writes.Write(timestamp, new CellKey(workflow, CellKind.AttemptEnd, key), CellPayloads.Encode(withDuration));
    }

    // Returns the time from the claim to the loss, which `LossRecord` uses to tell whether the task caused a crash.
    private static long? RunMsOf(ulong token, HlcTimestamp lostAt) =>
        token == 0 ? null : Math.Max(0, lostAt.PhysicalMs - new HlcTimestamp(token).PhysicalMs);
}
