using Swim.Node;

namespace Swim.Application.Tests.Jobs;

[Trait("Speed", "Slow")]
public sealed class StrictLookupTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task In_a_partition_of_two_a_strict_lookup_throws_instead_of_returning_null(bool isStrict)
    {
        await using var cluster = Clusters.Mailing(
            out _, swim => swim.Services.AddSwimNode(o => o.Node = node => node with { StrictLookups = isStrict }), new() { Nodes = 2 });
        var client = cluster.ClientOf(0);
        Assert.Null(await client.FindAsync("far"));
        await cluster.PartitionAsync(0);
        var near = await client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "near" });
        var far = await cluster.ClientOf(1).EnqueueAsync<Mailer>(m => m.Send(2), new() { Key = "far" });

        Assert.Equal(near.Id, (await client.FindAsync("near"))?.Id);
        if (isStrict) Assert.Equal("NO_REPLICA_REACHABLE", (await Assert.ThrowsAsync<SwimException>(() => client.FindAsync("far"))).Code);
        else Assert.Null(await client.FindAsync("far"));
        await cluster.HealAsync();
        Assert.Equal(far.Id, (await client.FindAsync("far"))?.Id);
    }
}
