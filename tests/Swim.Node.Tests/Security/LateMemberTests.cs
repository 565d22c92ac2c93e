using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Swim.Cli;
using Swim.Client.Security;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary><c>swim node --join</c> where the member in the token does not answer at first.</summary>
public sealed class LateMemberTests : IDisposable
{
    private readonly Lines _out = new(), _error = new();

    public void Dispose()
    {
        _out.Dispose();
        _error.Dispose();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task It_says_that_it_waits_and_joins_once_the_member_has_started()
    {
        await using var cluster = await StartAsync(1);
        var (token, port) = (cluster[0].Parts.Security!.NewJoinToken(), cluster[0].GrpcPort);
        await cluster.StopNodeAsync(0);
        using var stop = new CancellationTokenSource();
        var joining = JoinAsync(cluster, token, stop.Token);
        await UntilAsync(() => _error.Has("Trying again in 0.2 s.") && _error.Has("Trying again in 0.4 s."));

        await cluster.StartNodeAsync(0, options => options with { GrpcPort = port });

        await UntilAsync(() => _out.Has("ready node=") && cluster[0].PlansAmong == 2);
        await stop.CancelAsync();
        Assert.Equal(0, await joining);
    }

    [Fact]
    public async Task A_signal_ends_the_waiting_and_so_does_the_end_of_the_token()
    {
        await using var cluster = new ClosedCluster();
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var token = Unsigned("") with { Prefix = ClusterToken.JoinPrefix, Addresses = $"{closed.LocalEndPoint}" };
        using var stop = new CancellationTokenSource();
        var joining = JoinAsync(cluster, First.Sign(token), stop.Token);
        await UntilAsync(() => _error.Has("Trying again"));
        await stop.CancelAsync();
        Assert.Equal(0, await joining);

        Assert.Equal(ExitCode.Failed, await JoinAsync(cluster, First.Sign(token with { Expires = DateTimeOffset.UtcNow }), default));
        Assert.True(_error.Has("The token expired at"));
    }

    [Fact]
    public async Task A_refusal_or_another_cluster_ends_it_at_once()
    {
        await using var cluster = await StartAsync(1);
        var token = cluster[0].Parts.Security!.Contact.NewToken(ClusterToken.JoinPrefix, DateTimeOffset.UtcNow.AddHours(1));

        Assert.Equal(ExitCode.Failed, await JoinAsync(cluster, First.Sign(token with { Cluster = "x" }), default));
        Assert.Equal(ExitCode.Failed, await JoinAsync(cluster, Second.Sign(token), default));

        Assert.True(_error.Has("for another cluster, 'x'") && _error.Has("is of another cluster"));
    }

    private Task<int> JoinAsync(ClosedCluster cluster, string token, CancellationToken stop) => CommandLine.RunAsync(
        ["node", "--join", token, "--data", cluster.Folder["late"], "--grpc-port=0", "--http-port=0", "--udp-port=0", "--log-level=none"],
        new Terminal(static () => Stream.Null, _out, _error, static _ => null), stop).WaitAsync(AtMost, CancellationToken.None);

    private sealed class Lines : StringWriter
    {
        private readonly ConcurrentQueue<string> _lines = new();

        public bool Has(string text) => _lines.Any(line => line.Contains(text));

        public override Task WriteLineAsync(string? value)
        {
            _lines.Enqueue(value ?? "");
            return Task.CompletedTask;
        }
    }
}
