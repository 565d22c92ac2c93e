using System.Collections.Concurrent;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Swim.Application.Tests.Outbox;
using Swim.Client.Jobs;
using Swim.EntityFrameworkCore;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Recurring;
using Swim.Node;
using Swim.Testing;

namespace Swim.Hangfire.Tests.Hosting;

public sealed class MajorityTests
{
    private const string Majority = "\"consistency\":\"majority\"";

    private static readonly ConcurrentQueue<string> Runs = new();

    public MajorityTests() => Runs.Clear();

    public static void Work(string name) => Runs.Enqueue(name);

    [DisableConcurrentExecution(3_600)]
    public static void WorkAlone(string name) => Work(name);

    // The application's client calls node 0, so cutting that node off also gives the attempts an outdated view of their jobs.
    [Theory, InlineData(true, 0), InlineData(true, 2), InlineData(false, 0), InlineData(false, 2)]
    [Trait("Speed", "Long")]
    public async Task In_a_partition_only_the_larger_side_runs_jobs_and_takes_locks(bool needsMajority, int cutOff)
    {
        using var old = MemoryStorage.Create();
        var start = DateTimeOffset.UtcNow;
        var due = start.AddMinutes(3);
        var imported = new BackgroundJobClient(old).Schedule(() => Work("imported"), due);
        await using var host = await TestHost.Build(services =>
        {
            services.AddHangfire(config => config.UseStorage(old)).AddSwimNode()
                .AddHangfireJobs(options => options.Allow<TestHost>().Serve().NeedsMajority = needsMajority).ImportFromHangfire();
            services.AddSwimTestCluster(new() { Nodes = 3, Start = start, AutoAdvance = false });
        }).StartAsync();
        var cluster = host.Get<SwimTestCluster>();
        await cluster.SettleAsync();
        Assert.NotNull(await host.Swim.FindAsync(JobIds.KeyOf(imported)));
        var delayed = host.Jobs.Schedule(() => Work("delayed"), due);
        host.Jobs.ContinueJobWith(delayed, () => Work("continuation"));
        host.Jobs.Reschedule(host.Jobs.Schedule(() => Work("rescheduled"), due.AddDays(1)), due);
        host.Jobs.Schedule(() => WorkAlone("locked 1"), due);
        host.Jobs.Schedule(() => WorkAlone("locked 2"), due);
        host.Recurring.AddOrUpdate("report", () => Work("occurrence"), Cron.Daily(due.Hour, due.Minute));
        // This recurring job is from before the option was set.
        host.Get<HangfireJobsOptions>().NeedsMajority = false;
        host.Recurring.AddOrUpdate("older", () => Work("older occurrence"), Cron.Daily(due.Hour, due.Minute));
        host.Get<HangfireJobsOptions>().NeedsMajority = needsMajority;

        await cluster.PartitionAsync(cutOff);
        Assert.Empty(Runs);
        await cluster.AdvanceExactlyAsync(TimeSpan.FromMinutes(4));
        var locked = (await cluster.ClientOf(1).ListAsync(new() { NamePrefix = "MajorityTests.WorkAlone" })).Workflows;
        await cluster.HealAsync();
        await cluster.AdvanceExactlyAsync(TimeSpan.FromMinutes(1));

        // Each side has its own copy of a lock. If the larger side has made the only runs, the smaller side never held the lock.
        Assert.Equal([V1.WorkflowState.Succeeded, V1.WorkflowState.Succeeded], locked.Select(static job => job.State));
        string[] names = ["continuation", "delayed", "imported", "locked 1", "locked 2", "occurrence", "older occurrence", "rescheduled"];
        Assert.Equal(names, Runs.Order(StringComparer.Ordinal));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Jobs_wait_and_can_be_changed_after_two_of_three_nodes_have_crashed()
    {
        var start = DateTimeOffset.UtcNow;
        var due = start.AddMinutes(3);
        await using var host = await TestHost.Build(services =>
        {
            services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static options => options.Allow<TestHost>().Serve());
            services.AddSwimTestCluster(new() { Nodes = 3, Start = start, AutoAdvance = false });
        }).StartAsync();
        var cluster = host.Get<SwimTestCluster>();
        await cluster.SettleAsync();
        host.Jobs.ContinueJobWith(host.Jobs.Schedule(() => Work("delayed"), due), () => Work("continuation"));
        var locked = host.Jobs.Schedule(() => WorkAlone("locked"), due);
        var requeued = host.Jobs.Schedule(() => WorkAlone("requeued"), due.AddDays(1));
        var deleted = host.Jobs.Schedule(() => WorkAlone("deleted"), due);
        host.Recurring.AddOrUpdate("report", () => Work("outdated"), Cron.Never());
        host.Recurring.AddOrUpdate("removed", () => Work("removed"), Cron.Daily(due.Hour, due.Minute));
        Assert.True(host.Jobs.Delete(deleted));
        await cluster.SettleAsync();

        await cluster.KillAsync(1);
        await cluster.KillAsync(2);
        await cluster.AdvanceExactlyAsync(TimeSpan.FromMinutes(1));
        var crashedAt = cluster.Time.GetUtcNow();
        using var connection = host.Storage.GetConnection();
        Assert.Equal("Scheduled", connection.GetJobData(locked).State);
        Assert.Null(connection.GetJobParameter(locked, "Missing"));
        Assert.Equal("Deleted", host.StateOf(deleted));
        Assert.True(host.Jobs.Requeue(requeued));
        host.Recurring.AddOrUpdate("report", () => Work("occurrence"), Cron.Daily(due.Hour, due.Minute));
        host.Recurring.RemoveIfExists("removed");
        connection.SetRangeInHash("recurring-job:report", [new("Running", "no")]);
        Assert.Equal("no", connection.GetAllEntriesFromHash("recurring-job:report")["Running"]);
        Assert.InRange(cluster.Time.GetUtcNow() - crashedAt, TimeSpan.Zero, TimeSpan.FromSeconds(5));
        await cluster.AdvanceExactlyAsync(TimeSpan.FromMinutes(3));
        Assert.Empty(Runs);
        await cluster.HealAsync();
        await cluster.AdvanceExactlyAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(["continuation", "delayed", "locked", "occurrence", "requeued"], Runs.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_occurrences_of_a_recurring_job_need_a_majority()
    {
        await using var host = await TestHost.NodeAsync();
        host.Get<HangfireJobsOptions>().NeedsMajority = true;

        host.Recurring.AddOrUpdate("report", () => Work("occurrence"), Cron.Never());

        var schedule = await host.Swim.GetScheduleAsync(new() { Name = ScheduleStore.NameOf("report"), WithDocument = true });
        Assert.Contains(Majority, schedule.DocumentJson);
    }

    [PostgreSqlFact]
    [Trait("Speed", "Long")]
    public async Task A_job_from_the_outbox_needs_a_majority_and_runs_on_a_single_node()
    {
        using var server = new PostgreSqlServer();
        var database = new DbContextOptionsBuilder<ShopDb>().UseNpgsql(server.NewDatabase()).Options;
        using (var db = new ShopDb(database)) db.Database.EnsureCreated();
        var host = TestHost.Build(services => services.AddHangfire(static _ => { }).AddScoped(_ => new ShopDb(database))
            .AddSwimNode().AddOutbox<ShopDb>().AddHangfireJobs(static o => o.Allow<TestHost>().Serve().NeedsMajority = true));
        string id;
        using (var scope = new TransactionScope())
        {
            id = host.Jobs.Enqueue(() => Work("outbox"));
            scope.Complete();
        }

        // The relay starts with the host, so the row is still there.
        var row = host.Get<Client.Enqueueing.IAmbientOutbox>().Find(JobIds.GuidOf(id)!.Value);
        await using var started = await host.StartAsync();

        Assert.Contains(Majority, row!.Document);
        await host.WaitForStateAsync(id, "Succeeded");
    }

    private sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddSwimOutbox();
    }
}
