using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Extension members that locate a workflow within the tree of a workflow method. Each call that a method makes is a step, which runs as a
/// child workflow. That child can itself be a method or a flow, with further children.
/// </summary>
internal static class MethodTree
{
    extension(WorkflowCells cells)
    {
        /// <summary>The method's state. Null unless this workflow is the run of a workflow method.</summary>
        public MethodRun? Method =>
            DerivedRun.Of(cells).IsIdleJob || cells.Definition?.Kind != WorkflowKind.Method ? null : cells.Run!.Method;

        /// <summary>
        /// True if a pause keeps the workflow's work from starting. A run that has continued passes its pause on and must still finish,
        /// because a later resumption goes to its successor.
        /// </summary>
        public bool IsHeldByPause => cells.IsPaused && cells.Root!.Method?.Journal.Successor is null;

        /// <summary>The top-level workflow if that is the run of a workflow method, and otherwise null.</summary>
        public WorkflowCells? MethodRoot =>
            cells.Level >= DocumentFormat.Methods && cells.Root is { Definition.Kind: WorkflowKind.Method } root ? root : null;

        /// <summary>
        /// True for a child workflow that runs a call of a workflow method. A compensation, which has a nonzero <c>Lineage.Covers</c>,
        /// isn't a step.
        /// </summary>
        public bool IsStep => cells is { Lineage.Covers: 0, Level: >= DocumentFormat.Methods, Parent.Definition.Kind: WorkflowKind.Method };

        /// <summary>True for a step that runs another workflow method or a flow. Such a step is a saga of its own.</summary>
        public bool IsCalledWorkflow => cells is { Lineage.BeginsSaga: true, Definition.Group.Kind: GroupKind.Run };

        /// <summary>
        /// The workflow that stores this workflow's events: the nearest called workflow from here upward, or else the top-level workflow.
        /// </summary>
        public WorkflowCells? Mailbox =>
            cells.MethodRoot is null
                ? cells.Root
                : cells.SelfAndAncestors().FirstOrDefault(static workflow => workflow.IsCalledWorkflow) ?? cells.Root;

        /// <summary>The nearest run of a workflow method from here upward, or null.</summary>
        public WorkflowCells? NearestRun =>
            cells.MethodRoot is null ? null : cells.SelfAndAncestors().FirstOrDefault(static workflow => workflow.Method is not null);

        /// <summary>
        /// True for a run with a forced cancellation, which finishes it without running its code. <c>OfTask</c> selects cells by the first
        /// number of their subkey, which is the generation for this kind of cell.
        /// </summary>
        public bool IsForceCancelled => cells.OfTask(CellKind.ForcedCancel, cells.Generation).Any();

        /// <summary>True for the child of a call that a manual retry has yet to reopen.</summary>
        public bool AwaitsReopening => cells.ParentStep is { State: StepState.Open } step && cells.Generation == step.ReopenedAfter;

        /// <summary>Returns the saga of a called method, or the sagas of a called flow and its loop elements.</summary>
        public IEnumerable<ulong> OwnSagas() => cells.Method is null ? SagasIn(cells) : [cells.SagaId];

        /// <summary>
        /// Returns the sagas whose compensations the caller of this finished workflow waits for. A method normally finishes after those of
        /// its own children. However, a cancellation that keeps effects skips them, and a manual retry makes them due again.
        /// </summary>
        public IEnumerable<ulong> AwaitedSagas() => cells.Root!.Generation > 0 ? SagasIn(cells) : cells.OwnSagas();

        /// <summary>Returns the workflows within which a saga of losers had its effects. Call it on any workflow of the tree.</summary>
        public IEnumerable<WorkflowCells> WorkflowsAround(Saga losers) =>
            cells.FindRelative(losers.Effects.First().Source!.Workflow)?.Parent?.SelfAndAncestors() ?? [];

        public IEnumerable<WorkflowCells> SelfAndAncestors()
        {
            for (var workflow = cells; workflow is not null; workflow = workflow.Parent) yield return workflow;
        }

        /// <summary>The step that this child runs. Null while no committed decision on this node refers to the child.</summary>
        public Step? ParentStep =>
            // For a step, `Lineage.Round` holds the step's number.
            cells.IsStep && cells.Parent!.Method!.Journal.FindStep(cells.Lineage!.Round) is { } step && step.Child == cells.Id
                ? step
                : null;

        /// <summary>
        /// True for a run that can never start, because a conflicting run (a rival) was submitted with the same key, and already has a
        /// committed entry, or because this run was stopped without ever being given its key.
        /// </summary>
        public bool HasLostKey => (cells.Rivals.Any(static rival => rival.HasCommittedEntry) && !cells.HasCommittedEntry)
            || cells is { AwaitsKey: true, RivalHolder: not null, Phase: not WorkflowPhase.Active };

        /// <summary>
        /// Returns the effective value of a limit for this workflow. After a cancellation, a method's run may exceed its limits by half, so
        /// that it can clean up.
        /// </summary>
        public long WithReserve(long limit) =>
            cells.MethodRoot is not null
                && cells.SelfAndAncestors().Any(static workflow => workflow is { Method: not null, Phase: not WorkflowPhase.Active })
                ? limit + (limit / 2)
                : limit;

        /// <summary>Returns the children of the method's calls that this node has, in the order of the calls.</summary>
        public IEnumerable<WorkflowCells> StepChildren() =>
            cells.Method?.Journal.Steps.Select(step => step.Child is { } id ? cells.Child(id) : null).OfType<WorkflowCells>() ?? [];

        /// <summary>Returns the children of the method's open calls that this node has.</summary>
        public IEnumerable<WorkflowCells> OpenStepChildren() =>
            cells.Method?.Journal.OpenSteps.Select(step => step.Child is { } id ? cells.Child(id) : null).OfType<WorkflowCells>() ?? [];

        /// <summary>
        /// Returns the result that the method received from this child. Returns null if it received none, or if that result has the given
        /// fingerprint.
        /// </summary>
        public ReadOnlyMemory<byte>? ReceivedResultUnless(ulong hash)
        {
            if (cells.ParentStep is not { Result: { } result } step || result.Hash == hash) return null;
            return StoredDecision.Of(cells.Parent!, result.Entry).Decision.Inputs.FirstOrDefault(input => input.Step == step.Number)?.Json;
        }
    }

    private static IEnumerable<ulong> SagasIn(WorkflowCells cells) =>
        cells.Tree().Where(static workflow => workflow.IsSagaElement).Select(static workflow => workflow.SagaId);
}
