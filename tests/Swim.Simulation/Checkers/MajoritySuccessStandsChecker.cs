using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Checkers;

/// <summary>
/// If a majority of its owners have seen a run succeed, no node fails one of its successful tasks, times it out or rolls it back without
/// having heard from a majority. Failure handlers and reports of a failure follow from those decisions.
/// </summary>
internal sealed class MajoritySuccessStandsChecker(Simulator simulator) : IChecker, IObserver, IWatcher
{
    private readonly List<TrackedWrite> _suspects = [];

    // The failures of tasks that would otherwise have been cancelled. Whether their workflow may stop is checked separately.
    private readonly HashSet<TrackedWrite> _ofStoppedTasks = [];
    private string? _violation;

    public string Name => "MajoritySuccessStands";

    public bool IsEventual => false;

    /// <summary>True if only isolation makes the sides disagree. Decisions after the heal then count too.</summary>
    public bool IsStrict { get; init; }

    private FaultEvidence Evidence => simulator.Evidence;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (DecisionOf(cell) is null || Evidence.Writes.Find(cell) is not { } write) return;
        var run = Evidence.Writes.RootOf(write.Workflow);

        // A workflow method commits its decisions through its journal.
        if (Owners.Cells(simulator.Nodes[node], run)?.Run is not { Method: null }) return;
        if (!IsStrict && !Evidence.Quorums.WasAlone(write) && !SkippedSuccess(write, run)) return;
        _suspects.Add(write);
        if (!IsStrict && IsOfStoppedTask(node, cell)) _ofStoppedTasks.Add(write);
    }

    public void Look(Simulator cluster)
    {
        // After a deletion, the same ID may belong to a new run.
        _suspects.RemoveAll(write => Evidence.Deletions.WasDeleted(Evidence.Writes.RootOf(write.Workflow)));
        if (_violation is not null || _suspects.Find(Overrules) is not { } decision) return;
        _violation = $"at {decision.At} n{decision.Node} {DecisionOf(decision.Cell)} {decision.Workflow}, "
            + $"which has succeeded on a majority of its owners ({string.Join(", ", decision.Owners.Select(static one => $"n{one}"))})";
    }

    private static bool IsSuccess(TrackedWrite write) => write is { Kind: CellKind.Status, Cell.Status.State: TaskState.Succeeded };

    private static string? DecisionOf(Cell cell) => (cell.Key.Kind, cell.Key.Subkey) switch
    {
        // A client has rejected the approval, so the node hasn't decided anything.
        (CellKind.Status, _) when cell.Status.Detail.Failure.Code == FlowCodes.Rejected => null,
        (CellKind.Status, var key) when cell.Status.State == TaskState.Failed =>
            $"failed task {key.A} with {cell.Status.Detail.Failure.Code} in",
        (CellKind.PhaseEntered, { B: (ulong)WorkflowPhase.RollingBack, C: not (ulong)StopCause.RolledBack }) => "began the rollback of",
        (CellKind.PhaseEntered, { C: (ulong)StopCause.Timeout }) => "timed out",
        (CellKind.PhaseEntered, { C: (ulong)StopCause.Failed }) => "cancelled the remaining tasks of",
        (CellKind.RollbackBegun, { B: not (ulong)StopCause.RolledBack }) => "began the rollback of an element of",
        _ => null,
    };

    private bool Overrules(TrackedWrite decision)
    {
        var run = Evidence.Writes.RootOf(decision.Workflow);
        var successes = decision.Owners.Count(owner => Owners.Cells(simulator.Nodes[owner], run)?.Run?.Outcome == WorkflowState.Succeeded);
        return decision.WasDurable && QuorumEvidence.IsMajority(successes, decision.Owners.Count)
            && (decision.Kind != CellKind.Status || HasTaskSucceeded(decision)) && Evidence.Quorums.Covers(run)
            && !FollowsCommand(decision.Cell, run)
            && !(_ofStoppedTasks.Contains(decision) && simulator.Excuses.Use(Excuse.FailedWhileStopping, decision))
            && !(HadSuccessOnlyOnMinority(decision, run) && simulator.Excuses.Use(Excuse.MajorityOfOwnersDecides, decision));
    }

    private bool SkippedSuccess(TrackedWrite decision, WorkflowId run) =>
        Evidence.Quorums.SkippedMajority(decision, other => IsSuccess(other) && Evidence.Writes.RootOf(other.Workflow) == run);

    // The writer's side of a partition had a majority of the owners, and none of them had the success that the other side brought later.
    private bool HadSuccessOnlyOnMinority(TrackedWrite decision, WorkflowId run)
    {
        var reachable = decision.Owners.Where(owner => !WasApart(owner)).ToList();
        return QuorumEvidence.IsMajority(reachable.Count, decision.Owners.Count) && !SkippedSuccess(decision, run)
            && Evidence.Writes.Of(decision.Workflow)
                .Where(write => IsSuccess(write) && (decision.Kind != CellKind.Status || write.Cell.Key == decision.Cell.Key))
                .GroupBy(static write => write.Cell.Key)
                .Any(ofTask => ofTask.Any(write => WasApart(write.Node)) && !ofTask.Any(WasReachable));

        bool WasApart(int node) => Evidence.Quorums.WereApart(decision.Node, node, decision.At, decision.At);

        bool WasReachable(TrackedWrite success) =>
            reachable.Exists(owner => success.FirstStoredAt.TryGetValue(owner, out var stored) && stored <= decision.At);
    }

    // A child that a client has rejected or rolled back fails its parent's task. Any decision in the child itself is still checked.
    private bool FollowsCommand(Cell cell, WorkflowId run) =>
        cell.Key.Kind == CellKind.Status && cell.Status.Detail.Failure.Code == FlowCodes.ChildFailed
        && Evidence.Writes.OfRun(run).Any(static write => write.Cell is
        { Key.Kind: CellKind.PhaseEntered, Key.Subkey.C: (ulong)StopCause.RolledBack }
            or { Key.Kind: CellKind.Status, Status.Detail.Failure.Code: FlowCodes.Rejected });

    private bool IsOfStoppedTask(int node, Cell cell) => cell.Key.Kind == CellKind.Status
        && Owners.Cells(simulator.Nodes[node], cell.Key.Workflow)?.Run is { } run
        && run.MustStop(run.Definition.Tasks[(int)cell.Key.Subkey.A]);

    // A run can succeed although it has a failure that it tolerates.
    private bool HasTaskSucceeded(TrackedWrite failure) => Evidence.Writes.Of(failure.Workflow).Any(write =>
        IsSuccess(write) && write.Cell.Key == failure.Cell.Key && write.Cell.Status.Generation == failure.Cell.Status.Generation);
}
