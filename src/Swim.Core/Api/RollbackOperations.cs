using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Planning.Sagas;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Api;

/// <summary>
/// Carries out the manual operations on a top-level workflow's compensations (undos): starting a rollback, retrying failed undos, waiving
/// them, and cancelling without a rollback. An effect is what one task did, and each operation is stored as facts (cells) about effects,
/// from which the planner derives what to run.
/// </summary>
internal sealed class RollbackOperations(ReplicaCall call, RunWriter writes, WorkflowCells root)
{
    // Limits the size of the single log record that holds all facts of one request.
    private const int EffectsMax = 10_000;

    private readonly EffectWriter _facts = new(call, writes);
    private readonly EffectBook? _book = root.Run!.Effects;

    private static Refused NoCompensation => Refuse("NOTHING_TO_UNDO", "No task of this workflow has 'compensate'.");

    /// <summary>Returns the effects whose undo has failed, for the named task or, if the name is empty, for all tasks.</summary>
    public List<Effect> FailedUndos(string task) => _book is null ? [] :
    [
        .. _book.Failed.Where(id => _book.IsDue(_book.Find(id.Saga)!)).Select(id => _book.Find(id)!).Where(Named(task)).Take(EffectsMax),
    ];

    /// <summary>
    /// Drops each effect's failed undo, so that the planner starts a new one with a full set of attempts and the same idempotency key.
    /// </summary>
    public void Restart(IEnumerable<Effect> effects)
    {
        foreach (var effect in effects) Note(effect, EffectFactKind.UndoDropped);
    }

    public Reply RollBack(string task)
    {
        if (_book is null) return NoCompensation;
        if (task.Length > 0) return RollBack(_book, new TaskSearch(root, task));
        // If the workflow has already rolled back completely, nothing is written, so that it stays failed instead of becoming cancelled.
        var isAllBegun = root is { Phase: WorkflowPhase.RollingBack, IsOpen: false } && (root.Method is not null || _book.Sagas.All(_book.IsDue));
        if (root.Cause != StopCause.RolledBack && !isAllBegun) _facts.Begin(root, Saga.Whole, StopCause.RolledBack);
        return Owed(_book.DueEffects);
    }

    public Reply Waive(string task)
    {
        if (_book is null) return NoCompensation;
        var open = _book.DueEffects.Where(static effect => effect.Standing is not (EffectStanding.Undone or EffectStanding.Waived))
            .Union(JournalViews.StrayEffectsOf(root).Select(static stray => stray.Effect));
        var effects = open.Where(Named(task)).Take(EffectsMax).ToList();
        if (effects.Count == 0)
        {
            return new TaskSearch(root, task) is { IsAmbiguous: true } search
                ? search.Refusal()
                : Refuse("NOTHING_TO_WAIVE", $"No undo is owed for '{task}'. 'swim get' shows those that are."
                    + NearestName.Suggest(task, open.Take(RollbackView.EffectsMax).Select(root.PathOf)));
        }

        effects.ForEach(effect => Note(effect, EffectFactKind.Waived));
        return Listed(effects);
    }

    /// <summary>
    /// Cancels the workflow without compensating its effects. The rollbacks of loop elements that have already started continue.
    /// </summary>
    public Reply KeepEffects(Principal? by)
    {
        if (!root.IsOpen) return Operations.Done;
        if (root.Phase == WorkflowPhase.RollingBack)
            return Refuse(FlowCodes.RolledBack, "The rollback has begun, and cannot be stopped. To keep an effect, use 'swim waive'.");
        if (_book is null && root.Phase != WorkflowPhase.Active) return Operations.Done;
        writes.WritePrincipal(root.Id, CellKind.Canceller, by);
        writes.WriteStop(root, _book is null ? StopCause.Cancelled : StopCause.KeepEffects);
        return Operations.Done;
    }

    private static Refused Refuse(string code, string message) => new(RefusalReason.FailedPrecondition, code, message);

    private Reply RollBack(EffectBook book, TaskSearch search)
    {
        if (search.Only is not var (cells, task)) return search.Refusal();
        if ((cells.ChildOf(task.Index) is { IsElement: true } own ? own : root.Relative(cells.SagaChild)) is not { IsStep: false } element)
        {
            return Refuse("NOT_AN_ELEMENT",
                $"'{task.Id}' is in no element of a loop with 'rollback: each' that has started. Roll back the whole workflow.");
        }

        if (book.WhyBegun(element.SagaId) == StopCause.None)
        {
            _facts.Begin(root, element.SagaId, StopCause.RolledBack);
            _facts.WritePhase(element, StopCause.RolledBack);
        }

        return Owed(book.Find(element.SagaId)?.Effects ?? []);
    }

    private Operated Owed(IEnumerable<Effect> effects) =>
        Listed([.. effects.Where(static effect => effect.Standing == EffectStanding.Owed)]);

    // Matches an effect by its key, or by the path of its task or an enclosing task. Paths also match the children that the other side of a
    // partition started.
    private Func<Effect, bool> Named(string task)
    {
        if (task.Length == 0 || task == root.Method?.Task.Id) return static _ => true;
        var path = new TaskSearch(root, task).Only is var (cells, found)
            ? cells.IsUndo ? cells.Parent!.PathOf(cells.Lineage!.Task) : cells.PathOf(found.Index)
            : task;
        return effect => task == $"{effect.Id.Key:x16}" || $"{root.PathOf(effect)}/".StartsWith($"{path}/", StringComparison.Ordinal);
    }

    private void Note(Effect effect, EffectFactKind kind) =>
        _facts.Write(root, effect.Id, new UndoFact(kind, effect.Covers, effect.Number));

    private Operated Listed(List<Effect> effects) => new(default, [.. effects.Take(Operated.NamedMax).Select(root.PathOf)], effects.Count);
}
