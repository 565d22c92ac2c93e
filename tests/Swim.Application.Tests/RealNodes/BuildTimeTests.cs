using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Reflection.Emit;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.RealNodes;

/// <summary>The application is started by the tool that writes its OpenAPI document.</summary>
[Collection(nameof(WholeProcess))]
public sealed class BuildTimeTests : IDisposable
{
    private readonly Assembly? _entry = Assembly.GetEntryAssembly();

    public BuildTimeTests()
    {
        var tool = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("GetDocument.Insider"), AssemblyBuilderAccess.Run);
        Assembly.SetEntryAssembly(tool.DefineDynamicModule("Tool").DefineType("Program").CreateType().Assembly);
    }

    public void Dispose() => Assembly.SetEntryAssembly(_entry);

    [Fact]
    public async Task No_node_starts_and_a_call_says_why()
    {
        await using var app = await TestApp.NodeAsync(AddWork, null, "Swim:Node:Tls=on");

        var failure = await Assert.ThrowsAsync<SwimException>(() => app.Client.EnqueueAsync<Mailer>(m => m.Once()));

        Assert.Contains("starts no node", failure.Message);
        Assert.Empty(Directory.GetFileSystemEntries(app.Web.Configuration.GetValue<string>("Swim:Node:Data")!));
        AssertNothingRuns(app);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Calls_that_startup_awaits_go_to_a_temporary_node()
    {
        using var seed = new TcpListener(IPAddress.Loopback, 0);
        seed.Start();
        await using var app = await TestApp.NodeAsync(
            static swim => swim.AddTasks<Mailer>().Services.AddSingleton<Journal>().AddHostedService<Seeder>(),
            null, "Swim:Node:Tls=on", $"Swim:Node:Seeds={seed.LocalEndpoint}");
        var temporary = app.Web.Services.GetRequiredService<EmbeddedNode>().Build!.Data!.FullName;

        AssertNothingRuns(app);
        await app.Web.StopAsync();

        Assert.False(seed.Pending());
        Assert.False(Directory.Exists(temporary));
        Assert.Empty(Directory.GetFileSystemEntries(app.Web.Configuration.GetValue<string>("Swim:Node:Data")!));
    }

    [Fact]
    public async Task No_worker_connects()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();

        await using var app = await TestApp.WorkerAsync(AddWork, new ServerAddress("127.0.0.1", ((IPEndPoint)server.LocalEndpoint).Port));

        AssertNothingRuns(app);
        Assert.False(server.Pending());
    }

    private static void AddWork(SwimBuilder swim) => swim.AddTasks<Mailer>().AddSchedule<Mailer>("nightly", "@daily", m => m.Once())
        .Services.AddSingleton<Journal>().Configure<SwimClientOptions>(static client => client.RoundsMax = 1);

    // One runs the handlers, and one the schedules and the outbox.
    private static void AssertNothingRuns(TestApp app) => Assert.Equal(
        [false, false],
        app.Web.Services.GetServices<IHostedService>().OfType<BackgroundService>().Select(static one => one.ExecuteTask is not null));

    private sealed class Seeder(SwimClient client) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            var job = await client.EnqueueAsync<Mailer>(m => m.Once(), new() { Key = "seed" }, cancellationToken);
            Assert.Equal(job.Id, (await client.FindAsync("seed", cancel: cancellationToken))?.Id);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
