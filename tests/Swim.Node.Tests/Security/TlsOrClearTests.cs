using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Swim.Client;
using Swim.Node.Configuration;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

/// <summary>The client of a command that has the keys.</summary>
public sealed class TlsOrClearTests
{
    [Fact]
    public async Task It_follows_a_node_to_TLS_and_back()
    {
        await using var cluster = await StartAsync(1);
        var (address, told) = (cluster.Address(), 0);
        using var client = new SwimClient(new() { Servers = [address], Token = Token(), OnClearText = _ => told++ });
        foreach (var mode in new[] { TlsMode.Off, TlsMode.On, TlsMode.Off })
        {
            await cluster.StopNodeAsync(0);
            await cluster.StartNodeAsync(0, options => options with { Tls = mode, GrpcPort = address.Port });
            Assert.Equal(mode == TlsMode.On ? "ada" : "", (await client.RunAsync(new() { Document = Echo })).SubmittedBy);
        }

        Assert.Equal(2, told);
    }

    [Fact]
    public async Task A_foreign_certificate_does_not_lead_to_clear_text()
    {
        await using var cluster = await StartAsync(1, static options => options with { Tls = TlsMode.Offer });
        using var client = Client(cluster.Address(), Second.Sign(Unsigned("admin")));
        Assert.Equal("TLS_FAILED", await RefusalAsync(client.StatusAsync()));
    }

    [Fact]
    public async Task No_token_is_sent_in_clear_text()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, static port => port.Protocols = HttpProtocols.Http2));
        await using var server = builder.Build();
        var headers = "";
        server.Run(http =>
        {
            headers += string.Join('\n', http.Request.Headers);
            return Task.CompletedTask;
        });
        await server.StartAsync();
        using var client = Client(new("127.0.0.1", new Uri(server.Urls.First()).Port), Token());

        await RefusalAsync(client.StatusAsync());
        await RefusalAsync(client.StatusAsync());
        Assert.Contains("application/grpc", headers);
        Assert.DoesNotContain("swimu_", headers);
    }

    private static SwimClient Client(ServerAddress server, string token) =>
        new(new() { Servers = [server], Token = token, RoundsMax = 1, OnClearText = static _ => { } });
}
