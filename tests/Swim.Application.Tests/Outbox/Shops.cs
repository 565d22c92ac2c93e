using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.EntityFrameworkCore;
using Swim.Node;

namespace Swim.Application.Tests.Outbox;

/// <summary>Applications that share a database, each with its own cluster and log.</summary>
internal static class Shops
{
    /// <summary>Clusters with different seeds have different nodes.</summary>
    public static SwimTestCluster Start(
        string connection, int seed = 1, int nodes = 1, string name = "swim", string environment = "Production",
        Action<SwimBuilder>? more = null) => new(new() { Nodes = nodes, Seed = seed }, swim =>
    {
        Add(swim, connection);
        swim.Services.AddSwimNode(node => node.Cluster = name);
        swim.Services.AddSingleton<IHostEnvironment>(new HostingEnvironment { EnvironmentName = environment });
        more?.Invoke(swim);
    });

    public static void Add(SwimBuilder swim, string connection)
    {
        swim.AddTasks<Shipping>().AddOutbox<ShopDb>();
        swim.Services.AddSingleton<KeptLines>().AddSingleton<ILoggerProvider>(static all => all.GetRequiredService<KeptLines>());
        swim.Services.AddDbContext<ShopDb>(options => ShopDb.Connect(options, connection));
    }

    public static ShopDb Db(this SwimTestCluster shop) => shop.Services.GetRequiredService<ShopDb>();

    public static List<SwimOutboxRow> Rows(this ShopDb db) => [.. db.Outbox.AsNoTracking()];

    public static IEnumerable<int> OutboxEvents(this SwimTestCluster shop) => shop.Services.GetRequiredService<KeptLines>().All
        .Where(static line => line.Category == "Swim.Outbox").Select(static line => line.Event);

    /// <summary>Gives the reason why the outbox is Degraded, or null if it is Healthy.</summary>
    public static async Task<string?> ProblemAsync(this SwimTestCluster shop)
    {
        var health = (await shop.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim-outbox-ShopDb"];
        Assert.Equal(health.Description is null ? HealthStatus.Healthy : HealthStatus.Degraded, health.Status);
        return health.Description;
    }

    /// <summary>Saves orders, and gives the rows that the application writes for them without saving those.</summary>
    public static async Task<List<SwimOutboxRow>> UnsavedRowsAsync(IServiceProvider shop, int count = 1)
    {
        await using var scope = shop.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        var orders = Enumerable.Range(0, count).Select(_ => db.Add(new Order()).Entity).ToList();
        await db.SaveChangesAsync();
        foreach (var order in orders) db.Enqueue<Shipping>(s => s.ShipAsync(order.Id, default!));
        return [.. db.Outbox.Local];
    }

    /// <summary>Saves rows as a process would that dies just after its commit.</summary>
    public static async Task LeaveAsync(string connection, IEnumerable<SwimOutboxRow> rows)
    {
        await using var db = ShopDb.Open(connection);
        db.AddRange(rows);
        await db.SaveChangesAsync();
    }
}
