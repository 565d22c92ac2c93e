using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Stores the outcomes that executors report: an attempt's success, failure or stop becomes cells (replicated records) of its workflow.
/// <c>PlannerInbox</c> calls it on any node that currently owns the workflow. Executors resend an outcome until it is acknowledged, so
/// reports can be repeated, late or from an attempt that has been replaced.
/// </summary>
internal sealed class AttemptCommitter(
    TurnContext turn, CellStore store, RunWriter writes, ClaimTracker claims, MajorityClaimCoordinator majority, TaskOutcomeWriter outcomes,
    ClaimRelocator relocator, AttemptNotesWriter notes, ControlFlowPlanner flow, ToolDurationTracker durations,
    DecisionCoordinator decisions)
{
    private static readonly TaskFailure UnexpectedDecision = new(DecisionValidator.Invalid, "Only a task with 'replay' takes a decision.",
        false);

    // An interruption would fail an `at_most_once` task. A snooze is stored instead, which permits another attempt and isn't a failure.
    private static readonly TaskFailure HandBackAsSnooze =
        LossPolicy.HandBack with { IsSnooze = true, RetryAfter = TimeSpan.FromMilliseconds(200) };

    /// <summary>Stores an attempt's outcome. Returns false if that isn't possible here yet, so the executor must send it again.</summary>
    public bool Commit(NodeId executor, AttemptEnded ended)
    {
        var attempt = ended.Attempt;
        if (store.Find(attempt.Workflow) is not { Definition: { } definition } cells) return WasPurged(attempt);
        if (attempt.Task >= definition.Tasks.Count) return true;
        using var scope = cells.BeginWorkScope();
        var task = definition.Tasks[attempt.Task];
        ended = AttemptMasks.Hide(cells, ended);
        if (!task.IsReplayed && ended.Outcome.Kind == AttemptOutcomeKind.Succeeded && DecisionAnswer.IsEncodedIn(ended.Outcome.Output))
            ended = ended with { Outcome = AsFailure(ended.Outcome, UnexpectedDecision) };
        if (task is { AtMostOnce: true, IsReplayed: false } && IsHandBack(ended))
            ended = ended with { Outcome = ended.Outcome with { Kind = AttemptOutcomeKind.Failed, Failure = HandBackAsSnooze } };
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded && FlowValueResolver.ComparesResultsOf(definition))
            ended = ended with { Outcome = ended.Outcome with { Output = CanonicalOutput.Of(ended.Outcome.Output) } };

        // The outcome is recorded for compensation first, because even an outdated attempt may have had an effect.
        if (!flow.Rollbacks.Effects.TryRecordOutcome(cells, ended)) return false;
        if (CancellationWins(cells, task, attempt) || IsFailureAfterSuccess(cells, task, ended))
            ended = ended with { Outcome = ended.Outcome with { Kind = AttemptOutcomeKind.Stopped } };
        if (ended.IsLate || cells.HasImpossibleStatus(task)) return true;
        OutputTailWriter.Write(writes, cells, executor, ended);
        notes.OnEnded(cells, executor, ended);
        var status = cells.StatusOf(attempt.Task);

        // Each rerun of a task, such as a manual retry, is a new generation. An attempt of an earlier generation can't change the status.
        if (status is not null && status.Generation > attempt.Generation)
        {
            if (cells.HasRetries && ended.Outcome.Kind == AttemptOutcomeKind.Succeeded)
                CommitSuccessBeforeRetry(executor, cells, ended, status);
            return true;
        }

        // A status from an earlier generation says nothing about this attempt, so it is treated as missing.
        if (status is not null && status.Generation < attempt.Generation) status = null;

        // If the node reported the outcome without the worker, the handler may still be running, possibly through another node.
        var mayStillRun = task.Need.IsForWorker && !ended.IsFromWorker;
        if (mayStillRun && HasMovedToOtherExecutor(executor, attempt, status)) return true;
        if (ended.IsFromWorker) relocator.CopyInputs(cells, attempt, executor);
        if (task.IsReplayed) CommitDecision(executor, cells, task, ended, status);
        else if (!CommitTask(executor, cells, task, ended, status)) return false;

        if (definition.Consistency == WorkflowConsistency.Majority && !mayStillRun) majority.RecordEnded(attempt);
        CloseClaim(executor, cells, task, ended);
        return true;
    }

    /// <summary>
    /// Returns true if the executor must also report any outcome that the handler produces after this one. A handler that was abandoned may
    /// still succeed, and its effect must then be compensated.
    /// </summary>
    public bool AwaitsHandler(AttemptEnded ended) => ended is { IsLate: false, Outcome.Kind: not AttemptOutcomeKind.Succeeded }
        && TaskOf(ended.Attempt) is { HasUndoableAttempts: true, Need.IsForWorker: true };

    /// <summary>
    /// Returns true if the executor reports an outcome without its worker, and the attempt is running or has ended on another node. Call it
    /// before <see cref="Commit"/>.
    /// </summary>
    public bool HasMoved(NodeId executor, AttemptEnded ended)
    {
        var attempt = ended.Attempt;
        if (ended.IsFromWorker || TaskOf(attempt) is not { Need.IsForWorker: true } task) return false;
        var cells = store.Find(attempt.Workflow)!;
        if (cells.Find(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, executor)) is { })
            return false;
        if (cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt)) return true;
        if (cells.StatusOf(attempt.Task) is not { } status) return false;

        // A successful decision leaves no record of its attempt, only a status that no longer claims it.
        if (task.IsReplayed && ClaimTracker.StatusOf(cells, attempt) is null) return true;
        return status.Generation == attempt.Generation && status.Detail.Executor != NodeId.None
            && HasMovedToOtherExecutor(executor, attempt, status);
    }

    /// <summary>Records that an executor returned an attempt without starting it, so the attempt had no effect to compensate.</summary>
    public void OnHandedBack(AttemptId attempt)
    {
        if (TaskOf(attempt)?.HasUndoableAttempts == true) flow.Rollbacks.Effects.TryRecordEnd(store.Find(attempt.Workflow)!, attempt);
    }

    // Stores the outcome of a workflow method's decision. A successful attempt adds to the journal instead of finishing the task. A failure
    // or stop counts only while its attempt is the one that is claimed.
    private void CommitDecision(NodeId executor, WorkflowCells cells, TaskDefinition task, AttemptEnded ended, TaskStatus? status)
    {
        if (ended.Outcome.Kind == AttemptOutcomeKind.Succeeded) decisions.Commit(cells, ended);
        else if (ClaimTracker.StatusOf(cells, ended.Attempt) is not null) CommitFailureOrStop(executor, cells, task, ended, status);
    }

    // Stores the outcome of any other task. Returns false if that needs data that this node doesn't have yet.
    private bool CommitTask(NodeId executor, WorkflowCells cells, TaskDefinition task, AttemptEnded ended, TaskStatus? status)
    {
        if (ended.Outcome.Kind != AttemptOutcomeKind.Succeeded)
        {
            CommitFailureOrStop(executor, cells, task, ended, status);
            return true;
        }

        if (task.StrictFencing && IsFenced(ended.Attempt, status)) return true;
        if (ReturnedWorkflow.IsEncodedIn(ended.Outcome.Output)) return flow.ReturnedWorkflows.TryCommit(executor, cells, ended, status);
        if (IsLastRound(executor, cells, ended, status) is not { } isLast) return false;
        if (isLast) CommitSuccess(executor, cells, ended.Attempt, ended.Outcome, status);
        return true;
    }

    private void CommitFailureOrStop(NodeId executor, WorkflowCells cells, TaskDefinition task, AttemptEnded ended, TaskStatus? status)
    {
        // The task has moved on to waiting for a child workflow or a timer, so this outcome is outdated.
        if (status?.IsControl == true) return;
        if (ended.Outcome.Kind == AttemptOutcomeKind.Failed) CommitFailure(executor, cells, task, ended, status);
        else CommitStop(executor, cells, ended, status);
    }

    // Reports the outcome to the components that learn from it, such as circuit breakers, and stops waiting for the attempt's heartbeats.
    private void CloseClaim(NodeId executor, WorkflowCells cells, TaskDefinition task, AttemptEnded ended)
    {
        if (claims.Find(ended.Attempt) is { } claim)
        {
            claim.OutcomeObservers?.Invoke(AttemptHealths.Of(ended.Outcome));
            if (ended.IsFromWorker) durations.Record(task.Tool, ended.Outcome.FinishedUnixMs - ended.Outcome.StartedUnixMs);
            SpanReporter.ReportAttempt(turn, cells, executor, ended);
            StatisticsReporter.ReportAttempt(turn, cells, task.Tool, ended.Outcome);
        }

        claims.Untrack(ended.Attempt);
    }

    // Only the worker can know that it hasn't called the handler.
    private static bool IsHandBack(AttemptEnded ended) =>
        ended is { IsFromWorker: true, Outcome: { Kind: AttemptOutcomeKind.Stopped, Failure.Code: LossPolicy.NotStarted } };

    private TaskDefinition? TaskOf(AttemptId attempt) => store.Find(attempt.Workflow)?.Definition?.Tasks.ElementAtOrDefault(attempt.Task);

    // Returns true if the task asks for a cancellation to override its outcome, and such a cancellation applies to this attempt. A
    // cancellation applies until the next manual retry. An attempt with a higher generation than the stored status comes from a retry that
    // this node hasn't received yet.
    private static bool CancellationWins(WorkflowCells cells, TaskDefinition task, AttemptId attempt)
    {
        var isCancelled = cells is { Phase: WorkflowPhase.Cancelling, Cause: StopCause.Cancelled } && cells.Run!.MustStop(task);
        if (!(isCancelled || cells.HasRetries) || !task.Arguments.ContainsKey(JobConventions.CancellationWinsArgument)) return false;
        var generation = cells.StatusOf(task.Index)?.Generation ?? 0;
        return attempt.Generation < generation || (attempt.Generation == generation && isCancelled);
    }

    // The attempt belongs to a branch that the majority didn't take, so it must not fail the finished workflow.
    private static bool IsFailureAfterSuccess(WorkflowCells cells, TaskDefinition task, AttemptEnded ended) =>
        ended.Outcome.Kind == AttemptOutcomeKind.Failed && cells.Run!.MustStop(task)
        && cells.SelfAndAncestors().Any(static ancestor => ancestor.IsStoppedAfterSuccess);

    // When a worker reconnects to another node, its former node reports the attempts as stopped although they still run.
    private static bool HasMovedToOtherExecutor(NodeId executor, AttemptId attempt, TaskStatus? status) =>
        status?.Attempt == attempt.Attempt && status.Detail.Executor != executor;

    // True if a newer claim has replaced the attempt: a higher attempt number, or the same number with a later token.
    private static bool IsFenced(AttemptId attempt, TaskStatus? status) => status is not null && !status.State.IsTerminal()
        && (status.Attempt > attempt.Attempt
            || (status is { State: TaskState.Claimed or TaskState.Running } && status.Attempt == attempt.Attempt
                && ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status).Token > attempt.Token));

    // Returns true if the workflow was deleted, so the executor can stop resending the outcome.
    private bool WasPurged(AttemptId attempt) =>
        store.Find(Buckets.BucketOf(attempt.Workflow.Place))?.Tombstones is { } tombstones
        && (tombstones.Find(attempt.Workflow) is not null
            || (store.Find(attempt.Workflow) is null && attempt.Token < tombstones.LowWaterMark.Value));

    // Handles a success from before a manual retry. It is a valid result if the idempotency key is unchanged, and otherwise a duplicate.
    private void CommitSuccessBeforeRetry(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus status)
    {
        var (attempt, output, task) = (ended.Attempt, ended.Outcome.Output, cells.Definition!.Tasks[ended.Attempt.Task]);
        if (task.Flow.Until is not null || ReturnedWorkflow.IsEncodedIn(output) || HasResultOf(cells, attempt, executor)) return;
        var value = new ResultValue(attempt.Generation, attempt.Attempt, executor, attempt.Token, Blob.Of(output));

        // A duplicate is recorded against attempt 0, which doesn't exist, so that it isn't mistaken for a repeat of the current attempt.
        if (!task.StrictFencing && attempt.Generation >= Generations.FirstCountedGeneration(cells, task, status.Generation))
            writes.WriteResult(cells.Id, attempt.Task, writes.NextTimestamp(), value, output);
        else RecordDuplicate(cells, attempt, value, status with { Attempt = 0 });
    }

    // Evaluates the task's `until` condition. Returns true if this success finishes the task, or null if that can't be decided yet.
    private bool? IsLastRound(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus? status)
    {
        var (attempt, task) = (ended.Attempt, cells.Definition!.Tasks[ended.Attempt.Task]);
        if (task.Flow.Until is null || status is { State: TaskState.Succeeded }) return true;
        var detail = TaskStatusDetail.Empty with { Executor = executor, Token = attempt.Token };

        // If the task has no outcome yet (rank 0), this attempt is described as the running round. The timestamp and node aren't needed.
        var round = status is { Rank: > 0 }
            ? status
            : new(attempt.Generation, TaskState.Running, attempt.Attempt, default, default, detail);
        return flow.Until.IsLast(cells, task, round, _ => ValueNodes.Of(ended.Outcome.Output));
    }

    // The first success wins, and a later one is recorded as a duplicate. A success still replaces FAILED or CANCELLED.
    private void CommitSuccess(NodeId executor, WorkflowCells cells, AttemptId attempt, AttemptOutcome outcome, TaskStatus? status)
    {
        var value = new ResultValue(attempt.Generation, attempt.Attempt, executor, attempt.Token, Blob.Of(outcome.Output));
        if (status is { State: TaskState.Succeeded })
        {
            RecordDuplicate(cells, attempt, value, status);
            return;
        }

        if (Assertions.Enabled)
        {
            Assertions.Check(
                status is null || status.Generation == attempt.Generation,
                "a success is stored only against the status of its own generation");
        }

        var detail = TaskStatusDetail.Empty with { StartedUnixMs = outcome.StartedUnixMs };
        cells.Run!.LastResultBytes = outcome.Output.Length;
        if (writes.Memory.FindResultFailure(cells, outcome.Output.Length) is not { } memoryFailure)
            writes.WriteSuccess(attempt.Workflow, attempt.Task, value, outcome.Output, detail);
        // The compensation has taken effect and no task reads its output, so it succeeds without the output.
        else if (cells.IsUndo) CommitSuccess(executor, cells, attempt, outcome with { Output = "null"u8.ToArray() }, status);
        else CommitFailure(executor, cells, cells.Definition!.Tasks[attempt.Task], new(attempt, AsFailure(outcome, memoryFailure)), status);
    }

    private static AttemptOutcome AsFailure(AttemptOutcome success, TaskFailure reason) => success with
    {
        Kind = AttemptOutcomeKind.Failed,
        Output = default,
        Failure = reason with { Message = $"The task has run, but its output was not stored. {reason.Message}" },
    };

    // Executors resend outcomes, so a repeated report of a stored attempt is not a duplicate run.
    private void RecordDuplicate(WorkflowCells cells, AttemptId attempt, ResultValue value, TaskStatus status)
    {
        if ((status.Attempt, status.Detail.Executor) == (attempt.Attempt, value.Executor)) return;
        var key = CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, value.Executor);
        if (cells.Find(CellKind.Duplicate, key) is not null || HasResultOf(cells, attempt, value.Executor)) return;
        writes.Write(new CellKey(cells.Id, CellKind.Duplicate, key), RunPayloads.Encode(new DuplicateValue(value.Token, value.Hash)));
    }

    private static bool HasResultOf(WorkflowCells cells, AttemptId attempt, NodeId executor) =>
        cells.ResultsOf(attempt.Task).Select(RunPayloads.Result)
            .Any(result => (result.Generation, result.Attempt, result.Executor) == (attempt.Generation, attempt.Attempt, executor));

    private void CommitFailure(NodeId executor, WorkflowCells cells, TaskDefinition task, AttemptEnded report, TaskStatus? status)
    {
        var attempt = report.Attempt;
        if (status is not null && (status.State.IsTerminal() || status.Attempt > attempt.Attempt)) return;
        if (status is not null && cells.HasEnded(task.Index, attempt.Generation, attempt.Attempt)
            && !IsAwaitedByHeldFailure(executor, cells, attempt))
            return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.StatusOf(task.Index) is not { Rank: > 0 } current || current.Generation < attempt.Generation,
                "a finished task gets no further failure in the same generation");
        }

        outcomes.FailAttempt(executor, cells, task, report);
    }

    // A held failure waits for the claimed attempt, which can have the same number if it comes from the other side of a partition.
    private static bool IsAwaitedByHeldFailure(NodeId executor, WorkflowCells cells, AttemptId attempt) =>
        ClaimTracker.StatusOf(cells, attempt) is not null && HeldFailure.Find(cells, attempt.Task, attempt.Generation) is not null
        && !HeldFailure.HasFailedOn(cells, attempt, executor);

    private void CommitStop(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus? status)
    {
        var attempt = ended.Attempt;
        // A worker that reconnects too late is told to stop. The reason that was already stored for its attempt must not change.
        if (cells.Definition!.Tasks[attempt.Task].Need.IsForWorker && cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt))
            return;
        var reason = ended.Outcome.Failure is { Code: LossPolicy.WorkerLost or LossPolicy.Preempted } loss
            ? loss with { Message = CellPayloads.Clip(loss.Message, TaskOutcomeWriter.ErrorMessageBytesMax) }
            : new TaskFailure("STOPPED", "The executor stopped.", true);
        if (status is null || status.State.IsTerminal() || status.Attempt != attempt.Attempt) return;
        var end = new AttemptEndValue(true, reason)
        {
            Worker = CellPayloads.Clip(ended.LostWorker, TaskOutcomeWriter.ErrorMessageBytesMax),
        };
        var cancellation = claims.Find(attempt)?.Cancellation;
        if (cells.Run!.MustStop(cells.Definition.Tasks[attempt.Task]) || cancellation is not null)
            outcomes.Cancel(cells, attempt.Task, status, cancellation);
        else outcomes.RecordLoss(attempt.Workflow, attempt.Task, status, executor, end);
    }
}
