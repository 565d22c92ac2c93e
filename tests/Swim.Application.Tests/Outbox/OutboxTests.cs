using System.Diagnostics.Metrics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>Real databases, and a cluster on a virtual clock.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class OutboxTests(Databases databases)
{
    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task A_job_starts_after_the_commit_and_never_after_a_rollback(string kind)
    {
        await using var cluster = Start(await databases.NewAsync(kind));
        var db = ContextOf(cluster);

        await using (await db.Database.BeginTransactionAsync()) await db.OrderAsync();
        db.ChangeTracker.Clear();
        await using var transaction = await db.Database.BeginTransactionAsync();
        await db.OrderAsync();
        await cluster.SettleAsync();
        Assert.Empty((await cluster.Client.ListAsync(new())).Workflows);
        await transaction.CommitAsync();
        await cluster.SettleAsync();

        Assert.Equal(await db.Orders.Select(static order => order.Id).SingleAsync(), (await db.Shipments.SingleAsync()).OrderId);
        Assert.Single((await cluster.Client.ListAsync(new())).Workflows);
        Assert.Empty(db.Outbox);
    }

    [Fact]
    public async Task A_commit_wakes_the_relay_whose_statements_are_not_logged()
    {
        var log = new KeptLines();
        await using var cluster = Start(
            await databases.NewAsync(Databases.Sqlite), more: swim => swim.Services.AddSingleton<ILoggerProvider>(log));
        var db = ContextOf(cluster);

        await db.OrderAsync();

        await TestCluster.UntilAsync("the order is shipped", () => db.Shipments.AnyAsync());
        Assert.Contains(log.All, static line => line.Text.Contains("INSERT INTO \"SwimOutbox\"", StringComparison.Ordinal));
        Assert.DoesNotContain(log.All, static line => line.Text.Contains("FROM \"SwimOutbox\"", StringComparison.Ordinal));
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task An_id_that_the_database_has_not_made_yet_is_refused(string kind)
    {
        await using var db = ShopDb.Open(await databases.NewAsync(kind));
        var (added, loose) = (db.Add(new Order()).Entity, new Order());

        foreach (var order in new[] { added, loose })
        {
            Assert.Contains("Order.Id has no value yet", WhyNot(() => db.Enqueue<Mailer>(m => m.Send(order.Id + 1))));
            Assert.Contains("call SaveChanges, then Enqueue", WhyNot(() => db.Enqueue<Mailer>(m => m.Any(1, order))));
            Assert.Contains("Order.Id has no value yet", WhyNot(() => db.Enqueue(Flow.Identity<Order>(), order)));
            db.Enqueue<Mailer>(m => m.Send(1, order.Item));
        }

        Assert.Equal(3, await db.SaveChangesAsync());
        db.Enqueue<Mailer>(m => m.Send(added.Id));
    }

    [Fact]
    public async Task An_argument_may_be_a_query_and_an_unsaved_id_in_it_is_refused()
    {
        await using var db = ShopDb.Open(await databases.NewAsync(Databases.Sqlite));
        var order = db.Add(new Order { Item = "book" }).Entity;

        db.Enqueue<Mailer>(m => m.Send(db.Orders.Count(other => other.Item == order.Item)));

        Assert.Contains("no value yet", WhyNot(() => db.Enqueue<Mailer>(m => m.Send(db.Orders.Count(other => other.Id < order.Id)))));
        Assert.Equal(2, await db.SaveChangesAsync());
    }

    [Fact]
    public async Task A_row_whose_run_was_deleted_meanwhile_goes_and_starts_nothing()
    {
        await using var cluster = Start(await databases.NewAsync(Databases.Sqlite));
        var db = ContextOf(cluster);
        await db.OrderAsync();
        var row = db.Outbox.Local.Single();
        await cluster.AdvanceAsync(TimeSpan.FromDays(7.5));
        Assert.Empty((await cluster.Client.ListAsync(new())).Workflows);

        db.ChangeTracker.Clear();
        db.Add(row);
        await db.SaveChangesAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(2));

        Assert.Empty(db.Outbox);
        Assert.Single(db.Shipments);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task A_refused_row_keeps_its_error_lets_others_pass_and_goes_when_it_is_taken(string kind)
    {
        await using var cluster = Start(await databases.NewAsync(kind));
        var db = ContextOf(cluster);
        await cluster.Client.SetNamespaceAsync(new() { Name = "full", MaxWorkflows = 1 });
        var blocker = await cluster.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Namespace = "full", Delay = TimeSpan.FromDays(1) });

        await db.OrderAsync(1, new() { Namespace = "full" });
        await db.OrderAsync(2);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(4));
        Assert.Equal((2, HealthStatus.Healthy), (await db.Shipments.CountAsync(), (await HealthAsync(cluster)).Status));
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        var row = await db.Outbox.AsNoTracking().SingleAsync();
        Assert.InRange(row.Failures, 14, 17);
        Assert.Contains("full", row.Error);
        Assert.Contains(row.Error!, (await HealthAsync(cluster)).Description);
        Assert.InRange(OldestSeconds(cluster), 3_840, 3_900);
        await blocker.CancelAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(11));
        Assert.Equal((3, 0, 0), (await db.Shipments.CountAsync(), await db.Outbox.CountAsync(), OldestSeconds(cluster)));
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task A_row_stays_until_two_disks_have_its_job_and_starts_only_one(string kind)
    {
        await using var cluster = Start(await databases.NewAsync(kind), nodes: 3);
        var db = ContextOf(cluster);
        await cluster.PartitionAsync(0);

        await db.OrderAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Contains("not on two disks", (await db.Outbox.AsNoTracking().SingleAsync()).Error);
        await cluster.HealAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Empty(db.Outbox);
        Assert.Single((await cluster.Client.ListAsync(new())).Workflows);
        Assert.Single(db.Shipments);
    }

    [Fact]
    public async Task A_delay_counts_from_the_call_and_keys_and_flows_work_as_without_an_outbox()
    {
        await using var cluster = Start(await databases.NewAsync(Databases.Sqlite));
        var (db, journal) = (ContextOf(cluster), cluster.Services.GetRequiredService<Journal>());
        var (now, later) = (cluster.Time.GetUtcNow(), new JobOptions { Delay = TimeSpan.FromHours(3), Key = "remind" });
        journal.Time = cluster.Time;

        db.Enqueue<Mailer>(m => m.Send(1), later);
        await cluster.KillAsync();
        await db.SaveChangesAsync();
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        await cluster.HealAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(11));
        db.Enqueue<Mailer>(m => m.Send(2), later);
        db.Enqueue(Flow.Step((Mailer m, int order) => m.Send(order)), 3, new() { Name = "checkout", Key = "order-3" });
        await db.SaveChangesAsync();
        await cluster.AdvanceAsync(TimeSpan.FromHours(5));

        Assert.Equal(["send 3 en", "send 1 en"], journal.Lines);
        Clusters.AssertSoonAfter(now.AddHours(3).AddMilliseconds(-1), journal.Times[1]);
        Assert.NotNull(await cluster.Client.FindAsync("order-3"));
        Assert.Empty(db.Outbox);
    }

    [Fact]
    public async Task A_damaged_row_and_a_missing_table_are_named()
    {
        await using var cluster = Start(await databases.NewAsync(Databases.Sqlite));
        var db = ContextOf(cluster);
        await using var plain = new DbContext(new DbContextOptionsBuilder().UseSqlite("Data Source=:memory:").Options);

        db.Add(new SwimOutboxRow { Id = Guid.NewGuid(), Name = "junk", Request = [0xFF] });
        await db.OrderAsync();
        await cluster.SettleAsync();
        Assert.Equal(
            ("Its request is damaged.", 1), ((await db.Outbox.AsNoTracking().SingleAsync()).Error, await db.Shipments.CountAsync()));
        await db.Database.ExecuteSqlRawAsync("DROP TABLE SwimOutbox");
        await cluster.SettleAsync();

        Assert.Contains("no such table", (await HealthAsync(cluster)).Description);
        Assert.Contains("Call modelBuilder.AddSwimOutbox()", WhyNot(() => plain.Enqueue<Mailer>(m => m.Once())));
    }

    private static string WhyNot(Action enqueue) => Assert.Throws<InvalidOperationException>(enqueue).Message;

    private static SwimTestCluster Start(
        string connection, int nodes = 1, Action<SwimBuilder>? more = null) => new(new() { Nodes = nodes }, swim =>
    {
        swim.AddTasks<Shipping>().AddTasks<Mailer>().AddOutbox<ShopDb>();
        swim.Services.AddSingleton<Journal>().AddDbContext<ShopDb>(options => ShopDb.Connect(options, connection));
        more?.Invoke(swim);
    });

    private static ShopDb ContextOf(SwimTestCluster cluster) => cluster.Services.GetRequiredService<ShopDb>();

    private static async Task<HealthReportEntry> HealthAsync(SwimTestCluster cluster) =>
        (await cluster.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim-outbox-ShopDb"];

    private static double OldestSeconds(SwimTestCluster cluster)
    {
        var (meters, seconds) = (cluster.Services.GetRequiredService<IMeterFactory>(), double.NaN);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == meters && instrument.Name == "swim.outbox.oldest") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => seconds = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return seconds;
    }
}
