using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Handlers;

public sealed class PoolSlotsTests
{
    [Fact]
    public async Task Slots_come_from_the_code_then_from_the_configuration_and_then_from_the_default()
    {
        using var log = new KeptLines();
        await using var cluster = new SwimTestCluster(swim =>
            Configured(swim, "video:Slots=1", "AUDIO:Slots=3", "vidoe:Slots=1")
                .Configure(static o => (o.Slots, o.Pools["video"].Slots) = (4, 2))
                .Services.AddLogging(logging => logging.AddProvider(log)));

        foreach (var (pool, slots) in new[] { ("video", 2), ("audio", 3), ("text", 4) })
        {
            for (var task = 0; task < 5; task++) await cluster.Client.StartAsync(TestApp.One($"{pool}:hold"));
            Assert.Equal((5, slots), await Overlaps.OfAsync(cluster));
        }

        Assert.Contains("options for the pool 'vidoe'", Assert.Single(log.All, static line => line.Event == 2327).Text);
    }

    [Fact]
    public void Wrong_slots_stop_the_start()
    {
        var faults = Assert.Throws<InvalidOperationException>(() => new SwimTestCluster(static swim =>
            Configured(swim, "audio:Slots=many").Configure(static o => o.Pools["video"].Slots = 0))).Message;

        Assert.Contains("Pools[\"video\"].Slots (0) must be 1 to 10000.", faults);
        Assert.Contains("Swim:Worker:Pools:audio:Slots ('many') must be a number", faults);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task A_node_and_a_separate_worker_announce_the_slots_of_each_pool()
    {
        await using var node = await TestApp.NodeAsync(
            static swim => swim.AddTask("video:cut", static () => 1), null, "Swim:Worker:Pools:video:Slots=2");
        var address = new ServerAddress("127.0.0.1", node.Web.Services.GetRequiredService<Node.Embedding.EmbeddedNode>().Started!.GrpcPort);
        await using var worker = await TestApp.WorkerAsync(
            static swim => swim.AddTask("audio:cut", static () => 1).Configure(static o => o.Pools["audio"].Slots = 3), address);

        await node.RunAsync("video:cut");
        await node.RunAsync("audio:cut");

        var groups = (await node.Client.WorkersAsync()).Groups;
        Assert.Equal([("audio", 3), ("video", 2)], groups.Select(static group => (group.Pool, group.Slots)).Order());
    }

    private static SwimBuilder Configured(SwimBuilder swim, params string[] settings)
    {
        var configuration = new ConfigurationBuilder().AddCommandLine([.. settings.Select(static one => $"Swim:Worker:Pools:{one}")]);
        swim.Services.AddSingleton<IConfiguration>(configuration.Build()).AddSingleton<Overlaps>();
        foreach (var pool in new[] { "video", "audio", "text" })
            swim.AddTask($"{pool}:hold", static (TaskContext task) => task.Services.GetRequiredService<Overlaps>().HoldAsync());
        return swim;
    }
}
