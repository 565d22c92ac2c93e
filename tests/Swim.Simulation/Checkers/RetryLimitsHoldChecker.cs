using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>A task whose handler fails with a retryable error gets as many attempts as its document allows, and no more.</summary>
internal sealed class RetryLimitsHoldChecker(Simulator simulator) : IChecker, IObserver
{
    // The attempts whose handlers have reported a retryable failure.
    private readonly HashSet<AttemptId> _failed = [];
    private string? _violation;

    public string Name => "RetryLimitsHold";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) => OnEnded(task.Attempt, outcome.Kind, outcome.Failure);

    public void OnFinished(SimAttempt attempt) => OnEnded(attempt.Id, attempt.Result!.Kind, attempt.Result.Failure);

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (FailedAttemptOf(cell) is not { } attempt || simulator.Evidence.Deletions.WasDeleted(attempt.Workflow)) return;
        var cells = Owners.Cells(simulator.Nodes[node], attempt.Workflow)!;
        if (cells.Definition!.Tasks[attempt.Task] is not { IsReplayed: false, Retry.MaxAttempts: > 0 and var limit } task) return;
        var isWrong = cell.Status.State == TaskState.RetryWait
            ? KnownFailuresBefore(cell, attempt) + 1 >= limit
            : attempt.Attempt < limit && _failed.Count(other => IsOfSameTask(other, attempt)) < limit && !cells.Run!.MustStop(task);
        if (isWrong) _violation ??= $"task {task.Id} of {cells.Id} is {cell.Status.State} after attempt {attempt.Attempt} of {limit}";
    }

    private static bool IsOfSameTask(AttemptId one, AttemptId other) =>
        (one.Workflow, one.Task, one.Generation) == (other.Workflow, other.Task, other.Generation);

    private void OnEnded(AttemptId attempt, AttemptOutcomeKind kind, TaskFailure failure)
    {
        if (kind == AttemptOutcomeKind.Failed && failure is { Retryable: true, IsSnooze: false }) _failed.Add(attempt);
    }

    private AttemptId? FailedAttemptOf(Cell cell)
    {
        if (cell is not { Key.Kind: CellKind.Status, Status: { State: TaskState.RetryWait or TaskState.Failed } status }) return null;
        var attempt = new AttemptId(cell.Key.Workflow, (int)cell.Key.Subkey.A, status.Generation, status.Attempt, status.Detail.Token);
        return status.Detail.Failure.Retryable && _failed.Contains(attempt) ? attempt : null;
    }

    // A planner can't count the failures that are only stored on the other side of a partition.
    private int KnownFailuresBefore(Cell cell, AttemptId attempt)
    {
        var missed = simulator.Evidence.Writes.Find(cell)!.Missed;
        return simulator.Evidence.Writes.Of(attempt.Workflow)
            .Where(write => !missed.Any(unknown => (unknown.Node, unknown.At) == (write.Node, write.At)))
            .Select(write => FailedAttemptOf(write.Cell)).OfType<AttemptId>()
            .Where(other => IsOfSameTask(other, attempt) && other.Attempt < attempt.Attempt && !WasTakenForLost(other))
            .DistinctBy(static other => other.Attempt).Count();
    }

    // The other side's record of a loss may win the merge, and a lost attempt doesn't count.
    private bool WasTakenForLost(AttemptId attempt) => simulator.Evidence.Writes.Of(attempt.Workflow).Any(write =>
        write.Kind == CellKind.AttemptEnd && CellPayloads.AttemptEnd(write.Cell).Lost
        && write.Cell.Key.Subkey with { C = 0 } == CellPayloads.AttemptEndKey(attempt.Task, attempt.Generation, attempt.Attempt, default));
}
