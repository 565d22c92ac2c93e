using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Time.Testing;
using Swim.Client.Tests.Fakes;
using Xunit;

namespace Swim.Client.Tests;

/// <summary>What a client logs while a server fails, and which server it calls afterward.</summary>
public sealed class OutageTests : IDisposable
{
    private readonly ListLoggers _loggers = new();
    private readonly FakeTimeProvider _clock = new();

    private string[] Visible => [.. _loggers.Lines.Where(static line => line.Split(' ')[0] is not ("Debug" or "Trace"))];

    public void Dispose() => _loggers.Dispose();

    [Fact]
    public async Task An_unreachable_server_is_logged_once_and_grpc_logs_only_at_debug_level()
    {
        using var client = new SwimClient(new() { Servers = [FakeNode.NobodyAt()], RoundsMax = 1 }, _loggers);
        for (var call = 0; call < 5; call++) await Assert.ThrowsAsync<SwimException>(() => client.GetAsync("a"));

        Assert.Matches(@"^Warning .* failed: UNREACHABLE: \w", Assert.Single(Visible));
        Assert.Contains(_loggers.Lines, static line => line.StartsWith("Debug Grpc.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("result")]
    [InlineData("error")]
    [InlineData("stream")]
    public async Task A_timeout_has_a_reason_and_any_response_is_a_recovery(string response)
    {
        await using var node = await FakeNode.StartAsync();
        using var client = new SwimClient(OptionsOf(node) with { RoundsMax = 1 }, _loggers);
        node.Answers.Get = static (_, _) => throw new RpcException(new Status(StatusCode.DeadlineExceeded, ""));
        for (var call = 0; call < 3; call++) await Assert.ThrowsAsync<SwimException>(() => client.GetAsync("a"));
        node.Answers.Get = static (_, _) => throw FakeNode.Refusal(StatusCode.NotFound, "WORKFLOW_NOT_FOUND", "Not found.");

        if (response == "result") await client.StatusAsync();
        else if (response == "error") await Assert.ThrowsAsync<SwimException>(() => client.GetAsync("a"));
        else await client.WatchAsync(FakeNode.WorkflowId).ToListAsync();

        Assert.Collection(
            Visible,
            line => Assert.EndsWith($"{node.Address} failed: TIMEOUT: The server did not respond before the timeout.", line),
            line => Assert.EndsWith($"{node.Address} has recovered. Failed calls: 3", line));
    }

    [Theory]
    [InlineData("BUSY", 1)]
    [InlineData("UNREACHABLE", 3)]
    public void A_flapping_server_has_a_limit_of_warnings_per_minute(string code, int warnings)
    {
        var log = new OutageLog(new("node", 7400), _loggers.CreateLogger("test"), _clock);
        for (var second = 0; second < 180; second++)
        {
            log.OnFailure(code, new Status(StatusCode.Unavailable, "Not now."));
            log.OnResponse();
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(3 * 2 * warnings, Visible.Length);
    }

    [Fact]
    public void A_busy_server_that_becomes_unreachable_is_logged_again()
    {
        var log = new OutageLog(new("node", 7400), _loggers.CreateLogger("test"), _clock);
        string[] codes = ["BUSY", "BUSY", "TIMEOUT", "UNREACHABLE", "BUSY"];
        foreach (var code in codes) log.OnFailure(code, new Status(StatusCode.Unavailable, "Not now."));

        Assert.Equal(["BUSY", "TIMEOUT"], Visible.Select(static line => line.Split(": ")[2]));
    }

    [Fact]
    public async Task An_embedded_client_returns_to_its_own_node_and_backs_off_until_then()
    {
        await using var own = await FakeNode.StartAsync();
        await using var broken = await FakeNode.StartAsync();
        await using var remote = await FakeNode.StartAsync();
        using var channel = GrpcChannel.ForAddress(own.Address.Uri, new() { HttpHandler = new SocketsHttpHandler { UseProxy = false } });
        var embedded = new ClientEnvironment(null, new OwnNode(own.Address, channel.CreateCallInvoker()));
        using var client = new SwimClient(OptionsOf(own, broken, remote), _loggers, embedded);
        own.Answers.Get = broken.Answers.Get = static (_, _) => throw FakeNode.Refusal(StatusCode.Unavailable, "NOT_READY", "Not now.");

        // The own node is tried after 0, 1, 3, 7 and 15 seconds.
        for (var second = 0; second < 20; second++)
        {
            await client.GetAsync("a");
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal((5, 1, 20), (own.Answers.AskedCount, broken.Answers.AskedCount, remote.Answers.AskedCount));
        own.Answers.Get = remote.Answers.Get;
        _clock.Advance(TimeSpan.FromSeconds(16));
        for (var call = 0; call < 3; call++) await client.GetAsync("a");
        Assert.Equal((8, 20), (own.Answers.AskedCount, remote.Answers.AskedCount));

        own.Answers.Get = broken.Answers.Get;
        await client.GetAsync("a");
        await client.DrainAsync(new());
        Assert.Equal((1, 0), (own.Answers.Drained, remote.Answers.Drained));
    }

    private SwimClientOptions OptionsOf(params FakeNode[] nodes) =>
        new() { Servers = [.. nodes.Select(static node => node.Address)], ServerTimeout = TimeSpan.FromSeconds(30), Clock = _clock };

    private sealed class OwnNode(ServerAddress address, CallInvoker invoker) : ILocalNodes
    {
        public string Cluster => "test";

        public bool HasStarted => true;

        public TimeProvider Time => TimeProvider.System;

        public SubmitLimits SubmitLimits => SubmitLimits.Default;

        public string? UnreachableAdvice => null;

        public CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions options, CancellationToken closed) =>
            server == address ? invoker : null;

        public Guid NewGuid() => Guid.NewGuid();
    }
}
