using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Keeps a child workflow consistent with the task that runs it: the child is stopped when the task is stopped, and the task finishes when
/// the child does. After a partition, a task can have two children. The task's status names one of them, called the followed child, and the
/// other is stopped as superseded.
/// </summary>
internal sealed class ChildSupervisor(
    TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans, ControlTaskWriter controls, TaskOutcomeWriter outcomes,
    ChildStarter starter)
{
    /// <summary>Replans the open children of a task, so that they react to a change in its status.</summary>
    public void Wake(RunState run, int task)
    {
        var last = new WorkflowId(ulong.MaxValue, ulong.MaxValue);
        foreach (var (_, child) in run.Cache.Children.GetViewBetween((task, default), (task, last))) replans.AddNow(child);
    }

    /// <summary>
    /// Stops a child that is no longer needed. Returns false if the child must wait, because some of its parent's cells haven't arrived.
    /// </summary>
    public bool MayPlan(WorkflowCells child, Lineage lineage)
    {
        if (child is not { Parent: { Run: { } run } parent, Root: not null }) return false;
        if (!child.IsOpen) return true;
        if (run.Method is not null) return StepChildSupervisor.MayPlan(writes, child, parent);
        if (parent.Generation < child.EnteredPhase?.ParentGeneration && !child.Run!.Cache.IsRetryLost(null, child.Generation, turn.Now))
            return false;
        run.Cache.Children.Add((lineage.Task, child.Id));
        var followed = parent.ChildIdOf(lineage.Task);
        if (run.MustStop(run.Definition.Tasks[lineage.Task]))
            Stop(child, parent.Cause == StopCause.NotNeeded ? StopCause.NotNeeded : StopCause.Cancelled, default);
        else if (followed != child.Id && !IsOutranked(child, lineage, parent.StatusOf(lineage.Task))) return false;
        else if (followed != child.Id) Stop(child, StopCause.Superseded, followed ?? default);
        return true;
    }

    /// <summary>Updates a task from the child that it follows, once that child has finished or if it is missing.</summary>
    public void Reconcile(WorkflowCells cells, TaskDefinition task, TaskStatus status, ChildTarget followed)
    {
        var child = cells.Child(followed.Id);
        if (child is { IsOpen: true }) return;
        if (child is not null && DeterminesOutcome(child, status)) ApplyChildOutcome(cells, task, status, child);
        else if (!status.State.IsTerminal()) OnChildMissingOrStopped(cells, task, status, followed, child);
    }

    // Returns false for a child that was stopped before it could determine its task's outcome.
    private static bool DeterminesOutcome(WorkflowCells child, TaskStatus status)
    {
        // If a user rolls back a loop element after it has succeeded, the enclosing tasks keep their outcomes.
        if (child.Phase == WorkflowPhase.RollingBack) return child.Cause != StopCause.RolledBack || !status.State.IsTerminal();
        var isStopped = (child.Run!.IsCutShort && child.Cause is not (StopCause.Timeout or StopCause.Failed))
            || WasStoppedWithoutMeetingRule(child);
        return !isStopped || (status.State == TaskState.Succeeded && HasRevokedSuccess(child));
    }

    // The task is open, and its child is missing or was stopped.
    private void OnChildMissingOrStopped(
        WorkflowCells cells, TaskDefinition task, TaskStatus status, ChildTarget followed, WorkflowCells? child)
    {
        if (cells.Run!.MustStop(task)) outcomes.Cancel(cells, task.Index, status, null);
        else if (child is null && turn.Now.WallMs - status.Timestamp.PhysicalMs < FlowCodes.LostAfterMs)
            replans.AddDelayed(cells.Id, task.Index);
        else if (child?.Cause == StopCause.Cancelled)
            outcomes.Cancel(cells, task.Index, status, new("CANCELLED", "Its child was cancelled.", false));
        else Restart(cells, task, status, child is null ? status.Attempt : status.Attempt + 1, followed.Round);
    }

    // Returns true if tasks were stopped as not needed although the child's own completion rule isn't met, for example because a merge took
    // away its majority. After a manual retry, the child may fail instead.
    private static bool WasStoppedWithoutMeetingRule(WorkflowCells child) => child.Run!.Rules.Elements.All.NotNeeded > 0
        && !(child.Definition!.Group!.Completion.EndsEarly && (child.HasRetries || new ChildEvaluator(child).IsRuleMet));

    // A success can be revoked by an earlier rejection, by 'on_winner_change', or by a rollback.
    private static bool HasRevokedSuccess(WorkflowCells child) => child.Phase == WorkflowPhase.RollingBack
        || (child.Run!.CountOf(TaskState.Failed) > 0
            && child.Definition!.Tasks.Any(task => child.Run![task.Index] == TaskState.Failed && child.ResultsOf(task.Index).Any(
                cell => RunPayloads.Result(cell).Generation < child.StatusOf(task.Index)!.Generation)));

    // Returns true if the task's status outranks the status that was written with this child, so there is no need to wait for that status
    // to arrive.
    private static bool IsOutranked(WorkflowCells child, Lineage lineage, TaskStatus? status) => status is not null
        && ((status.Generation, status.Rank, status.Attempt).CompareTo((lineage.Round, 0, lineage.Attempt)) is var order && order != 0
            ? order > 0
            : status.Timestamp.PhysicalMs >= child.Created.PhysicalMs);

    private void Stop(WorkflowCells child, StopCause cause, WorkflowId by)
    {
        if (child.Phase == WorkflowPhase.Active) writes.WriteStop(child, cause, by);
    }

    // Starts the child again, because it is missing, or because another side of a partition stopped it as superseded. The new child's tasks
    // keep their idempotency keys. A task without a body got its child from a handler, which must then run again.
    private void Restart(WorkflowCells cells, TaskDefinition task, TaskStatus status, int attempt, int round)
    {
        if (task is { Flow.Body: null, AtMostOnce: true })
        {
            if (!outcomes.TryPermitFailure(cells, task.Index, status.Generation, status.Attempt)) return;
            outcomes.Fail(
                cells.Id, task.Index, status, "LOST", "The workflow that it returned was lost, and the task may run at most once.");
        }
        else if (task.Flow.Body is null) RetryHandler(cells, task, status);
        else if (cells.IsHeldByPause) cells.Root!.Run!.Cache.Paused.Add(cells.Id);
        else if (cells.Run!.IsReady(task))
            starter.Begin(new ValueScope(cells, task.Index) { Generation = status.Generation, Attempt = attempt }, task, round);
    }

    private void RetryHandler(WorkflowCells cells, TaskDefinition task, TaskStatus status)
    {
        var timestamp = writes.NextTimestamp();
        var retryWait = new TaskStatus(
            status.Generation, TaskState.RetryWait, status.Attempt, timestamp, turn.Self, TaskStatusDetail.Empty);
        writes.WriteStatus(cells.Id, task.Index, timestamp, retryWait);
    }

    private void ApplyChildOutcome(WorkflowCells cells, TaskDefinition task, TaskStatus status, WorkflowCells child)
    {
        var (cache, definition) = (child.Run!.Cache, child.Definition!);

        // The comparison is skipped if neither the child nor the task's status has changed since the last one.
        if (cache.LastCompared == (child.Version, status.Timestamp.Value) || cells.Run![task.Index] != status.State) return;
        store.Budget.Spend(definition.Tasks.Count * TurnBudget.ItemCost);
        var outcome = new ChildEvaluator(child).Evaluate();
        // The completion rule was met on one side of a partition. That success stands unless it was revoked, because the cells that justify
        // it may still be in transit.
        var isBehind = status.State == TaskState.Succeeded && outcome.Failure is not null && !HasRevokedSuccess(child)
            && (definition.OnWinnerChange == WinnerChangePolicy.Accept || definition.Group!.Completion.EndsEarly);
        if (outcome.Failure is null && definition is { IsInSaga: true, Group.Completion.EndsEarly: true }) RecordWinner(child);
        if (isBehind || controls.TrySettle(cells, task, status, outcome))
            cache.LastCompared = (child.Version, cells.StatusOf(task.Index)!.Timestamp.Value);
    }

    // A run that was submitted below level 7 keeps the effects of its losers.
    private void RecordWinner(WorkflowCells race)
    {
        if (race.Root is not { } root || !store.System.Level.WasActiveAt(ClusterVersion.V7, root.Created.PhysicalMs)) return;
        if (new ChildEvaluator(race).FindWinners() is not [var winner, ..]) return;
        var key = RaceResolver.WinnerKeyOf(race, winner);
        if (root.Find(key.Kind, key.Subkey) is null) writes.Write(key, CellPayloads.Empty);

        // A merge or a late success may have changed the winners after the losers were compensated.
        if (root.Run is not { Rules.HasMainEnded: true, Effects: { } effects }) return;
        effects.Changes.IncludesAll = true;
        replans.AddNow(root.Id);
    }
}
