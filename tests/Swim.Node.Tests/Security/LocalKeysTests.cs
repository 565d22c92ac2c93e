using Swim.Cli;
using Swim.Node.Configuration;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>Commands on a machine that has cluster keys.</summary>
[Trait("Speed", "Slow")]
public sealed class LocalKeysTests
{
    [Fact]
    public async Task A_command_with_keys_uses_plaintext_only_on_request()
    {
        await using var cluster = await StartAsync(1, static options => options with { Tls = TlsMode.Off });
        var (keys, server) = (("SWIM_KEYS_FILE", cluster.Folder["keys0"]), $"{cluster.Address()}");

        Assert.Matches("TLS_FAILED.*keys0.*SWIM_TLS=off", await SwimAsync([keys], 3, "members", "-s", server));
        Assert.Contains("cannot be read", await SwimAsync([("SWIM_KEYS_FILE", cluster.Folder["missing"])], 2, "members", "-s", server));
        Assert.Contains("n0", await SwimAsync([keys, ("SWIM_TLS", "Off")], 0, "keys", "list", "-s", server));
        Assert.Equal("TLS_FAILED", await RefusalAsync(cluster.Client(Token()).MembersAsync()));
    }

    [Fact]
    public async Task A_command_with_keys_skips_the_nodes_that_do_not_offer_TLS_yet()
    {
        await using var cluster = await StartAsync(2, static node => node with { Tls = node.Name == "n0" ? TlsMode.Offer : TlsMode.Off });
        var servers = $"{cluster.Address(1)},{cluster.Address(0)}";

        Assert.Matches("tls +offer", await SwimAsync([("SWIM_KEYS_FILE", cluster.Folder["keys0"])], 0, "status", "-s", servers));
    }

    [Fact]
    public async Task The_directory_of_a_single_instance_admits_its_owner_and_is_not_opened_by_accident()
    {
        await using var cluster = await StartAsync(1, static options => options with { KeysFile = null, HasPrivateKey = true });
        var (data, server) = (("SWIM_DATA", cluster.Folder["n0"]), $"{cluster.Address()}");

        Assert.Contains("n0", await SwimAsync([data], 0, "members", "-s", server));
        Assert.Matches("TLS_REQUIRED.*SWIM_DATA.*Swim:Node:GrpcPort", await SwimAsync([], 2, "members", "-s", server));
        Assert.Matches("belongs to an application.*--data.*--tls on", await SwimAsync([data], 2, "node"));
    }

    private static async Task<string> SwimAsync((string Name, string Value)[] variables, int exit, params string[] args)
    {
        using StringWriter output = new(), error = new();
        var terminal = new Terminal(() => Stream.Null, output, error, name => variables.FirstOrDefault(entry => entry.Name == name).Value);
        Assert.True(await CommandLine.RunAsync(args, terminal, default) == exit, $"{args[0]}: {error}");
        return (exit == 0 ? output : error).ToString();
    }
}
