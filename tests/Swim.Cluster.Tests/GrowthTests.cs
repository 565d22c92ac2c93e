using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Swim.Node.Configuration;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests;

/// <summary>A single instance is redeployed with the settings of a cluster, and a member restarts without its peers.</summary>
public sealed class GrowthTests : IAsyncLifetime, IDisposable
{
    private const int NoPeerFound = 1089, StrangerJoined = 1210;

    private static readonly SubmitWorkflowRequest Echo =
        new() { Document = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]" };

    // Nothing listens on this port, and no other test can take it.
    private readonly Socket _closedPort = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly KeptLines _lines = new();
    private readonly TestCluster _cluster;

    // Nodes call the old addresses of their peers, which may have passed to another test.
    private readonly string _name = $"c{Guid.NewGuid():N}"[..16];
    private Func<NodeOptions, NodeOptions> _configure = static options => options;

    public GrowthTests()
    {
        _closedPort.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _cluster = new TestCluster
        {
            Configure = (_, options) => _configure(options with { Cluster = _name, LogTo = [_lines], LogLevel = LogLevel.Warning }),
        };
    }

    private HostPort[] AbsentSeeds => [new("127.0.0.1", ((IPEndPoint)_closedPort.LocalEndPoint!).Port)];

    private string MemberList => Path.Combine(_cluster.DirectoryOf(0), "members");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose()
    {
        _closedPort.Dispose();
        _lines.Dispose();
    }

    [Theory]
    [InlineData(true, null), InlineData(false, null), InlineData(true, 3)]
    [Trait("Speed", "Long")]
    public async Task The_first_instance_and_each_new_one_serve_at_once(bool hasWork, int? initialMembers)
    {
        await StartAsync(0);
        if (hasWork) await RunJobAsync(0);

        await StartAsync(0, options => options with { Seeds = AbsentSeeds, InitialMembers = initialMembers, WaitForPeer = true });
        await RunJobAsync(0);
        for (var node = 1; node < 3; node++)
        {
            await StartAsync(node, options => options with { InitialMembers = initialMembers });
            await RunJobAsync(node);
        }

        Assert.DoesNotContain(_lines.All, static line => line.Event is NoPeerFound or StrangerJoined);
    }

    [Fact]
    public async Task A_new_instance_records_that_it_serves_before_it_is_ready()
    {
        await StartAsync(0);
        await _cluster[0].Parts.Membership.Joined;
        Assert.True(File.Exists(MemberList));
    }

    [Fact]
    public async Task Stored_work_counts_if_no_member_list_was_saved()
    {
        await StartAsync(0);
        await RunJobAsync(0);
        await _cluster.StopNodeAsync(0);
        File.Delete(MemberList);

        await StartAsync(0, options => options with { Seeds = AbsentSeeds });

        await RunJobAsync(0);
    }

    [Fact]
    public async Task A_node_whose_member_list_is_damaged_waits_for_its_seeds()
    {
        await StartAsync(0);
        await RunJobAsync(0);
        await _cluster.StopNodeAsync(0);
        await File.WriteAllTextAsync(MemberList, "damaged");

        await StartAsync(0, options => options with { Seeds = AbsentSeeds });

        await AssertWaitsAsync(0, "none of its seeds has answered");
    }

    [Fact]
    public async Task A_node_that_never_joined_still_waits_after_a_restart()
    {
        for (var start = 0; start < 2; start++)
        {
            await StartAsync(0, options => options with { Seeds = AbsentSeeds });
            await AssertWaitsAsync(0, "none of its seeds has answered");
        }
    }

    [Theory, InlineData(null), InlineData(3)]
    public async Task New_instances_can_start_before_the_first_is_redeployed(int? initialMembers)
    {
        await StartAsync(0);
        var job = await RunJobAsync(0);
        await StartAsync(1, options => options with { Seeds = AbsentSeeds, InitialMembers = initialMembers });
        HostPort[] seeds = [new("127.0.0.1", _cluster[1].GrpcPort)];
        await StartAsync(2, options => options with { Seeds = seeds, InitialMembers = initialMembers });
        if (initialMembers is null) await _cluster[1].Parts.Membership.Joined;

        await StartAsync(0, options => options with { Seeds = seeds, InitialMembers = initialMembers });

        await RunJobAsync(0);
        using var client = _cluster.Client(2);
        await TestCluster.UntilAsync("the data is shared", () => Task.FromResult(_cluster[2].PlansAmong == 3));
        Assert.Equal(WorkflowState.Succeeded, (await client.GetAsync(job)).State);
        Assert.Equal(initialMembers is null, _lines.All.Any(static line => line.Event == StrangerJoined));
    }

    [Fact]
    public async Task An_instance_that_generated_its_key_keeps_serving_and_admits_others_with_a_token()
    {
        await StartAsync(0, static options => options with { Tls = TlsMode.On });
        await _cluster[0].Parts.Membership.Joined;

        await StartAsync(0, options => options with { Tls = TlsMode.On, Seeds = AbsentSeeds, InitialMembers = 3 });
        for (var node = 0; node < 3; node++)
        {
            var token = _cluster[0].Parts.Security!.NewJoinToken();
            if (node > 0) await StartAsync(node, options => options with { Seeds = [], Join = token });
            await TestCluster.UntilAsync(
                "all serve", () => Task.FromResult(_cluster.RunningNodes.All(host => host.PlansAmong == node + 1)));
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_member_that_reaches_nobody_warns_or_waits()
    {
        await StartAsync(0);
        await StartAsync(1);
        await RunJobAsync(0);
        await _cluster.StopNodeAsync(1);

        await StartAsync(0);
        await TestCluster.UntilAsync("it warns", () => Task.FromResult(_lines.All.Any(static line => line.Event == NoPeerFound)));
        await RunJobAsync(0);

        await StartAsync(0, static options => options with { WaitForPeer = true });
        await AssertWaitsAsync(0, "WaitForPeer is set");
        await StartAsync(1, static options => options with { WaitForPeer = true });
        await RunJobAsync(0);
    }

    private async Task StartAsync(int node, Func<NodeOptions, NodeOptions>? configure = null)
    {
        await _cluster.StopNodeAsync(node);
        _configure = configure ?? (static options => options);
        await _cluster.StartNodeAsync(node);
    }

    private async Task<string> RunJobAsync(int node)
    {
        await _cluster.UntilAllSeeAsync(_cluster.RunningNodes.Count);
        using var client = _cluster.Client(node);
        var job = await client.RunAsync(Echo);
        Assert.Equal(WorkflowState.Succeeded, job.State);
        return job.WorkflowId;
    }

    private async Task AssertWaitsAsync(int node, string reason)
    {
        await _cluster[node].Parts.Membership.WaitForCallsAsync();
        Assert.Contains(reason, _cluster[node].Parts.NotReadyReason, StringComparison.Ordinal);
        Assert.Equal(0, _cluster[node].PlansAmong);
    }
}
