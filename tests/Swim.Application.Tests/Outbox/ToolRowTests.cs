using Microsoft.Extensions.Hosting;
using Swim.EntityFrameworkCore;
using Swim.Node;

namespace Swim.Application.Tests.Outbox;

/// <summary>A tool in Production writes to the outbox without starting its host, and the application runs in Staging.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class ToolRowTests(Databases databases)
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task The_only_cluster_of_a_database_adopts_the_rows(bool isNode)
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await RunToolAsync(connection, isNode);
        await using var staging = Shops.Start(connection, environment: "Staging");

        await staging.AdvanceAsync(TimeSpan.FromMinutes(9));
        Assert.Empty(staging.Db().Shipments);
        Assert.Contains("adopts them after ten minutes", await staging.ProblemAsync());
        await staging.AdvanceAsync(TimeSpan.FromMinutes(4));

        Assert.Single(staging.Db().Shipments);
        Assert.Null(await staging.ProblemAsync());
        Assert.Equal([2060, 2101], staging.OutboxEvents());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_rows_stay_once_another_cluster_has_been_seen(bool isNode)
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await using (var production = Shops.Start(
            connection, more: static swim => swim.AddOutbox<ShopDb>(static outbox => outbox.AnnouncesCluster = true)))
        {
            await production.AdvanceExactlyAsync(TimeSpan.FromSeconds(12));
            Assert.Equal("swim:announcement", Assert.Single(production.Db().Rows()).Name);
        }

        await RunToolAsync(connection, isNode);
        await using var staging = Shops.Start(connection, seed: 2, environment: "Staging");
        await staging.AdvanceAsync(TimeSpan.FromMinutes(15));

        Assert.Empty(staging.Db().Shipments);
        Assert.Single(staging.Db().Rows());
        Assert.Contains("They belong to a cluster with another name or environment", await staging.ProblemAsync());
    }

    [Fact]
    public async Task The_rows_stay_if_adoption_is_turned_off()
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await RunToolAsync(connection, isNode: true);
        await using var staging = Shops.Start(
            connection, environment: "Staging", more: static swim => swim.AddOutbox<ShopDb>(static o => o.AdoptsUnassignedRows = false));

        await staging.AdvanceAsync(TimeSpan.FromMinutes(15));

        Assert.Single(staging.Db().Rows());
    }

    private static async Task RunToolAsync(string connection, bool isNode)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Production });
        Shops.Add(isNode ? builder.Services.AddSwimNode() : builder.Services.AddSwimWorker(), connection);
        using var host = builder.Build();
        var rows = await Shops.UnsavedRowsAsync(host.Services);
        // The tool has the real clock, and the application a virtual one.
        await Shops.LeaveAsync(connection, rows.Select(static row => new SwimOutboxRow
        {
            Id = row.Id,
            Name = row.Name,
            Aliases = row.Aliases,
            Request = row.Request,
            CreatedUnixMs = Clusters.Start.ToUnixTimeMilliseconds(),
        }));
    }
}
