using Swim.Core.Cells;
using Swim.Core.Cells.Journals;
using Swim.Core.Contract.Journals;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Journals;

/// <summary>Where a workflow stands in the tree of a workflow method.</summary>
internal static class MethodTree
{
    extension(WorkflowCells cells)
    {
        /// <summary>It is null unless this is the run of a workflow method.</summary>
        public MethodRun? Method =>
            DerivedRun.Of(cells).IsRestingJob || cells.Definition?.Kind != WorkflowKind.Method ? null : cells.Run!.Method;

        /// <summary>The run of the workflow method to whose tree it belongs, or null.</summary>
        public WorkflowCells? MethodRoot =>
            cells.Level >= JournalLimits.Level && cells.Root is { Definition.Kind: WorkflowKind.Method } root ? root : null;

        /// <summary>True for a child of a workflow method.</summary>
        public bool IsStep => cells is { Lineage.Covers: 0, Level: >= JournalLimits.Level, Parent.Definition.Kind: WorkflowKind.Method };

        /// <summary>True for a step that runs a workflow method or a flow. It is a saga of its own.</summary>
        public bool IsCalledWorkflow => cells is { Lineage.BeginsSaga: true, Definition.Group.Kind: GroupKind.Run };

        /// <summary>The workflow that stores its events: the nearest called one from here upwards, or else the top-level one.</summary>
        public WorkflowCells? Mailbox =>
            cells.MethodRoot is null ? cells.Root : cells.AndAncestors().FirstOrDefault(static one => one.IsCalledWorkflow) ?? cells.Root;

        /// <summary>The nearest run of a workflow method from here upwards, or null.</summary>
        public WorkflowCells? NearestRun =>
            cells.MethodRoot is null ? null : cells.AndAncestors().FirstOrDefault(static one => one.Method is not null);

        /// <summary>True for a run that is to end without its code.</summary>
        public bool IsForced => cells.OfTask(CellKind.ForcedCancel, cells.Generation).Any();

        /// <summary>True for the child of a call that a retry by hand has yet to open again.</summary>
        public bool AwaitsReopening => cells.OwnStep is { State: StepState.Open } step && cells.Generation == step.ReopenedAfter;

        /// <summary>Returns the saga of a called workflow, and those of the elements in a flow.</summary>
        public IEnumerable<ulong> OwnSagas() =>
            cells.Method is null ? cells.Tree().Where(static one => one.IsElement).Select(static one => one.SagaId) : [cells.SagaId];

        public IEnumerable<WorkflowCells> AndAncestors()
        {
            for (var one = cells; one is not null; one = one.Parent) yield return one;
        }

        /// <summary>The call that this child runs. It is null while no firm decision here names the child.</summary>
        public Step? OwnStep =>
            cells.IsStep && cells.Parent!.Method!.Journal.FindStep(cells.Lineage!.Round) is { } step && step.Child == cells.Id ? step : null;

        /// <summary>True for a run that can never begin, because a rival for its key has begun.</summary>
        public bool HasLostKey => cells.Rivals.Any(static rival => rival.HasFirmEntry) && !cells.HasFirmEntry;

        /// <summary>Returns a limit of its tree. The run of a method may pass it by half after a cancel, so that it can clean up.</summary>
        public long WithReserve(long limit) =>
            cells.MethodRoot is not null && cells.AndAncestors().Any(static one => one is { Method: not null, Phase: not WorkflowPhase.Active })
                ? limit + (limit / 2)
                : limit;

        /// <summary>Returns the children of its calls that are here, in the order of the calls.</summary>
        public IEnumerable<WorkflowCells> StepChildren() =>
            cells.Method?.Journal.Steps.Select(step => step.Child is { } id ? cells.Child(id) : null).OfType<WorkflowCells>() ?? [];

        /// <summary>Returns the children of its open calls that are here.</summary>
        public IEnumerable<WorkflowCells> OpenStepChildren() =>
            cells.Method?.Journal.OpenSteps.Select(step => step.Child is { } id ? cells.Child(id) : null).OfType<WorkflowCells>() ?? [];

        /// <summary>Returns the result that the method has received from this child, if that is not the one with this fingerprint.</summary>
        public ReadOnlyMemory<byte>? ReceivedResultUnless(ulong hash)
        {
            if (cells.OwnStep is not { Result: { } result } step || result.Hash == hash) return null;
            return StoredDecision.Of(cells.Parent!, result.Entry).Decision.Inputs.FirstOrDefault(input => input.Step == step.Number)?.Json;
        }
    }
}
