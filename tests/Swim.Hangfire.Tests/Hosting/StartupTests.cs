using Hangfire.Server;
using Hangfire.States;
using Hangfire.Storage;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Hangfire.Migration;
using Swim.Node;
using Swim.Testing;

namespace Swim.Hangfire.Tests.Hosting;

public sealed class StartupTests
{
    private static volatile bool _hasStarted;

    public static bool HasStarted() => _hasStarted;

    [Theory]
    [InlineData("Swim:Node:Tls=Off"), InlineData("Swim:Node:Tls=Offer"), InlineData("Swim:Node:Seeds=127.0.0.1:1")]
    public async Task A_node_that_could_accept_anonymous_callers_does_not_start(string setting)
    {
        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => TestHost.NodeAsync(settings: setting));
        Assert.Contains("AddHangfireJobs requires TLS", error.Message);
    }

    [Fact]
    public async Task A_worker_does_not_start_on_a_node_without_tls()
    {
        await using var node = await TestHost.Build(static services => services.AddSwimNode()).StartAsync();
        var worker = TestHost.Build(services => services.AddSwimWorker($"{node.Address()}").AddHangfireJobs(Serve));

        Assert.Equal("TLS_REQUIRED", (await Assert.ThrowsAsync<SwimException>(worker.StartAsync)).Code);
    }

    [Fact]
    public async Task A_node_without_ports_runs_jobs()
    {
        await using var host = await TestHost.NodeAsync(settings: "Swim:Node:NoPorts=true");
        await host.WaitForStateAsync(host.Jobs.Enqueue(() => HasStarted()), "Succeeded");
    }

    [Fact]
    public Task A_remaining_hangfire_server_stops_the_start() =>
        AssertNoStartAsync("Remove AddHangfireServer", static swim => swim.Services.AddHangfireServer());

    [Fact]
    public Task A_background_process_stops_the_start() =>
        AssertNoStartAsync("Convert it to a BackgroundService", static swim => swim.Services.AddSingleton<IBackgroundProcess, Cleaner>());

    [Fact]
    public Task Configuring_hangfire_last_stops_the_start() =>
        AssertNoStartAsync("Call AddHangfire before", static swim => swim.Services.AddHangfire(static _ => { }));

    [Fact]
    public Task Configuring_hangfire_last_is_explained_in_a_dry_run_too() => AssertNoStartAsync(
        "Call AddHangfire before",
        static swim => swim.ImportFromHangfire(static import => import.DryRun = true).Services
            .AddHangfireServer().AddHangfire(static config => config.UseInMemoryStorage()));

    [Fact]
    public Task An_import_without_a_storage_stops_the_start() =>
        AssertNoStartAsync("need Hangfire's storage", static swim => swim.ImportFromHangfire());

    [Fact]
    public async Task A_server_that_the_application_creates_itself_is_rejected()
    {
        await using var host = await TestHost.NodeAsync();
        Assert.Contains("call Serve", Assert.ThrowsAny<NotSupportedException>(() => new BackgroundJobServer()).Message);
    }

    [Fact]
    public void Mistakes_in_the_registration_are_explained()
    {
        Assert.Contains("Allow<Program>()", MessageOf(static swim => swim.AddHangfireJobs(static o => o.Serve())));
        Assert.Contains("only once", MessageOf(static swim => swim.AddHangfireJobs(Serve).AddHangfireJobs(Serve)));
        Assert.Contains("AddHangfireJobs first", MessageOf(static swim => swim.ImportFromHangfire()));
        Assert.Contains("not both", MessageOf(static swim => swim.AddHangfireJobs(Serve).ImportFromHangfire().ReturnToHangfire()));
        Assert.Contains("AddSwimWorker", MessageOf(static swim => swim.Services.AddHangfireJobs(Serve)));
        Assert.Contains("lowercase", MessageOf(static swim => swim.AddHangfireJobs(static o => o.Serve(1, "Mail"))));

        static string MessageOf(Action<SwimBuilder> add) =>
            Assert.ThrowsAny<Exception>(() => add(new ServiceCollection().AddSwimNode())).Message;
    }

    [Theory, InlineData("queued"), InlineData("delayed"), InlineData("recurring")]
    public async Task Jobs_in_a_storage_that_nothing_imports_from_stop_the_start(string kind)
    {
        using var old = MemoryStorage.Create();
        var jobs = new BackgroundJobClient(old);
        if (kind == "queued") jobs.Enqueue(() => HasStarted());
        else if (kind == "delayed") jobs.Schedule(() => HasStarted(), TimeSpan.FromDays(1));
        else new RecurringJobManager(old).AddOrUpdate("report", () => HasStarted(), Cron.Daily());

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => StartWithAsync(old));
        Assert.Contains("Call ImportFromHangfire", error.Message);
    }

    [Fact]
    public async Task A_storage_that_has_only_failed_and_deleted_jobs_can_stay()
    {
        using var old = MemoryStorage.Create();
        var jobs = new BackgroundJobClient(old);
        jobs.Delete(jobs.Enqueue(() => HasStarted()));
        var failed = jobs.Schedule(() => HasStarted(), TimeSpan.FromDays(1));
        jobs.ContinueJobWith(failed, () => HasStarted());
        using (var connection = old.GetConnection()) OldStorage.Apply(old, connection, failed, new FailedState(new IOException()));

        await using var host = await StartWithAsync(old);

        Assert.Same(host.Storage, JobStorage.Current);
    }

    [Fact]
    public async Task No_job_runs_until_the_application_has_started()
    {
        _hasStarted = false;
        await using var host = await TestHost.NodeAsync(static swim => swim.Services.AddHostedService<SlowStartup>());

        await Wait.UntilAsync(() => host.Monitor.SucceededListCount() == 1);
        Assert.Equal("true", host.Monitor.SucceededJobs(0, 1)[0].Value.Result);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_application_that_deletes_processing_jobs_at_startup_keeps_its_queued_jobs()
    {
        await using var previous = await TestHost.Build(static services =>
            services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<TestHost>())).StartAsync();
        var queued = previous.Jobs.Enqueue(() => HasStarted());
        await previous.Web.StopAsync();

        await using var next = await TestHost.NodeAsync(
            static swim => swim.Services.AddHostedService<OrphanCleanup>(), settings: $"Swim:Node:Data={previous.DataDirectory}");

        await next.WaitForStateAsync(queued, "Succeeded");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Recurring_jobs_are_held_while_another_process_has_the_data_directory()
    {
        await using var previous = await TestHost.NodeAsync();
        previous.Recurring.AddOrUpdate("obsolete", () => HasStarted(), Cron.Never());
        await using var next = TestHost.Build(
            static services => services.AddHangfire(static _ => { }).AddSwimClient(static o => o.CallTimeout = TimeSpan.FromSeconds(3))
                .AddSwimNode().AddHangfireJobs(Serve),
            $"Swim:Node:Data={previous.DataDirectory}", "Swim:Node:LockWait=5m");

        next.Recurring.AddOrUpdate("report", () => HasStarted(), Cron.Daily());
        next.Recurring.AddOrUpdate("report", () => HasStarted(), Cron.Yearly());
        next.Recurring.RemoveIfExists("obsolete");
        Assert.Throws<SwimException>(() => next.Recurring.Trigger("stored"));
        await next.StartAsync();
        await previous.Web.StopAsync();

        await Wait.UntilAsync(() => next.Get<Node.Embedding.EmbeddedNode>().HasStarted);
        await Wait.UntilAsync(() => !next.Get<Recurring.RecurringSchedules>().HasHeldChanges);
        using var connection = next.Storage.GetConnection();
        Assert.Equal([("report", Cron.Yearly())], connection.GetRecurringJobs().Select(static job => (job.Id, job.Cron)));
        Assert.Contains(next.Log, static line => line.Id == 2208);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_test_cluster_runs_delayed_jobs_on_its_own_clock()
    {
        await using var host = await TestHost.NodeAsync(static swim => swim.Services.AddSwimTestCluster());
        var cluster = host.Get<SwimTestCluster>();
        var parent = host.Jobs.Schedule(() => HasStarted(), cluster.Time.GetUtcNow().AddDays(3));
        var child = host.Jobs.ContinueJobWith(parent, () => HasStarted());

        await cluster.AdvanceAsync(TimeSpan.FromDays(2));
        Assert.Equal("Awaiting", host.StateOf(child));
        await cluster.AdvanceAsync(TimeSpan.FromDays(2));
        await host.WaitForStateAsync(child, "Succeeded");
    }

    private static void Serve(HangfireJobsOptions options) => options.Allow<StartupTests>().Serve();

    private static Task<TestHost> StartWithAsync(JobStorage old) =>
        TestHost.Build(services => services.AddHangfire(c => c.UseStorage(old)).AddSwimNode().AddHangfireJobs(Serve)).StartAsync();

    private static async Task AssertNoStartAsync(string remedy, Action<SwimBuilder> add) =>
        Assert.Contains(remedy, (await Assert.ThrowsAnyAsync<Exception>(() => TestHost.NodeAsync(add))).Message);

    private sealed class Cleaner : IBackgroundProcess
    {
        public void Execute(BackgroundProcessContext context) => context.Wait(TimeSpan.FromMinutes(1));
    }

    // It stays in its startup until the job has been assigned to a worker.
    private sealed class OrphanCleanup(IHostApplicationLifetime lifetime, SwimClient swim, JobStorage storage) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            for (var tries = 0; ; tries++)
            {
                if ((await swim.ListAsync(new(), cancellationToken)).Workflows is [{ Activity: V1.WorkflowActivity.Running }]) break;
                Assert.True(tries < 3_000, "The worker didn't take the job.");
                await Task.Delay(20, cancellationToken);
            }

            lifetime.ApplicationStarted.Register(
                () => storage.GetMonitoringApi().ProcessingJobs(0, int.MaxValue).ForEach(static job => BackgroundJob.Delete(job.Key)));
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class SlowStartup(IBackgroundJobClient jobs, JobStorage storage) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            var (id, cluster) = (jobs.Enqueue(() => HasStarted()), ((Storage.SwimStorage)storage).Jobs);
            await Wait.UntilAsync(() => cluster.Attempts.Find(cluster.Find(id)!.Run!.WorkflowId) is not null);
            Assert.Equal(1, storage.GetMonitoringApi().EnqueuedCount("default"));
            await Task.Delay(200, cancellationToken);
            _hasStarted = true;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
