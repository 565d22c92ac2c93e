using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;
using static Swim.Simulation.Tests.History.JoiningCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>No workflow waits until a new owner has copied the history.</summary>
public sealed class JoiningTests
{
    private readonly JoiningCluster _joining = new();

    [Theory]
    [InlineData(SealingCluster.Succeeds)]
    [InlineData("""{"consistency":"majority","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""")]
    [Trait("Speed", "Long")]
    public void A_new_workflow_is_on_both_disks_before_its_bucket_is_copied(string json)
    {
        _joining.Join();
        var job = Job(json) with { Key = "" };

        Assert.True(_joining.Cluster.Ask(job) is Submitted { Acked: AckLevel.K });
        Assert.True(_joining.AwaitEnd(job.Id) is Shown { View: { State: WorkflowState.Succeeded, Durable: AckLevel.K } });
        Assert.True(_joining.IsCopying);
    }

    // With node 1 dead, neither of the others can catch up after the join, so waiting wouldn't confirm the key.
    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void A_job_with_a_key_does_not_wait_for_a_quorum_check_that_cannot_pass()
    {
        _joining.Join();

        Assert.True(Assert.IsType<Submitted>(_joining.Cluster.Ask(Job())).IsKeyUnconfirmed);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_node_that_has_the_history_does_not_wait_for_the_empty_one_after_a_start()
    {
        _joining.Join();

        _joining.Cluster.Restart();

        Assert.InRange(_joining.Cluster[0].InitialSyncCount, 0, 100);
        Assert.InRange(_joining.Cluster[2].InitialSyncCount, 200, 1_500);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_bucket_of_an_older_workflow_that_goes_on_is_copied_first()
    {
        var job = Job(Sleeps);
        _joining.Cluster.Ask(job);
        _joining.Cluster.Run(2.5);
        _joining.Join();
        var left = _joining.Cluster[2].InitialSyncCount;

        Assert.True(_joining.IsCopying);
        Assert.True(_joining.Cluster.RunUntil(() => !_joining.IsCopying));
        Assert.InRange(_joining.Cluster[2].InitialSyncCount, left - 250, left);
    }
}
