using Swim.Cluster.Tests;

namespace Swim.Application.Tests.RealNodes;

/// <summary>What <c>swim status</c> gets from a node whose peers are gone.</summary>
[Trait("Speed", "Long")]
public sealed class NodeStatusTests
{
    [Fact]
    public async Task A_member_that_has_left_is_not_counted()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var leaver = cluster.Client(1);
        using var other = cluster.Client(0);

        await TestCluster.UntilAsync("it has left", async () => (await leaver.LeaveAsync(new() { WaitMs = 5_000 })).Left);

        await TestCluster.UntilAsync("it isn't counted", async () => await other.StatusAsync() is { MembersAlive: 1, MembersKnown: 1 });
    }

    [Fact]
    public async Task A_node_that_holds_work_back_says_so()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        for (var node = 2; node >= 0; node--) await cluster.StopNodeAsync(node);

        await cluster.StartNodeAsync(2);

        using var client = cluster.Client(2);
        await TestCluster.UntilAsync(
            "it warns", async () => (await client.StatusAsync()).Warning.Contains("holds back recurring jobs", StringComparison.Ordinal));
    }
}
