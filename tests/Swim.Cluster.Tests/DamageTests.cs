using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.State;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>A log that decayed, on real nodes.</summary>
public sealed class DamageTests
{
    private static readonly SubmitWorkflowRequest Echo = new() { Document = "name: echo\ntasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]" };

    [Fact]
    [Trait("Speed", "Long")]
    public async Task What_one_node_can_no_longer_read_it_gets_from_the_others()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var ids = new List<string>();
        using (var client = cluster.Client(0))
        {
            for (var i = 0; i < 10; i++) ids.Add((await client.RunAsync(Echo)).WorkflowId);
            foreach (var id in ids) await TestCluster.UntilAsync("all owners hold it", async () => (await client.GetAsync(id)).Durable == AckLevel.All);
        }

        await cluster.StopNodeAsync(1);
        Damage(cluster.DirectoryOf(1));
        await cluster.StartNodeAsync(1);
        await cluster.UntilAllSeeAsync(3);
        using var mended = cluster.Client(1);
        foreach (var id in ids)
        {
            Assert.Equal(WorkflowState.Succeeded, (await mended.GetAsync(id)).State);
            await TestCluster.UntilAsync("all owners hold it again", async () => (await mended.GetAsync(id)).Durable == AckLevel.All);
        }

        Assert.Equal(WorkflowState.Succeeded, (await mended.RunAsync(Echo)).State);
        Assert.Single(Directory.GetFiles(cluster.DirectoryOf(1), "damaged-cells-*.log"));
    }

    [Fact]
    public async Task A_node_alone_refuses_to_start_and_goes_on_only_when_it_is_told_to()
    {
        var home = Directory.CreateTempSubdirectory("swim-damage-");
        var options = OptionsOf(home);
        var ids = new List<string>();
        await WithNodeAsync(options, async client =>
        {
            for (var i = 0; i < 10; i++) ids.Add((await client.RunAsync(Echo)).WorkflowId);
        });
        Damage(home.FullName);
        var before = Directory.GetFiles(home.FullName).ToDictionary(static path => path, File.ReadAllBytes);
        var refused = await Assert.ThrowsAsync<DamagedStateException>(() => NodeHost.StartAsync(options));
        Assert.Contains($"swim log verify {home.FullName}", refused.Message, StringComparison.Ordinal);
        Assert.Contains("--accept-log-damage", refused.Message, StringComparison.Ordinal);
        Assert.All(before.Where(static file => file.Key.EndsWith(".log", StringComparison.Ordinal)), static file => Assert.True(file.Value.AsSpan().SequenceEqual(File.ReadAllBytes(file.Key))));
        await WithNodeAsync(options with { AcceptLogDamage = true }, async client =>
        {
            Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(ids[^1])).State);
            Assert.Equal(WorkflowState.Succeeded, (await client.RunAsync(Echo)).State);
        });
        home.Delete(recursive: true);
    }

    [Theory]
    [InlineData("cut", "the file is cut")]
    [InlineData("missing", "the log is missing")]
    [InlineData("flipped", "record 3 is damaged")]
    [Trait("Speed", "Long")]
    public async Task A_node_that_is_its_own_seed_does_not_start_without_its_work(string fault, string told)
    {
        var home = Directory.CreateTempSubdirectory("swim-damage-");
        var options = OptionsOf(home);
        await WithNodeAsync(options, static client => client.RunAsync(Echo));
        await WithNodeAsync(options, static client => client.RunAsync(Echo));
        var logs = home.GetFiles("cells-*.log").Select(static file => file.FullName).Order(StringComparer.Ordinal).ToList();
        if (fault == "cut") await File.WriteAllBytesAsync(logs[^1], (await File.ReadAllBytesAsync(logs[^1]))[..100]);
        else if (fault == "missing") logs.ForEach(File.Delete);
        else Damage(home.FullName);
        var seeded = options with { Seeds = [new("127.0.0.1", 1)], InitialMembers = 1 };
        var refused = await Assert.ThrowsAsync<DamagedStateException>(() => NodeHost.StartAsync(seeded));
        Assert.Contains(told, refused.Message, StringComparison.Ordinal);
        await WithNodeAsync(options with { AcceptLogDamage = true }, static async client =>
            Assert.Equal(WorkflowState.Succeeded, (await client.RunAsync(Echo)).State));
        home.Delete(recursive: true);
    }

    [Fact]
    public async Task A_member_that_holds_the_only_copy_refuses_to_start()
    {
        await using var cluster = await TestCluster.StartAsync(2, static (_, options) => options with { Replicas = 1 });
        await cluster.StopNodeAsync(1);
        Array.ForEach(Directory.GetFiles(cluster.DirectoryOf(1), "cells-*.log"), File.Delete);
        await Assert.ThrowsAsync<DamagedStateException>(() => cluster.StartNodeAsync(1));
    }

    [Fact]
    public async Task A_node_without_its_identity_file_takes_the_ID_from_its_log()
    {
        var home = Directory.CreateTempSubdirectory("swim-damage-");
        var (options, identity, id) = (OptionsOf(home), Path.Combine(home.FullName, "identity"), "");
        await WithNodeAsync(options, async client => id = (await client.RunAsync(Echo)).WorkflowId);
        var saved = await File.ReadAllBytesAsync(identity);
        byte[] flipped = [(byte)~saved[0], .. saved[1..]];
        await File.WriteAllBytesAsync(identity, flipped);
        var refused = await Assert.ThrowsAsync<CorruptLogException>(() => NodeHost.StartAsync(options));
        Assert.Contains("delete identity", refused.Message, StringComparison.Ordinal);
        Assert.Equal(flipped, await File.ReadAllBytesAsync(identity));
        foreach (var lose in (Action[])[() => File.Delete(identity), () => File.WriteAllBytes(identity, saved[..5])])
        {
            lose();
            await WithNodeAsync(options, async client => Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(id)).State));
            Assert.Equal(saved[..8], (await File.ReadAllBytesAsync(identity))[..8]);
        }

        home.Delete(recursive: true);
    }

    private static NodeOptions OptionsOf(DirectoryInfo home) =>
        new() { DataDirectory = home.FullName, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogSegmentBytes = 1 << 20, LogLevel = LogLevel.None };

    // What each record's head begins with.
    private static ReadOnlySpan<byte> Magic => [0xC5, 0x1F, 0xFE, 0x52];

    private static async Task WithNodeAsync(NodeOptions options, Func<SwimClient, Task> use)
    {
        await using var node = await NodeHost.StartAsync(options);
        using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });
        await use(client);
    }

    // In the third record: there are more behind it, so it was durable.
    private static void Damage(string directory)
    {
        var path = Directory.GetFiles(directory, "cells-*.log").Order(StringComparer.Ordinal).First();
        var bytes = File.ReadAllBytes(path);
        var at = 0;
        for (var record = 0; record < 3; record++) at = bytes.AsSpan(at + 1).IndexOf(Magic) + at + 1;
        bytes[at + 50] ^= 4;
        File.WriteAllBytes(path, bytes);
    }
}
