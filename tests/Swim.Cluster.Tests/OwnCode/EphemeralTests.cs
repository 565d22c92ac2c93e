using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

/// <summary>Instances of an application that are all alike, and whose directories end with them.</summary>
public sealed class EphemeralTests
{
    private const int LeavesEarly = 1048;

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_instance_hands_over_the_only_copies_when_it_stops()
    {
        await using var cluster = await TestCluster.StartAsync(1, static (_, options) => options with { Replicas = 1 });
        using var client = cluster.Client(0);
        using var lines = new KeptLines();
        var ids = new List<string>();
        await using (var app = await StartAsync(cluster, lines, TestApp.Patience, "Swim:Node:Replicas=1"))
        {
            await UntilHealthyAsync(app);
            for (var i = 0; i < 40; i++) ids.Add(await SubmitAsync(app.Client));
            Assert.InRange((await app.Client.StatusAsync()).Workflows, 1, ids.Count);
        }

        Assert.DoesNotContain(lines.All, static line => line.Event == LeavesEarly);
        await UntilLeftAsync(client);
        foreach (var id in ids) Assert.Equal(WorkflowState.Succeeded, (await client.WaitAsync(id)).State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task It_hands_over_while_a_request_holds_the_web_server_and_that_request_can_still_submit()
    {
        await using var cluster = await TestCluster.StartAsync(1, static (_, options) => options with { Replicas = 1 });
        using var client = cluster.Client(0);
        using var lines = new KeptLines();
        var (begun, released) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var app = await TestApp.NodeAsync(
            swim => Prepare(swim, lines, 3 * TestApp.Patience).Configure<SwimWorkerOptions>(static worker => worker.DrainTimeout = TimeSpan.Zero),
            web => web.MapGet("/", async (SwimClient own) =>
            {
                begun.SetResult();
                await released.Task;
                return await SubmitAsync(own);
            }),
            $"ConnectionStrings:swim={cluster.Address(0)}", "Swim:Node:Replicas=1");
        await UntilHealthyAsync(app);
        var ids = new List<string>();
        for (var i = 0; i < 40; i++) ids.Add(await SubmitAsync(app.Client));
        using var http = new HttpClient { Timeout = 3 * TestApp.Patience };
        var request = http.GetStringAsync(new Uri(app.Web.Urls.Single()));
        await begun.Task.WaitAsync(TestApp.Patience);

        var stopped = app.Web.StopAsync();
        await UntilLeftAsync(client);
        released.SetResult();
        ids.Add(await request);
        await stopped;

        Assert.DoesNotContain(lines.All, static line => line.Event == LeavesEarly);
        foreach (var id in ids) Assert.Equal(WorkflowState.Succeeded, (await client.WaitAsync(id)).State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task When_the_time_is_up_it_leaves_anyway_and_names_the_owner_that_it_waited_for()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var client = cluster.Client(0);
        using var lines = new KeptLines();
        await using (var app = await StartAsync(cluster, lines, TimeSpan.FromSeconds(10), "Swim:Worker:DrainTimeout=7s"))
        {
            await UntilHealthyAsync(app);
            await cluster.StopNodeAsync(1);
            await SubmitAsync(app.Client);
        }

        Assert.Matches("wait for .*n1|too busy", Assert.Single(lines.All, static line => line.Event == LeavesEarly).Text);
        await UntilLeftAsync(client);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_sole_instance_just_stops()
    {
        using var lines = new KeptLines();
        await using (var app = await TestApp.NodeAsync(swim => Prepare(swim, lines, 2 * TestApp.Patience)))
        {
            await UntilHealthyAsync(app);
            await SubmitAsync(app.Client);
            await app.Web.StopAsync().WaitAsync(TestApp.Patience);
        }

        Assert.DoesNotContain(lines.All, static line => line.Event is 1047 or LeavesEarly);
    }

    [Fact]
    public async Task The_health_check_waits_for_the_initial_members_and_one_that_has_not_joined_leaves_no_dead_member()
    {
        // The other node waits too, because its only seed is a closed port.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)closed.LocalEndPoint!).Port;
        await using var cluster =
            new TestCluster { Configure = (_, options) => options with { Seeds = [new("127.0.0.1", port)], InitialMembers = 3 } };
        await cluster.StartNodeAsync(0);
        using var client = cluster.Client(0);
        using var lines = new KeptLines();
        await using (var app = await StartAsync(cluster, lines, 2 * TestApp.Patience, "Swim:Node:InitialMembers=3"))
        {
            await TestCluster.UntilAsync(
                "it says what it waits for",
                async () => await HealthOfAsync(app) is { Status: HealthStatus.Unhealthy, Description: { } why }
                    && why.Contains("2 of 3 initial members", StringComparison.Ordinal));
        }

        await UntilLeftAsync(client);
    }

    private static Task<TestApp> StartAsync(TestCluster cluster, KeptLines lines, TimeSpan shutdown, params string[] settings) =>
        TestApp.NodeAsync(swim => Prepare(swim, lines, shutdown), null, [$"ConnectionStrings:swim={cluster.Address(0)}", .. settings]);

    private static IServiceCollection Prepare(SwimBuilder swim, KeptLines lines, TimeSpan shutdown) => swim.Services
        .Configure<HostOptions>(host => host.ShutdownTimeout = shutdown)
        .AddLogging(logging => logging.AddProvider(new NeverDisposed(lines)))
        .AddSwimNode(static node => (node.Name, node.Ephemeral, node.RemoveDeadAfter) = ("pod", true, TimeSpan.FromMinutes(5))).Services;

    private static async Task<string> SubmitAsync(SwimClient client)
    {
        var request = new SubmitWorkflowRequest { Document = TestApp.One("builtin:echo", "arguments: { value: 1 }") };
        return (await client.SubmitAsync(request)).WorkflowId;
    }

    private static async Task<HealthReportEntry> HealthOfAsync(TestApp app) =>
        (await app.Web.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim"];

    private static Task UntilHealthyAsync(TestApp app) =>
        TestCluster.UntilAsync("it is healthy", async () => (await HealthOfAsync(app)).Status == HealthStatus.Healthy);

    private static Task UntilLeftAsync(SwimClient client) => TestCluster.UntilAsync(
        "it is known to have left",
        async () => (await client.MembersAsync()).Members.Single(static member => member.Name == "pod") is { State: MemberState.Left, Ephemeral: true });

    // The lines are read after the application has been disposed of.
    private sealed class NeverDisposed(KeptLines lines) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => lines.CreateLogger(categoryName);

        public void Dispose()
        {
        }
    }
}
