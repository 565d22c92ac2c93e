using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;

namespace Swim.Simulation.Outside;

/// <summary>
/// Where all members own everything and stay, a workflow on two disks is never denied. And while all nodes reach each other, a job that
/// clients have seen end and go does not run again unless it is submitted again.
/// </summary>
internal sealed class GoneStaysGoneChecker(Transcript transcript) : IChecker, IWatcher
{
    private readonly Dictionary<string, (Job Job, TimeSpan Since)> _gone = [];
    private string? _violation;
    private int _judged;

    public string Name => "GoneStaysGone";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void Look(Simulator cluster)
    {
        foreach (var job in transcript.Jobs.Where(static job => job.MissingSince is not null))
        {
            if (IsDenied(cluster, job)) _violation ??= $"{job} was not found at {job.MissingSince}";
            if (job is { View.State: WorkflowState.Succeeded, CollectedSince: { } since }) _gone[$"{job.Id}"] = (job, since);
        }

        foreach (var call in transcript.Calls.Skip(_judged))
        {
            var isAgain = _gone.TryGetValue(call.Run, out var gone) && call.At > gone.Since + cluster.World.Forgetting.Grace
                && !transcript.MayHaveArrivedSince(gone.Job, gone.Since);
            if (!isAgain || (cluster.Faults.Exists(Separates) && cluster.Excuses.Use(Excuse.RanAgainAtTakeover, call.Run))) continue;
            _violation ??= $"{call.Run} was gone at {gone.Since}, and ran again at {call.At}";
        }

        _judged = transcript.Calls.Count;
    }

    private static bool Separates(Fault fault) =>
        fault is SeedsFault or CutFault or CrashFault or PauseFault or DeployFault or FullDiskFault or WorkerFault
        or LeaveFault or WrongClocksFault or SlowLoopFault;

    private bool IsDenied(Simulator cluster, Job job) => job.Copies == 2 && cluster.Nodes.Count <= Math.Min(3, cluster.Replicas)
        && job.MissingSince - job.Submitted + transcript.Skew + cluster.Stepped < cluster.World.Forgetting.Retention
        && !transcript.WasAsked<DeleteCommand>(job, before: job.Submitted) && transcript.DisksLostSince(TimeSpan.Zero) == 0
        && cluster.Deployment is null
        && !cluster.Faults.Exists(static fault => fault is AbsentFault or SeedsFault or LeaveFault { StayMin: < 3 });
}
