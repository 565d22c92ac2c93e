using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Swim.Core.Membership;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Node.Transport;
using Xunit;

namespace Swim.Node.Tests.Transport;

/// <summary>Names of members and of seeds, whose addresses change.</summary>
public sealed class NamesTests
{
    // Less than the 30 s after which any name is resolved again.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);
    private static readonly MemberMeta Own = new("own", "127.0.0.1", 7400, 7401, 7402, "", 1);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task Packets_soon_reach_a_member_that_has_restarted_elsewhere_or_whose_name_was_unknown(bool wasKnown)
    {
        using var meter = new Meter("test");
        using var member = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)member.Client.LocalEndPoint!).Port;
        IPAddress[] answer = wasKnown ? [IPAddress.Parse("127.0.0.2")] : [];
        using var udp = new UdpPort(IPAddress.Loopback, 0, new Counters(), new PeerMetrics(meter)) { Lookup = (_, _) => Task.FromResult(answer) };
        udp.Send("pod", port, new byte[1]);
        if (wasKnown) udp.RefreshAddress("pod", port);
        // The name server learns of it last.
        answer = [IPAddress.Loopback];
        for (var watch = Stopwatch.StartNew(); member.Available == 0 && watch.Elapsed < Patience; await Task.Delay(50))
            udp.Send("pod", port, new byte[1]);
        Assert.NotEqual(0, member.Available);
    }

    [Fact]
    public void The_address_of_a_former_member_is_forgotten()
    {
        using var meter = new Meter("test");
        using var member = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)member.Client.LocalEndPoint!).Port;
        var lookups = new List<string>();
        using var udp = new UdpPort(IPAddress.Loopback, 0, new Counters(), new PeerMetrics(meter)) { Lookup = LookupAsync };
        SendToBoth();

        udp.RetainOnly(new HashSet<(string, int)> { ("current", port) });
        SendToBoth();

        Assert.Equal(["current", "former", "former"], lookups);

        void SendToBoth()
        {
            udp.Send("current", port, new byte[1]);
            udp.Send("former", port, new byte[1]);
        }

        Task<IPAddress[]> LookupAsync(string host, AddressFamily family)
        {
            lookups.Add(host);
            return Task.FromResult<IPAddress[]>([IPAddress.Loopback]);
        }
    }

    [Theory]
    [InlineData("localhost:7400", "127.0.0.1:7400", true)]
    [InlineData("localhost:7400,localhost:7410", "127.0.0.1:7400,127.0.0.1:7410", false)]
    [InlineData("127.0.0.1:7400", "", true)]
    [InlineData("localhost:7400,127.0.0.2:7400", "127.0.0.1:7400", false)]
    public async Task Only_names_make_the_list_and_every_seed_counts_against_being_alone(string seeds, string listed, bool isOnlySelf)
    {
        HostPort[] parsed = [.. seeds.Split(',').Select(static seed => HostPort.TryParse(seed, 1, out var address) ? address : default)];
        var list = await new SeedResolver(parsed, IPAddress.Loopback, Own).ListAsync();
        Assert.Equal((listed, isOnlySelf), (string.Join(',', list!.Addresses), list.IsOnlySelf));
    }

    [Fact]
    public async Task There_is_no_list_while_one_name_cannot_be_resolved() =>
        Assert.Null(await new SeedResolver([new("localhost", 7400), new(new string('a', 300), 7400)], IPAddress.Loopback, Own).ListAsync());
}
