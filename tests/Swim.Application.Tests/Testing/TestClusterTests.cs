using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Node;

namespace Swim.Application.Tests.Testing;

[Trait("Speed", "Slow")]
public sealed class TestClusterTests
{
    private const string Charge = "tasks: [{ id: t, tool: 'shop:charge' }]";

    [Theory, InlineData(1, 3), InlineData(3, 3), InlineData(1, 3_000), InlineData(5, 400)]
    public async Task Days_pass_and_the_cluster_works_afterwards(int nodes, int days)
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = nodes });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = TimeSpan.FromDays(days) });

        await cluster.AdvanceAsync(TimeSpan.FromDays(days));
        var next = await cluster.Client.EnqueueAsync((Mailer m) => m.Send(2));
        await next.ResultAsync();

        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines);
        Assert.InRange((cluster.Time.GetUtcNow() - Clusters.Start).TotalDays, days, days + 0.001);
        Assert.True(next.Workflow.Acked >= V1.AckLevel.K);
    }

    [Fact]
    public async Task A_killed_node_keeps_its_disk_and_the_others_go_on()
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = 3 });
        for (var order = 0; order < 10; order++)
            await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(order), new() { Delay = TimeSpan.FromHours(order + 1) });

        await cluster.KillAsync(0);
        await cluster.AdvanceAsync(TimeSpan.FromHours(5));
        Assert.Equal(5, journal.Lines.Count);
        await Assert.ThrowsAsync<SwimException>(() => cluster.ClientOf(0).ListAsync(new()));
        await cluster.KillAsync(1);
        await cluster.KillAsync(2);
        await cluster.AdvanceAsync(TimeSpan.FromHours(5));
        Assert.Equal(5, journal.Lines.Count);
        await cluster.HealAsync();

        Assert.Equal(10, journal.Lines.Count);
    }

    [Fact]
    public async Task Only_the_larger_side_of_a_partition_runs_a_stored_task()
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = 3 });
        var flow = Flow.Identity<int>().Delay(TimeSpan.FromHours(1)).Then(Flow.Step((Mailer m, int order) => m.Send(order)));
        await cluster.Client.StartAsync(flow, 1);
        var careful = await cluster.Client.StartAsync(flow, 2, new() { NeedsMajority = true });

        await cluster.PartitionAsync(0);
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));
        await cluster.HealAsync();

        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines.Order());
        Assert.Equal(2, (await careful.ResultAsync()).Order);
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_kill_after_a_handler_makes_it_run_again_with_the_same_key(int nodes)
    {
        var keys = new List<string>();
        await using var cluster = new SwimTestCluster(
            new() { Nodes = nodes }, swim => swim.AddTask("shop:charge", (TaskContext task) => keys.Add(task.IdempotencyKey)));

        cluster.KillAfter("shop:charge");
        await (await cluster.Client.StartAsync(Charge)).ResultAsync();

        Assert.Equal([keys[0], keys[0]], keys);
        Assert.Contains("There are: shop:charge", Assert.Throws<ArgumentException>(() => cluster.KillAfter("shop:chrage")).Message);
    }

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public async Task Exploring_finds_a_handler_that_ignores_its_key_and_the_seed_repeats_it(int nodes)
    {
        var first = new SwimTestOptions { Nodes = nodes };

        await SwimTestCluster.ExploreAsync(12, first, static options => ChargeOnceAsync(options, usesKey: true));
        var found = await Assert.ThrowsAsync<SwimExplorationException>(
            () => SwimTestCluster.ExploreAsync(50, first, static options => ChargeOnceAsync(options, usesKey: false)));

        Assert.Contains("just after shop:charge had returned", found.Message);
        Assert.Contains($"Seed = {found.Seed}, RandomFaults = true", found.Message);
        await Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(() => ChargeOnceAsync(found.Options, usesKey: false));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_seed_repeats_a_run_exactly_and_another_does_not()
    {
        var runs = await Task.WhenAll(RunAsync(5), RunAsync(5), RunAsync(6));

        Assert.Equal(runs[0], runs[1]);
        Assert.NotEqual(runs[0], runs[2]);

        static async Task<string> RunAsync(int seed)
        {
            await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = 3, Seed = seed, RandomFaults = true });
            var flow = Flow.Identity<int[]>().ForEach(Flow.Step((Mailer m, int order) => m.Send(order)));
            var run = await cluster.Client.StartAsync(flow, [1, 2, 3, 4, 5, 6]);
            await run.ResultAsync();
            var ticks = journal.Times.Select(static time => time.Ticks);
            return $"{run.Workflow.Id} {string.Join(',', journal.Lines)} {string.Join(',', ticks)}";
        }
    }

    [Fact]
    public async Task A_handler_can_enqueue_a_job_and_wait_for_it()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTask("a:outer", static async (TaskContext task) =>
            await (await task.Services.GetRequiredService<SwimClient>().EnqueueAsync((Mailer m) => m.Send(7))).ResultAsync()));

        var run = await cluster.Client.StartAsync("{ tasks: [{ id: t, tool: 'a:outer' }], output: '$OUTPUT[t]' }");

        Assert.Equal(new Receipt(7, "en"), await run.ResultAsync<Receipt>());
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task The_cluster_waits_for_a_handler_that_has_given_up_waiting_for_a_job(bool isGivenUpBefore)
    {
        using var giving = new CancellationTokenSource();
        var hasEnded = false;
        await using var cluster = Clusters.Mailing(out _, swim => swim.AddTask("shop:charge", async (TaskContext task) =>
        {
            var client = task.Services.GetRequiredService<SwimClient>();
            var job = await client.EnqueueAsync<Mailer>(m => m.Send(7), new() { Delay = TimeSpan.FromDays(1) });
            if (isGivenUpBefore) await giving.CancelAsync();
            await ((Task)job.ResultAsync(giving.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(500);
            hasEnded = true;
        }));
        await cluster.Client.StartAsync(Charge);
        await cluster.SettleAsync();

        await giving.CancelAsync();
        await cluster.SettleAsync();

        Assert.True(hasEnded);
    }

    [Fact]
    public async Task Real_time_in_a_handler_is_no_timeout_and_its_log_is_kept()
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTask("shop:charge", SlowAsync, timeout: "100ms"));

        var run = await cluster.Client.StartAsync(Charge);
        var states = await run.WatchAsync().Select(static workflow => workflow.State).ToListAsync();

        Assert.Equal(WorkflowState.Succeeded, states[^1]);
        Assert.Equal("slow", Assert.Single((await cluster.Client.LogsAsync(new() { WorkflowId = run.Id, TaskId = "t" })).Entries).Text);

        static Task SlowAsync(TaskContext task)
        {
            task.Logger.Log(Microsoft.Extensions.Logging.LogLevel.Information, default, "slow", null, static (text, _) => text);
            return Task.Delay(500);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_handler_that_hangs_fails_the_test_by_its_name()
    {
        var options = new SwimTestOptions { HandlerPatience = TimeSpan.FromSeconds(5) };
        await using var cluster = new SwimTestCluster(
            options, static swim => swim.AddTask("shop:charge", static (CancellationToken stop) => Task.Delay(Timeout.Infinite, stop)));
        var run = await cluster.Client.StartAsync(Charge);

        Assert.Contains(
            "The handler of shop:charge has not returned", (await Assert.ThrowsAsync<TimeoutException>(cluster.SettleAsync)).Message);
        Assert.Equal("TEST_CLUSTER_STOPPED", (await Assert.ThrowsAsync<SwimException>(() => run.ResultAsync())).Code);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Waiting_for_a_result_that_needs_time_says_what_to_do()
    {
        await using var cluster = Clusters.Mailing(out _, options: new() { HandlerPatience = TimeSpan.FromSeconds(5) });
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = TimeSpan.FromDays(1) });

        Assert.Contains("Call AdvanceAsync", (await Assert.ThrowsAsync<SwimException>(() => job.ResultAsync())).Message);
    }

    [Fact]
    public async Task Work_goes_on_without_a_call_that_waits_for_it()
    {
        var charged = new TaskCompletionSource();
        await using var cluster = new SwimTestCluster(swim => swim.AddTask("shop:charge", charged.SetResult));

        await cluster.Client.StartAsync(Charge);

        await charged.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Requests_and_programs_fail_unless_they_are_stubbed()
    {
        await using var cluster = new SwimTestCluster(static _ => { });
        const string Get =
            "{ tasks: [{ id: t, tool: 'http:get', arguments: { url: 'https://shop.invalid/a' } }], output: '$OUTPUT[t].body' }";
        var program = await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'shell:exec', arguments: { argv: ['true'] } }]");

        cluster.Stub("http:get", static request => new { Status = 200, Body = $"from {request["url"]}" });

        Assert.Equal("from https://shop.invalid/a", await (await cluster.Client.StartAsync(Get)).ResultAsync<string>());
        Assert.Contains("Call Stub", (await Assert.ThrowsAsync<WorkflowFailedException>(() => program.ResultAsync())).Message);
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task It_replaces_the_node_or_the_servers_of_an_application(bool isNode)
    {
        var data = Path.Combine(Path.GetTempPath(), $"swim-unused-{Guid.NewGuid():N}");
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var swim = isNode
            ? builder.Services.AddSwimNode(node => (node.Data, node.Tls) = (data, Node.Configuration.TlsMode.On))
            : builder.Services.AddSwimWorker("nowhere.invalid");
        swim.AddTasks<Mailer>().Services.AddRoutingCore().AddSingleton<Journal>().AddSwimTestCluster();
        await using var app = builder.Build();
        app.MapSwim().AllowAnonymous();
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };

        var job = await app.Services.GetRequiredService<SwimClient>().EnqueueAsync<Mailer>(m => m.Send(7), new() { Key = "a/b c" });
        await app.Services.GetRequiredService<SwimTestCluster>().SettleAsync();

        Assert.Equal(job.Id, (await http.GetFromJsonAsync<Dictionary<string, string>>("/swim/v1/find?key=a%2Fb%20c"))!.Values.Single());
        Assert.Contains("orderId", await http.GetStringAsync($"/swim/v1/workflows/{job.Id}/input?task_id=swim-job"));
        Assert.Contains("1 succeeded", await http.GetStringAsync("/swim"));
        Assert.Contains("orderId", await http.GetStringAsync($"/swim?run={job.Id}"));
        Assert.Contains("The members could not be loaded", await http.GetStringAsync("/swim?view=cluster"));
        Assert.Equal(HealthStatus.Healthy, (await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);
        Assert.False(Directory.Exists(data));
        await app.StopAsync();
    }

    [Fact]
    public async Task Wrong_use_is_named()
    {
        await using var cluster = new SwimTestCluster(static _ => { });

        Assert.Contains(
            "must come after", Assert.Throws<InvalidOperationException>(() => new ServiceCollection().AddSwimTestCluster()).Message);
        Assert.Throws<ArgumentOutOfRangeException>(() => new SwimTestCluster(new() { Nodes = 0 }, static _ => { }));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => cluster.KillAsync(1));
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.PartitionAsync(0));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => cluster.AdvanceAsync(TimeSpan.FromDays(-1)));
        Assert.Equal("UNIMPLEMENTED", (await Assert.ThrowsAsync<SwimException>(() => cluster.Client.StatusAsync())).Code);
    }

    private static async Task ChargeOnceAsync(SwimTestOptions options, bool usesKey)
    {
        var charges = new HashSet<string>();
        await using var cluster = new SwimTestCluster(options, swim =>
            swim.AddTask("shop:charge", (TaskContext task) => charges.Add(usesKey ? task.IdempotencyKey : $"{charges.Count}")));
        await (await cluster.Client.StartAsync(Charge)).ResultAsync();
        Assert.Single(charges);
    }
}
