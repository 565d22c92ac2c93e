using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>A planner dies whose last writes have reached the third owner, but not the second.</summary>
public sealed class TakeoverTests
{
    private const int Jobs = 9;
    private const string Mail = """
        {"tasks":[{"id":"w","wait_for":{"delay":"1s"}},{"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":1}}]}
        """;

    [Fact]
    public void The_next_planner_repairs_first_and_repeats_nothing() => Assert.Equal(Jobs, CountStarts());

    [Fact]
    [Trait("Speed", "Long")]
    public void It_plans_after_a_second_if_the_other_owner_is_silent()
    {
        var (cluster, jobs) = Submit(decidesAlone: true);
        cluster.Silence(3);
        cluster.Kill(1);
        cluster.RunFor(1_500);
        Assert.All(jobs, job => Assert.Equal(TaskState.Succeeded, cluster.Replicas[new NodeId(2)].Find(job.Id)!.Run![0]));
    }

    private static int CountStarts()
    {
        var (cluster, _) = Submit();
        cluster.IsLost = static (_, to, message) => to.Value == 2 && PeerBatch.PartsOf(message).Any(static part => part is PushCells or RepairCells);
        cluster.RunUntil(() => cluster.StartsMs.Count == Jobs, 5_000);
        cluster.RunFor(100);
        cluster.IsLost = static (_, _, _) => false;
        cluster.Kill(1);
        cluster.RunFor(10_000);
        return cluster.StartsMs.Count;
    }

    // Node 1 plans all of them, and node 2 is the next owner.
    private static (KernelCluster Cluster, List<SubmitCommand> Jobs) Submit(bool decidesAlone = false)
    {
        var cluster = new KernelCluster(3, adjust: decidesAlone ? KernelCluster.DecidingAlone : null);
        cluster.RunFor(2_000);
        var placement = cluster.Replicas.Values.First().Placement!;
        var jobs = Enumerable.Range(0, 1_000).Select(static key => KernelCluster.Submission(Mail, $"mail-{key}", AckLevel.All))
            .Where(job => placement.ActingOwners(Buckets.BucketOf(job.Id.Place)) is [{ Value: 1 }, { Value: 2 }, _]).Take(Jobs).ToList();
        foreach (var job in jobs) Assert.IsType<Submitted>(cluster.Ask(1, job));
        return (cluster, jobs);
    }
}
