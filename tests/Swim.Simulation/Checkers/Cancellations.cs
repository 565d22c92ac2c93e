using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>Which runs may be cancelled.</summary>
internal static class Cancellations
{
    /// <summary>True if a client asked for it, or a lower ID was submitted under its key. Ask only about a cancelled run.</summary>
    public static bool IsAllowed(Workload work, Submission run) =>
        work.Submissions.Any(one => one.Id == run.Id && one.CancelAsked)
        || (run.HasRival && work.Submissions.Any(rival => rival.Key == run.Key && rival.Id < run.Id)
            && work.Cluster.Excuses.Use(Excuse.KeyLostToRival, run.Id));
}
