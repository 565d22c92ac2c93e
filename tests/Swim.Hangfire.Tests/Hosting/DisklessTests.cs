using System.Net;
using System.Net.Http.Json;
using Hangfire.InMemory;
using Hangfire.Logging;
using Microsoft.AspNetCore.Builder;
using Swim.Application.Tests.Diskless;
using Swim.Client;
using Swim.Hangfire.Tests.Migration;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>The adapter in a web application that has no node, and is a worker of a separate node with TLS.</summary>
[Trait("Speed", "Long")]
public sealed class DisklessTests : IAsyncLifetime
{
    private TestHost _node = null!;

    public async Task InitializeAsync()
    {
        // An earlier test's application may have left its disposed logger factory behind.
        LogProvider.SetCurrentLogProvider(null);
        _node = await SeparateNode.StartAsync();
    }

    public Task DisposeAsync() => _node.DisposeAsync().AsTask();

    [Fact]
    [Trait("Runs", "Always")]
    public async Task A_dry_run_and_then_an_import_start_while_the_cluster_is_down()
    {
        using var old = new InMemoryStorage();
        var id = new BackgroundJobClient(old).Enqueue(() => Work.Run("imported", null));
        new RecurringJobManager(old).AddOrUpdate("report", () => Work.Run("report", null), Cron.Never());

        using (var port = new PortRelay())
        {
            await using var dryRun = await Build(port.Address, old, static swim => swim.ImportFromHangfire(static o => o.DryRun = true))
                .StartAsync();
            port.Open(_node.Address());
            await Wait.UntilAsync(() => dryRun.Log.Any(static line => line.Id == Deployment.WouldImport));
            Assert.Empty((await _node.Swim.ListAsync(new())).Workflows);
        }

        using var laterPort = new PortRelay();
        await using var import = Build(laterPort.Address, old, static swim => swim.ImportFromHangfire());
        import.Recurring.AddOrUpdate("early", () => Work.Run("early", null), Cron.Never());
        await import.StartAsync();
        laterPort.Open(_node.Address());

        await Wait.UntilAsync(() => import.Log.Any(static line => line.Id == Deployment.Finished));
        await import.WaitForStateAsync(id, "Succeeded");
        Assert.Equal(["hf:early", "hf:report"], (await _node.Swim.ListSchedulesAsync(new())).Schedules.Select(static s => s.Name).Order());
    }

    [Fact]
    public async Task Users_of_the_dashboard_can_manage_jobs_but_cannot_submit_one_with_the_token_of_the_application()
    {
        await using var app = Build(_node.Address());
        app.Web.MapSwim().AllowAnonymous();
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri($"{app.Web.Urls.Single()}/swim/") };
        const string Handler = "hangfire.default:job", Document = $"tasks: [{{ id: swim-job, tool: '{Handler}' }}]";
        const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";
        (string Path, object Body)[] submissions =
        [
            ("v1/workflows", new { document = Document }),
            ("v1/workflows", new { document = Echo, failure_handler = Handler }),
            ("v1/batches", new { entries = new[] { new { request = new { document = Document } } } }),
            ("v1/jobs", new { handler = Handler }),
            ("v1/job-batches", new { jobs = new[] { new { handler = Handler } } }),
            ("v1/schedules/s", new { document = Document, cron = "@daily" }),
        ];

        foreach (var (path, body) in submissions)
        {
            using var response = await http.PostAsJsonAsync(path, body);
            Assert.Contains("which AddHangfireJobs added", await response.Content.ReadAsStringAsync());
        }

        using var form = new FormUrlEncodedContent([new("action", "submit"), new("document", Document)]);
        using var page = await http.PostAsync("?view=submit", form);
        Assert.Contains("which AddHangfireJobs added", await page.Content.ReadAsStringAsync());
        Assert.Empty((await _node.Swim.ListAsync(new())).Workflows);

        using var allowed = await http.PostAsJsonAsync("v1/workflows", new { document = Echo });
        Assert.Equal(HttpStatusCode.Created, allowed.StatusCode);
        app.Recurring.AddOrUpdate("manual", () => Work.Run("triggered", null), Cron.Never());
        using var trigger = await http.PostAsync("v1/schedules/hf:manual/trigger", content: null);
        await Wait.UntilAsync(static () => Work.RunsOf("triggered").Count > 0);
    }

    [Fact]
    public async Task Two_workers_of_one_node_share_the_lock_of_a_recurring_job()
    {
        await using var first = await Build(_node.Address()).StartAsync();
        await using var second = await Build(_node.Address()).StartAsync();
        await ClusterTests.AssertLockIsSharedAsync(first, second);
    }

    private static TestHost Build(ServerAddress node, JobStorage? old = null, Action<SwimBuilder>? add = null) => TestHost.Build(services =>
    {
        services.AddHangfire(hangfire => _ = old is null ? hangfire : hangfire.UseStorage(old));
        var swim = services.AddWorkerOf(node, SeparateNode.Grants).AddHangfireJobs(static o => o.Allow<TestHost>().Serve(2, "default"));
        add?.Invoke(swim);
    });
}
