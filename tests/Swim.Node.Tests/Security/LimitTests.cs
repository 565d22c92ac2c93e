using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Swim.Client;
using Swim.Node.Api;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class LimitTests
{
    [Fact]
    public async Task A_token_beyond_its_rate_is_told_when_to_come_back_in_its_own_protocol_and_others_go_on()
    {
        await using var cluster = await StartAsync(1, static options => options with { CallsPerSecond = 1 });
        var (client, http) = (cluster.Client(Token()), cluster.Http(Token()));
        var refusal =
            await Assert.ThrowsAsync<SwimException>(() => Task.WhenAll(Enumerable.Range(0, 40).Select(_ => client.MembersAsync())));
        Assert.Equal((StatusCode.ResourceExhausted, "RATE_LIMITED", 1), (refusal.Status, refusal.Code, refusal.RetryAfter.TotalSeconds));
        var answers = new List<HttpResponseMessage>();
        for (var call = 0; call < 40; call++) answers.Add(await http.GetAsync("/v1/cluster/members"));
        Assert.Equal(HttpStatusCode.OK, answers[0].StatusCode);
        Assert.Contains(answers, static answer => answer is { StatusCode: HttpStatusCode.TooManyRequests, Headers.RetryAfter: not null });
    }

    [Theory]
    [InlineData("GetWorkflow", true, 512)]
    [InlineData("WatchWorkflow", true, 100)]
    [InlineData("Health", false, 64)]
    public void So_many_calls_can_be_open_and_one_more_when_one_has_ended(string method, bool hasToken, int most)
    {
        using var limits = new CallLimits(5_000);
        var rule = ApiMethods.All.SingleOrDefault(one => one.Rule.Name == method)?.Rule ?? new(method, Audience.Probes);
        var call = new ApiCall(new Microsoft.AspNetCore.Http.DefaultHttpContext(), rule);
        (call.Token, call.AuthenticationFailure) = (Unsigned("read"), hasToken ? null : Denial.TokenRequired);
        var turns = Enumerable.Range(0, 600).Select(_ => limits.Enter(call)!).ToList();
        Assert.Equal(most, turns.Count(static turn => turn.IsAcquired));
        turns[0].Dispose();
        Assert.True(limits.Enter(call)!.IsAcquired);
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task A_client_whose_first_node_hangs_in_the_handshake_goes_on_to_the_next()
    {
        await using var cluster = await StartAsync(1);
        using var hanging = new TcpListener(IPAddress.Loopback, 0);
        hanging.Start();
        var token = First.Sign(Unsigned("read") with { Addresses = $"{hanging.LocalEndpoint},{cluster.Address()}" });
        using var client =
            new SwimClient(new() { Token = token, ServerTimeout = TimeSpan.FromSeconds(1), RoundsMax = 6, CallTimeout = AtMost });
        Assert.Equal("n0", (await client.StatusAsync()).Name);
        Assert.True(hanging.Pending());
    }

    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Needs", "Linux")]
    public async Task Silent_connections_and_stalled_handshakes_keep_no_peer_out()
    {
        await using var cluster = await StartAsync(1);
        byte[] halfHello = [22, 3, 1, 2, 0, 1, .. new byte[30]];
        var sockets = Enumerable.Range(0, 1_300).Select(_ => cluster.Own(new TcpClient(IPEndPoint.Parse("127.0.0.2:0"))).Client).ToList();
        foreach (var socket in sockets[..1_000]) await socket.ConnectAsync(IPAddress.Loopback, cluster[0].GrpcPort);
        foreach (var socket in sockets[1_000..])
        {
            await socket.ConnectAsync(IPAddress.Loopback, cluster[0].GrpcPort);
            await socket.SendAsync(halfHello);
        }

        await UntilAsync(() => cluster[0].Parts.Counters["handshakes_refused"] > 0);
        // Joining tries once, so it cannot have waited them out.
        await cluster.StartNodeAsync(1, options => options with { KeysFile = null, Join = cluster[0].Parts.Security!.NewJoinToken() });
        await cluster.UntilWholeAsync();
        await UntilAsync(() => sockets[1_000..].All(static socket => socket.Poll(0, SelectMode.SelectRead)));
    }
}
