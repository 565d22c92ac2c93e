using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>Which runs may be cancelled.</summary>
internal static class Cancellations
{
    /// <summary>True if a client asked for it, or it has lost its key with an excuse. Ask only about a cancelled run.</summary>
    public static bool IsAllowed(Workload work, Submission run) =>
        WasAsked(work, run) || (run.HasRival && work.Cluster.Evidence.Keys.ExcusesLoss(run.Id));

    /// <summary>True if a client asked for it, or a rival can take its key. <see cref="KeyAnswersStandChecker"/> judges that.</summary>
    public static bool HasCause(Workload work, Submission run) => WasAsked(work, run) || run.HasRival;

    private static bool WasAsked(Workload work, Submission run) => work.Submissions.Any(one => one.Id == run.Id && one.CancelAsked);
}
