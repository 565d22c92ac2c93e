using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Decides when the planner may give up on a task. That takes a quorum check, which brings a success from the other side of a partition.
/// If the other side is still running an attempt, its status may have lost the merge, so the planner also listens for its heartbeats.
/// </summary>
internal sealed class FailureConfirmer(
    TurnContext turn, CellStore store, RunWriter writes, HeldDecisions holds, ReadyTaskPipeline waiting, ClaimTracker claims,
    TaskOutcomeWriter outcomes)
{
    // Executors send a heartbeat every second, but first have to learn that this planner is back.
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Marks a task with a held failure as FAILED, once nothing can contradict that. Until then, the task is planned again as needed.
    /// Returns false if the task needs ordinary planning instead.
    /// </summary>
    public bool TryConfirm(WorkflowCells cells, TaskDefinition task)
    {
        if (!cells.MayHave(CellKind.AttemptEnd)) return false;
        var status = cells.StatusOf(task.Index);
        var generation = status?.Generation ?? 0;
        if (HeldFailure.Find(cells, task.Index, generation) is not { } held) return false;
        var mustStop = cells.Run!.MustStop(task);
        if (TrackOtherClaim(cells, task.Index, status) is { HandedBack: false } other && !claims.IsLost(other)) return !mustStop;
        if (mustStop && cells.SelfAndAncestors().Any(IsAbandoned)) return false;
        claims.UntrackTask(cells.Id, task.Index);
        waiting.Leave(new TaskRef(cells.Id, task.Index));
        if (!mustStop && !TryPassFinalCheck(cells, task.Index, generation, held.Attempt, mayStillRun: HasSeveralWriters(cells)))
            return true;
        if (mustStop || !TryRestartChild(cells)) outcomes.FailAfterCheck(cells, task.Index, generation, held);
        return true;
    }

    /// <summary>
    /// Returns true if the task may fail after this attempt. Otherwise, begins or continues its check, and has the task planned again.
    /// Pass <paramref name="mayStillRun"/> if an attempt could be running unnoticed.
    /// </summary>
    public bool TryPassFinalCheck(WorkflowCells cells, int task, int generation, int attempt, bool mayStillRun)
    {
        if (!outcomes.TryPermitFailure(cells, task, generation, attempt)) return false;
        if (!mayStillRun || holds.Find(cells.Id, task, DecisionKind.Failure) is not { Check.PassedTicks: { } passed } decision) return true;
        var quietFor = turn.Now.Since(Math.Max(decision.FirstPassedTicks ??= passed, decision.LastHeartbeatTicks));
        if (quietFor - turn.Now.Since(passed) >= QuietPeriod) return true;

        // The silence proves nothing if this node was cut off meanwhile, so another check follows it.
        if (quietFor < QuietPeriod) waiting.Timers.Add(new TaskRef(cells.Id, task), QuietPeriod - quietFor);
        else decision.Check = holds.Checker.Begin(cells.Bucket, decision, needsAll: false);
        return false;
    }

    /// <summary>Records that an executor is running an attempt, which needn't be the one that the task's status names.</summary>
    public void OnHeartbeat(NodeId executor, AttemptId attempt)
    {
        if (holds.Find(attempt.Workflow, attempt.Task, DecisionKind.Failure) is not { } decision
            || store.Find(attempt.Workflow) is not { } cells)
            return;

        // An attempt that was about to be recorded as lost has reappeared. If it vanishes again, that needs a new check.
        if (!cells.HasEnded(attempt.Task, attempt.Generation, attempt.Attempt) && ClaimTracker.StatusOf(cells, attempt) is not null)
        {
            holds.Remove(attempt.Workflow, attempt.Task, DecisionKind.Failure);
            holds.Wake(decision);
        }

        // A handler that has timed out may run on, but its failure stands.
        if (!HeldFailure.HasFailedOn(cells, attempt, executor)) decision.LastHeartbeatTicks = turn.Now.Ticks;
    }

    /// <summary>Returns true if several nodes have written to the workflow, which is the case whenever it has had two planners.</summary>
    public static bool HasSeveralWriters(WorkflowCells cells)
    {
        foreach (var write in cells.LastWrites)
        {
            if (write.Node != cells.LastWrites[0].Node) return true;
        }

        return false;
    }

    // The tasks of such a workflow are cancelled, even if they have a held failure.
    private static bool IsAbandoned(WorkflowCells cells) => cells.Cause == StopCause.Superseded || cells.IsStoppedAfterSuccess;

    // Each side of a partition may have started its own child for one task, and the child that was stopped may have been succeeding. So
    // the other one doesn't fail either. It is stopped too, and its parent starts a new child, whose failure counts.
    private bool TryRestartChild(WorkflowCells cells)
    {
        foreach (var child in cells.SelfAndAncestors())
        {
            if (child is not { Lineage: { } own, SharesPlace: true, IsUndo: false, IsStep: false, Phase: WorkflowPhase.Active }) continue;
            var rival = child.AllAtPlace.Skip(1).FirstOrDefault(other => other.Lineage is { } lineage
                && (lineage.Parent, lineage.Task, lineage.Round, lineage.Attempt) == (own.Parent, own.Task, own.Round, own.Attempt));
            if (rival is null) continue;
            writes.WriteStop(child, StopCause.Superseded, rival.Id);
            waiting.Timers.Add(new TaskRef(child.Id, HeldDecisions.WholeWorkflow), TimeSpan.Zero);
            return true;
        }

        return false;
    }

    // Returns the claim of an attempt other than the failed one, or null. That claim is monitored as usual, so the task is planned again
    // when the attempt ends or is lost.
    private TrackedClaim? TrackOtherClaim(WorkflowCells cells, int task, TaskStatus? status)
    {
        if (status is not { State: TaskState.Claimed or TaskState.Running }) return null;
        var endKey = CellPayloads.AttemptEndKey(task, status.Generation, status.Attempt, status.Detail.Executor);
        return cells.Find(CellKind.AttemptEnd, endKey) is null ? claims.Track(ClaimedAttempt.Of(cells.Id, task, status), status) : null;
    }
}
