using Swim.Core.Contract;
using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Outside;

/// <summary>Clients see no lost attempt of a job whose nodes went through nothing worse than a graceful shutdown.</summary>
internal sealed class StopsAreNoLossesChecker(Transcript transcript) : IChecker, IWatcher
{
    private readonly HashSet<(Job Job, string Task, int Generation, int Attempt)> _judged = [];
    private string? _violation;

    public string Name => "StopsAreNoLosses";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster) => _violation ??= (
        from job in transcript.Jobs
        from task in job.View?.Tasks ?? []
        from attempt in task.Attempts
        where attempt.Failure.Code == "LOST" && _judged.Add((job, task.Id, attempt.Generation, attempt.Attempt))
        where !cluster.Evidence.WasDisrupted(job.Id, Disruption.AnyFault & ~Disruption.Down)
        where !WentToCrashedNode(cluster.Evidence, job, attempt)
        select $"{job} has lost attempt {attempt.Attempt} of task {task.Id}").FirstOrDefault();

    // A node that has lost all of its peers can take long to declare them dead, and still sends them attempts.
    private static bool WentToCrashedNode(FaultEvidence evidence, Job job, AttemptView attempt) => evidence.Writes.OfRun(job.Id).Any(
        write => write is { IsClaim: true, Cell.Status: var claim }
            && (claim.Generation, claim.Attempt, claim.Detail.Executor) == (attempt.Generation, attempt.Attempt, attempt.Executor)
            && evidence.Disruptions.WasDownAfterCrash(write.Executors[0], write.At));
}
