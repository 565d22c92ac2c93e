using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Advances workflows: it claims ready tasks against credits (free slots that executors have promised), and handles lost executors, retries
/// and cancellation. It runs on a workflow's first acting owner and decides from the cells alone, so any owner can take over. Two
/// simultaneous planners are safe, because the ranking of statuses and the fencing token resolve their conflicts.
/// </summary>
/// <remarks>
/// The planner works in turns. A turn is a batch of inputs that ends with one log record, and has these steps:
/// <list type="number">
/// <item>Inputs write cells, which marks the affected tasks as touched in <c>RunState</c>. <c>PlannerInbox.OnMessage</c> delivers outcomes,
/// heartbeats, credits and permits. On the periodic tick, <c>ClaimTracker.OnTick</c> finds claims that have timed out.</item>
/// <item><c>PlanningWorklist.Plan</c> calls <c>Plan</c> for each changed workflow that this node plans.</item>
/// <item><c>Advance</c> handles the workflow as a whole: its key, replaced results, continuations and timeouts. It then calls
/// <c>TaskPlanner.Plan</c> for each touched task.</item>
/// <item><c>TaskPlanner</c> releases a finished task, cancels a stopped one, monitors a claimed one, starts a control task, or has
/// <c>ClaimGranter</c> queue a ready one.</item>
/// <item><c>Advance</c> then starts pending compensations and reports a finished workflow. If a child workflow has finished, its parent
/// advances too.</item>
/// <item><c>PlanWaitingTasks</c> visits the tasks whose timers are due, and the queued tasks for which there is a credit. Each goes through
/// <c>TaskPlanner</c> again, and <c>ClaimGranter</c> now claims a dequeued task.</item>
/// <item><c>ReadyTaskPipeline.EndTurn</c> sends the requests for credits and permits, and sets the next timer.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>The planner's memory is only a cache. Queues, timers and tracked claims can be rebuilt from the cells.</item>
/// <item>Planning a task again is harmless, so a caller may touch a task whenever it might have changed.</item>
/// <item>A turn's work is bounded. When the budget is exhausted, the remaining tasks stay touched, and the workflow is replanned in the
/// next turn.</item>
/// <item>A lost attempt is recorded before its task is retried, and an <c>at_most_once</c> task is never retried after a loss.</item>
/// </list>
/// </remarks>
internal sealed class Planner(
    TurnContext turn, CellStore store, ReadyTaskPipeline waiting, ClaimTracker claims, LowMemoryGate lowMemory, TaskPlanner tasks,
    KeyPlanner keys, JobKeyEnforcer jobKeys, ControlFlowPlanner flow, MethodPlanner methods, WinnerChangeHandler winnerChanges,
    ContinuationPlanner continuations, SuccessConfirmer successes, FailureReporter failureReporter, DormantRunGate dormantRuns)
{
    // Limits the tasks visited per turn. A visit can write a failure without using a slot, and the log record must stay small.
    private const int VisitsMax = 1_000;

    /// <summary>Plans the tasks of a workflow that have changed (see <see cref="RunState.TakeTouched"/>).</summary>
    public void Plan(WorkflowId id)
    {
        if (!dormantRuns.TryWakeFor(id)) return;
        jobKeys.OnChanged(id);
        continuations.OnChanged(id);
        if (store.Find(id) is not { } cells)
        {
            methods.RemoveRun(id);
            waiting.RemoveWorkflow(id);
            return;
        }

        // Deriving the workflow's state would use scarce memory, and this turn has no budget left to plan it anyway.
        if (store is { Budget.IsExhausted: true, Resources.IsMemoryFull: true } && !DerivedRun.Of(cells).HasTaskStates)
        {
            flow.Replans.AddNow(id);
            return;
        }

        if (cells.Run is null) return;
        using var scope = cells.BeginWorkScope();
        waiting.Refresh();
        foreach (var conflicting in cells.Rivals) keys.YieldKey(conflicting);
        keys.YieldKey(cells);
        Advance(cells);
    }

    /// <summary>Releases the memory for a workflow that is becoming dormant.</summary>
    public void Forget(WorkflowId id)
    {
        methods.RemoveRun(id);
        waiting.RemoveWorkflow(id);
        waiting.Timers.RemoveAll(id);
    }

    /// <summary>Plans the tasks whose timers are due, and claims queued tasks in order while there are credits.</summary>
    public void PlanWaitingTasks(Func<WorkflowId, bool> plans)
    {
        waiting.Refresh();
        waiting.RecountIfLimitsChanged(claims.Attempts);
        lowMemory.Wake();
        var timerBudget = waiting.BeginTimerStep();
        for (var visits = 0; visits < VisitsMax && !store.Budget.IsExhausted; visits++)
        {
            methods.Wake();

            // Timers go first, up to their budget. Then urgent timers alternate with queued tasks, so that a burst of timers can't starve
            // the queue.
            var isPastStep = visits >= timerBudget;
            if (isPastStep) waiting.EndTimerStep();
            var dequeued = isPastStep && visits % 2 == 0 ? waiting.TryDequeue() : null;
            var due = dequeued is null ? waiting.TakeDue(isUrgentOnly: isPastStep) : null;
            if (due is null) dequeued ??= waiting.TryDequeue();
            if ((due ?? dequeued?.Task) is not { } next) return;
            store.CloseRecordIfLarge();
            if (store.Find(next.Workflow) is not { } cells) continue;
            if (plans(next.Workflow) && dormantRuns.TryWakeFor(cells.Id) && cells.Run is { } run) Visit(cells, run, next, dequeued);
            else DerivedRun.Of(cells).TouchAll();
        }

        waiting.WakeSoon();
    }

    /// <summary>Plans a workflow as a whole, and then its touched tasks. If it has finished, its parent advances too.</summary>
    public void Advance(WorkflowCells cells)
    {
        if (keys.HoldForKey(cells)) return;
        keys.SettleHeldSkip(cells);
        winnerChanges.Apply(cells);
        var run = cells.Run!;
        cells.WasSeenOpen |= !run.Outcome.IsTerminal();
        continuations.Reconcile(cells);
        if (!flow.Prepare(cells, run)) return;
        if (!store.Budget.IsExhausted) PlanTouchedTasks(cells, run);
        if (run.Effects is { } effects) flow.Rollbacks.Plan(cells, effects);
        if (store.Budget.IsExhausted) flow.Replans.AddNow(cells.Id);
        if (run.Outcome.IsTerminal()) successes.OnFinished(cells, run, isNew: cells.WasSeenOpen);
        ReportIfFinished(cells, run);
        if (run.Outcome.IsTerminal()) OnFinished(cells, run);
        var parent = flow.Conclude(cells, run);

        // A later scan must find the workflow again if this node stops planning before the report's check passes, or can't read the key's
        // record now.
        var isKeyPending = run.Outcome.IsTerminal() && !keys.TryConclude(cells);
        if (isKeyPending || FailureReports.IsPending(cells, run)) DerivedRun.Of(cells).RequestReview();
        if (parent is not null) Advance(parent);
    }

    // Planning the task may finish it, so the rest of the workflow advances afterward.
    private void Visit(WorkflowCells cells, RunState run, TaskRef next, DequeuedTask? dequeued)
    {
        using var scope = cells.BeginWorkScope();

        // A negative task index stands for a timer of the whole workflow. See `ReplanQueue`.
        if (ReplanQueue.IsForMethod(next) && run.Method is { } method) run.Touch(method.Task.Index);
        if (cells.HasLostKey || cells.IsKeyGuarded) keys.YieldKey(cells);

        // The key may have been cancelled under another planner, and the scan after the takeover may not have reached this workflow.
        if (JobKeyEnforcer.MayStop(cells)) jobKeys.OnChanged(cells.Id);
        if (!ReplanQueue.IsWholeWorkflow(next) && !keys.HoldForKey(cells) && flow.Prepare(cells, run))
            tasks.Plan(cells, run, run.Definition.Tasks[next.Task], dequeued);
        else if (!ReplanQueue.IsWholeWorkflow(next)) run.Touch(next.Task);
        Advance(cells);
    }

    private void PlanTouchedTasks(WorkflowCells cells, RunState run)
    {
        var hadFinished = run.Rules.HasMainEnded;
        foreach (var index in run.TakeTouched())
        {
            // Planning a task can reopen a finished workflow. Its timeout and its parent must then be checked before anything starts.
            var isOpenAgain = hadFinished && !run.Rules.HasMainEnded;
            if (store.Budget.IsExhausted || isOpenAgain) run.Touch(index);
            else tasks.Plan(cells, run, run.Definition.Tasks[index], dequeued: null);
        }
    }

    private void OnFinished(WorkflowCells cells, RunState run)
    {
        jobKeys.OnFinished(cells);
        continuations.OnChanged(cells.Id);
        failureReporter.Report(cells, run);
        if (run.Method is not null) methods.RemoveRun(cells.Id);
    }

    private void ReportIfFinished(WorkflowCells cells, RunState run)
    {
        waiting.Backlog.Update(cells, run);
        var wasOpen = cells.WasSeenOpen;
        cells.WasSeenOpen = !run.Outcome.IsTerminal();
        if (!wasOpen || cells.WasSeenOpen) return;
        if (FinishedNoticeOf(cells, run) is { } notice) turn.Outbox.Notify(notice);
        if (cells.Lineage is null) SpanReporter.ReportWorkflow(turn, cells, run);
        StatisticsReporter.ReportRun(turn, cells, run.Outcome);
        if (run.Method is not null) methods.ReportLeftoverSignals(cells);
    }

    private Notice? FinishedNoticeOf(WorkflowCells cells, RunState run)
    {
        var duration = TimeSpan.FromMilliseconds(Math.Max(0, turn.Now.WallMs - cells.Created.PhysicalMs));
        if (cells.Lineage is not { } lineage)
            return new WorkflowEnded(cells.Id, run.Outcome) { Stages = run.Definition.Layers, Took = duration };
        return run.Definition.Group?.Kind == GroupKind.Stage
            ? new StageEnded(cells.Parent!.Definition!.WrittenIdOf(lineage.Task), duration)
            : null;
    }
}
