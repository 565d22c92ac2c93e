using Swim.Simulation.Workers;

namespace Swim.Simulation.Checkers;

/// <summary>No two workers run attempts of one task at once where its workflow asks for a majority.</summary>
internal sealed class OneMajorityWorkerChecker(Simulator simulator) : IChecker, IObserver
{
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "OneMajorityWorker";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt)
    {
        if (attempt.LeaseUntilUnixMs == 0) return;
        var others = simulator.Workers.SelectMany(static worker => worker.Running).Where(other => other != attempt);
        if (others.FirstOrDefault(other => (other.Id.Workflow, other.Id.Task) == (attempt.Id.Workflow, attempt.Id.Task)) is { } running)
            _violation ??= $"{attempt.Id} begins at {simulator.Elapsed}, while attempt {running.Id.Attempt} runs";
    }
}
