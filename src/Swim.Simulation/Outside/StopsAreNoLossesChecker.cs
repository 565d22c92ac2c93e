using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;

namespace Swim.Simulation.Outside;

/// <summary>While nothing has happened but deployments, clients see no attempt that was lost with its node.</summary>
internal sealed class StopsAreNoLossesChecker(Transcript transcript) : IChecker, IWatcher
{
    private string? _violation;

    public string Name => "StopsAreNoLosses";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        if (!cluster.Faults.TrueForAll(static fault => fault is DeployFault or UpgradeFault or CentreFault or MemoryFault)) return;
        var lost =
            from job in transcript.Jobs
            from task in job.View?.Tasks ?? []
            from attempt in task.Attempts
            where attempt.Failure.Code == "LOST"
            select $"{job} has lost attempt {attempt.Attempt} of task {task.Id}";
        _violation ??= lost.FirstOrDefault();
    }
}
