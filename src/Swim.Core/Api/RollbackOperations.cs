using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Carries out the manual operations on a top-level workflow's compensations (undos): starting a rollback, retrying failed undos, waiving
/// them, and cancelling without a rollback. An effect is what one task did, and each operation is stored as facts (cells) about effects,
/// from which the planner derives what to run.
/// </summary>
internal sealed class RollbackOperations(TurnContext turn, RunWriter writes, WorkflowCells root)
{
    // Limits the size of the single log record that holds all facts of one request.
    private const int EffectsMax = 10_000;

    private readonly EffectWriter _effectWriter = new(turn, writes);
    private readonly EffectTracker? _effects = root.Run!.Effects;

    // Error: NOTHING_TO_UNDO (retry). The workflow has no compensations.
    // Remedy: Reverse its effects manually.
    private static Refused NoCompensation => Reject("NOTHING_TO_UNDO", "No task of this workflow has 'compensate'.");

    /// <summary>Returns the effects whose undo has failed, for the named task or, if the name is empty, for all tasks.</summary>
    public List<Effect> FailedUndos(string task) => _effects is null ? [] :
    [
        .. _effects.Failed.Where(id => _effects.IsDue(_effects.Find(id.Saga)!)).Select(id => _effects.Find(id)!).Where(MatcherFor(task))
            .Take(EffectsMax),
    ];

    /// <summary>
    /// Drops each effect's failed undo, so that the planner starts a new one with a full set of attempts and the same idempotency key.
    /// </summary>
    public void Restart(IEnumerable<Effect> effects)
    {
        foreach (var effect in effects) WriteFact(effect, EffectFactKind.UndoDropped);
    }

    public Reply RollBack(string task)
    {
        if (_effects is null) return NoCompensation;
        if (task.Length > 0) return RollBack(_effects, new TaskSearch(root, task));
        // If the workflow has already rolled back completely, nothing is written, so that it stays failed instead of becoming cancelled.
        var isFullyRolledBack = root is { Phase: WorkflowPhase.RollingBack, IsOpen: false }
            && (root.Method is not null || _effects.Sagas.All(_effects.IsDue));
        if (root.Cause != StopCause.RolledBack && !isFullyRolledBack) _effectWriter.BeginRollback(root, Saga.Whole, StopCause.RolledBack);
        return ReplyWithPending(_effects.DueEffects);
    }

    public Reply Waive(string task)
    {
        if (_effects is null) return NoCompensation;
        var open = _effects.DueEffects.Where(static effect => effect.Status is not (EffectStanding.Undone or EffectStanding.Waived))
            .Union(JournalViews.StrayEffectsOf(root).Select(static stray => stray.Effect))
            .Union(StrayMarks.UnresolvedIn(root).Select(static stray => stray.Effect)).Union(UnknownEffects.Of(root));
        var effects = open.Where(MatcherFor(task)).Take(EffectsMax).ToList();
        if (effects.Count == 0)
        {
            // Error: NOTHING_TO_WAIVE (retry). The task has no pending compensation.
            // Remedy: Run `swim get` to list the pending compensations.
            return new TaskSearch(root, task) is { IsAmbiguous: true } search
                ? search.ToRejection()
                : Reject("NOTHING_TO_WAIVE", $"No undo is owed for '{task}'. 'swim get' shows those that are."
                    + NearestName.Suggest(task, open.Take(RollbackView.EffectsMax).Select(root.PathOf)));
        }

        effects.ForEach(effect => WriteFact(effect, EffectFactKind.Waived));
        return ReplyWith(effects);
    }

    /// <summary>
    /// Cancels the workflow without compensating its effects. The rollbacks of loop elements that have already started continue.
    /// </summary>
    public Reply KeepEffects(Principal? by)
    {
        if (!root.IsOpen) return OperationHandler.Done;
        if (root.Phase == WorkflowPhase.RollingBack)
            return Reject(FlowCodes.RolledBack, "The rollback has begun, and cannot be stopped. To keep an effect, use 'swim waive'.");
        if (_effects is null && root.Phase != WorkflowPhase.Active) return OperationHandler.Done;
        writes.WritePrincipal(root.Id, CellKind.Canceller, by);
        writes.WriteStop(root, _effects is null ? StopCause.Cancelled : StopCause.KeepEffects);
        return OperationHandler.Done;
    }

    private static Refused Reject(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);

    private Reply RollBack(EffectTracker effects, TaskSearch search)
    {
        if (search.Match is not var (cells, task)) return search.ToRejection();
        if ((cells.ChildOf(task.Index) is { IsSagaElement: true } child
            ? child
            : root.FindRelative(cells.SagaChild)) is not { IsStep: false, IsSagaElement: true } element)
        {
            // Error: NOT_AN_ELEMENT (retry). You tried to roll back one loop element, but it hasn't started, or the task isn't in a loop
            // with `rollback: each`.
            // Remedy: Roll back the entire workflow.
            return Reject("NOT_AN_ELEMENT",
                $"'{task.Id}' is in no element of a loop with 'rollback: each' that has started. Roll back the whole workflow.");
        }

        if (effects.RollbackCauseOf(element.SagaId) == StopCause.None)
        {
            _effectWriter.BeginRollback(root, element.SagaId, StopCause.RolledBack);
            _effectWriter.WritePhase(element, StopCause.RolledBack);
        }

        return ReplyWithPending(effects.Find(element.SagaId)?.Effects ?? []);
    }

    /// <summary>Replies with the effects whose undo is pending, which is the status <c>Owed</c>.</summary>
    private Operated ReplyWithPending(IEnumerable<Effect> effects) =>
        ReplyWith([.. effects.Where(static effect => effect.Status == EffectStanding.Owed)]);

    // Matches an effect by its key, or by the path of its task or an enclosing task. Paths also match the children that the other side of a
    // partition started.
    private Func<Effect, bool> MatcherFor(string task)
    {
        if (task.Length == 0 || task == root.Method?.Task.Id) return static _ => true;
        var path = new TaskSearch(root, task).Match is var (cells, found)
            ? cells.IsUndo ? cells.Parent!.PathOf(cells.Lineage!.Task) : cells.PathOf(found.Index)
            : task;
        return effect => task == $"{effect.Id.Key:x16}" || $"{root.PathOf(effect)}/".StartsWith($"{path}/", StringComparison.Ordinal);
    }

    private void WriteFact(Effect effect, EffectFactKind kind) =>
        _effectWriter.Write(root, effect.Id, new UndoFact(kind, effect.Covers, effect.UndoNumber));

    private Operated ReplyWith(List<Effect> effects) =>
        new(default, [.. effects.Take(Operated.NamedMax).Select(root.PathOf)], effects.Count);
}
