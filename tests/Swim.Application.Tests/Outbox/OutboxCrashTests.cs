using Microsoft.EntityFrameworkCore;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Outbox;

/// <summary>Real databases, a real node, and applications as processes.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class OutboxCrashTests(Databases databases)
{
    private const int Killed = 128 + 9;

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task No_job_is_lost_and_no_row_starts_two_though_relays_are_killed_and_three_run_at_once(string kind)
    {
        var connection = await databases.NewAsync(kind);
        await using var db = ShopDb.Open(connection);
        await using var cluster = await TestCluster.StartAsync(1);
        using var client = cluster.Client(0);

        await DieAsync(20, ShopProcess.DiesAfterCommit);
        Assert.Equal((20, 0), (await db.Outbox.CountAsync(), (await WorkflowsAsync()).Count));
        await DieAsync(0, ShopProcess.DiesBeforeDelete);
        Assert.Equal((20, 20), (await db.Outbox.CountAsync(), (await WorkflowsAsync()).Count));
        // The dead relay's claim ends by itself within 30 s.
        Assert.InRange(
            await db.Outbox.MaxAsync(static row => row.DueUnixMs), 1, DateTimeOffset.UtcNow.AddSeconds(30).ToUnixTimeMilliseconds());
        await db.Outbox.ExecuteUpdateAsync(static set => set.SetProperty(row => row.DueUnixMs, row => row.DueUnixMs - 30_000));
        var instances = Enumerable.Range(0, 3).Select(_ => ShopProcess.Start(connection, cluster.Address(0), 50, ShopProcess.Lives))
            .ToList();
        try
        {
            await TestCluster.UntilAsync("all orders are placed", async () => await db.Orders.CountAsync() == 170);
            await TestCluster.UntilAsync("the outbox is empty", async () => !await db.Outbox.AnyAsync());
            await TestCluster.UntilAsync(
                "all jobs have ended", async () => (await WorkflowsAsync()).All(static one => one.State.HasEnded()));
        }
        finally
        {
            instances.ForEach(static instance => instance.Kill());
            instances.ForEach(static instance => instance.Dispose());
        }

        var shipped = await db.Shipments.Select(static one => new { one.OrderId, one.Workflow }).Distinct().ToListAsync();
        Assert.Equal(
            await db.Orders.Select(static order => order.Id).Order().ToListAsync(), shipped.Select(static one => one.OrderId).Order());
        Assert.Equal(170, (await WorkflowsAsync()).Count);

        async Task<IReadOnlyList<V1.WorkflowSummary>> WorkflowsAsync() => (await client.ListAsync(new() { PageSize = 1_000 })).Workflows;

        async Task DieAsync(int orders, string fate)
        {
            using var process = ShopProcess.Start(connection, cluster.Address(0), orders, fate);
            await process.WaitForExitAsync().WaitAsync(TestApp.Patience);
            Assert.Equal(Killed, process.ExitCode);
        }
    }
}
