using System.Collections.Concurrent;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Swim.Application.Tests.Outbox;
using Swim.EntityFrameworkCore;
using Swim.Node;

namespace Swim.Hangfire.Tests.Transactions;

public sealed class TransactionTests(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>
{
    private static readonly ConcurrentQueue<string> Ran = new();

    private readonly string _name = Guid.NewGuid().ToString();

    public static void Record(string name) => Ran.Enqueue(name);

    [PostgreSqlFact]
    [Trait("Speed", "Long")]
    public async Task A_job_and_its_continuation_commit_with_the_transaction()
    {
        await using var host = await StartAsync();
        string parent, child;
        using (var scope = new TransactionScope())
        {
            AddOrder(host);
            parent = host.Jobs.Enqueue(() => Record(_name));
            child = host.Jobs.ContinueJobWith(parent, () => Record($"{_name} next"));
            Assert.Equal(("Enqueued", "Awaiting"), (host.StateOf(parent), host.StateOf(child)));
            Assert.Equal(0, host.Monitor.GetStatistics() is var all ? all.Enqueued + all.Processing + all.Succeeded : -1);
            scope.Complete();
        }

        await host.WaitForStateAsync(child, "Succeeded");
        Assert.Equal([_name, $"{_name} next"], Ran.Where(name => name.StartsWith(_name, StringComparison.Ordinal)));
        Assert.Equal(1, Count<Order>(host));
    }

    [PostgreSqlFact]
    [Trait("Speed", "Long")]
    public async Task A_job_and_a_deletion_roll_back_with_the_transaction()
    {
        await using var host = await StartAsync();
        var kept = host.Jobs.Schedule(() => Record(_name), TimeSpan.FromHours(1));
        string dropped;
        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            AddOrder(host);
            await Task.Yield();
            dropped = host.Jobs.Enqueue(() => Record(_name));
            Assert.True(host.Jobs.Delete(kept));
        }

        Assert.Equal((0, 0), (Count<Order>(host), CountJobRows(host)));
        Assert.Equal((null, "Scheduled"), (host.StateOf(dropped), host.StateOf(kept)));
    }

    [PostgreSqlFact]
    public async Task Deletions_commit_with_the_transaction_even_for_a_job_from_the_same_one()
    {
        await using var host = await StartAsync();
        var earlier = host.Jobs.Schedule(() => Record(_name), TimeSpan.FromHours(1));
        var awaiting = host.Jobs.ContinueJobWith(host.Jobs.Schedule(() => Record(_name), TimeSpan.FromHours(1)), () => Record(_name));
        string fresh, cleanup;
        using (var scope = new TransactionScope())
        {
            fresh = host.Jobs.Enqueue(() => Record(_name));
            cleanup = host.Jobs.ContinueJobWith(fresh, () => Record("cleanup"), JobContinuationOptions.OnAnyFinishedState);
            Assert.All([earlier, awaiting, fresh], id => Assert.True(host.Jobs.Delete(id)));
            scope.Complete();
        }

        await host.WaitForStateAsync(earlier, "Deleted");
        await host.WaitForStateAsync(awaiting, "Deleted");
        await host.WaitForStateAsync(cleanup, "Succeeded");
        Assert.Equal("Deleted", host.StateOf(fresh));
        Assert.DoesNotContain(_name, Ran);
    }

    [PostgreSqlFact]
    public async Task A_job_that_is_deleted_while_it_is_only_in_the_outbox_never_runs()
    {
        var host = Build(options => options.UseNpgsql(server.NewDatabase()));
        string id;
        // The relay starts with the host, so the row is still there for the deletion.
        using (var scope = new TransactionScope())
        {
            id = host.Jobs.Enqueue(() => Record(_name));
            scope.Complete();
        }

        Assert.True(host.Jobs.Delete(id));
        await using var started = await host.StartAsync();

        await Wait.UntilAsync(() => CountJobRows(host) == 0);
        Assert.Equal("Deleted", host.StateOf(id));
        Assert.DoesNotContain(_name, Ran);
    }

    [PostgreSqlFact]
    public async Task Changes_that_cannot_be_rolled_back_throw()
    {
        await using var host = await StartAsync();
        var id = host.Jobs.Schedule(() => Record(_name), TimeSpan.FromHours(1));
        host.Recurring.AddOrUpdate("report", () => Record(_name), Cron.Never());
        using (new TransactionScope())
        {
            AssertRejected(() => host.Jobs.Requeue(id), "requeuing");
            AssertRejected(() => host.Jobs.Reschedule(id, TimeSpan.Zero), "rescheduling");
            AssertRejected(() => host.Recurring.Trigger("report"), "recurring job");
            AssertRejected(() => host.Recurring.RemoveIfExists("report"), "recurring job");
        }

        Assert.Equal(["Scheduled"], (await host.Swim.ListAsync(new())).Workflows.Select(static run => $"{run.Activity}"));
    }

    [Fact]
    public async Task Without_an_outbox_an_enqueue_throws()
    {
        await using var host = await TestHost.NodeAsync();
        using var scope = new TransactionScope();
        AssertRejected(() => host.Jobs.Enqueue(() => Record(_name)), "Call AddOutbox");
    }

    [Fact]
    public async Task With_a_database_that_cannot_enlist_an_enqueue_throws()
    {
        var file = Path.GetTempFileName();
        await using (var host = await Build(options => options.UseSqlite($"Data Source={file};Pooling=false")).StartAsync())
        {
            using (new TransactionScope()) AssertRejected(() => host.Jobs.Enqueue(() => Record(_name)), "uses SQLite");
            Assert.Equal(0, CountJobRows(host));
        }

        File.Delete(file);
    }

    [Fact]
    public async Task An_application_can_choose_to_ignore_transactions()
    {
        await using var host = await TestHost.Build(static services => services.AddHangfire(static _ => { }).AddSwimNode()
            .AddHangfireJobs(static o => o.Allow<TransactionTests>().Serve().IgnoreTransactions = true)).StartAsync();
        string id;
        using (new TransactionScope()) id = host.Jobs.Enqueue(() => Record(_name));

        await host.WaitForStateAsync(id, "Succeeded");
    }

    private static void AssertRejected(Action call, string reason) =>
        Assert.Contains(reason, Assert.ThrowsAny<Exception>(call).GetBaseException().Message);

    private static TestHost Build(Action<DbContextOptionsBuilder> database)
    {
        var options = new DbContextOptionsBuilder<ShopDb>();
        database(options);
        using (var db = new ShopDb(options.Options)) db.Database.EnsureCreated();
        return TestHost.Build(services => services.AddHangfire(static _ => { }).AddScoped(_ => new ShopDb(options.Options)).AddSwimNode()
            .AddOutbox<ShopDb>().AddHangfireJobs(static o => o.Allow<TransactionTests>().Serve()));
    }

    private static T WithDb<T>(TestHost host, Func<ShopDb, T> use)
    {
        using var scope = host.Web.Services.CreateScope();
        return use(scope.ServiceProvider.GetRequiredService<ShopDb>());
    }

    private static void AddOrder(TestHost host) => WithDb(host, static db => (db.Add(new Order()), db.SaveChanges()));

    private static int Count<T>(TestHost host)
        where T : class => WithDb(host, static db => db.Set<T>().Count());

    private static int CountJobRows(TestHost host) =>
        WithDb(host, static db => db.Set<SwimOutboxRow>().Count(static row => row.Name != "swim:announcement"));

    private Task<TestHost> StartAsync() => Build(options => options.UseNpgsql(server.NewDatabase())).StartAsync();

    public sealed class Order
    {
        public int Id { get; set; }
    }

    private sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimOutbox().Entity<Order>();
    }
}
