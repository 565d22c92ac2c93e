using Swim.Client;
using Swim.Client.Jobs;
using Swim.Testing;
using Xunit;

namespace Shop.Tests;

public sealed class FaultTests
{
    [Fact]
    public Task An_order_is_charged_once_whatever_fails() => SwimTestCluster.ExploreAsync(8, new() { Nodes = 3 }, async options =>
    {
        await using var shop = new TestShop(options);

        var order = await shop.OrderAsync(20);

        Assert.Equal("shipped", await shop.CreateClient().GetStringAsync(order));
        Assert.Single(shop.Done("charge"));
        Assert.Single(shop.Done("mail"));
        Assert.Equal(["book: 1"], shop.Done("demand"));
    });

    [Theory, InlineData(2, "placed"), InlineData(3, "shipped")]
    public async Task After_a_crash_jobs_and_flows_go_on_and_the_checkout_needs_most_instances(int instances, string meanwhile)
    {
        await using var shop = new TestShop(new() { Nodes = instances });
        await shop.Cluster.KillAsync(1);

        var order = await shop.OrderAsync(20);
        Assert.Single(shop.Done("mail"));
        Assert.Single(shop.Done("demand"));
        Assert.Equal(meanwhile, await shop.CreateClient().GetStringAsync(order));
        await shop.Cluster.HealAsync();

        Assert.Equal("shipped", await shop.CreateClient().GetStringAsync(order));
        Assert.Single(shop.Done("charge"));
    }

    [Fact]
    public Task A_rejected_order_is_refunded_once_whatever_fails() => SwimTestCluster.ExploreAsync(6, new() { Nodes = 3 }, async options =>
    {
        await using var shop = new TestShop(options);
        var order = await shop.OrderAsync(5_000);

        await shop.CreateClient().PostAsJsonAsync($"{order}/approval", new Approval(false, "bob"));
        await shop.Cluster.SettleAsync();

        Assert.Equal("refunded", await shop.CreateClient().GetStringAsync(order));
        Assert.Single(shop.Done("refund"));
    });

    [Fact]
    public async Task Exploring_finds_a_handler_that_ignores_its_idempotency_key()
    {
        var found = await Assert.ThrowsAsync<SwimExplorationException>(() => SwimTestCluster.ExploreAsync(50, async options =>
        {
            var charges = new List<decimal>();
            await using var cluster = new SwimTestCluster(options, swim => swim.AddTasks<CarelessTasks>().Services.AddSingleton(charges));

            await cluster.Client.EnqueueAsync<CarelessTasks>(t => t.Charge(20));
            await cluster.SettleAsync();

            Assert.Single(charges);
        }));

        Assert.Contains("was killed just after shop:charge had returned", found.Message);
    }

    private sealed class CarelessTasks(List<decimal> charges)
    {
        [SwimTask("shop:charge")]
        public void Charge(decimal amount) => charges.Add(amount);
    }
}
