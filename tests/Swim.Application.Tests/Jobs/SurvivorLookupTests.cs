namespace Swim.Application.Tests.Jobs;

[Trait("Speed", "Slow")]
public sealed class SurvivorLookupTests
{
    [Fact]
    public async Task In_a_partition_of_two_a_lookup_throws_instead_of_returning_null_and_work_continues()
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = 2 });
        var client = cluster.ClientOf(0);
        Assert.Null(await client.FindAsync("far"));
        await cluster.PartitionAsync(0);
        var near = await client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "near" });
        var far = await cluster.ClientOf(1).EnqueueAsync<Mailer>(m => m.Send(2), new() { Key = "far" });

        Assert.Equal(near.Id, (await client.FindAsync("near"))?.Id);
        Assert.Equal("NO_REPLICA_REACHABLE", (await Assert.ThrowsAsync<SwimException>(() => client.FindAsync("far"))).Code);
        await client.SetScheduleAsync<Mailer>("hourly", "@every 1h", m => m.Send(3));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(61));
        Assert.Equal(3, journal.Times.Count);

        await cluster.HealAsync();
        Assert.Equal(far.Id, (await client.FindAsync("far"))?.Id);
    }
}
