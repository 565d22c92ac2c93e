using Swim.Core.Primitives;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers.Lies;

/// <summary>What is submitted after the liar has fallen silent is acknowledged, and ends on all its owners.</summary>
internal sealed class LaterWorkEndsChecker(Workload work, TimeSpan silentFrom) : IChecker
{
    public string Name => "WorkAfterLiesEnds";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster)
    {
        foreach (var submission in work.Submissions.Where(one => one.At >= silentFrom))
        {
            if (submission.Acked is null) return $"{submission.Id} is not acknowledged";
            foreach (var owner in cluster.Owners.Of(submission.Id).Where(static owner => owner.IsUp))
            {
                if (Owners.State(owner, submission.Id)?.Outcome is var state && state?.IsTerminal() != true)
                    return $"{submission.Id} is {state?.ToString() ?? "unknown"} on n{owner.Index}";
            }
        }

        return null;
    }
}
