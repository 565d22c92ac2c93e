using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>When a rollout may go on after a node has started.</summary>
[Trait("Speed", "Slow")]
public sealed class SettlingTests
{
    private const string Document = """{"name":"w","tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":2}}]}""";
    private readonly KernelCluster _cluster = new(4, absent: 1, adjust: static (_, usual) => usual with { SettlesEarly = true });

    public SettlingTests()
    {
        for (var key = 0; key < 20; key++) _cluster.Ask(1, KernelCluster.Submission(Document, $"k{key}"));
        _cluster.RunFor(5_000);
    }

    private string? WhyNot => _cluster.Replicas[new NodeId(4)].WhyUnsettled;

    [Fact]
    public void A_newcomer_is_settled_within_seconds_and_stays_so()
    {
        _cluster.Join(4);
        Assert.NotNull(WhyNot);
        _cluster.RunFor(3_000);
        Assert.Null(WhyNot);
        Assert.True(_cluster.Replicas[new NodeId(4)].WorkflowCount > 0);
        _cluster.SetLeaving(1, true);
        _cluster.RunFor(3_000);
        Assert.Null(WhyNot);
    }

    [Fact]
    public void It_waits_for_a_silent_member_long_after_it_has_begun_to_plan_but_not_for_a_dead_one()
    {
        _cluster.IsLost = static (from, _, _) => from == new NodeId(2);
        _cluster.Join(4);
        _cluster.RunFor(70_000);
        Assert.Equal((true, 0), (_cluster.Replicas[new NodeId(4)].IsReady, _cluster.Replicas[new NodeId(4)].InitialSyncCount));
        Assert.Equal("The node has not exchanged its data with member n2 yet.", WhyNot);
        _cluster.Kill(2);
        _cluster.RunFor(3_000);
        Assert.Null(WhyNot);
    }

    [Fact]
    public void It_waits_until_a_member_has_left()
    {
        _cluster.SetLeaving(1, true);
        _cluster.Join(4);
        _cluster.RunFor(30_000);
        Assert.Equal("Member n1 is still leaving.", WhyNot);
        _cluster.Gone(1);
        _cluster.RunFor(3_000);
        Assert.Null(WhyNot);
    }

    [Fact]
    public void It_waits_while_a_member_says_that_it_copies()
    {
        var lacked = new BucketSet();
        lacked.Add(7);
        _cluster.Join(4);
        for (var second = 0; second < 20; second++)
        {
            _cluster.RunFor(1_000);
            _cluster.Give(3, 4, new BucketsLacked(lacked));
        }

        Assert.Equal("Member n3 is still copying.", WhyNot);
        _cluster.Give(3, 4, new BucketsLacked(new BucketSet()));
        _cluster.RunFor(3_000);
        Assert.Null(WhyNot);
    }

    [Fact]
    public void A_node_that_takes_all_others_for_dead_is_not_settled()
    {
        _cluster.Cut(4);
        _cluster.Join(4);
        _cluster.RunFor(30_000);
        Assert.StartsWith("The node reaches no other member.", WhyNot, StringComparison.Ordinal);
        _cluster.Heal();
        _cluster.RunFor(5_000);
        Assert.Null(WhyNot);
    }

    [Fact]
    public void A_sole_member_is_settled()
    {
        var alone = new KernelCluster(1);
        alone.RunFor(3_000);
        Assert.Null(alone.Replicas[new NodeId(1)].WhyUnsettled);
    }
}
