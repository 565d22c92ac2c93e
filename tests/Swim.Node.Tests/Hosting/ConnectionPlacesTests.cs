using System.Net;
using System.Net.Sockets;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Swim.Node.Hosting;
using Swim.Node.Tests.Http;
using Xunit;

namespace Swim.Node.Tests.Hosting;

/// <summary>Connections that say nothing keep nobody out.</summary>
[Trait("Speed", "Slow")]
public sealed class ConnectionPlacesTests(LiveNode node) : IClassFixture<LiveNode>
{
    // What each client of HTTP/2 begins with, and its empty settings.
    private static readonly byte[] Greeting = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, 4, 0, 0, 0, 0, 0];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public async Task Clients_get_in_while_more_connections_are_idle_than_there_are_places(bool greet)
    {
        using var channel = GrpcChannel.ForAddress($"http://127.0.0.1:{node.Host.GrpcPort}");
        using var inUse = new Health.HealthClient(channel).Watch(new HealthCheckRequest());
        Assert.True(await inUse.ResponseStream.MoveNext(CancellationToken.None));
        var idle = new List<Socket>();
        try
        {
            for (var i = 0; i < ConnectionQuota.Max + 10; i++)
            {
                idle.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                await idle[^1].ConnectAsync(IPAddress.Loopback, node.Host.GrpcPort);
                if (greet) await idle[^1].SendAsync(Greeting);
            }

            using var client = new Swim.Client.SwimClient(new Swim.Client.SwimClientOptions { Servers = [new Swim.Client.ServerAddress("127.0.0.1", node.Host.GrpcPort)] });
            Assert.True((await client.StatusAsync()).Ready);
            Assert.Equal("ok\n", await node.Http.GetStringAsync("/readyz"));
            // The oldest had to make room.
            await EndsAsync(idle[0]);
            // Who says nothing at all is not waited for longer than it takes.
            if (!greet) await EndsAsync(idle[^1]);
            // One in use keeps its place.
            var more = inUse.ResponseStream.MoveNext(CancellationToken.None);
            while (more.IsCompleted && await more) more = inUse.ResponseStream.MoveNext(CancellationToken.None);
            Assert.False(more.IsCompleted);
        }
        finally
        {
            idle.ForEach(static socket => socket.Dispose());
        }
    }

    private static async Task EndsAsync(Socket socket)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (await socket.ReceiveAsync(new byte[1_024], patience.Token) > 0)
        {
            // The server's settings and its farewell.
        }
    }
}
