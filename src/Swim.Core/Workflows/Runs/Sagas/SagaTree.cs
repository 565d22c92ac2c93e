using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Sagas;

/// <summary>What a workflow's place in its tree means for rollbacks.</summary>
internal static class SagaTree
{
    extension(WorkflowCells cells)
    {
        public bool IsUndo => cells.Definition?.Group?.Kind == GroupKind.Undo;

        /// <summary>True for an element of a loop with <c>rollback: each</c>, and for a workflow that a method has called.</summary>
        public bool IsElement => cells.Definition?.Group?.Kind == GroupKind.Saga || cells.IsCalledWorkflow;

        /// <summary>The saga within which it rolls back; that of its effect for an undo.</summary>
        public ulong SagaId => cells.Lineage?.Saga ?? Saga.Whole;

        /// <summary>The element that is that saga; zero for the top-level workflow.</summary>
        public WorkflowId SagaChild => cells.IsElement ? cells.Id : cells.Lineage?.SagaChild ?? default;

        /// <summary>Of its top-level workflow; null where that is missing, or has no compensation.</summary>
        public EffectBook? Effects => cells.Root?.Run!.Effects;

        /// <summary>True where it belongs to the <c>Tree()</c> of its top-level workflow, and nothing on the way was superseded.</summary>
        public bool IsFollowed => cells.Lineage is not { } lineage || (cells.Cause != StopCause.Superseded
            && cells.Parent is { } parent && (parent.ChildIdOf(lineage.Task) == cells.Id || cells.OwnStep is not null) && parent.IsFollowed);

        /// <summary>The path of the task that had an effect; empty while its workflow is missing.</summary>
        public string PathOf(Effect effect) => effect.Source is { Task: var task } source
            && cells.Relative(source.Workflow) is { } home && task < home.Definition!.Tasks.Count
                ? home.PathOf(task)
                : "";

        /// <summary>The undo that a fact names; null where it is missing, or is no undo of this tree.</summary>
        public WorkflowCells? Undo(WorkflowId id) =>
            cells.Relative(id) is { IsUndo: true, Parent: not null } undo && undo.RootId == cells.RootId ? undo : null;

        /// <summary>The undo of a task that was started last; null for none.</summary>
        public WorkflowCells? UndoOf(int task) => cells.Effects?.Find((cells.IsStep ? cells.Parent! : cells).SagaId)?.Effects
            .Where(effect => effect.Attempts.Any(attempt => attempt.Workflow == cells.Id && attempt.Task == task))
            .SelectMany(static effect => effect.Children).Select(cells.Undo).OfType<WorkflowCells>().MaxBy(static undo => undo.Created);
    }
}
