namespace Swim.Application.Tests.Failures;

/// <summary>Order 1 always fails, and the breaker has its default pause of 30 seconds.</summary>
[Trait("Speed", "Slow")]
public sealed class BreakerProbeTests
{
    private static readonly FlowStep<int, int> Guarded = Billing.Shipping.WithRetry(100).WithCircuitBreaker();

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Retries_of_bad_inputs_do_not_lengthen_the_wait_of_good_ones()
    {
        await using var cluster = Failing(out var journal);
        await StartBadAsync(cluster, 10);

        for (var order = 2; order < 6; order++)
        {
            await cluster.AdvanceAsync(TimeSpan.FromMinutes(47));
            await cluster.Client.StartAsync(Guarded, order);
            await cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(31));
            Assert.Contains($"ship {order}", journal.Lines);
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_good_input_gets_past_a_batch_of_bad_ones_that_have_not_run(bool comesFirst)
    {
        await using var cluster = Failing(out var journal);
        await StartBadAsync(cluster, 5);

        if (!comesFirst) await StartBadAsync(cluster, 100);
        await cluster.Client.StartAsync(Guarded, 2);
        if (comesFirst) await StartBadAsync(cluster, 100);
        await cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(92));

        Assert.Contains("ship 2", journal.Lines);
    }

    // While new tasks wait, every third probe is a retry, which leaves their pause as it is.
    [Theory, InlineData(1, "30 60 120 240 480 600 600"), InlineData(20, "30 60 120 120 240 480 480 600")]
    public async Task In_an_outage_bad_probes_double_the_pause(int later, string expected)
    {
        await using var cluster = Failing(out var journal);
        await StartBadAsync(cluster, 5);
        await StartBadAsync(cluster, later);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(40));

        var pauses = journal.Times.Skip(4).Zip(journal.Times.Skip(5), static (before, after) => (int)(after - before).TotalSeconds);
        Assert.Equal(expected, string.Join(' ', pauses));
    }

    [Fact]
    public async Task A_good_input_that_failed_in_an_outage_does_not_starve_behind_new_bad_ones()
    {
        await using var cluster = Billing.Cluster(out _, out var outages);
        outages["ship 1"] = outages["ship 2"] = "DOWN";
        var good = await cluster.Client.StartAsync(Guarded, 2);
        await cluster.SettleAsync();
        Assert.True(outages.Remove("ship 2", out _));

        await StartBadAsync(cluster, 20);
        await cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(30 + 60 + 120 + 5));

        Assert.Equal(WorkflowState.Succeeded, await good.Workflow.StateAsync());
    }

    private static SwimTestCluster Failing(out Journal journal)
    {
        var cluster = Billing.Cluster(out journal, out var outages);
        outages["ship 1"] = "BAD_INPUT";
        return cluster;
    }

    private static async Task StartBadAsync(SwimTestCluster cluster, int count)
    {
        await cluster.Client.StartAsync(Flow.Identity<int[]>().ForEach(Guarded), [.. Enumerable.Repeat(1, count)]);
        await cluster.SettleAsync();
    }
}
