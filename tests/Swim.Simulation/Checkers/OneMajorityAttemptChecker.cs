using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// No two nodes or workers run the same generation of a majority task at the same moment of true time. A process that
/// stands still runs nothing; it has the moment in which it goes on to stop what it may no longer run.
/// </summary>
internal sealed class OneMajorityAttemptChecker(Workload work) : IChecker, IObserver, IWatcher
{
    private readonly SortedDictionary<(WorkflowId Workflow, int Task, int Generation), List<Run>> _running = [];
    private readonly VoterSets _voters = new(work.Cluster);
    private string? _violation;

    private sealed record Run(int Node, AttemptId Attempt, ReplicaCore? Life);

    /// <inheritdoc/>
    public string Name => "AtMostOneUnexpiredMajorityClaim";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now) => _voters.OnWriting(node, cell);

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task)
    {
        var attempt = task.Attempt;
        if (work.Find(attempt.Workflow) is not { IsMajority: true }) return;
        var key = (attempt.Workflow, attempt.Task, attempt.Generation);
        if (!_running.TryGetValue(key, out var runs)) _running[key] = runs = [];
        runs.Add(new Run(node, attempt, work.Cluster.Nodes[node].Replica));
        Judge(runs);
    }

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
        if (_running.TryGetValue((task.Attempt.Workflow, task.Attempt.Task, task.Attempt.Generation), out var runs))
            runs.RemoveAll(run => run.Node == node && run.Attempt == task.Attempt);
    }

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        _voters.Look();
        foreach (var runs in _running.Values.Where(static runs => runs.Count > 1)) Judge(runs);
    }

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt)
    {
        if (work.Find(attempt.Id.Workflow) is not { IsMajority: true }) return;
        var others = work.Cluster.Workers.SelectMany(static worker => worker.Running).Where(other => other != attempt);
        var same = others.Where(other => (other.Id.Workflow, other.Id.Task) == (attempt.Id.Workflow, attempt.Id.Task));
        if (same.FirstOrDefault(other => !MayOverlap(other.Id, attempt.Id)) is { } running)
            _violation ??= $"{attempt.Id} begins at {work.Cluster.Elapsed}, while attempt {running.Id.Attempt} runs";
    }

    private bool MayOverlap(AttemptId one, AttemptId other) => _voters.MayOverlap(one, other)
        || ((HadWrongClock(one) || HadWrongClock(other)) && work.Cluster.Excuses.Use(Excuse.ClocksTooFarApart, (one.Workflow, one.Task)));

    private bool HadWrongClock(AttemptId attempt) =>
        work.Cluster.Evidence.WasDisrupted(attempt, work.Cluster.Elapsed, Disruption.WrongClock);

    private void Judge(Run one, Run other)
    {
        var cluster = work.Cluster;
        var isSuspended = cluster.Nodes[one.Node].IsPaused || cluster.Nodes[other.Node].IsPaused;
        if (isSuspended && cluster.Excuses.Use(Excuse.SuspendedAttempt, (one.Attempt, other.Attempt))) return;
        if (MayOverlap(one.Attempt, other.Attempt)) return;
        _violation ??= $"task {one.Attempt.Task} of {one.Attempt.Workflow} runs at {cluster.Elapsed} as attempt {one.Attempt.Attempt}"
            + $" on n{one.Node} and as attempt {other.Attempt.Attempt} on n{other.Node}";
    }

    private void Judge(List<Run> runs)
    {
        runs.RemoveAll(run => !ReferenceEquals(work.Cluster.Nodes[run.Node].Replica, run.Life));
        for (var later = 1; later < runs.Count; later++)
        {
            for (var earlier = 0; earlier < later; earlier++) Judge(runs[earlier], runs[later]);
        }
    }
}
