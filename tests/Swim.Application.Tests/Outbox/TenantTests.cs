using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>A scoped service chooses the database of a context.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class TenantTests(Databases databases) : IDisposable
{
    private readonly ConcurrentDictionary<string, string> _connections = new();
    private readonly KeptLines _log = new();
    private readonly Journal _journal = new();
    private volatile string[]? _listed = [];

    public void Dispose() => _log.Dispose();

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task A_database_that_is_not_listed_is_reported_until_it_is(string kind)
    {
        await CreateAsync(kind, "north", "south");
        _listed = ["north"];
        await using var cluster = new SwimTestCluster(Add);

        await EnqueueAsync(cluster.Services, "north", "south", "south");
        await cluster.SettleAsync();
        Assert.Equal(["send 1 north"], _journal.Lines);
        Assert.Contains("which this program does not relay", await ProblemAsync(cluster.Services));
        Assert.DoesNotContain("secret", Assert.Single(_log.All, static line => line.Event == 2032).Text);
        _listed = ["south"];
        await cluster.SettleAsync();

        Assert.Equal(["send 1 north", "send 1 south", "send 1 south"], _journal.Lines);
        Assert.Null(await ProblemAsync(cluster.Services));
    }

    [Fact]
    public async Task The_known_tenants_go_on_while_the_list_or_another_tenant_fails()
    {
        await CreateAsync(Databases.Sqlite, "north");
        _listed = ["broken", "north"];
        await using var cluster = new SwimTestCluster(Add);
        Assert.Contains("for the tenant 'broken' cannot be read", await ProblemAsync(cluster.Services));

        _listed = null;
        await EnqueueAsync(cluster.Services, "north");
        await cluster.SettleAsync();

        Assert.Equal(["send 1 north"], _journal.Lines);
        Assert.Contains("cannot be listed: The catalog is away.", await ProblemAsync(cluster.Services));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task On_a_real_node_a_database_that_hangs_holds_up_no_other_and_a_new_tenant_is_found()
    {
        await CreateAsync(Databases.Sqlite, "hangs", "north", "south");
        _listed = ["hangs", "north"];
        await using var app = await TestApp.NodeAsync(Add);

        await EnqueueAsync(app.Web.Services, "north");
        await TestCluster.UntilAsync("the first job has run", () => Task.FromResult(_journal.Lines.Count == 1));
        _listed = ["hangs", "north", "south"];
        await EnqueueAsync(app.Web.Services, "north", "south");

        await TestCluster.UntilAsync("all jobs have run", () => Task.FromResult(_journal.Lines.Count == 3));
        Assert.DoesNotContain(_log.All, static line => line.Category == "Swim.Outbox");
    }

    private static async Task EnqueueAsync(IServiceProvider services, params string[] tenants)
    {
        foreach (var name in tenants)
        {
            await using var scope = services.CreateAsyncScope();
            scope.ServiceProvider.GetRequiredService<Tenant>().Name = name;
            var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
            await using var transaction = await db.Database.BeginTransactionAsync();
            db.Enqueue<Mailer>(m => m.Send(1, name));
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        }
    }

    private static async Task<string?> ProblemAsync(IServiceProvider services) =>
        (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim-outbox-ShopDb"].Description;

    private async Task CreateAsync(string kind, params string[] tenants)
    {
        foreach (var name in tenants)
            _connections[name] = await databases.NewAsync(kind) + (kind == Databases.Sqlite ? "" : ";Password=secret");
    }

    private void Add(SwimBuilder swim)
    {
        swim.AddTasks<Mailer>().AddOutbox<ShopDb>(outbox =>
        {
            // So only a commit can wake a relay within a test.
            outbox.PollInterval = TimeSpan.FromMinutes(5);
            outbox.UseTenants(
                (_, _) => Task.FromResult<IEnumerable<string>>(_listed ?? throw new IOException("The catalog is away.")),
                static (scope, name) => scope.GetRequiredService<Tenant>().Name = name);
        });
        swim.Services.AddSingleton(_journal).AddSingleton<ILoggerProvider>(_log).AddScoped<Tenant>();
        swim.Services.AddDbContext<ShopDb>((scope, options) =>
        {
            var name = scope.GetRequiredService<Tenant>().Name;
            ShopDb.Connect(name == "hangs" ? options.AddInterceptors(new Hanging()) : options, _connections[name]);
        });
    }

    private sealed class Tenant
    {
        public string Name { get; set; } = "";
    }

    private sealed class Hanging : DbConnectionInterceptor
    {
        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default) =>
            Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
