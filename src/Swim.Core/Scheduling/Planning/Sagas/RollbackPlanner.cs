using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The part of the planner that rolls back sagas. Suppose that a workflow charges a card and then fails to ship the order. The charge is an
/// effect, the child workflow that refunds it is its undo (compensation), and the effects that roll back together form a saga. This class
/// stops a saga that has failed, starts its undos in reverse order of their effects, and cancels undos that are no longer needed.
/// </summary>
/// <remarks>
/// <para>
/// A saga is a top-level workflow (<c>Saga.Whole</c>), an element of a loop with <c>rollback: each</c>, a workflow that a workflow method
/// has called, or the calls with which a method serves a request (<c>RequestScope</c>). Its state is derived from facts, which are cells
/// (replicated values) of the top-level workflow, <c>root</c>.
/// <c>EffectWriter</c> writes the facts, and <c>EffectTracker</c> reads them. A rollback has three stages.
/// </para>
/// <para>
/// 1. Undecided. The saga is still running. If it succeeds, its effects are kept. <c>SagaVerdictResolver</c> decides this for nested sagas.
/// </para>
/// <para>
/// 2. Due (<c>IsDue</c>, or <c>IsWholeDue</c> for the top-level saga). The saga has finished without success, so its undos are started. The
/// rollback can still be called off, for example by a manual retry, or by a success that arrives from the other side of a network
/// partition.
/// </para>
/// <para>
/// 3. Irrevocable (<c>RollbackCauseOf</c> isn't <c>None</c>). The rollback reaches this stage when its first undo is claimed for execution.
/// The saga stays due, and its own tasks are stopped permanently. See docs/internals/execution.md.
/// </para>
/// </remarks>
internal sealed class RollbackPlanner(TurnContext turn, CellStore store, RunWriter writes, ReplanQueue replans)
{
    private readonly UndoRunner _undos = new(turn, store, writes, replans);
    private readonly LoserCompensator _losers = new(new EffectWriter(turn, writes));
    private readonly StrayEffectReporter _strays = new(store, writes);

    /// <summary>The writer of facts. In contrast, <c>WorkflowCells.Effects</c> is the tracker that reads them.</summary>
    public EffectWriter Effects { get; } = new(turn, writes);

    /// <summary>
    /// Returns true if a failed task must stop the saga's open tasks. Otherwise, a parallel branch could still ship an order that is about
    /// to be refunded, or could delay the refund by waiting.
    /// </summary>
    public static bool MustStopForRollback(WorkflowCells cells, RunState run) =>
        // The workflow belongs to a saga, and one of its main tasks (those outside `on_failure` and `finally`) has failed.
        run is { Definition.IsInSaga: true, Rules.Main.Failed: > 0 }
        // It isn't a loop with `rollback: each`. There, each element is a saga of its own, and the other elements continue.
        && run.Definition.Template?.Tasks[0].Flow.Body?.Group!.Kind != GroupKind.Saga
        // A group or loop may tolerate some failures, so it stops only once it can no longer succeed.
        && (run.Definition.Group is null || new ChildEvaluator(cells).CannotSucceed);

    /// <summary>
    /// Stops a nested saga (an element) whose rollback is irrevocable, even if the element succeeded. Call it before the element's tasks
    /// are planned.
    /// </summary>
    public void ApplyRollbackPhase(WorkflowCells element)
    {
        if (element.Phase == WorkflowPhase.RollingBack) return;
        if (element.Effects?.RollbackCauseOf(element.SagaId) is { } cause and not StopCause.None) Effects.WritePhase(element, cause);
    }

    /// <summary>
    /// Cancels an open undo if it is no longer needed, and returns true if the undo can be planned. Returns false while its parent, its
    /// top-level workflow or the fact of its start hasn't been replicated to this node.
    /// </summary>
    public bool MayPlan(WorkflowCells undo)
    {
        if (undo is not { Parent: not null, Root: { } root, Effects: { } effects }) return false;
        if (!undo.IsOpen || undo.Phase != WorkflowPhase.Active) return true;
        if (effects.Find(UndoRunner.EffectOf(undo)) is not { } effect || !effect.AllUndos.Contains(undo.Id)) return false;
        var saga = effects.Find(undo.SagaId)!;
        new SagaVerdictResolver(turn, writes, root).TryUpdate(saga);

        // A called workflow is normally compensated in one of two ways: by the undo of the call if it succeeded, or by the undos of its own
        // steps if it failed. Both can start if one planner recorded the success, and the next planner missed that and rolled back the
        // steps. The call's undo is then waived, so that nothing is compensated twice. `Covers` and `UndoNumber` identify the current undo.
        var isUndoneWithin = undo.Parent is { IsCalledWorkflow: true } called && effects.RollbackCauseOf(called.SagaId) != StopCause.None;
        if (isUndoneWithin) Effects.Write(root, effect.Id, new UndoFact(EffectFactKind.Waived, effect.Covers, effect.UndoNumber));

        // The undo is needed only if it is the current undo of an effect that still has to be compensated (`Owed`), in a saga that is due.
        var isPending = effect.Status == EffectStanding.Owed && !isUndoneWithin && effect.CurrentUndos.Contains(undo.Id);
        if (!isPending || !effects.IsDue(saga)) writes.WriteStop(undo, StopCause.Cancelled);
        return true;
    }

    /// <summary>
    /// Handles a finished undo, loop element or called workflow. It records the outcome of an undo or a call, and queues the saga for
    /// <c>Plan</c>.
    /// </summary>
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
        // The two local lists collect the items that couldn't be completed in this pass, usually because cells haven't arrived. In
        // contrast, `changes.Deferred` holds the sagas that are waiting for memory.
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

    // Queues all sagas if the top-level workflow's state has changed. If `IncludesAll` is set, it also queues all effects with an undo.
    private static void CollectChanges(WorkflowCells root, EffectTracker effects)
    {
        var (changes, whole) = (effects.Changes, (root.Run!.Rules.HasMainEnded, effects.IsWholeDue));
        var hasMerged = whole.HasMainEnded && changes.LastVersion != root.Version && SplitBranches.MayBeIn(root);
        if (changes.IncludesAll || changes.LastWholeState != whole || hasMerged)
            changes.Sagas.UnionWith(effects.Sagas.Select(static saga => saga.Id));
        if (changes.IncludesAll) changes.Effects.UnionWith(effects.Sagas.SelectMany(WithUndos));
        (changes.IncludesAll, changes.LastWholeState, changes.LastVersion) = (false, whole, root.Version);
    }

    private static IEnumerable<EffectId> WithUndos(Saga saga) =>
        saga.Effects.Where(static effect => effect.AllUndos.Any()).Select(static effect => effect.Id);

    // Sagas that are waiting for memory resume one at a time. Otherwise, each finished undo would cause a check of all waiting sagas.
    private bool TryResume(WorkflowCells root, EffectChanges changes) =>
        changes.Deferred.Count > 0 && _undos.MemoryLimiter.HasCapacity(root) && TryTake(changes.Deferred, out var saga)
            && changes.Sagas.Add(saga);

    // Starts the undos of a saga that are next in order. Returns false if the saga must be planned again, because cells haven't arrived,
    // the turn's work budget is exhausted, or the start of an undo couldn't be recorded.
    private bool TryPlan(WorkflowCells root, EffectTracker effects, SagaVerdictResolver verdicts, ulong id)
    {
        if (effects.Find(id) is not { } saga) return true;
        if (!verdicts.TryUpdate(saga)) return false;
        var isKept = id == Saga.Whole ? root.Method?.Journal.FinalCommand?.Kind == CommandKind.Return : saga.Decision == SagaVerdict.Kept;
        if (isKept && root.Method is not null) _losers.CompensateCalls(root, id);

        // Until the main tasks have finished, a merge can still run a race again.
        if (root.Run!.Rules.HasMainEnded && (id == Saga.Whole || isKept) && RaceResolver.HasRaces(root))
            _losers.CompensateRaces(root, id, verdicts.Races);
        if (root.Run!.Rules.HasMainEnded) _strays.Report(root, saga, verdicts);

        // `IsCompensating` is false once no undo of the saga can run or may still be needed. The deciding child is the child workflow whose
        // outcome decides a nested saga. There can be several children if both sides of a partition started one.
        if (root.Method is not null && !effects.IsCompensating(id))
        {
            var awaited = saga.IsOfLosers ? root.WorkflowsAround(saga) : verdicts.DecidingChildOf(saga)?.SelfAndAncestors();
            foreach (var called in awaited ?? []) WakeCaller(called, id);
            if (verdicts.ReceiverOf(saga) is { } run) WakeReceiver(run, id);
        }

        if (!effects.IsDue(saga))
        {
            // The saga isn't due. If it has open undos, its rollback was called off, so they are replanned and `MayPlan` cancels them.
            // Planning a finished undo would only trigger this check again.
            foreach (var undo in saga.StartedUndos.Where(undo => root.FindUndo(undo)?.IsOpen == true)) replans.AddNow(undo);
            return true;
        }

        // Once the rollback is irrevocable, the saga's children are replanned, so that `ApplyRollbackPhase` stops them.
        if (effects.RollbackCauseOf(id) != StopCause.None)
        {
            foreach (var child in verdicts.ChildrenOf(saga).Where(static child => child.Phase != WorkflowPhase.RollingBack))
                replans.AddNow(child.Id);
        }

        // Undos start only after the saga's own work has finished.
        var hasFinished = id == Saga.Whole ? root.Run!.Rules.HasMainEnded : verdicts.DecidingChildOf(saga)?.IsOpen != true;
        while (hasFinished && saga.NextToUndo is { } effect)
        {
            if (!_undos.MemoryLimiter.HasCapacity(root))
            {
                effects.Changes.Deferred.Add(id);
                break;
            }

            if (store.Budget.IsExhausted || !TryStart(root, effects, effect)) return false;
            // A recorded start removes the effect from `NextToUndo`. If the effect is still there, the fact of the start wasn't written,
            // because an invalid cell already has that fact's key. Without this check, the loop would never end.
            if (saga.NextToUndo == effect) return false;
        }

        return true;
    }

    // A workflow method receives the outcome of a called workflow only after that workflow's compensations have finished.
    private void WakeCaller(WorkflowCells called, ulong saga)
    {
        if (called is not { ParentStep: { } step, Parent: { Method: { Journal.Calls: { } calls } method } caller }) return;
        if (calls.Compensating.GetValueOrDefault(step.Number) != saga) return;
        calls.Touch(step);
        replans.AddNow(caller, method.Task.Index);
    }

    // A request's error reply and the method's later calls wait until the request's compensations have finished.
    private void WakeReceiver(WorkflowCells run, ulong saga)
    {
        if (run.Method is not { Journal: { Calls: { } calls } journal } method || journal.FindScope(saga) is not { } scope) return;
        if (!calls.Compensating.ContainsKey(scope.Wait.Number) || scope.IsRollingBack(run)) return;
        calls.Touch(scope.Wait);
        replans.AddNow(run, method.Task.Index);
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
