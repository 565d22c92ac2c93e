using System.Net;
using System.Net.Sockets;
using Swim.Client;
using Xunit;

namespace Swim.Node.Tests.Transport;

/// <summary>A name with several addresses is reached while one of them answers.</summary>
[Trait("Speed", "Slow")]
public sealed class MultiAddressConnectorTests
{
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Needs", "Linux")]
    public async Task An_address_that_does_not_answer_leaves_time_for_the_next()
    {
        // The second address of this machine's own network: its queue is full, so that it drops whoever comes.
        using var deaf = new TcpListener(IPAddress.Parse("127.0.0.2"), 0);
        deaf.Start(0);
        var port = ((IPEndPoint)deaf.LocalEndpoint).Port;
        using var hearing = new TcpListener(IPAddress.Loopback, port);
        hearing.Start();
        var queue = new List<Socket>();
        try
        {
            while (await IsTakenAsync(queue, new IPEndPoint(IPAddress.Parse("127.0.0.2"), port))) Assert.InRange(queue.Count, 0, 50);
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
            await using var stream = await MultiAddressConnector.ConnectAsync([IPAddress.Parse("127.0.0.2"), IPAddress.Loopback], port, TimeSpan.FromMilliseconds(200), patience.Token);
            using var taken = await hearing.AcceptTcpClientAsync(patience.Token);
            Assert.True(taken.Connected);
        }
        finally
        {
            queue.ForEach(static socket => socket.Dispose());
        }
    }

    [Fact]
    public async Task Where_all_refuse_the_last_one_says_why()
    {
        using var gone = new TcpListener(IPAddress.Loopback, 0);
        gone.Start();
        var port = ((IPEndPoint)gone.LocalEndpoint).Port;
        gone.Stop();
        var failure = await Assert.ThrowsAsync<SocketException>(async () => await MultiAddressConnector.ConnectAsync(new DnsEndPoint("127.0.0.1", port), TimeSpan.FromSeconds(5), CancellationToken.None));
        Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
    }

    private static async Task<bool> IsTakenAsync(List<Socket> queue, IPEndPoint target)
    {
        queue.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        try
        {
            await queue[^1].ConnectAsync(target, late.Token);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
