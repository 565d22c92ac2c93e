using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Each execution has its own claim. A task that has succeeded is claimed again only by a planner that a fault has kept from hearing of
/// the success.
/// </summary>
/// <param name="simulator">The cluster.</param>
/// <param name="overlapMax">How long after the success that may happen. Null allows it for as long as the fault lasts.</param>
internal sealed class FinishedTasksStayFinishedChecker(Simulator simulator, TimeSpan? overlapMax = null) : IChecker, IObserver
{
    private readonly HashSet<AttemptId> _started = [];
    private string? _violation;

    public string Name => "FinishedTasksStayFinished";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnTaskStarted(int node, StartTask task) => _violation ??= Check(task.Attempt);

    public void OnAssigned(SimAttempt attempt) => _violation ??= Check(attempt.Id);

    private string? Check(AttemptId attempt)
    {
        var evidence = simulator.Evidence;
        if (evidence.Writes.ClaimOf(attempt) is not { } claim) return $"{attempt} began without a stored claim";
        if (!_started.Add(attempt) && !evidence.WasDisrupted(claim, simulator.Elapsed)) return $"{attempt} began twice";
        var success = evidence.Writes.Of(attempt.Workflow).LastOrDefault(write => write.Cell.Key == claim.Cell.Key && write.At < claim.At
            && write.Cell.Status is { State: TaskState.Succeeded } status && status.Generation == attempt.Generation);

        // After a deletion, the same ID may belong to a new run.
        if (success is null || evidence.Deletions.WasDeleted(attempt.Workflow)) return null;
        var isTooLate = claim.At - success.At > overlapMax && success.Disks.Any(node => simulator.Nodes[node].IsUp);
        var wasUnaware = success.IsLost || evidence.WasUninformed(claim, missed => missed == success);
        return wasUnaware && !isTooLate && simulator.Excuses.Use(Excuse.RanAgainAtTakeover, attempt)
            ? null
            : $"n{claim.Node} claimed task {attempt.Task} of {attempt.Workflow} at {claim.At}, after its success at {success.At}";
    }
}
