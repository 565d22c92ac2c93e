using Swim.Simulation.Checkers;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Outside;

/// <summary>Clients see no lost attempt of a job whose nodes went through nothing worse than a graceful shutdown.</summary>
internal sealed class StopsAreNoLossesChecker(Transcript transcript) : IChecker, IWatcher
{
    private readonly HashSet<Job> _judged = [];
    private string? _violation;

    public string Name => "StopsAreNoLosses";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster) => _violation ??= (
        from job in transcript.Jobs
        from task in job.View?.Tasks ?? []
        from attempt in task.Attempts
        where attempt.Failure.Code == "LOST" && _judged.Add(job)
        where !cluster.Evidence.WasDisrupted(job.Id, Disruption.AnyFault & ~Disruption.Down) && !WentToCrashedNode(cluster.Evidence, job)
        select $"{job} has lost attempt {attempt.Attempt} of task {task.Id}").FirstOrDefault();

    // A node that has lost all of its peers can take long to declare them dead, and still sends them attempts.
    private static bool WentToCrashedNode(FaultEvidence evidence, Job job) =>
        evidence.Writes.OfRun(job.Id).Any(write => write.Executors.Any(node => evidence.Disruptions.WasDownAfterCrash(node, write.At)));
}
