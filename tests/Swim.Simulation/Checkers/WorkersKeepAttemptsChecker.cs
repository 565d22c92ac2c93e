namespace Swim.Simulation.Checkers;

/// <summary>
/// No attempt counts as lost while its worker runs it. For scenarios in which a worker always finds a node within its lease.
/// </summary>
internal sealed class WorkersKeepAttemptsChecker : IChecker, IWatcher
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "WorkersKeepAttempts";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void Look(Simulator cluster) => _violation ??= (
        from worker in cluster.Workers
        from attempt in worker.Running
        from node in cluster.UpNodes
        where node.Replica!.Find(attempt.Id.Workflow)?.HasEnded(attempt.Id.Task, attempt.Id.Generation, attempt.Id.Attempt) == true
        select $"n{node.Index} has an end of {attempt.Id} at {cluster.Elapsed}, which its worker still runs").FirstOrDefault();
}
