using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;
using Swim.Node.Disk;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Deployment;

/// <summary>The life of a directory whose node has no settings. The default port is moved, so that tests can overlap.</summary>
[Trait("Speed", "Slow")]
[Trait("Needs", "Linux")]
public sealed class SingleInstanceTests : IAsyncLifetime, IAsyncDisposable
{
    private const string NoPort = "SWIM_GRPC_PORT=";
    private static readonly string OtherKey = Convert.ToBase64String(new byte[32]);
    private readonly Instances _all = new(static (swim, _) => swim.Services.AddSwimNode(static node => node.DefaultGrpcPort = 0));

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _all.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task The_key_is_set_aside_while_the_node_has_other_settings()
    {
        var closed = await _all.StartAsync("a", NoPort);
        var key = await File.ReadAllTextAsync(_all.PathOf("a/keys"));
        await closed.RunJobAsync();
        Assert.False(await IsOpenAsync(closed));
        await closed.StopAsync();

        var open = await _all.StartAsync("a");
        Assert.True(await IsOpenAsync(open));
        Assert.False(File.Exists(_all.PathOf("a/keys")));
        await open.StopAsync();

        await (await _all.StartAsync("a", NoPort)).StopAsync();
        Assert.Equal(key, await File.ReadAllTextAsync(_all.PathOf("a/keys")));

        var withKeys = await _all.StartAsync("a", NoPort, $"SWIM_KEYS={OtherKey}");
        Assert.True(withKeys.Node.Parts.Options is { HasPrivateKey: false, KeysFile: null });
        Assert.False(await IsOpenAsync(withKeys));
    }

    [Fact]
    public async Task A_node_whose_keys_are_no_longer_configured_opens_only_on_request()
    {
        await (await _all.StartAsync("a", $"SWIM_KEYS={OtherKey}")).StopAsync();

        Assert.Contains("Swim:Node:KeysFile", (await Assert.ThrowsAsync<IOException>(() => _all.StartAsync("a"))).Message);
        await (await _all.StartAsync("a", $"SWIM_KEYS={OtherKey}")).StopAsync();
        await (await _all.StartAsync("a", "SWIM_TLS=off")).StopAsync();

        Assert.True(await IsOpenAsync(await _all.StartAsync("a")));
    }

    [Fact]
    public async Task Two_instances_that_each_had_a_key_form_a_cluster_or_are_told_to_share_one()
    {
        foreach (var name in new[] { "a", "b" }) await (await _all.StartAsync(name, NoPort)).StopAsync();
        var a = await _all.StartAsync("a");
        var seeds = $"SWIM_SEEDS=127.0.0.1:{a.Node.GrpcPort}";

        var rejection = await Assert.ThrowsAsync<OptionsValidationException>(() => _all.StartAsync("b", seeds, "SWIM_TLS=on"));
        Assert.Contains("the same Swim:Node:KeysFile", rejection.Message);
        await Instance.UntilTogetherAsync(a, await _all.StartAsync("b", NoPort, seeds));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public async Task A_node_that_others_have_joined_keeps_its_cluster(bool hasKey)
    {
        var a = await (hasKey ? _all.StartAsync("a", NoPort) : _all.StartAsync("a"));
        var keys = hasKey ? _all.PathOf("a/keys") : "";
        var b = await _all.StartAsync("b", $"SWIM_SEEDS=127.0.0.1:{a.Node.GrpcPort}", $"SWIM_KEYS_FILE={keys}");
        await Instance.UntilAsync("a has saved b", () => StoredNode.KnowsOthers(_all.PathOf("a")));
        await a.StopAsync();

        a = await _all.StartAsync("a", NoPort);

        await Instance.UntilTogetherAsync(a, b);
        Assert.False(a.Node.Parts.Options.HasPrivateKey);
        Assert.Equal(!hasKey, await IsOpenAsync(a));
    }

    [Fact]
    public async Task Work_that_was_stored_without_a_submitter_still_reaches_the_allowed_addresses()
    {
        const string Allow = "SWIM_HTTP_ALLOW=127.0.0.0/8";
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var open = await _all.StartAsync("a", Allow, "SWIM_SLOTS=0");
        var document = $"tasks: [{{ id: a, tool: 'http:get', arguments: {{ url: 'http://{server.LocalEndpoint}/' }} }}]";
        var id = (await open.Client.SubmitAsync(new() { Document = document })).WorkflowId;
        await open.StopAsync();

        var closed = await _all.StartAsync("a", Allow, NoPort);

        using var request = await server.AcceptSocketAsync().WaitAsync(TestApp.Patience);
        await request.ReceiveAsync(new byte[4_096]);
        await request.SendAsync(Encoding.ASCII.GetBytes("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"));
        Assert.Equal(WorkflowState.Succeeded, (await closed.Client.WaitAsync(id)).State);
        Assert.False(await IsOpenAsync(closed));
    }

    [Fact]
    public async Task A_tool_beside_the_application_calls_it_without_starting_a_node()
    {
        var running = await _all.StartAsync("a", NoPort);
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = [$"SWIM_DATA={_all.PathOf("a")}"] });
        builder.Services.AddSwimNode(node => node.DefaultGrpcPort = running.Node.GrpcPort);
        using var tool = builder.Build();

        Assert.Equal($"{running.Node.Id}", (await tool.Services.GetRequiredService<SwimClient>().StatusAsync()).NodeId);
        Assert.Null(tool.Services.GetRequiredService<EmbeddedNode>().Started);
    }

    [Fact]
    public async Task A_node_without_ports_needs_no_key()
    {
        await (await _all.StartAsync("a", NoPort, "SWIM_NO_PORTS=true")).RunJobAsync();
        Assert.False(File.Exists(_all.PathOf("a/keys")));
    }

    private static async Task<bool> IsOpenAsync(Instance instance)
    {
        using var stranger = new SwimClient(new() { Servers = [new("127.0.0.1", instance.Node.GrpcPort)], Token = "" });
        var failure = await Record.ExceptionAsync(() => stranger.StatusAsync());
        if (failure is not null) Assert.Equal("TLS_REQUIRED", Assert.IsType<SwimException>(failure).Code);
        return failure is null;
    }
}
