using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Extension members that relate a workflow to the sagas of its tree. A saga is a set of effects that roll back together. The top-level
/// workflow is one saga, and each element (a loop iteration or a called workflow that rolls back separately) is another. An undo is a child
/// workflow that compensates one effect.
/// </summary>
internal static class SagaTree
{
    extension(WorkflowCells cells)
    {
        public bool IsUndo => cells.Definition?.Group?.Kind == GroupKind.Undo;

        /// <summary>True for an iteration of a loop with <c>rollback: each</c>, and for a workflow that a method has called.</summary>
        public bool IsSagaElement => cells.Definition?.Group?.Kind == GroupKind.Saga || cells.IsCalledWorkflow;

        /// <summary>The saga in which the workflow rolls back. For an undo, this is the saga of its effect.</summary>
        public ulong SagaId => cells.Lineage?.Saga ?? Saga.Whole;

        /// <summary>The ID of the element that forms that saga, or zero for the saga of the top-level workflow.</summary>
        public WorkflowId SagaChild => cells.IsSagaElement ? cells.Id : cells.Lineage?.SagaChild ?? default;

        /// <summary>For the child of a workflow method's call, the saga to which the call's compensation belongs.</summary>
        public (ulong Id, WorkflowId Child) CallerSaga => cells.Parent!.SagaOf(cells.ParentStep);

        /// <summary>
        /// Returns the saga of a call that this run has made, which is its request's or else the run's. The saga of a request names the run
        /// as its child.
        /// </summary>
        public (ulong Id, WorkflowId Child) SagaOf(Step? call) =>
            call?.Scope is { } scope ? (scope.Saga, cells.Id) : (cells.SagaId, cells.SagaChild);

        /// <summary>The compensation state of the top-level workflow. Null if that workflow is missing, or has no compensations.</summary>
        public EffectTracker? Effects => cells.Root?.Run!.Effects;

        /// <summary>
        /// True if the workflow is in the current <c>Tree()</c> of its top-level workflow, and neither it nor an ancestor was superseded.
        /// </summary>
        public bool IsInCurrentTree => cells.Lineage is not { } lineage || (cells.Cause != StopCause.Superseded
            && cells.Parent is { } parent && (parent.ChildIdOf(lineage.Task) == cells.Id || cells.ParentStep is not null)
            && parent.IsInCurrentTree);

        /// <summary>Returns the path of the task that had the effect, or an empty string while that task's workflow is missing.</summary>
        public string PathOf(Effect effect) => effect.Source is { Task: var task } source
            && cells.FindRelative(source.Workflow) is { } effectCells && task < effectCells.Definition!.Tasks.Count
                ? effectCells.PathOf(task)
                : "";

        /// <summary>Returns the undo with this ID. Returns null if it is missing, or isn't an undo in this tree.</summary>
        public WorkflowCells? FindUndo(WorkflowId id) =>
            cells.FindRelative(id) is { IsUndo: true, Parent: not null } undo && undo.RootId == cells.RootId ? undo : null;

        /// <summary>Returns the most recently started undo of a task, or null.</summary>
        public WorkflowCells? LatestUndoOf(int task) => cells.Effects?.Find(cells.IsStep ? cells.CallerSaga.Id : cells.SagaId)?.Effects
            .Where(effect => effect.Attempts.Any(attempt => attempt.Workflow == cells.Id && attempt.Task == task))
            .Select(effect => cells.Effects!.Follow(effect))
            .SelectMany(static effect => effect.AllUndos).Select(cells.FindUndo).OfType<WorkflowCells>().MaxBy(static undo => undo.Created);
    }
}
