using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Simulation.Checkers.Sagas;

/// <summary>
/// By what the writing node knows: a rollback begins only for a saga that has ended without success. Its tasks are never retried
/// afterwards. Handlers wait for the undos, and no workflow with a failed undo is deleted.
/// </summary>
internal sealed class RollbacksAreJustChecker(Simulator simulator) : IChecker, IObserver
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "RollbacksAreJust";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind is not (CellKind.PhaseEntered or CellKind.RollbackBegun or CellKind.Reopened or CellKind.Status
            or CellKind.Tombstone))
            return;
        if (Owners.Cells(simulator.Nodes[node], cell.Key.Workflow) is { Definition: not null } cells && WhyNot(cells, cell) is { } wrong)
            _violation ??= $"n{node} {wrong} {cells.Id}";
    }

    private static string? WhyNot(WorkflowCells cells, Cell cell) => (cell.Key.Kind, cell.Key.Subkey) switch
    {
        (CellKind.PhaseEntered, { B: (ulong)WorkflowPhase.RollingBack, C: not (ulong)StopCause.RolledBack }) when cells.Lineage is null =>
            WhyNotBegin(cells, 0),
        (CellKind.RollbackBegun, { A: var saga, B: not (ulong)StopCause.RolledBack }) => WhyNotBegin(cells, saga),
        (CellKind.Reopened, var key) when cells.Phase == WorkflowPhase.RollingBack && !IsHandler(cells, key) =>
            "has retried a task after the rollback of",
        (CellKind.Status, var key) when cell.Status is { State: TaskState.Claimed, Attempt: 1 } && IsHandler(cells, key)
            && cells.StatusOf((int)key.A) is null && Owners.StateOf(cells).Effects?.Counts.Busy > 0 =>
                "has begun a handler before the undos of",
        (CellKind.Tombstone, _) when Owners.StateOf(cells).Effects?.Counts.Failed > 0 => "has deleted the record of a failed undo with",
        _ => null,
    };

    private static bool IsHandler(WorkflowCells cells, Subkey key) => cells.Definition!.Tasks[(int)key.A].Flow.Section != Section.Tasks;

    private static string? WhyNotBegin(WorkflowCells root, ulong saga)
    {
        if (root.Cause == StopCause.KeepEffects) return "has begun a rollback although the effects were to be kept in";
        if (root.Method?.JournalIfRead is { } journal && journal.FindScope(saga)?.Wait is { } request)
        {
            var hasFailed = request.HasErrorReply || (request.ReplyEntry == 0 && journal.FinalCommand is not null);
            return hasFailed ? null : $"has begun the rollback of the request of step {request.Number}, which has not failed, in";
        }

        if (root.Method is not null && root.Effects?.Find(saga) is { IsOfLosers: true } losers)
        {
            var call = root.FindRelative(losers.Effects.First().Source!.Workflow)?.ParentStep;
            return call is { State: StepState.Stopped or StepState.Failed } or { IsUnused: true }
                ? null
                : $"has begun the rollback of saga {saga:x}, whose call was not abandoned, in";
        }

        var deciding = root.Tree().FirstOrDefault(cells => (cells.Lineage?.Saga ?? 0) == saga && !IsSuperseded(cells));
        var isDue = deciding is null ? Owners.StateOf(root).Rules.HasMainEnded
            : Owners.StateOf(deciding) is { HasFailed: true } or { Rules: { HasMainEnded: true, Main.NotNeeded: > 0 } };
        return isDue ? null : $"has begun the rollback of saga {saga:x}, which has not failed, in";
    }

    // A replaced top-level workflow still follows its children, so they decide about their sagas.
    private static bool IsSuperseded(WorkflowCells? cells) =>
        cells is { Lineage: not null } && (cells.Cause == StopCause.Superseded || IsSuperseded(cells.Parent));
}
