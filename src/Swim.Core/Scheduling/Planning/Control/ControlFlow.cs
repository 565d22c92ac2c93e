using Swim.Core.Cells;
using Swim.Core.Planning.Sagas;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning.Control;

/// <summary>
/// The part of the planner that handles control flow: <c>when</c> conditions, control tasks (child workflows and waits), and stopping a
/// workflow at its timeout or when its completion rule is met. <c>Planner</c> calls <c>Prepare</c> before it plans a workflow's tasks, and
/// <c>Conclude</c> afterward. Design: docs/internals/execution.md.
/// </summary>
internal sealed class ControlFlow
{
    private readonly ReplicaCall _call;
    private readonly CellStore _store;
    private readonly RunWriter _writes;
    private readonly ControlEnds _ends;
    private readonly Waits _waits;
    private readonly ChildStarts _starts;
    private readonly Children _children;

    public ControlFlow(ReplicaCall call, CellStore store, RunWriter writes, Agenda agenda, TaskEnds ends)
    {
        _call = call;
        _store = store;
        _writes = writes;
        Agenda = agenda;
        Rounds = new Rounds(call, writes, ends);
        _ends = new ControlEnds(call, store, writes, agenda, Rounds, ends);
        _waits = new Waits(call, _store, writes, agenda, _ends, ends);
        _starts = new ChildStarts(store, writes, agenda, _ends);
        Returns = new ReturnedChildren(call, store, writes, _starts, ends);
        _children = new Children(call, store, writes, agenda, _ends, ends, _starts);
        Rollbacks = new Rollbacks(call, store, writes, agenda);
    }

    public Agenda Agenda { get; }

    public Rounds Rounds { get; }

    public ReturnedChildren Returns { get; }

    public Rollbacks Rollbacks { get; }

    /// <summary>
    /// Handles events, pauses, timeouts and completion rules before a workflow's tasks are planned. Returns false if the tasks can't be
    /// planned yet.
    /// </summary>
    public bool Prepare(WorkflowCells cells, RunState run)
    {
        if (cells.EventCount > 0) _waits.Deliver(cells);
        if (run.HasMemory && !cells.IsPaused) Resume(cells, run.Memory.Paused);
        if (cells.IsElement) Rollbacks.Follow(cells);
        if (cells.Lineage is { } lineage && !(cells.IsUndo ? Rollbacks.MayPlan(cells) : _children.MayPlan(cells, lineage)))
        {
            if (cells.IsOpen) Agenda.Later(cells.Id);
            return false;
        }

        if (cells.Phase != WorkflowPhase.Active || run.Rules.HasMainEnded) Agenda.Drop(cells.Id);
        else if (run.Definition.Group?.Completion.EndsEarly == true && new ChildEnd(cells).IsMet)
            _writes.WriteStop(cells, StopCause.NotNeeded);
        else if (Rollbacks.IsDoomed(cells, run)) _writes.WriteStop(cells, StopCause.Failed);
        else if (run.Definition.Timeout is { } timeout && !_store.System.Pause.IsOn && !cells.AwaitsParent) WatchTime(cells, timeout);
        return true;
    }

    /// <summary>
    /// Completes the planning of a workflow. If it is a finished child, returns its parent, which must be planned in the same log record.
    /// </summary>
    public WorkflowCells? Conclude(WorkflowCells cells, RunState run)
    {
        if (cells.IsPaused) LiftPauseOfEnded(cells.Root!);
        if (run.IsTouched) Agenda.Soon(cells.Id);
        else DerivedRun.Of(cells).NoteReviewed();
        if (cells is not { Lineage: { } lineage, Parent: { } parent, IsOpen: false }) return null;
        if (cells.IsUndo || cells.IsElement) Rollbacks.OnEnded(cells);
        if (cells.IsUndo) return null;
        if (parent.Run!.HasMemory) parent.Run!.Memory.Children.Remove((lineage.Task, cells.Id));
        parent.Method?.OnChildEnded(lineage.Round);
        parent.Run!.Touch(lineage.Task);
        return parent;
    }

    /// <summary>
    /// Updates a task that is following a child workflow or a wait. Returns true for such a task, which needs no further planning.
    /// </summary>
    public bool Follow(WorkflowCells cells, RunState run, TaskDefinition task)
    {
        if (task.Flow.Until is not null || (cells.HasRetries && cells.ChildIdOf(task.Index) is null)) Rounds.KeepSuccess(cells, task);
        if (run.HasMemory && run.Memory.Children.Count > 0) _children.Wake(run, task.Index);
        if (run.HasMemory) ReleaseHeld(cells, run, task.Index);
        var status = cells.StatusOf(task.Index);
        if (cells.FollowedBy(task.Index, status) is not { } followed) return false;
        _store.Budget.Spend(CallBudget.OfEvaluation);
        Agenda.Drop(cells.Id, task.Index);
        if (followed is FollowedWait wait) _waits.Follow(cells, task, status!, wait);
        else _children.Follow(cells, task, status!, (FollowedChild)followed);
        return true;
    }

    /// <summary>
    /// Returns true if the task is inside a retried loop element that must wait for the loop's concurrency limit. The loop wakes the task
    /// when the element is admitted.
    /// </summary>
    public static bool AwaitPlace(WorkflowCells cells, TaskDefinition task)
    {
        if (RetriedElements.HolderOf(cells, task.Index) is not var (loop, holder)) return false;
        var held = loop.Memory.Held ??= [];
        if (!held.TryGetValue(holder, out var workflows)) held[holder] = workflows = [];
        workflows.Add(cells.Id);
        return true;
    }

    /// <summary>
    /// Returns true if the task's <c>when</c> condition is true. Otherwise, records that the task is skipped, or that the condition
    /// couldn't be evaluated.
    /// </summary>
    public bool Allows(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (task.Flow.When is not { } when) return true;
        _store.Budget.Spend(CallBudget.OfEvaluation);
        var (values, scope) = (new FlowValues(), new ValueScope(cells, task.Index) { Generation = generation });
        if (values.Holds("when", when, scope) && values.Failure is null) return true;
        if (values.Failure is { } failure) _ends.Refuse(scope, failure);
        else _writes.Write(new CellKey(cells.Id, CellKind.ConditionFalse, cells.Run!.ConditionKey(task)), CellPayloads.Empty);
        return false;
    }

    /// <summary>Starts a control task: a child workflow, a wait, or a task that fails with a given code and message.</summary>
    public void Begin(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                cells.Run!.IsReady(task) && !cells.IsPaused,
                "a control task starts only when it is ready and its workflow is not paused");
        }
        _store.Budget.Spend(CallBudget.OfEvaluation);
        var scope = new ValueScope(cells, task.Index) { Generation = generation };
        if (task.Tool == ControlTools.Run) _starts.Begin(scope, task, generation);
        else if (task.Tool == ControlTools.Wait) _waits.Begin(scope);
        else _ends.Refuse(scope, FailureOf(scope));
    }

    private static TaskFailure FailureOf(ValueScope scope)
    {
        const int CodeBytesMax = 64;
        var values = new FlowValues();
        if (values.Arguments(scope) is not { } arguments) return values.Failure!;
        var code = $"{arguments["code"]}" is [_, ..] given ? CellPayloads.Clip(given, CodeBytesMax) : "TASK_FAILED";
        return new TaskFailure(code, $"{arguments["message"]}", Retryable: false);
    }

    private void WatchTime(WorkflowCells cells, TimeSpan timeout)
    {
        var leftMs = (long)timeout.TotalMilliseconds - AgeMs(cells);
        if (leftMs > 0) Agenda.After(leftMs, cells.Id);
        else _writes.WriteStop(cells, StopCause.Timeout);
    }

    // A timestamp in the future gives no usable age. The time since this planner first saw that timestamp is a safe lower bound.
    private long AgeMs(WorkflowCells cells)
    {
        var (begun, run) = (cells.Entered?.Timestamp ?? cells.Created, cells.Run!);
        if (cells.Find(CellKind.Released, default) is { } released && released.Timestamp > begun) begun = released.Timestamp;
        var ageMs = _call.Now.WallMs - begun.PhysicalMs;
        if (_writes.TimeOf(begun) < begun.PhysicalMs && run.Memory.SeenAhead.Stamp != begun.Value)
            run.Memory.SeenAhead = (begun.Value, _call.Now.Ticks);
        if (!run.HasMemory || run.Memory.SeenAhead.Stamp != begun.Value) return ageMs;
        return Math.Max(ageMs, (long)_call.Now.Since(run.Memory.SeenAhead.Ticks).TotalMilliseconds);
    }

    private void ReleaseHeld(WorkflowCells loop, RunState run, int task)
    {
        if (run.Memory.Held is not { } held || run.Rules.Elements.HoldsChildOf(task)) return;
        if (held.Remove(task, out var workflows)) Resume(loop, workflows);
    }

    private void Resume(WorkflowCells holder, SortedSet<WorkflowId> held)
    {
        foreach (var id in held)
        {
            holder.Relative(id)?.Run!.TouchAll();
            Agenda.Soon(id);
        }

        held.Clear();
    }

    // A merge can reopen a child of a finished workflow. That workflow isn't shown as paused, so no user would resume it.
    private void LiftPauseOfEnded(WorkflowCells root)
    {
        if (root.IsOpen) return;
        if (root.Run is not { HasMemory: true } run || !run.Memory.Paused.Any(id => root.Relative(id)?.IsOpen == true)) return;
        _writes.Write(new CellKey(root.Id, CellKind.Paused, default), CellPayloads.Write(static (ref writer) => writer.Write(false)));
        Agenda.Soon(root.Id);
    }
}
