using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>A restarted planner claims a task, and its stand-in gets that claim before it hears of the restart.</summary>
public sealed class ClaimAfterRestartTests
{
    [Fact]
    public void The_attempt_is_not_recorded_as_lost()
    {
        var job = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":5000}}]}""");
        var cluster = new KernelCluster(3);
        cluster.RunFor(1_000);
        var owners = cluster.Replicas.Values.First().Placement!.ActingOwners(Buckets.BucketOf(job.Id.Place))
            .Select(static owner => (int)owner.Value).ToArray();
        var (planner, standIn, third) = (owners[0], owners[1], owners[2]);
        cluster.SetDraining(standIn, true);
        cluster.SetDraining(third, true);
        cluster.Kill(planner);
        cluster.RunFor(2_000);
        cluster.Reboot(planner, toldTo: [planner, third]);
        cluster.RunFor(2_000);

        // The stand-in would claim the task itself if it got the job before the claim.
        cluster.IsLost = (_, to, _) => (int)to.Value == standIn;
        Assert.IsType<Submitted>(cluster.Ask(planner, job));
        cluster.RunUntil(() => cluster.Started > 0, 1_000);
        cluster.IsLost = static (_, _, _) => false;
        cluster.RunFor(2_500);
        cluster.Heal();
        cluster.RunFor(20_000);

        Assert.Empty(cluster.Notices.OfType<AttemptLost>());
        Assert.Equal(1, cluster.Started);
    }
}
