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

/// <summary>What somebody does to the rollback of a top-level workflow by hand.</summary>
internal sealed class RollbackOperations(ReplicaCall call, RunWriter writes, WorkflowCells root)
{
    // All facts of one request are in one record.
    private const int EffectsMax = 10_000;

    private readonly EffectWriter _facts = new(call, writes);
    private readonly EffectBook? _book = root.Run!.Effects;

    private static Refused NoCompensation => Refuse("NOTHING_TO_UNDO", "No task of this workflow has 'compensate'.");

    /// <summary>The effects whose undo has failed, of the task that is named or else of all.</summary>
    public List<Effect> FailedUndos(string task) => _book is null ? [] :
    [
        .. _book.Failed.Where(id => _book.IsDue(_book.Find(id.Saga)!)).Select(id => _book.Find(id)!).Where(Named(task)).Take(EffectsMax),
    ];

    /// <summary>Each gets a new undo, with all its attempts and the same key.</summary>
    public void Restart(IEnumerable<Effect> effects)
    {
        foreach (var effect in effects) Note(effect, EffectFactKind.UndoDropped);
    }

    public Reply RollBack(string task)
    {
        if (_book is null) return NoCompensation;
        if (task.Length > 0) return RollBack(_book, new TaskSearch(root, task));
        // A failure stays a failure where all is rolled back already.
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

    /// <summary>Rollbacks that have begun go on.</summary>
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

    // By its key, or by the path of its task or of one around that. The children of the other side of a partition have the same paths.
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
