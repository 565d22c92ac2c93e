using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning.Control;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Planning.Sagas;

/// <summary>
/// The part of the planner that rolls back sagas. A saga is a top-level workflow (<c>Saga.Whole</c>), a loop element or a called workflow
/// whose effects are reversed if it fails. This class stops a saga that has failed, starts its compensations (undos) in reverse order of
/// their effects, and cancels those that are no longer needed. The pending undos are derived from the facts that <c>EffectWriter</c>
/// records. Design: docs/internals/execution.md.
/// </summary>
internal sealed class RollbackPlanner(TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans)
{
    private readonly UndoRunner _undos = new(turn, store, writes, replans);

    public EffectWriter Effects { get; } = new(turn, writes);

    /// <summary>
    /// Returns true if a failure must stop the saga's open tasks. Otherwise, a parallel branch could still ship the order, or its wait
    /// could delay the refund. The other elements of a loop with <c>rollback: each</c> continue.
    /// </summary>
    public static bool MustStopForRollback(WorkflowCells cells, RunState run) =>
        run is { Definition.IsInSaga: true, Rules.Main.Failed: > 0 }
        && run.Definition.Template?.Tasks[0].Flow.Body?.Group!.Kind != GroupKind.Saga
        && (run.Definition.Group is null || new ChildEvaluator(cells).CannotSucceed);

    /// <summary>
    /// Stops a loop element whose rollback has begun, even if the element succeeded. Call it before the element's tasks are planned.
    /// </summary>
    public void ApplyRollbackPhase(WorkflowCells element)
    {
        if (element.Phase == WorkflowPhase.RollingBack) return;
        if (element.Effects?.RollbackCauseOf(element.SagaId) is { } cause and not StopCause.None) Effects.WritePhase(element, cause);
    }

    /// <summary>Stops an undo that is no longer needed. Returns false while some cells of its workflow haven't arrived.</summary>
    public bool MayPlan(WorkflowCells undo)
    {
        if (undo is not { Parent: not null, Root: { } root, Effects: { } effects }) return false;
        if (!undo.IsOpen || undo.Phase != WorkflowPhase.Active) return true;
        if (effects.Find(UndoRunner.EffectOf(undo)) is not { } effect || !effect.AllUndos.Contains(undo.Id)) return false;
        var saga = effects.Find(undo.SagaId)!;
        new SagaVerdictResolver(turn, writes, root).TryUpdate(saga);

        // One planner may have recorded the success of a called flow, while the next planner missed that and rolled back the flow's steps.
        // The call's own undo is then waived.
        var isUndoneWithin = undo.Parent is { IsCalledWorkflow: true } called && effects.RollbackCauseOf(called.SagaId) != StopCause.None;
        if (isUndoneWithin) Effects.Write(root, effect.Id, new UndoFact(EffectFactKind.Waived, effect.Covers, effect.UndoNumber));

        // `Owed` means that the effect still has to be compensated, and `IsDue` that its saga must roll back.
        var isPending = effect.Status == EffectStanding.Owed && !isUndoneWithin && effect.CurrentUndos.Contains(undo.Id);
        if (!isPending || !effects.IsDue(saga)) writes.WriteStop(undo, StopCause.Cancelled);
        return true;
    }

    /// <summary>Handles an undo or a loop element that has finished.</summary>
    public void OnFinished(WorkflowCells child)
    {
        if (child is not { Root: { } root, Effects: { } effects }) return;
        if (child.IsCalledWorkflow) Effects.RecordCall(child);
        if (child.IsUndo) _undos.RecordOutcome(root, child);
        if (child.IsUndo && effects.Find(UndoRunner.EffectOf(child)) is { } effect) effects.Changes.Effects.Add(effect.Id);
        effects.Changes.Sagas.Add(child.SagaId);
        replans.AddNow(root.Id);
    }

    /// <summary>
    /// Processes the sagas and effects that have changed. Call it after the tasks of the top-level workflow were planned.
    /// </summary>
    public void Plan(WorkflowCells root, EffectTracker effects)
    {
        var changes = effects.Changes;
        CollectChanges(root, effects);
        if (changes is { Sagas.Count: 0, Effects.Count: 0, Deferred.Count: 0, WaitingSinceMs: 0 }) return;
        var (verdicts, deferredSagas, deferredEffects) =
            (new SagaVerdictResolver(turn, writes, root), new List<ulong>(), new List<EffectId>());
        while (!store.Budget.IsExhausted && (changes.Sagas.Count > 0 || changes.Effects.Count > 0 || TryResume(root, changes)))
        {
            store.Budget.Spend(TurnBudget.ItemCost);
            if (TryTake(changes.Effects, out var effect))
            {
                if (!TryReconcile(root, effects, effects.Find(effect)!)) deferredEffects.Add(effect);
            }
            else if (TryTake(changes.Sagas, out var saga) && !TryPlan(root, effects, verdicts, saga)) deferredSagas.Add(saga);
        }

        var waits = deferredSagas.Count + deferredEffects.Count > 0;
        changes.WaitingSinceMs = !waits ? 0 : changes.WaitingSinceMs > 0 ? changes.WaitingSinceMs : turn.Now.WallMs;
        changes.Sagas.UnionWith(deferredSagas);
        changes.Effects.UnionWith(deferredEffects);
        if (store.Budget.IsExhausted) replans.AddNow(root.Id);
        else if (waits || changes.Deferred.Count > 0) replans.AddDelayed(root.Id, ReplanQueue.RollbackIndex);
    }

    private static bool TryTake<T>(SortedSet<T> set, out T first)
    {
        first = set.Min!;
        return set.Remove(first);
    }

    private static void CollectChanges(WorkflowCells root, EffectTracker effects)
    {
        var (changes, whole) = (effects.Changes, (root.Run!.Rules.HasMainEnded, effects.IsWholeDue));
        if (changes.IncludesAll || changes.LastWholeState != whole) changes.Sagas.UnionWith(effects.Sagas.Select(static saga => saga.Id));
        if (changes.IncludesAll) changes.Effects.UnionWith(effects.Sagas.SelectMany(WithUndos));
        (changes.IncludesAll, changes.LastWholeState) = (false, whole);
    }

    private static IEnumerable<EffectId> WithUndos(Saga saga) =>
        saga.Effects.Where(static effect => effect.AllUndos.Any()).Select(static effect => effect.Id);

    // Deferred sagas resume one at a time. Otherwise, each finished undo would cause a check of all waiting sagas.
    private bool TryResume(WorkflowCells root, EffectChanges changes) =>
        changes.Deferred.Count > 0 && _undos.MemoryLimiter.HasCapacity(root) && TryTake(changes.Deferred, out var saga)
            && changes.Sagas.Add(saga);

    // Starts the undos of a saga that are next in order. Returns false if it must be retried, because cells or budget are missing.
    private bool TryPlan(WorkflowCells root, EffectTracker effects, SagaVerdictResolver verdicts, ulong id)
    {
        if (effects.Find(id) is not { } saga) return true;
        if (!verdicts.TryUpdate(saga)) return false;
        if (root.Method is not null && !effects.IsCompensating(id)) WakeCaller(verdicts.DecidingChildOf(saga)?.Mailbox, id);
        if (!effects.IsDue(saga))
        {
            // The rollback has been called off, so its open undos must stop. Planning a finished undo would only trigger this check again.
            foreach (var undo in saga.StartedUndos.Where(undo => root.FindUndo(undo)?.IsOpen == true)) replans.AddNow(undo);
            return true;
        }

        if (effects.RollbackCauseOf(id) != StopCause.None)
        {
            foreach (var child in verdicts.ChildrenOf(saga).Where(static child => child.Phase != WorkflowPhase.RollingBack))
                replans.AddNow(child.Id);
        }

        var hasFinished = id == Saga.Whole ? root.Run!.Rules.HasMainEnded : verdicts.DecidingChildOf(saga)?.IsOpen != true;
        while (hasFinished && saga.NextToUndo is { } effect)
        {
            if (!_undos.MemoryLimiter.HasCapacity(root))
            {
                effects.Changes.Deferred.Add(id);
                break;
            }

            if (store.Budget.IsExhausted || !TryStart(root, effects, effect)) return false;
            // The start wasn't recorded, because an invalid cell occupies the key of its fact. Without this check, the loop would never
            // end.
            if (saga.NextToUndo == effect) return false;
        }

        return true;
    }

    // A workflow method receives the outcome of a called workflow only after that workflow's compensations have finished.
    private void WakeCaller(WorkflowCells? called, ulong saga)
    {
        if (called is not { ParentStep: { } step, Parent: { Method: { Journal.Calls: { } calls } method } caller }) return;
        if (calls.Compensating.GetValueOrDefault(step.Number) != saga) return;
        calls.Touch(step);
        replans.AddNow(caller, method.Task.Index);
    }

    // Checks the undos of an effect: it records unrecorded outcomes, replans open undos that may no longer be needed, and restarts a
    // missing one.
    private bool TryReconcile(WorkflowCells root, EffectTracker effects, Effect effect)
    {
        var undos = effect.AllUndos.Select(root.FindUndo).OfType<WorkflowCells>().Where(undo => UndoRunner.EffectOf(undo) == effect.Id)
            .ToList();
        foreach (var undo in undos)
        {
            if (undo.IsOpen)
            {
                _undos.MemoryLimiter.Update(undo);
                replans.AddNow(undo.Id);
                continue;
            }

            _undos.RecordOutcome(root, undo);
            _undos.DeleteIfMemoryIsLow(root, undo);
        }

        effect = effects.Find(effect.Id)!;
        var isMissing = effect.Status == EffectStanding.Owed && effect.CurrentUndos.Any()
            && !undos.Exists(undo => effect.CurrentUndos.Contains(undo.Id));
        return !isMissing || !effects.IsDue(effects.Find(effect.Id.Saga)!) || TryStart(root, effects, effect);
    }

    // Returns false while the undo's values are missing. Once they have been missing for too long, the undo is recorded as failed.
    private bool TryStart(WorkflowCells root, EffectTracker effects, Effect effect)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(effect.Status == EffectStanding.Owed, "only a pending compensation is started");
            Assertions.Check(effects.IsDue(effects.Find(effect.Id.Saga)!), "a compensation starts only while its saga must roll back");
        }

        if (_undos.TryStart(root, effect)) return true;
        if (effects.Changes.WaitingSinceMs == 0 || turn.Now.WallMs - effects.Changes.WaitingSinceMs < FlowCodes.LostAfterMs) return false;
        _undos.GiveUp(root, effect);
        return true;
    }
}
