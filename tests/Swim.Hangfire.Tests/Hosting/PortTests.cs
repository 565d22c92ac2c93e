using System.Net;
using System.Net.Sockets;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>Ports that are in use. The tests move the default ports, so that they don't depend on what else runs on the machine.</summary>
public sealed class PortTests
{
    private const int UsingFreePorts = 1189;

    public static void Work()
    {
    }

    [Fact]
    public async Task A_single_instance_uses_free_ports_if_its_default_udp_port_is_in_use()
    {
        using var taken = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await AssertUsesFreePortsAsync(((IPEndPoint)taken.Client.LocalEndPoint!).Port - 2);
    }

    [Fact]
    public async Task A_single_instance_starts_beside_another_that_has_its_default_port()
    {
        await using var first = await TestHost.NodeAsync();
        await AssertUsesFreePortsAsync(first.Node().GrpcPort);
    }

    [Fact]
    public async Task Ports_that_callers_or_other_members_may_rely_on_are_never_replaced()
    {
        await using var first = await TestHost.NodeAsync();
        var port = first.Node().GrpcPort;

        string[][] settings = [[$"Swim:Node:GrpcPort={port}"], ["Swim:Node:Bind=127.0.0.1"], TestKeys.Settings];
        foreach (var setting in settings) await AssertNamesRemedyAsync(() => StartAsync(port, setting));
        await AssertNamesRemedyAsync(() => TestHost.NodeAsync(
            swim => swim.Services.AddSwimNode(o => o.Node = node => node with { GrpcPort = port, HttpPort = 0, UdpPort = 0 }),
            settings: "Swim:Node:GrpcPort="));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_instance_that_another_has_joined_keeps_its_ports()
    {
        await using var first = await TestHost.NodeAsync();
        await using (var second = await TestHost.NodeAsync(
            settings: ["Swim:Node:Tls=On", $"Swim:Node:KeysFile={first.DataDirectory}/keys", $"Swim:Node:Seeds={first.Address()}"]))
        {
            await Wait.UntilAsync(() => first.Node().PlansAmong == 2 && Node.Hosting.NodeIdentity.KnowsOthers(first.Node().Disk));
            await first.Web.StopAsync();
        }

        using var taken = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)taken.Client.LocalEndPoint!).Port - 2;
        await AssertNamesRemedyAsync(() => StartAsync(port, $"Swim:Node:Data={first.DataDirectory}"));
    }

    private static Task<TestHost> StartAsync(int defaultPort, params string[] settings) => TestHost.NodeAsync(
        swim => swim.Services.AddSwimNode(o => o.DefaultGrpcPort = defaultPort), settings: ["Swim:Node:GrpcPort=", .. settings]);

    private static async Task AssertUsesFreePortsAsync(int defaultPort)
    {
        await using var host = await StartAsync(defaultPort);

        await host.WaitForStateAsync(host.Jobs.Enqueue(() => Work()), "Succeeded");
        Assert.Contains($"listens on port {host.Node().GrpcPort} ", Assert.Single(host.Log, static line => line.Id == UsingFreePorts).Text);
    }

    private static async Task AssertNamesRemedyAsync(Func<Task> start) =>
        Assert.Matches("in use.*Swim:Node:GrpcPort.*Swim:Node:NoPorts", (await Assert.ThrowsAnyAsync<Exception>(start)).Message);
}
