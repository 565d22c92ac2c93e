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
/// The part of the planner that rolls back sagas. It stops a saga that has failed, starts its compensations (undos) in reverse order of
/// their effects, and cancels those that are no longer needed. The pending undos are derived from the facts that <c>EffectWriter</c>
/// records. Design: docs/internals/execution.md.
/// </summary>
internal sealed class Rollbacks(ReplicaCall call, CellStore store, RunWriter writes, Agenda agenda)
{
    private readonly Undos _undos = new(call, store, writes, agenda);

    public EffectWriter Facts { get; } = new(call, writes);

    /// <summary>
    /// Returns true if a failure must stop the saga's open tasks. Otherwise, a parallel branch could still ship the order, or its wait
    /// could delay the refund. The other elements of a loop with <c>rollback: each</c> continue.
    /// </summary>
    public static bool IsDoomed(WorkflowCells cells, RunState run) =>
        run is { Definition.IsInSaga: true, Rules.Main.Failed: > 0 }
        && run.Definition.Template?.Tasks[0].Flow.Body?.Group!.Kind != GroupKind.Saga
        && (run.Definition.Group is null || new ChildEnd(cells).IsDoomed);

    /// <summary>
    /// Stops a loop element whose rollback has begun, even if the element succeeded. Call it before the element's tasks are planned.
    /// </summary>
    public void Follow(WorkflowCells element)
    {
        if (element.Phase == WorkflowPhase.RollingBack) return;
        if (element.Effects?.WhyBegun(element.SagaId) is { } cause and not StopCause.None) Facts.WritePhase(element, cause);
    }

    /// <summary>Stops an undo that is no longer needed. Returns false while some cells of its workflow haven't arrived.</summary>
    public bool MayPlan(WorkflowCells undo)
    {
        if (undo is not { Parent: not null, Root: { } root, Effects: { } book }) return false;
        if (!undo.IsOpen || undo.Phase != WorkflowPhase.Active) return true;
        if (book.Find(Undos.EffectOf(undo)) is not { } effect || !effect.Children.Contains(undo.Id)) return false;
        var saga = book.Find(undo.SagaId)!;
        new Verdicts(call, writes, root).TryRenew(saga);

        // One planner may have recorded the success of a called flow, while the next planner missed that and rolled back the flow's steps.
        // The call's own undo is then waived.
        var isUndoneWithin = undo.Parent is { IsCalledWorkflow: true } called && book.WhyBegun(called.SagaId) != StopCause.None;
        if (isUndoneWithin) Facts.Write(root, effect.Id, new UndoFact(EffectFactKind.Waived, effect.Covers, effect.Number));
        var isOwed = effect.Standing == EffectStanding.Owed && !isUndoneWithin && effect.Started.Contains(undo.Id);
        if (!isOwed || !book.IsDue(saga)) writes.WriteStop(undo, StopCause.Cancelled);
        return true;
    }

    /// <summary>Handles an undo or a loop element that has finished.</summary>
    public void OnEnded(WorkflowCells child)
    {
        if (child is not { Root: { } root, Effects: { } book }) return;
        if (child.IsCalledWorkflow) Facts.NoteCall(child);
        if (child.IsUndo) _undos.NoteEnd(root, child);
        if (child.IsUndo && book.Find(Undos.EffectOf(child)) is { } effect) book.Changes.Effects.Add(effect.Id);
        book.Changes.Sagas.Add(child.SagaId);
        agenda.Soon(root.Id);
    }

    /// <summary>
    /// Processes the sagas and effects that have changed. Call it after the tasks of the top-level workflow were planned.
    /// </summary>
    public void Plan(WorkflowCells root, EffectBook book)
    {
        var changes = book.Changes;
        NoteChanges(root, book);
        if (changes is { Sagas.Count: 0, Effects.Count: 0, Deferred.Count: 0, WaitsSinceMs: 0 }) return;
        var (verdicts, sagasLeft, effectsLeft) = (new Verdicts(call, writes, root), new List<ulong>(), new List<EffectId>());
        while (!store.Budget.IsSpent && (changes.Sagas.Count > 0 || changes.Effects.Count > 0 || TryResume(root, changes)))
        {
            store.Budget.Spend(CallBudget.OfItem);
            if (TryTake(changes.Effects, out var effect))
            {
                if (!TryFollow(root, book, book.Find(effect)!)) effectsLeft.Add(effect);
            }
            else if (TryTake(changes.Sagas, out var saga) && !TryPlan(root, book, verdicts, saga)) sagasLeft.Add(saga);
        }

        var waits = sagasLeft.Count + effectsLeft.Count > 0;
        changes.WaitsSinceMs = !waits ? 0 : changes.WaitsSinceMs > 0 ? changes.WaitsSinceMs : call.Now.WallMs;
        changes.Sagas.UnionWith(sagasLeft);
        changes.Effects.UnionWith(effectsLeft);
        if (store.Budget.IsSpent) agenda.Soon(root.Id);
        else if (waits || changes.Deferred.Count > 0) agenda.Later(root.Id, Agenda.Rollback);
    }

    private static bool TryTake<T>(SortedSet<T> set, out T first)
    {
        first = set.Min!;
        return set.Remove(first);
    }

    private static void NoteChanges(WorkflowCells root, EffectBook book)
    {
        var (changes, whole) = (book.Changes, (root.Run!.Rules.HasMainEnded, book.IsWholeDue));
        if (changes.IsAll || changes.Whole != whole) changes.Sagas.UnionWith(book.Sagas.Select(static saga => saga.Id));
        if (changes.IsAll) changes.Effects.UnionWith(book.Sagas.SelectMany(WithUndos));
        (changes.IsAll, changes.Whole) = (false, whole);
    }

    private static IEnumerable<EffectId> WithUndos(Saga saga) =>
        saga.Effects.Where(static effect => effect.Children.Any()).Select(static effect => effect.Id);

    // Deferred sagas resume one at a time. Otherwise, each finished undo would cause a check of all waiting sagas.
    private bool TryResume(WorkflowCells root, EffectChanges changes) =>
        changes.Deferred.Count > 0 && _undos.Open.HasRoom(root) && TryTake(changes.Deferred, out var saga) && changes.Sagas.Add(saga);

    // Starts the undos of a saga that are next in order. Returns false if it must be retried, because cells or budget are missing.
    private bool TryPlan(WorkflowCells root, EffectBook book, Verdicts verdicts, ulong id)
    {
        if (book.Find(id) is not { } saga) return true;
        if (!verdicts.TryRenew(saga)) return false;
        if (root.Method is not null && !book.IsSettling(id)) WakeCaller(verdicts.DecidingOf(saga)?.Mailbox, id);
        if (!book.IsDue(saga))
        {
            // The rollback has been called off, so its open undos must stop. Planning a finished undo would only trigger this check again.
            foreach (var undo in saga.Started.Where(undo => root.Undo(undo)?.IsOpen == true)) agenda.Soon(undo);
            return true;
        }

        if (book.WhyBegun(id) != StopCause.None)
        {
            foreach (var child in verdicts.ChildrenOf(saga).Where(static child => child.Phase != WorkflowPhase.RollingBack))
                agenda.Soon(child.Id);
        }

        var hasEnded = id == Saga.Whole ? root.Run!.Rules.HasMainEnded : verdicts.DecidingOf(saga)?.IsOpen != true;
        while (hasEnded && saga.Next is { } effect)
        {
            if (!_undos.Open.HasRoom(root))
            {
                book.Changes.Deferred.Add(id);
                break;
            }

            if (store.Budget.IsSpent || !TryStart(root, book, effect)) return false;
            // The start wasn't recorded, because an invalid cell occupies the key of its fact. Without this check, the loop would never
            // end.
            if (saga.Next == effect) return false;
        }

        return true;
    }

    private void WakeCaller(WorkflowCells? called, ulong saga)
    {
        if (called is not { OwnStep: { } step, Parent: { Method: { Journal.Work: { } work } method } caller }) return;
        if (work.Settling.GetValueOrDefault(step.Number) != saga) return;
        work.Touch(step);
        agenda.Soon(caller, method.Task.Index);
    }

    // Checks the undos of an effect: it records unrecorded outcomes, replans open undos that may no longer be needed, and restarts a
    // missing one.
    private bool TryFollow(WorkflowCells root, EffectBook book, Effect effect)
    {
        var undos = effect.Children.Select(root.Undo).OfType<WorkflowCells>().Where(undo => Undos.EffectOf(undo) == effect.Id).ToList();
        foreach (var undo in undos)
        {
            if (undo.IsOpen)
            {
                _undos.Open.Count(undo);
                agenda.Soon(undo.Id);
                continue;
            }

            _undos.NoteEnd(root, undo);
            _undos.MakeRoom(root, undo);
        }

        effect = book.Find(effect.Id)!;
        var isMissing = effect.Standing == EffectStanding.Owed && effect.Started.Any()
            && !undos.Exists(undo => effect.Started.Contains(undo.Id));
        return !isMissing || !book.IsDue(book.Find(effect.Id.Saga)!) || TryStart(root, book, effect);
    }

    private bool TryStart(WorkflowCells root, EffectBook book, Effect effect)
    {
        if (Assertions.Enabled) Assertions.Check(effect.Standing == EffectStanding.Owed, "only a pending compensation is started");
        if (Assertions.Enabled)
            Assertions.Check(book.IsDue(book.Find(effect.Id.Saga)!), "a compensation starts only while its saga must roll back");
        if (_undos.TryStart(root, effect)) return true;
        if (book.Changes.WaitsSinceMs == 0 || call.Now.WallMs - book.Changes.WaitsSinceMs < FlowCodes.LostAfterMs) return false;
        _undos.GiveUp(root, effect);
        return true;
    }
}
