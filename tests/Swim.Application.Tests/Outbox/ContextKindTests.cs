using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>However a context is made, its jobs are written as the application's are, and its idle relay is silent.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class ContextKindTests(Databases databases)
{
    [Theory]
    [InlineData("scoped"), InlineData("pool"), InlineData("factory"), InlineData("pooled factory")]
    [InlineData("OnConfiguring"), InlineData("new")]
    [Trait("Speed", "Long")]
    public async Task A_job_has_the_json_options_and_the_names_of_the_application(string kind)
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        using var log = new KeptLines();
        await using var cluster = Start(log, services => Register(services, kind, connection));
        await using var made = ShopDb.Open(connection);
        var db = kind == "new" ? made : (DbContext?)cluster.Services.GetService<ShopDb>() ?? cluster.Services.GetRequiredService<OwnDb>();
        var journal = cluster.Services.GetRequiredService<Journal>();

        await cluster.SettleAsync();
        Assert.DoesNotContain(log.All, static line => line.Text.Contains("SwimOutbox", StringComparison.Ordinal));
        db.Enqueue<Mailer>(m => m.Send(7, "de"));
        await db.SaveChangesAsync();

        await TestCluster.UntilAsync("the commit has woken the relay", () => Task.FromResult(journal.Lines is ["send 7 de"]));
        Assert.DoesNotContain(log.All, static line => line.Category == "Swim.Outbox");
    }

    [Fact]
    public async Task An_application_without_a_relay_cannot_enqueue()
    {
        using var log = new KeptLines();
        await using var cluster = Start(log, static services =>
            services.AddDbContext<ShopDb>(static options => ShopDb.Connect(options, "Data Source=:memory:")));

        var error = Assert.Throws<InvalidOperationException>(() => cluster.Db().Enqueue<Mailer>(m => m.Send(7)));

        Assert.Contains("Call AddOutbox<ShopDb>()", error.Message);
    }

    [Fact]
    public async Task A_context_for_another_database_than_the_relay_reads_cannot_enqueue()
    {
        await using var shop = Shops.Start(await databases.NewAsync(Databases.Sqlite));
        await shop.SettleAsync();
        shop.Db().Database.SetConnectionString("Data Source=:memory:");

        Assert.Contains("UseTenants", Assert.Throws<InvalidOperationException>(() => shop.Db().Cancel("key")).Message);
    }

    [Theory, PostgreSqlData, MariaDbData]
    public async Task The_spans_of_an_idle_relay_have_a_parent_that_is_not_recorded(string kind)
    {
        var connection = await databases.NewAsync(kind);
        var parents = new ConcurrentQueue<ActivityContext>();
        using var log = new KeptLines();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name is "Npgsql" or "MySqlConnector",
            Sample = (ref span) =>
            {
                parents.Enqueue(span.Parent);
                return ActivitySamplingResult.None;
            },
        };
        ActivitySource.AddActivityListener(listener);

        await using var cluster = Start(log, services => Register(services, "pool", connection));

        Assert.NotEmpty(parents);
        Assert.All(parents, static parent => Assert.True(parent.TraceId != default && parent.TraceFlags == ActivityTraceFlags.None));
    }

    [Theory, PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task Conventions_that_limit_texts_cost_only_the_trace_and_portable_columns_keep_it(string kind)
    {
        using var request = new Activity("request").Start();
        await using var narrow = new NarrowDb(await databases.NewAsync(kind));
        await using var portable = new PortableDb(await databases.NewAsync(kind));

        foreach (var db in new[] { narrow, portable })
        {
            await db.Database.EnsureDeletedAsync();
            await db.Database.EnsureCreatedAsync();
            db.Enqueue<Mailer>(m => m.Send(7));
            await db.SaveChangesAsync();
            Assert.Equal(db == portable ? request.Id : null, await db.Set<SwimOutboxRow>().Select(row => row.TraceParent).SingleAsync());
        }
    }

    private static SwimTestCluster Start(KeptLines log, Action<IServiceCollection> add) => new(swim => add(
        swim.AddTasks<Mailer>("own").Configure(static options => options.Json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower)
            .Services.AddSingleton<Journal>().AddSingleton<ILoggerProvider>(log)));

    private static IServiceCollection Register(IServiceCollection services, string kind, string connection)
    {
        return kind switch
        {
            "pool" => services.AddDbContextPool<ShopDb>(Connect).AddOutbox<ShopDb>(),
            "factory" => services.AddDbContextFactory<ShopDb>(Connect).AddOutbox<ShopDb>(),
            "pooled factory" => services.AddPooledDbContextFactory<ShopDb>(Connect).AddOutbox<ShopDb>(),
            "OnConfiguring" => services.AddScoped(_ => new OwnDb(connection)).AddOutbox<OwnDb>(),
            _ => services.AddDbContext<ShopDb>(Connect).AddOutbox<ShopDb>(),
        };

        void Connect(DbContextOptionsBuilder options) => ShopDb.Connect(options, connection);
    }

    private class OwnDb(string connection) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => ShopDb.Connect(optionsBuilder, connection);

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimOutbox();
    }

    private class NarrowDb(string connection) : OwnDb(connection)
    {
        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder) =>
            configurationBuilder.Properties<string>().HaveMaxLength(50);
    }

    private sealed class PortableDb(string connection) : NarrowDb(connection)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimOutbox().UsePortableOutboxColumns();
    }
}
