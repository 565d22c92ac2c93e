using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.Node.Embedding;
using Swim.Node.Tests.Http;
using Xunit;

namespace Swim.Node.Tests.Hosting;

/// <summary>What callers and operators see of the last running node of three.</summary>
public sealed class MinorityNodeTests : IAsyncLifetime, IDisposable
{
    private const string Failing = """tasks: [{ id: a, tool: "builtin:fail", arguments: { message: bad }, retry: { max_attempts: 1 } }]""";
    private const string HexKey = "0123456789abcdef0123456789abcdef";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("swim-minority-");
    private readonly List<NodeHost> _nodes = [];
    private readonly EventIdLog _log = new();
    private HttpClient _http = null!;
    private SwimClient _client = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes) await node.StopAsync();
        _directory.Delete(recursive: true);
    }

    public void Dispose()
    {
        _http?.Dispose();
        _client?.Dispose();
        _log.Dispose();
    }

    [Fact]
    [Trait("Counter", "swim_keys_unconfirmed_total")]
    [Trait("Speed", "Long")]
    public async Task Unconfirmed_keys_and_held_work_are_reported()
    {
        var node = await StartMinorityAsync(decideAloneAfter: null);

        Assert.False((await _client.StartAsync(new V1.SubmitWorkflowRequest { Document = LiveNode.Document("a", 1) })).IsKeyUnconfirmed);
        var holder = await _client.StartAsync(new V1.SubmitWorkflowRequest { Document = Failing, IdempotencyKey = HexKey });
        Assert.True(holder.IsKeyUnconfirmed);
        var rival = new V1.SubmitWorkflowRequest { Document = LiveNode.Document("b", 1), IdempotencyKey = HexKey };
        var taken = await Assert.ThrowsAsync<SwimException>(() => _client.SubmitAsync(rival));
        Assert.Equal((SwimErrorCodes.KeyTaken, true), (taken.Code, taken.IsKeyUnconfirmed));

        var batch = _client.NewBatch();
        batch.Enqueue(new V1.SubmitWorkflowRequest(rival) { IdempotencyKey = "order-1" });
        batch.Enqueue(rival);
        var results = (await Assert.ThrowsAsync<SwimBatchException>(() => batch.SubmitAsync())).Results;
        Assert.Equal((true, true), (results[0].Workflow!.IsKeyUnconfirmed, results[1].Error!.IsKeyUnconfirmed));

        Assert.Equal((HttpStatusCode.Created, false), await PostAsync($"idempotency_key={new string('a', 32)}"));
        Assert.Equal((HttpStatusCode.Created, true), await PostAsync($"idempotency_key={new string('b', 32)}&key_is_custom=true"));
        Assert.Equal((HttpStatusCode.Conflict, true), await PostAsync($"idempotency_key={HexKey}"));

        await UntilAsync(async () => await MetricAsync("swim_held_decisions") == "1" && _log.Ids.Contains(1107));
        Assert.Equal(("3", 3), (await MetricAsync("swim_keys_unconfirmed_total"), _log.Ids.Count(static id => id == 1105)));
        await UntilAsync(() => Task.FromResult(node.Parts.State.HeldWork is not null));
        var health = NodeHealth.Of(node.Parts);
        Assert.Equal((HealthStatus.Degraded, true), (health.Status, node.IsReady));
        Assert.Contains("Waits for a quorum before failing the task", health.Description, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Counter", "swim_decided_alone_total")]
    public async Task Deciding_alone_is_reported()
    {
        await StartMinorityAsync(TimeSpan.FromSeconds(1));

        var workflow = await _client.RunAsync(new V1.SubmitWorkflowRequest { Document = Failing }).WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(V1.WorkflowState.Failed, workflow.State);
        await UntilAsync(async () => await MetricAsync("swim_decided_alone_total") == "1" && _log.Ids.Contains(1106));
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!await condition()) await Task.Delay(100, deadline.Token);
    }

    private async Task<NodeHost> StartMinorityAsync(TimeSpan? decideAloneAfter)
    {
        for (var number = 0; number < 3; number++)
        {
            _nodes.Add(await NodeHost.StartAsync(new NodeOptions
            {
                DataDirectory = Path.Combine(_directory.FullName, $"n{number}"),
                GrpcPort = 0,
                HttpPort = 0,
                UdpPort = 0,
                Seeds = number == 0 ? [] : [new HostPort("127.0.0.1", _nodes[0].GrpcPort)],
                DecideAloneAfter = decideAloneAfter,
                LogLevel = LogLevel.Warning,
                LogTo = number == 0 ? [_log] : [],
            }));
        }

        var first = _nodes[0];
        await UntilAsync(() => Task.FromResult(_nodes.TrueForAll(static node => node is { IsReady: true, PlansAmong: 3 })));
        await UntilAsync(async () =>
            await first.Parts.State.InspectRingAsync(static (placement, _) => Tuple.Create(placement.Map.Members.Length)) is { Item1: 3 });
        await Task.WhenAll(_nodes.Skip(1).Select(static node => node.StopAsync()));
        await UntilAsync(() => Task.FromResult(first.PlansAmong == 1));
        _http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{first.HttpPort}") };
        _client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", first.GrpcPort)] });
        return first;
    }

    private async Task<(HttpStatusCode Status, bool? IsKeyUnconfirmed)> PostAsync(string query)
    {
        using var body = new StringContent(LiveNode.Document("c", 1), null, "application/yaml");
        using var response = await _http.PostAsync($"/v1/workflows?{query}", body);
        return (response.StatusCode, (bool?)(await LiveNode.JsonAsync(response))["key_unconfirmed"]);
    }

    private async Task<string> MetricAsync(string name) =>
        Regex.Match(await _http.GetStringAsync("/metrics"), $@"^{name} (\S+)", RegexOptions.Multiline).Groups[1].Value;

    private sealed class EventIdLog : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<int> Ids { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Ids.Enqueue(eventId.Id);

        public void Dispose()
        {
        }
    }
}
