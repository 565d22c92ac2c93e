using Swim.Core.Membership;
using Swim.Simulation.Evidence;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>In the end the rollouts are over, the pods are settled and the only members, and no client was refused until it gave up.</summary>
internal sealed class OnlyPodsRemainChecker(Workload work) : IChecker
{
    /// <inheritdoc/>
    public string Name => "OnlyPodsRemain";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        var deployment = cluster.Deployment!;
        if (deployment.Outdated > 0) return $"{deployment.Outdated} pods are still to be replaced";
        var ids = deployment.Pods.Select(static pod => pod.Id).ToHashSet();
        foreach (var pod in deployment.Pods)
        {
            if (pod.Replica?.WhyUnsettled is { } why) return $"n{pod.Index} is not settled: {why}";
            if (pod.Members?.Members.Values.FirstOrDefault(member => member.State != MemberState.Left && !ids.Contains(member.Id)) is { } other)
                return $"n{pod.Index} holds {other.Meta.Name} for {other.State}, which is no pod";
        }

        return work.Submissions.FirstOrDefault(one => one.IsGivenUp && !MayGiveUp(one)) is { } refused ? $"nobody took {refused.Id}" : null;
    }

    // The pod scenarios always leave a pod that can accept work, whereas 'everything' may not.
    private bool MayGiveUp(Submission submission) => work.HasOtherClients && work.Cluster.Evidence.Disruptions.AffectedAnyNode(
        submission.At, work.Cluster.HealedAt, ~(Disruption.Leave | Disruption.RingChange));
}
