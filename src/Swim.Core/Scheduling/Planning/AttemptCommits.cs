using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Contract.Journals;
using Swim.Core.Crdt;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Control;
using Swim.Core.Planning.Credits;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Majority;
using Swim.Core.Planning.Methods;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>
/// Stores the outcomes that executors report: an attempt's success, failure or stop becomes cells of its workflow. <c>PlannerInbox</c>
/// calls it on any acting owner. Executors resend an outcome until it is acknowledged, so reports can be repeated, late or from an attempt
/// that has been replaced.
/// </summary>
internal sealed class AttemptCommits(
    ReplicaCall call, CellStore store, RunWriter writes, ClaimBook claims, MajorityClaims majority, TaskEnds ends, ClaimMoves moves,
    NoteCommits notes, ControlFlow flow, ToolTimes times, Decisions decisions)
{
    private static readonly TaskFailure UnexpectedDecision = new(AnswerCheck.Invalid, "Only a task with 'replay' takes a decision.", false);

    /// <summary>Stores an attempt's outcome. Returns false if that isn't possible here yet, so the executor must send it again.</summary>
    public bool Commit(NodeId executor, AttemptEnded ended)
    {
        var attempt = ended.Attempt;
        if (store.Find(attempt.Workflow) is not { Definition: { } definition } cells) return IsForgotten(attempt);
        if (attempt.Task >= definition.Tasks.Count) return true;
        using var holding = cells.TakeInHand();
        var task = definition.Tasks[attempt.Task];
        if (!task.IsReplayed && ended.Outcome.Kind == AttemptOutcomeKind.Succeeded && DecisionAnswer.IsIn(ended.Outcome.Output))
            ended = ended with { Outcome = AsFailure(ended.Outcome, UnexpectedDecision) };

        // The outcome is recorded for compensation first, because even an outdated attempt may have had an effect.
        if (!flow.Rollbacks.Facts.TryNote(cells, ended)) return false;
        if (CancellationWins(cells, task, attempt))
            ended = ended with { Outcome = ended.Outcome with { Kind = AttemptOutcomeKind.Stopped } };
        if (ended.IsLate || cells.HasImpossibleStatus(task)) return true;
        AttemptTails.Keep(writes, cells, executor, ended);
        notes.OnEnded(cells, executor, ended);
        var status = cells.StatusOf(attempt.Task);
        if (status is not null && status.Generation > attempt.Generation)
        {
            if (cells.HasRetries && ended.Outcome.Kind == AttemptOutcomeKind.Succeeded) CommitLate(executor, cells, ended, status);
            return true;
        }

        if (status is not null && status.Generation < attempt.Generation) status = null;

        // If the node reported the outcome without the worker, the handler may still be running, possibly through another node.
        var mayStillRun = task.Need.IsForWorker && !ended.IsFromWorker;
        if (mayStillRun && HasMovedOn(executor, attempt, status)) return true;
        if (ended.IsFromWorker) moves.CopyInputs(cells, attempt, executor);
        switch (ended.Outcome.Kind)
        {
            case AttemptOutcomeKind.Succeeded when task.IsReplayed:
                decisions.Commit(cells, ended);
                break;

            // The cases with an empty body discard an outcome that is outdated.
            case not AttemptOutcomeKind.Succeeded when task.IsReplayed && ClaimBook.StatusOf(cells, attempt) is null: break;
            case AttemptOutcomeKind.Succeeded when task.StrictFencing && IsFenced(attempt, status): break;
            case AttemptOutcomeKind.Succeeded when ReturnedWorkflow.IsIn(ended.Outcome.Output):
                if (!flow.Returns.TryCommit(executor, cells, ended, status)) return false;
                break;
            case AttemptOutcomeKind.Succeeded:
                if (IsLastRound(executor, cells, ended, status) is not { } isLast) return false;
                if (isLast) CommitSuccess(executor, cells, attempt, ended.Outcome, status);
                break;
            case not AttemptOutcomeKind.Succeeded when status?.IsControl == true: break;
            case AttemptOutcomeKind.Failed: CommitFailure(executor, cells, task, ended, status); break;
            default: CommitStop(executor, cells, ended, status); break;
        }

        if (definition.Consistency == WorkflowConsistency.Majority && !mayStillRun) majority.NoteEnded(attempt);
        if (claims.Find(attempt) is { } claim)
        {
            claim.Learners?.Invoke(AttemptHealths.Of(ended.Outcome));
            var tookMs = ended.Outcome.FinishedUnixMs - ended.Outcome.StartedUnixMs;
            if (ended.IsFromWorker) times.Note(task.Tool, tookMs);
            Spans.OfAttempt(call, cells, executor, ended);
        }

        claims.Drop(attempt);
        return true;
    }

    /// <summary>
    /// Returns true if the task has a compensation that depends on what the handler does after its attempt was abandoned.
    /// </summary>
    public bool AwaitsHandler(AttemptEnded ended) => ended is { IsLate: false, Outcome.Kind: not AttemptOutcomeKind.Succeeded }
        && TaskOf(ended.Attempt) is { HasUndoableAttempts: true, Need.IsForWorker: true };

    /// <summary>Records that an attempt was returned without being started, and therefore had no effect to compensate.</summary>
    public void OnHandedBack(AttemptId attempt)
    {
        if (TaskOf(attempt)?.HasUndoableAttempts == true) flow.Rollbacks.Facts.TryNoteEnd(store.Find(attempt.Workflow)!, attempt);
    }

    private TaskDefinition? TaskOf(AttemptId attempt) => store.Find(attempt.Workflow)?.Definition?.Tasks.ElementAtOrDefault(attempt.Task);

    // A cancellation applies until the next manual retry. The attempt's generation can reveal a retry that this node hasn't received.
    private static bool CancellationWins(WorkflowCells cells, TaskDefinition task, AttemptId attempt)
    {
        var isCancelled = cells is { Phase: WorkflowPhase.Cancelling, Cause: StopCause.Cancelled } && cells.Run!.Stops(task);
        if (!(isCancelled || cells.HasRetries) || !task.Arguments.ContainsKey(Jobs.CancellationWinsArgument)) return false;
        var generation = cells.StatusOf(task.Index)?.Generation ?? 0;
        return attempt.Generation < generation || (attempt.Generation == generation && isCancelled);
    }

    // When a worker reconnects to another node, its former node reports the attempts as stopped although they still run.
    private static bool HasMovedOn(NodeId executor, AttemptId attempt, TaskStatus? status) =>
        status?.Attempt == attempt.Attempt && status.Detail.Executor != executor;

    // True if a newer claim has replaced the attempt: a higher attempt number, or the same number with a later token.
    private static bool IsFenced(AttemptId attempt, TaskStatus? status) => status is not null && !status.State.IsTerminal()
        && (status.Attempt > attempt.Attempt
            || (status is { State: TaskState.Claimed or TaskState.Running } && status.Attempt == attempt.Attempt
                && ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status).Token > attempt.Token));

    // Returns true if the workflow was deleted, so the executor can stop resending the outcome.
    private bool IsForgotten(AttemptId attempt) =>
        store.Find(Buckets.BucketOf(attempt.Workflow.Place))?.Forgotten is { } forgotten
        && (forgotten.Find(attempt.Workflow) is not null || (store.Find(attempt.Workflow) is null && attempt.Token < forgotten.Floor.Value));

    // Handles a success from before a manual retry. It is a valid result if the idempotency key is unchanged, and otherwise a duplicate.
    private void CommitLate(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus status)
    {
        var (attempt, output, task) = (ended.Attempt, ended.Outcome.Output, cells.Definition!.Tasks[ended.Attempt.Task]);
        if (task.Flow.Until is not null || ReturnedWorkflow.IsIn(output) || HasResultOf(cells, attempt, executor)) return;
        var value = new ResultValue(attempt.Generation, attempt.Attempt, executor, attempt.Token, Blob.Of(output));
        if (!task.StrictFencing && attempt.Generation >= Generations.Since(cells, task, status.Generation))
            writes.WriteResult(cells.Id, attempt.Task, writes.Tick(), value, output);
        else NoteDuplicate(cells, attempt, value, status with { Attempt = 0 });
    }

    // Evaluates the task's `until` condition. Returns true if this success finishes the task, or null if that can't be decided yet.
    private bool? IsLastRound(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus? status)
    {
        var (attempt, task) = (ended.Attempt, cells.Definition!.Tasks[ended.Attempt.Task]);
        if (task.Flow.Until is null || status is { State: TaskState.Succeeded }) return true;
        var detail = TaskStatusDetail.Empty with { Executor = executor, Token = attempt.Token };
        var round = status is { Rank: > 0 }
            ? status
            : new(attempt.Generation, TaskState.Running, attempt.Attempt, default, default, detail);
        return flow.Rounds.IsLast(cells, task, round, _ => Values.Of(ended.Outcome.Output));
    }

    // The first success wins, and a later one is recorded as a duplicate. A success still replaces FAILED or CANCELLED.
    private void CommitSuccess(NodeId executor, WorkflowCells cells, AttemptId attempt, AttemptOutcome outcome, TaskStatus? status)
    {
        var value = new ResultValue(attempt.Generation, attempt.Attempt, executor, attempt.Token, Blob.Of(outcome.Output));
        if (status is { State: TaskState.Succeeded })
        {
            NoteDuplicate(cells, attempt, value, status);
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
        if (writes.Memory.FailureOfResult(cells, outcome.Output.Length) is not { } full)
            writes.WriteSuccess(attempt.Workflow, attempt.Task, value, outcome.Output, detail);
        // The compensation has taken effect and no task reads its output, so it succeeds without the output.
        else if (cells.IsUndo) CommitSuccess(executor, cells, attempt, outcome with { Output = "null"u8.ToArray() }, status);
        else CommitFailure(executor, cells, cells.Definition!.Tasks[attempt.Task], new(attempt, AsFailure(outcome, full)), status);
    }

    private static AttemptOutcome AsFailure(AttemptOutcome success, TaskFailure why) => success with
    {
        Kind = AttemptOutcomeKind.Failed,
        Output = default,
        Failure = why with { Message = $"The task has run, but its output was not stored. {why.Message}" },
    };

    // Executors resend outcomes, so a repeated report of a stored attempt is not a duplicate run.
    private void NoteDuplicate(WorkflowCells cells, AttemptId attempt, ResultValue value, TaskStatus status)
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
        if (status is not null && cells.HasEnded(task.Index, attempt.Generation, attempt.Attempt)) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.StatusOf(task.Index) is not { Rank: > 0 } current || current.Generation < attempt.Generation,
                "a finished task gets no further failure in the same generation");
        }
        ends.FailAttempt(executor, cells, task, report);
    }

    private void CommitStop(NodeId executor, WorkflowCells cells, AttemptEnded ended, TaskStatus? status)
    {
        var attempt = ended.Attempt;
        // A worker that reconnects too late is told to stop. The reason that was already stored for its attempt must not change.
        if (cells.Definition!.Tasks[attempt.Task].Need.IsForWorker && cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt))
            return;
        var why = ended.Outcome.Failure is { Code: Losses.WorkerLost or Losses.Preempted } lost
            ? lost with { Message = CellPayloads.Clip(lost.Message, TaskEnds.ErrorMessageBytesMax) }
            : new TaskFailure("STOPPED", "The executor stopped.", true);
        if (status is null || status.State.IsTerminal() || status.Attempt != attempt.Attempt) return;
        var end = new AttemptEndValue(true, why) { Worker = CellPayloads.Clip(ended.LostWorker, TaskEnds.ErrorMessageBytesMax) };
        var cancellation = claims.Find(attempt)?.Cancellation;
        if (cells.Run!.Stops(cells.Definition.Tasks[attempt.Task]) || cancellation is not null)
            ends.Cancel(cells, attempt.Task, status, cancellation);
        else ends.Lose(attempt.Workflow, attempt.Task, status, executor, end);
    }
}
