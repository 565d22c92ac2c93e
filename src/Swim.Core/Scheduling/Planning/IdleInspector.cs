using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Determines from the planner's own state whether it has nothing left to do for a run, and when its next timer for that run is due. The
/// rules of planning therefore aren't repeated here. See docs/internals/dormant-runs.md.
/// </summary>
internal sealed class IdleInspector(
    TurnContext turn, CellStore store, RunTable runs, PlannerRole role, PlanningWorklist worklist, ReadyTaskPipeline waiting,
    HeldDecisions holds)
{
    /// <summary>True if the planner has planned every change, and sets its timers as usual. <c>Inspect</c> requires that.</summary>
    public bool IsUpToDate =>
        !store.HasChanged && store.History.WokenWorkflows.Count == 0 && !worklist.IsBehind && !store.System.Pause.IsPaused
        && !turn.IsInMinorityOrDemoted && !turn.IsDiskFull;

    /// <summary>Returns true if a planner must still examine a finished workflow, because a merge may have changed an outcome.</summary>
    public static bool NeedsReview(WorkflowCells finished, RunTable runs) =>
        runs.MayHaveWork(DerivedRun.Of(finished)) && (DerivedRun.Of(finished).NeedsReview || WinnerChangeHandler.IsDue(finished));

    /// <summary>Returns the mark for a top-level workflow and its descendants, or null if any of them isn't idle.</summary>
    public IdleMark? Inspect(WorkflowCells root, List<WorkflowCells> tree, ulong fingerprint)
    {
        if (!role.Plans(root.Id) || !tree.TrueForAll(IsIdle)) return null;
        var (wakeMs, first, firstTask) = (IdleMark.Never, root, -1);
        foreach (var cells in tree)
        {
            foreach (var (task, remaining) in waiting.Timers.Of(cells.Id))
            {
                // Any other timer polls for something that isn't a deadline.
                if (task < 0 && !ReplanQueue.IsDeadline(task)) return null;
                var dueMs = DueMsOf(cells, task, remaining);
                if (dueMs < wakeMs) (wakeMs, first, firstTask) = (dueMs, cells, task);
            }
        }

        var backlog = tree.Sum(cells => waiting.Backlog.CountOf(cells.Id));
        if (wakeMs == IdleMark.Never || NextTaskOf(first.Definition!, firstTask) is not { } next)
            return new IdleMark(fingerprint, wakeMs, null, Priority.Normal, 0, backlog);
        return new IdleMark(fingerprint, wakeMs, next.Need, next.Scheduling.Priority, KeyHashOf(waiting.OptionsOf(first, next)), backlog);
    }

    // Returns the task that will probably need a slot when the timer is due.
    private static TaskDefinition? NextTaskOf(WorkflowDefinition definition, int timerTask)
    {
        if (definition.Kind == WorkflowKind.Method) return definition.Tasks[^1];
        if (timerTask < 0) return null;
        return definition.Dependents.Of(timerTask).ToArray().Prepend(timerTask).Select(index => definition.Tasks[index])
            .FirstOrDefault(static task => !task.IsControl);
    }

    private static uint KeyHashOf(ResolvedTaskOptions options) => unchecked((uint)options.Limits.Aggregate(
        StableHash.Of(options.Breaker?.Rule.Category ?? "", StableHash.Of(options.Precedence.Key, options.Affinity ?? 0)),
        static (hash, limit) => StableHash.Of(limit.Key, hash)));

    // A stored deadline is exact, which keeps runs that are due together in file order. The timer of a retry may also be capped.
    private long DueMsOf(WorkflowCells cells, int task, TimeSpan remaining)
    {
        var status = task < 0 ? null : cells.StatusOf(task);
        var timerMs = turn.Now.WallMs + (long)remaining.TotalMilliseconds;
        var dueMs = remaining <= TimeSpan.Zero ? timerMs
            : status is { State: TaskState.RetryWait } ? status.Detail.RetryAtUnixMs
            : status is not null && cells.TargetOf(task, status) is WaitTarget { DeadlineMs: var deadlineMs }
                && Math.Abs(deadlineMs - timerMs) < TimeSpan.MillisecondsPerSecond ? deadlineMs
            : timerMs;
        return Math.Clamp(dueMs, 0, IdleMark.Never - 1);
    }

    private bool IsIdle(WorkflowCells cells)
    {
        var run = DerivedRun.Of(cells);
        if (holds.IsWaiting(cells.Id)) return false;
        if (!run.IsOpen) return !NeedsReview(cells, runs);
        if (!waiting.Backlog.Has(cells.Id) || cells.Phase != WorkflowPhase.Active) return false;
        if (run.IsIdleJob) return run.IsPlanned && run.IsDueAfter(turn.Now.WallMs);
        if (run is not { IsReviewed: true, HasTaskStates: true, State: { IsTouched: false } state } || cells.IsUndo) return false;
        return run.Activity!.At(turn.Now.WallMs, cells.IsHeldByPause).Activity is not (RunActivity.Running or RunActivity.Queued)
            && !WinnerChangeHandler.IsDue(cells)
            && (state.Method is not { } method || !state.IsReadyByOwnCells(method.Task)
                || method is { IsAsleep: true, Journal.Calls.IsDone: true });
    }
}
