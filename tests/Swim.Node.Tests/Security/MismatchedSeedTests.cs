using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>A node whose seed responds, but has another cluster name, key or time, names the real cause.</summary>
[Trait("Speed", "Slow")]
public sealed class MismatchedSeedTests
{
    private const string OtherKey = "has a different cluster key";

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_status_the_log_and_errors_name_the_key_until_the_seed_is_gone()
    {
        await using var cluster = await StartAsync(1);
        KeysFile.Write(cluster.Folder["keys1"], KeyRing.Of(Second.Key));
        await cluster.StartNodeAsync(1);
        var client = cluster.Client(Second.Sign(Unsigned("admin")), 1);

        await cluster.UntilLoggedAsync("The node has not joined the cluster", $"{cluster.Address()} {OtherKey}", "--keys-file");

        Assert.Contains(OtherKey, (await client.StatusAsync()).NotReadyReason);
        Assert.Contains(OtherKey, (await Assert.ThrowsAsync<SwimException>(() => client.ListAsync(new()))).Message);
        await cluster.StopNodeAsync(0);
        await UntilAsync(() => cluster[1].Parts.NotJoinedReason.Contains("none of its seeds has answered"));
    }

    [Fact]
    public async Task A_wrong_cluster_name_is_named_until_the_seed_is_gone()
    {
        await using var cluster = await StartAsync(1);

        await cluster.StartNodeAsync(1, static options => options with { Cluster = "shop-1" });

        var expected = $"{cluster.Address()} has a different cluster name than this node's 'shop-1'";
        await UntilAsync(() => cluster[1].Parts.NotJoinedReason.Contains(expected));
        Assert.DoesNotContain("--bootstrap", cluster[1].Parts.NotJoinedReason);
        await cluster.StopNodeAsync(0);
        await UntilAsync(() => cluster[1].Parts.NotJoinedReason.Contains("none of its seeds has answered"));
    }

    [Fact]
    public async Task A_wrong_clock_is_named()
    {
        await using var cluster = await StartAsync(1);

        await cluster.StartNodeAsync(1, static options => options with { Clock = new ShiftedClock { By = TimeSpan.FromDays(-400) } });

        await UntilAsync(() => cluster[1].Parts.NotJoinedReason.Contains("Correct the clocks"));
    }

    [Fact]
    public async Task A_node_in_an_application_names_its_own_settings_to_remote_callers()
    {
        await using var cluster = await StartAsync(1);
        KeysFile.Write(cluster.Folder["other"], KeyRing.Of(Second.Key));
        var options = new NodeOptions { GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogSegmentBytes = 1 << 20 } with
        {
            DataDirectory = cluster.Folder["embedded"],
            Tls = TlsMode.On,
            KeysFile = cluster.Folder["other"],
            Seeds = [new HostPort("127.0.0.1", cluster[0].GrpcPort)],
        };
        await using var node = await NodeHost.StartAsync(options, NullLoggerFactory.Instance, CancellationToken.None);
        using var client = new SwimClient(
            new() { Servers = [new("127.0.0.1", node.GrpcPort)], Token = Second.Sign(Unsigned("admin")), CallTimeout = AtMost });
        await UntilAsync(() => node.Parts.NotJoinedReason.Contains(OtherKey));

        var reason = (await client.StatusAsync()).NotReadyReason;

        Assert.Contains("Swim:Node:KeysFile", reason);
        Assert.DoesNotContain("--", reason);
    }
}
