using Swim.Core.Primitives;
using Xunit;
using static Swim.Simulation.Tests.Jobs.JobCluster;

namespace Swim.Simulation.Tests.Jobs;

public sealed class RescheduleTests
{
    [Fact]
    public void A_delay_ends_at_its_new_time_also_under_another_planner()
    {
        var cluster = new JobCluster(3);
        var job = cluster.Submit(Key, Delayed);
        var atMs = cluster.Nodes.Simulator.TrueMs + 40_000;
        Assert.True(cluster.Move(job, atMs));
        var planner = cluster.Nodes.Nodes.Single(node => node.Replica!.Placement!.Plans(Buckets.BucketOf(job.Place)));

        planner.Crash(losesPower: true);
        cluster.Run(42);

        Assert.InRange(cluster.View(job, (planner.Index + 1) % 3).FinishedUnixMs - atMs, 0, 1_000);
    }

    [Fact]
    public void A_repeated_request_does_not_skip_the_next_backoff_too()
    {
        var cluster = new JobCluster();
        var job = cluster.Submit(Key, Retrying);
        cluster.Run(2);

        Assert.True(cluster.Move(job, request: "once"));
        cluster.Run(2);
        Assert.True(cluster.Move(job, request: "once"));
        cluster.Run(2);

        Assert.Equal((TaskState.RetryWait, 2), cluster.View(job).Tasks[0] is var task ? (task.State, task.Attempt) : default);
        Assert.True(cluster.Move(job));
        cluster.Run(2);
        Assert.Equal(WorkflowState.Failed, cluster.StateOf(job));
    }

    [Theory]
    [InlineData(Quick)]
    [InlineData(Slow)]
    [InlineData("""{"tasks":[{"id":"w","wait_for":{"event":"go","timeout":"1h"}}]}""")]
    public void What_waits_for_no_time_is_not_moved(string document)
    {
        var cluster = new JobCluster();
        var job = cluster.Submit(Key, document);
        cluster.Run(1);

        Assert.False(cluster.Move(job));
    }
}
