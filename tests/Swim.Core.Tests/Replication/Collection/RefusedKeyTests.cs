using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

/// <summary>A key is used again after one owner has refused its earlier workflow.</summary>
public sealed class RefusedKeyTests
{
    private static readonly ForgettingOptions Forgetting = new()
    {
        Retention = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(20),
        HintTtl = TimeSpan.FromSeconds(5),
    };

    [Fact]
    public void The_refusal_does_not_keep_the_new_workflow_from_running() => Assert.Equal(2, Runs());

    private static int Runs()
    {
        var cluster = new KernelCluster(3, forgetting: Forgetting);
        var submit = KernelCluster.Submission(Loose.Json("{tasks:[{id:a, echo(1)}]}"));
        cluster.RunFor(2_000);
        cluster.Ask(1, submit);
        cluster.RunFor(1_000);
        var bucket = Buckets.BucketOf(submit.Id.Place);
        var owners = cluster.Replicas[new NodeId(1)].Placement!.ActingOwners(bucket).Select(static owner => (int)owner.Value).ToList();
        cluster.Give(owners[1], owners[0], new WorkflowsRefused(bucket, [submit.Id]));
        cluster.RunFor(90_000);

        // The refusing owner is now the only other one that is up, so its word alone would stop the planner.
        cluster.Kill(owners[2]);
        cluster.RunFor(2_000);
        Assert.False(Assert.IsType<Submitted>(cluster.Ask(owners[0], submit)).Existing);
        cluster.RunFor(5_000);
        return cluster.Started;
    }
}
