namespace Swim.Simulation.Checkers;

/// <summary>When all workflows have ended, no planner counts a task as queued. One that did could hold its keys for ever.</summary>
internal sealed class NothingStaysQueuedChecker : IChecker
{
    /// <inheritdoc/>
    public string Name => "NothingStaysQueued";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => cluster.UpNodes
        .Where(static node => node.Replica is not { BacklogCount: 0, WaitingCount: 0 })
        .Select(static node => $"n{node.Index} counts {node.Replica!.BacklogCount} queued tasks").FirstOrDefault();
}
