using Microsoft.EntityFrameworkCore;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Outbox;

/// <summary>With one of two nodes down, a row is the second copy of its job.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class HeldRowTests(Databases databases)
{
    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Always")]
    public async Task Jobs_run_at_once_and_only_once_though_the_nodes_are_up_in_turn(string kind)
    {
        await using var shop = await HoldingAsync(await databases.NewAsync(kind), 3);
        var db = shop.Db();
        Assert.Equal(3, await db.Shipments.CountAsync());
        await shop.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Contains("holds 3 row(s) as the second copy of work on node-0. Start node-1 again", await shop.ProblemAsync());

        await shop.KillAsync(0);
        await shop.RestartAsync(1);
        await db.OrderAsync();
        await shop.AdvanceAsync(TimeSpan.FromMinutes(20));
        Assert.Equal([0, 0, 0, 0], db.Rows().Select(static row => row.Failures));
        Assert.Equal(4, await db.Shipments.CountAsync());
        await shop.HealAsync();
        await shop.AdvanceAsync(TimeSpan.FromSeconds(6));
        Assert.Equal(3, db.Rows().Count);
        await shop.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Empty(db.Rows());
        Assert.Equal(4, await db.Shipments.CountAsync());
        Assert.Null(await shop.ProblemAsync());
        Assert.Equal([2037], shop.OutboxEvents());
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task A_new_cluster_runs_held_rows_only_after_their_own_has_stopped_renewing_them(string kind)
    {
        var connection = await databases.NewAsync(kind);
        await using var heir = Shops.Start(connection, seed: 2);
        var db = heir.Db();
        await using (var old = await HoldingAsync(connection, 20))
        {
            var before = db.Rows().ToDictionary(static row => row.Id, static row => row.DueUnixMs);
            await old.AdvanceAsync(TimeSpan.FromMinutes(15));
            Assert.Equal(7, db.Rows().Count(row => row.DueUnixMs != before[row.Id]));
        }

        await heir.AdvanceAsync(TimeSpan.FromMinutes(22));
        Assert.Equal(20, await db.Shipments.CountAsync());
        Assert.Contains("adopts them after ten minutes", await heir.ProblemAsync());
        await heir.AdvanceAsync(TimeSpan.FromMinutes(6));

        Assert.Equal(40, await db.Shipments.CountAsync());
        Assert.Empty(db.Rows());
        Assert.Null(await heir.ProblemAsync());
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task A_held_row_runs_when_its_node_is_removed_or_replaced(bool isRemoved)
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        var port = 0;
        await using var cluster = await TestCluster.StartAsync(2, (_, options) => options with { GrpcPort = port });
        port = cluster[1].GrpcPort;
        await using var app = await TestApp.WorkerAsync(swim => Shops.Add(swim, connection), cluster.Address(0));
        await using var db = ShopDb.Open(connection);
        var lost = $"{cluster[1].Id}";
        await cluster.StopNodeAsync(1);
        await TestCluster.UntilAsync(
            "it is dead", async () => (await app.Client.MembersAsync()).Members.Any(static one => one.State == V1.MemberState.Dead));
        var rows = await Shops.UnsavedRowsAsync(app.Web.Services);
        rows[0].Aliases = $"@01234567+{lost}";
        await Shops.LeaveAsync(connection, rows);

        if (isRemoved)
        {
            await app.Client.RemoveMemberAsync(new() { Member = lost, Force = true });
        }
        else
        {
            Directory.Delete(cluster.DirectoryOf(1), recursive: true);
            await cluster.StartNodeAsync(1);
        }

        await TestCluster.UntilAsync("the row has run", async () => await db.Shipments.AnyAsync() && !await db.Outbox.AnyAsync());
        Assert.Single(db.Shipments);
    }

    private static async Task<SwimTestCluster> HoldingAsync(string connection, int orders)
    {
        var shop = Shops.Start(connection, nodes: 2);
        await shop.KillAsync(1);
        await shop.Db().OrderAsync(orders);
        await shop.SettleAsync();
        return shop;
    }
}
