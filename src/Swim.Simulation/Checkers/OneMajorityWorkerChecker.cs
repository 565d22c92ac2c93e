using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>No two workers run attempts of one task at once where its workflow asks for a majority.</summary>
internal sealed class OneMajorityWorkerChecker(Workload work) : IChecker, IObserver, IWatcher
{
    private readonly VoterSets _voters = new(work.Cluster);
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "OneMajorityWorker";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now) => _voters.OnWriting(node, cell);

    /// <inheritdoc/>
    public void Look(Simulator cluster) => _voters.Look();

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt)
    {
        if (work.Find(attempt.Id.Workflow) is not { IsMajority: true }) return;
        var others = work.Cluster.Workers.SelectMany(static worker => worker.Running).Where(other => other != attempt);
        var same = others.Where(other => (other.Id.Workflow, other.Id.Task) == (attempt.Id.Workflow, attempt.Id.Task));
        if (same.FirstOrDefault(other => !_voters.MayOverlap(other.Id, attempt.Id)) is { } running)
            _violation ??= $"{attempt.Id} begins at {work.Cluster.Elapsed}, while attempt {running.Id.Attempt} runs";
    }
}
