using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Handles the heartbeats of attempts that run on workers. A worker can reconnect to another node while its attempts keep running, so this
/// class moves each claim to the node that now reports it. It also records the attempts' progress in memory.
/// </summary>
internal sealed class ClaimRelocator(TurnContext turn, CellStore store, RunWriter writes, ClaimTracker claims, LimitGate limits)
{
    /// <summary>
    /// Handles a node's report that one of its workers is running an attempt. Returns true if the attempt's progress has changed.
    /// </summary>
    public bool OnHeld(NodeId executor, ulong epoch, HeldAttempt held)
    {
        var attempt = held.Attempt;
        if (store.Find(attempt.Workflow) is not { Run: { } run } cells || cells.StatusOf(attempt.Task) is not { } status)
            return false;
        if (IsObsolete(cells, attempt, status) && !MayAvertFailure(cells, attempt, status, executor))
        {
            turn.Send(executor, new StopAttempt(attempt));
            return false;
        }

        if (claims.Find(attempt) is not { } claim || !IsClaimOf(status, attempt)) return false;
        var hasMoved = (status.Detail.Executor, status.Detail.ExecutorEpoch) != (executor, epoch);
        if (hasMoved) Move(cells, attempt, status, executor, epoch);
        claims.Track(attempt, cells.StatusOf(attempt.Task)!);
        if (claim.Executor == executor) claims.OnHeartbeat(attempt, claim);
        SendKeyNotice(cells, attempt, claim);
        if (hasMoved && claim.StopSent) claims.SendStop(attempt, claim);
        return held.Progress is { } progress && UpdateProgress(run, attempt, AttemptMasks.Hide(cells, attempt, progress));
    }

    /// <summary>
    /// Copies an attempt's recorded inputs to the node that reports it now, because the record's key includes the executor.
    /// </summary>
    public void CopyInputs(WorkflowCells cells, AttemptId attempt, NodeId executor)
    {
        var key = KeyOf(attempt, executor);
        if (!cells.Definition!.Tasks[attempt.Task].RecordsInputs || cells.Find(CellKind.Inputs, key) is not null) return;
        var recorded = cells.OfTask(CellKind.Inputs, attempt.Task)
            .FirstOrDefault(cell => cell.Key.Subkey == KeyOf(attempt, RunPayloads.Inputs(cell).Executor));
        if (recorded is not null) writes.WriteInputs(attempt, executor, RunPayloads.Inputs(recorded).Inputs);
    }

    private static Subkey KeyOf(AttemptId attempt, NodeId executor) =>
        RunPayloads.InputsKey(attempt.Task, attempt.Generation, attempt.Attempt, attempt.Token, executor);

    private static bool IsClaimOf(TaskStatus status, AttemptId attempt) =>
        status.State is TaskState.Claimed or TaskState.Running && ClaimedAttempt.Of(attempt.Workflow, attempt.Task, status) == attempt;

    private static bool IsObsolete(WorkflowCells cells, AttemptId attempt, TaskStatus status) => status.Generation != attempt.Generation
        ? status.Generation > attempt.Generation
        : status.State.IsTerminal() || status.Attempt > attempt.Attempt
            || cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt);

    // An attempt from the other side of a partition isn't stopped for a held failure, because no further attempt would replace it.
    private static bool MayAvertFailure(WorkflowCells cells, AttemptId attempt, TaskStatus status, NodeId executor) =>
        status.Generation == attempt.Generation && !status.State.IsTerminal() && !HeldFailure.HasFailedOn(cells, attempt, executor)
        && HeldFailure.Find(cells, attempt.Task, attempt.Generation) is not null;

    private static bool UpdateProgress(RunState run, AttemptId attempt, TaskProgress progress)
    {
        run.Progress ??= [];
        if (run.Progress.GetValueOrDefault(attempt.Task) == (attempt.Token, progress)) return false;
        run.Progress[attempt.Task] = (attempt.Token, progress);
        run.ViewCache?.Invalidate(attempt.Task);
        return true;
    }

    // Tells the executor that the attempt holds a job key or concurrency key, or that its caller waits for it to stop. The executor then
    // doesn't report a stopped attempt as finished until its handler has returned. The notice is rate-limited, because progress can be
    // reported fifty times a second.
    private void SendKeyNotice(WorkflowCells cells, AttemptId attempt, TrackedClaim claim)
    {
        if (turn.Now.Ticks < claim.NextKeyNoticeTicks) return;
        claim.NextKeyNoticeTicks = turn.Now.After(WorkerTiming.PingPeriod / 2);
        // A cancelled job counts as holding its key even if no other job has that key yet, because one may be enqueued at any time.
        // The same holds for a run of a schedule, whose next occurrence must not overlap with it.
        var holdsJobKey = cells.Root is { Submission.Key: { } key } root
            && (HasFreedKey(root) || Timetables.IsRunKey(key) || root.OthersWithKey().Count > 0);
        var isAwaited = cells.ParentStep?.WaitsForStop == true;
        if (isAwaited || holdsJobKey || limits.HoldsConcurrencyKey(new TaskRef(cells.Id, attempt.Task)))
            turn.Send(claim.Executor, new AttemptHasKey(attempt) { AcceptsLateSuccess = isAwaited });
    }

    private bool HasFreedKey(WorkflowCells root) => root is { HasReusableKey: true, Phase: not WorkflowPhase.Active }
        || (root.HasFreedPlainKey && store.System.Level.IsActive(ClusterVersion.V7));

    private void Move(WorkflowCells cells, AttemptId attempt, TaskStatus status, NodeId executor, ulong epoch)
    {
        CopyInputs(cells, attempt, executor);
        var timestamp = writes.NextTimestamp();
        var detail = status.Detail with { Executor = executor, ExecutorEpoch = epoch, Token = attempt.Token };
        var moved = status with { State = TaskState.Running, Timestamp = timestamp, Node = turn.Self, Detail = detail };
        writes.WriteStatus(cells.Id, attempt.Task, timestamp, moved);
    }
}
