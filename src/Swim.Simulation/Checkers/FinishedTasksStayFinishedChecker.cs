using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>Without a partition, no task is claimed again whose success a running node has held for long.</summary>
internal sealed class FinishedTasksStayFinishedChecker(Workload work) : IChecker, IObserver
{
    // Two planners overlap for less than this at a takeover.
    private const long LongMs = 10_000;

    private string? _violation;

    /// <inheritdoc/>
    public string Name => "FinishedTasksStayFinished";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task)
    {
        var attempt = task.Attempt;
        var claimedMs = new HlcTimestamp(attempt.Token).PhysicalMs;
        foreach (var holder in work.Cluster.UpNodes)
        {
            if (holder.Replica!.Find(attempt.Workflow)?.StatusOf(attempt.Task) is not { State: TaskState.Succeeded } success) continue;
            var lateMs = claimedMs - success.Timestamp.PhysicalMs;
            if (lateMs is > 0 and <= LongMs) work.Cluster.Excuses.Use(Excuse.RanAgainAtTakeover, attempt);
            if (lateMs > LongMs)
                _violation ??= $"n{node} ran {task.TaskName} of {attempt.Workflow} {lateMs} ms after its success on n{holder.Index}";
        }
    }
}
