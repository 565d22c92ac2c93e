using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Node.Tests.Transport;

/// <summary>A node that listens on every address of both families is reached over both, by UDP too.</summary>
[Trait("Speed", "Slow")]
public sealed class UdpPortTests
{
    [IPv6Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public async Task A_member_of_either_family_reaches_a_node_that_binds_to_all(string address)
    {
        var directory = Directory.CreateTempSubdirectory("swim-udp-");
        await using (var both = await StartAsync(directory, "both", "::", address))
        await using (await StartAsync(directory, "other", address, null, new HostPort(address, both.GrpcPort)))
        {
            using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", both.GrpcPort)] });
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
            while ((await client.ReachAsync(patience.Token)).Members.All(static member => $"{member.Way}" != "Udp")) await Task.Delay(100, patience.Token);
        }

        directory.Delete(recursive: true);
    }

    private static Task<NodeHost> StartAsync(DirectoryInfo directory, string name, string bind, string? advertise, params HostPort[] seeds) => NodeHost.StartAsync(new NodeOptions
    {
        DataDirectory = Path.Combine(directory.FullName, name),
        Name = name,
        Bind = bind,
        Tls = TlsMode.Off,
        Advertise = advertise,
        Seeds = seeds,
        GrpcPort = 0,
        HttpPort = 0,
        UdpPort = 0,
        LogLevel = LogLevel.Warning,
    });
}

/// <summary>A theory that is skipped without the address ::1. Containers often have IPv6 sockets, but not that.</summary>
internal sealed class IPv6TheoryAttribute : TheoryAttribute
{
    public override string? Skip => Socket.OSSupportsIPv6 && HasLoopback ? null : "This machine has no IPv6.";

    private static bool HasLoopback => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(static one => one.GetIPProperties().UnicastAddresses).Any(static one => one.Address.Equals(IPAddress.IPv6Loopback));
}
