using System.Collections.Concurrent;
using Hangfire.Server;
using Hangfire.Storage;
using Microsoft.AspNetCore.Builder;
using Swim.Client;
using Swim.Hangfire.Storage;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>The adapter on several instances and with separate workers, and what Swim's dashboard shows.</summary>
public sealed class ClusterTests
{
    private static readonly ConcurrentQueue<(string Id, JobStorage Storage)> Runs = new();
    private static int _running, _overlaps;

    public static void Work(PerformContext context) => Runs.Enqueue((context.BackgroundJob.Id, context.Storage));

    [AutomaticRetry(Attempts = 0)]
    public static void Fail() => throw new IOException("The mail server is down.");

    [DisableConcurrentExecution(1)]
    public static void WorkAlone(PerformContext context)
    {
        if (Interlocked.Increment(ref _running) > 1) Interlocked.Increment(ref _overlaps);
        Thread.Sleep(10);
        Interlocked.Decrement(ref _running);
        Work(context);
    }

    internal static async Task AssertLockIsSharedAsync(TestHost first, TestHost second)
    {
        await Wait.UntilAsync(() => new[] { first, second }.All(static host => ((SwimMonitor)host.Monitor).CountServingProcesses() == 2));
        first.Recurring.AddOrUpdate("report", () => Work(null!), Cron.Never());

        ReadUnderLock(first, Wait.Timeout, () =>
            Assert.Throws<DistributedLockTimeoutException>(() => ReadUnderLock(second, TimeSpan.Zero, static () => { })));
        ReadUnderLock(second, Wait.Timeout, static () => { });

        static void ReadUnderLock(TestHost host, TimeSpan timeout, Action then)
        {
            using var connection = (JobStorageConnection)host.Storage.GetConnection();
            using var _ = connection.AcquireDistributedLock("lock:recurring-job:report", timeout);
            Assert.Null(connection.GetValueFromHash("recurring-job:report", "Running"));
            then();
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Three_instances_share_jobs_continuations_locks_and_recurring_jobs()
    {
        await using var first = await TestHost.NodeAsync(settings: TestKeys.Settings);
        string[] joining = [.. TestKeys.Settings, $"Swim:Node:Seeds={first.Address()}"];
        await using var second = await TestHost.NodeAsync(settings: joining);
        await using var third = await TestHost.NodeAsync(settings: joining);
        TestHost[] hosts = [first, second, third];
        await Wait.UntilAsync(() => hosts.All(static host => host.Node().IsReady && host.Node().PlansAmong == 3));

        var parents = Enumerable.Range(0, 30).Select(at => hosts[at % 3].Jobs.Enqueue(() => WorkAlone(null!))).ToList();
        var children = parents.Select((parent, at) => hosts[(at + 1) % 3].Jobs.ContinueJobWith(parent, () => Work(null!))).ToList();
        var deleted = first.Jobs.Schedule(() => Work(null!), TimeSpan.FromHours(1));
        Assert.True(second.Jobs.Delete(deleted));
        foreach (var host in hosts) host.Recurring.AddOrUpdate("report", () => Work(null!), Cron.Never());
        var triggered = third.Get<IRecurringJobManagerV2>().TriggerJob("report");

        foreach (var id in children.Append(triggered)) await first.WaitForStateAsync(id, "Succeeded");
        await third.WaitForStateAsync(deleted, "Deleted");
        var order = Runs.Select(static run => run.Id).ToList();
        Assert.All(parents.Zip(children), pair => Assert.InRange(order.IndexOf(pair.First), 0, order.IndexOf(pair.Second)));
        Assert.Equal(0, _overlaps);
        Assert.Single((await second.Swim.ListSchedulesAsync(new())).Schedules);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Instances_without_a_storage_share_the_lock_of_a_recurring_job()
    {
        await using var first = await TestHost.NodeAsync(settings: TestKeys.Settings);
        await using var second = await TestHost.NodeAsync(settings: [.. TestKeys.Settings, $"Swim:Node:Seeds={first.Address()}"]);
        await AssertLockIsSharedAsync(first, second);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Separate_workers_run_the_queues_that_they_serve_for_a_separate_client()
    {
        const string Pools = "hangfire:* hangfire.default:* hangfire.video:*";
        await using var node = await TestHost.Build(static services => services.AddSwimNode(), TestKeys.Settings).StartAsync();
        await using var client = await TestHost.Build(services =>
            Connect(services, node, $"submit {Pools}").AddHangfireJobs(static o => o.Allow<ClusterTests>())).StartAsync();
        var video = client.Jobs.Enqueue("video", () => Work(null!));
        var next = client.Jobs.ContinueJobWith(video, () => Work(null!));

        await using var general = await StartWorkerAsync("default");
        Assert.Equal("Enqueued", client.StateOf(video));
        await using var encoder = await StartWorkerAsync("video");

        await client.WaitForStateAsync(next, "Succeeded");
        Assert.Contains((video, encoder.Storage), Runs);
        Assert.Contains((next, general.Storage), Runs);

        Task<TestHost> StartWorkerAsync(string queue) => TestHost.Build(services =>
            Connect(services, node, $"submit {Pools} serve=hangfire serve=hangfire.{queue}")
                .AddSwimWorker().AddHangfireJobs(o => o.Allow<ClusterTests>().Serve(2, queue))).StartAsync();
    }

    [Fact]
    public async Task The_dashboard_shows_the_call_with_its_queue_and_exception()
    {
        await using var host = await TestHost.NodeAsync(map: static web => web.MapSwim().AllowAnonymous());
        var id = host.Jobs.Enqueue<Mailer>(mailer => mailer.Send(7, CancellationToken.None));
        await host.WaitForStateAsync(id, "Failed");
        var workflow = (await host.Swim.ListAsync(new())).Workflows.Single().WorkflowId;
        using var http = new HttpClient { BaseAddress = new Uri(host.Web.Urls.Single()) };

        foreach (var path in new[] { "/swim", $"/swim?run={workflow}" })
        {
            var text = System.Text.RegularExpressions.Regex.Replace(await http.GetStringAsync(path), "<[^>]*>", "");
            Assert.Matches(@"(?s)Mailer\.Send\s*\(7\).*InvalidOperationException.*The mailbox is full", text);
            Assert.Contains("hangfire-queue=default", text);
        }
    }

    [Fact]
    public async Task A_continuation_that_has_lost_its_link_is_released_by_the_sweep()
    {
        await using var host = await TestHost.NodeAsync();
        var parent = host.Jobs.Schedule(() => Work(null!), TimeSpan.FromDays(1));
        var child = host.Jobs.ContinueJobWith(parent, () => Work(null!));
        var link = (await host.Swim.ListAsync(new() { NamePrefix = "hangfire:link" })).Workflows.Single();
        await host.Swim.CancelAsync(link.WorkflowId);
        host.Jobs.Requeue(parent);
        await host.WaitForStateAsync(parent, "Succeeded");

        await host.Web.Services.GetServices<Client.Hosting.PeriodicService>().OfType<Running.ContinuationSweep>().Single().RunAsync(default);

        await host.WaitForStateAsync(child, "Succeeded");
    }

    [Fact]
    public async Task Deleting_a_failed_parent_leaves_no_failed_link_behind()
    {
        await using var host = await TestHost.NodeAsync();
        var parent = host.Jobs.Enqueue(() => Fail());
        var child = host.Jobs.ContinueJobWith(parent, () => Work(null!));
        await host.WaitForStateAsync(parent, "Failed");
        var link = (await host.Swim.ListAsync(new() { NamePrefix = "hangfire:link" })).Workflows.Single();

        host.Jobs.Delete(parent);

        await host.WaitForStateAsync(child, "Deleted");
        await Wait.UntilAsync(() => Jobs.Blocking.BlockOrNull(host.Swim.GetAsync(link.WorkflowId)) is null);
    }

    [Fact]
    public async Task A_hundred_callers_on_pool_threads_do_not_starve_the_node()
    {
        await using var host = await TestHost.NodeAsync();

        var ids = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => Task.Run(() => host.Jobs.Enqueue(() => Work(null!)))));

        await Wait.UntilAsync(() => !ids.Except(Runs.Select(static run => run.Id)).Any());
    }

    private static IServiceCollection Connect(IServiceCollection services, TestHost node, string grants) =>
        services.AddHangfire(static _ => { }).AddSwimClient(options =>
        {
            options.Servers = [node.Address()];
            options.Token = TestKeys.Token(grants);
        });

    public sealed class Mailer
    {
        [AutomaticRetry(Attempts = 0)]
        public void Send(int userId, CancellationToken cancel) => throw new InvalidOperationException("The mailbox is full.");
    }
}
