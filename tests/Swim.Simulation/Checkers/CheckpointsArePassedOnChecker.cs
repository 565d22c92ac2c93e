using Swim.Core.Primitives;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>An attempt gets a checkpoint where an earlier one has saved some for long enough. For scenarios without partitions.</summary>
internal sealed class CheckpointsArePassedOnChecker : IChecker, IObserver
{
    // A silent stream and a planner that has just died may both have been in the way.
    private const int StepsEnough = 10;

    private readonly Dictionary<(WorkflowId, int), SimAttempt> _latest = [];
    private readonly Queue<SimAttempt> _excused = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "CheckpointsArePassedOn";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        while (_excused.TryDequeue(out var subject)) cluster.Excuses.Use(Excuse.CheckpointNotYetStored, subject);
        return _violation;
    }

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt)
    {
        var task = (attempt.Id.Workflow, attempt.Id.Task);
        if (_latest.GetValueOrDefault(task) is { Steps: > 0 } before && attempt.Assignment.Dispatch.ForWorker!.Checkpoint.IsEmpty)
        {
            if (before.Steps < StepsEnough) _excused.Enqueue(attempt);
            else _violation ??= $"{attempt.Id} got no checkpoint, after attempt {before.Id.Attempt} had saved {before.Steps}";
        }

        _latest[task] = attempt;
    }
}
