using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The part of the planner that handles control flow: <c>when</c> conditions, control tasks (child workflows and waits, which need no
/// executor), and stopping a workflow at its timeout or when its completion rule is met. A completion rule lets a group or loop finish
/// before all of its tasks have. <c>Planner</c> calls <c>Prepare</c> before it plans a workflow's tasks, and <c>Conclude</c> afterward.
/// Design: docs/internals/execution.md.
/// </summary>
internal sealed class ControlFlowPlanner
{
    private readonly TurnContext _turn;
    private readonly CellStore _store;
    private readonly RunWriter _writes;
    private readonly HeldDecisions _holds;
    private readonly ControlTaskWriter _controls;
    private readonly WaitTaskRunner _waits;
    private readonly ChildStarter _starter;
    private readonly ChildSupervisor _children;

    public ControlFlowPlanner(
        TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans, TaskOutcomeWriter outcomes, HeldDecisions holds)
    {
        _turn = turn;
        _store = store;
        _writes = writes;
        _holds = holds;
        Replans = replans;
        Until = new UntilLoop(turn, writes, outcomes);
        _controls = new ControlTaskWriter(turn, store, writes, replans, Until, outcomes);
        _waits = new WaitTaskRunner(turn, _store, writes, replans, _controls, outcomes, holds);
        _starter = new ChildStarter(store, writes, replans, _controls);
        ReturnedWorkflows = new ReturnedWorkflowStarter(turn, store, writes, _starter, outcomes, holds);
        _children = new ChildSupervisor(turn, store, writes, replans, _controls, outcomes, _starter);
        Rollbacks = new RollbackPlanner(turn, store, writes, replans);
    }

    public ReplanQueue Replans { get; }

    public UntilLoop Until { get; }

    public ReturnedWorkflowStarter ReturnedWorkflows { get; }

    public RollbackPlanner Rollbacks { get; }

    /// <summary>
    /// Handles events, pauses, timeouts and completion rules before a workflow's tasks are planned. Returns false if the tasks can't be
    /// planned yet.
    /// </summary>
    public bool Prepare(WorkflowCells cells, RunState run)
    {
        if (cells.EventCount > 0) _waits.Deliver(cells);
        if (run.HasCache && !cells.IsHeldByPause) Resume(cells, run.Cache.Paused);
        if (cells.IsSagaElement) Rollbacks.ApplyRollbackPhase(cells);

        // A child may have to stop or wait because of its parent. `MayPlan` writes the stop if one is needed, and returns false if the
        // child must wait. An undo (a child that runs a compensation) depends on its saga's rollback instead, so it has its own `MayPlan`.
        if (cells.Lineage is { } lineage && !(cells.IsUndo ? Rollbacks.MayPlan(cells) : _children.MayPlan(cells, lineage)))
        {
            if (cells.IsOpen) Replans.AddDelayed(cells.Id);
            return false;
        }

        // The timeout no longer applies once the workflow is stopping, or its main tasks (those outside `on_failure` and `finally`) have
        // finished. `Remove` cancels only the timeout's timer.
        if (cells.Phase != WorkflowPhase.Active || run.Rules.HasMainEnded) Replans.Remove(cells.Id);
        else if (run.Definition.Group?.Completion.EndsEarly == true && new ChildEvaluator(cells).IsRuleMet)
            _writes.WriteStop(cells, StopCause.NotNeeded);
        else if (SuccessConfirmer.MustStop(cells, run)) _writes.WriteStop(cells, StopCause.NotNeeded);
        else if (RollbackPlanner.MustStopForRollback(cells, run)) _writes.WriteStop(cells, StopCause.Failed);
        else if (run.Definition.Timeout is { } timeout && !_store.System.Pause.IsPaused && !cells.AwaitsParent)
            CheckTimeout(cells, timeout);
        return true;
    }

    /// <summary>
    /// Completes the planning of a workflow. If it is a finished child, returns its parent, which must be planned in the same log record.
    /// </summary>
    public WorkflowCells? Conclude(WorkflowCells cells, RunState run)
    {
        if (cells.IsPaused) UnpauseIfFinished(cells.Root!);
        // A touched run still has tasks for the planner to examine. Otherwise, the run is marked as examined in its current state, which
        // clears `NeedsReview`.
        if (run.IsTouched) Replans.AddNow(cells.Id);
        else DerivedRun.Of(cells).MarkReviewed();
        if (cells is not { Lineage: { } lineage, Parent: { } parent, IsOpen: false }) return null;
        if (cells.IsUndo || cells.IsSagaElement) Rollbacks.OnFinished(cells);
        if (cells.IsUndo) return null;
        if (parent.Run!.HasCache) parent.Run!.Cache.Children.Remove((lineage.Task, cells.Id));
        parent.Method?.OnChildEnded(lineage.Round);
        parent.Run!.Touch(lineage.Task);
        return parent;
    }

    /// <summary>
    /// Updates a task that is following a child workflow or a wait. Returns true for such a task, which needs no further planning.
    /// </summary>
    public bool TryReconcile(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        // A late success of an earlier generation completes the task. It takes precedence over a later round of `until`, and also over a
        // manual retry with the same idempotency key.
        if (task.Flow.Until is not null || (cells.HasRetries && cells.ChildIdOf(task.Index) is null))
            Until.CarrySuccessForward(cells, task);
        if (run.HasCache && run.Cache.Children.Count > 0) _children.Wake(run, task.Index);
        if (run.HasCache) ReleaseHeld(cells, run, task.Index);
        var status = cells.StatusOf(task.Index);
        if (cells.TargetOf(task.Index, status) is not { } followed) return false;
        _store.Budget.Spend(TurnBudget.EvaluationCost);
        Replans.Remove(cells.Id, task.Index);
        if (followed is WaitTarget wait) _waits.Reconcile(cells, task, status!, wait);
        else _children.Reconcile(cells, task, status!, (ChildTarget)followed);
        return true;
    }

    /// <summary>
    /// Returns true if the task is inside a retried loop element that must wait for the loop's concurrency limit. The loop wakes the task
    /// when the element is admitted.
    /// </summary>
    public static bool TryWaitForLoopCapacity(WorkflowCells cells, TaskDefinition task)
    {
        // `holder` is the index of the loop's task that hasn't been admitted. `BlockedByTask` lists the workflows held behind each such
        // task.
        if (RetriedElements.FindBlockingLoop(cells, task.Index) is not var (loop, holder)) return false;
        var held = loop.Cache.BlockedByTask ??= [];
        if (!held.TryGetValue(holder, out var workflows)) held[holder] = workflows = [];
        workflows.Add(cells.Id);
        return true;
    }

    /// <summary>
    /// Returns true if the task's <c>when</c> condition is true. Otherwise, records that the task is skipped, or that the condition
    /// couldn't be evaluated.
    /// </summary>
    public bool EvaluateCondition(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (task.Flow.When is not { } when) return true;
        _store.Budget.Spend(TurnBudget.EvaluationCost);
        var (values, scope) = (new FlowValueResolver(), new ValueScope(cells, task.Index) { Generation = generation });
        if (values.EvaluateCondition("when", when, scope) && values.Failure is null) return true;
        if (values.Failure is { } failure) _controls.FailToStart(scope, failure);
        else _writes.Write(new CellKey(cells.Id, CellKind.ConditionFalse, cells.Run!.ConditionKey(task)), CellPayloads.Empty);
        return false;
    }

    /// <summary>Starts a control task: a child workflow, a wait, or a task that fails with a given code and message.</summary>
    public void Begin(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.Run!.IsReady(task) && !cells.IsHeldByPause,
                "a control task starts only when it is ready and its workflow is not paused");
        }

        _store.Budget.Spend(TurnBudget.EvaluationCost);
        var scope = new ValueScope(cells, task.Index) { Generation = generation };
        if (task.Tool == ControlTools.Run) _starter.Begin(scope, task, generation);
        else if (task.Tool == ControlTools.Wait) _waits.Begin(scope);
        // The remaining control task is the one whose purpose is to fail.
        else _controls.FailToStart(scope, FailureOf(scope));
    }

    private static TaskFailure FailureOf(ValueScope scope)
    {
        const int CodeBytesMax = 64;
        var values = new FlowValueResolver();
        if (values.ResolveArguments(scope) is not { } arguments) return values.Failure!;
        var code = $"{arguments["code"]}" is [_, ..] customCode ? CellPayloads.Clip(customCode, CodeBytesMax) : "TASK_FAILED";
        return new TaskFailure(code, $"{arguments["message"]}", Retryable: false);
    }

    // While the timeout waits for a quorum check, `ClaimGranter` starts no further task. If the clock is set back, those tasks continue.
    private void CheckTimeout(WorkflowCells cells, TimeSpan timeout)
    {
        var remainingMs = (long)timeout.TotalMilliseconds - AgeMs(cells);
        if (remainingMs > 0) Replans.AddAfter(remainingMs, cells.Id);
        else if (_holds.TryPermit(cells, HeldDecisions.WholeWorkflow, DecisionKind.Timeout, (ulong)cells.Generation))
            _writes.WriteStop(cells, StopCause.Timeout);
        else return;
        if (_holds.Remove(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Timeout)) cells.Run!.TouchAll();
    }

    // Returns the time since the workflow was submitted, retried or released by its parent. If that timestamp is in the future, it gives no
    // usable age, and the time since this planner first saw it is a safe lower bound.
    private long AgeMs(WorkflowCells cells)
    {
        var (started, run) = (cells.EnteredPhase?.Timestamp ?? cells.Created, cells.Run!);
        if (cells.Find(CellKind.Released, default) is { } released && released.Timestamp > started) started = released.Timestamp;
        var ageMs = _turn.Now.WallMs - started.PhysicalMs;
        // The first comparison is true if `started` is in the future, which a wrong clock can cause. `FutureStart` then remembers that
        // timestamp, and the monotonic time at which this node first saw it.
        if (_writes.TimeOf(started) < started.PhysicalMs && run.Cache.FutureStart.Stamp != started.Value)
            run.Cache.FutureStart = (started.Value, _turn.Now.Ticks);
        if (!run.HasCache || run.Cache.FutureStart.Stamp != started.Value) return ageMs;
        return Math.Max(ageMs, (long)_turn.Now.Since(run.Cache.FutureStart.Ticks).TotalMilliseconds);
    }

    // Replans the children that `TryWaitForLoopCapacity` has held, once the loop admits their element.
    private void ReleaseHeld(WorkflowCells loop, RunState run, int task)
    {
        if (run.Cache.BlockedByTask is not { } held || run.Rules.Elements.BlocksChildOf(task)) return;
        if (held.Remove(task, out var workflows)) Resume(loop, workflows);
    }

    // Replans the children that a pause or a loop's concurrency limit has held. Here, `holder` is the workflow that kept the list.
    private void Resume(WorkflowCells holder, SortedSet<WorkflowId> held)
    {
        foreach (var id in held)
        {
            holder.FindRelative(id)?.Run!.TouchAll();
            Replans.AddNow(id);
        }

        held.Clear();
    }

    // Lifts the pause of a finished top-level workflow if the pause is holding an open child. That happens when a merge reopens the child.
    // A finished workflow isn't shown as paused, so no user would resume it, and the child would wait forever.
    private void UnpauseIfFinished(WorkflowCells root)
    {
        if (root.IsOpen) return;
        if (root.Run is not { HasCache: true } run || !run.Cache.Paused.Any(id => root.FindRelative(id)?.IsOpen == true)) return;
        _writes.Write(new CellKey(root.Id, CellKind.Paused, default), CellPayloads.Write(static (ref writer) => writer.Write(false)));
        Replans.AddNow(root.Id);
    }
}
