using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.Workflows;
using Swim.Node.Configuration;
using Swim.Node.Hosting.Stalls;
using Swim.Node.Tests.Disk;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Hosting;

/// <summary>Real nodes whose source of ticks hangs or throws for one schedule, as a fault of the program would.</summary>
[Trait("Speed", "Slow")]
public sealed class StallTests : IAsyncLifetime, ILoggerProvider, ILogger
{
    private const string Bad = "@every 2s";
    private const string Delayed = "tasks: [{ id: a, wait_for: { delay: 3s } }]";
    private const string Echo = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly TemporaryDirectory _directory = new();
    private readonly List<NodeHost> _nodes = [];
    private readonly ConcurrentQueue<(int Event, string Text)> _lines = new();
    private readonly ManualResetEventSlim _released = new();
    private readonly HttpClient _http = new();
    private volatile Action? _fault;
    private volatile int _blockedEvent = -1;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _released.Set();
        foreach (var node in _nodes) await node.StopAsync();
        _directory.Dispose();
        _http.Dispose();
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_node_that_stands_still_says_at_what_is_taken_for_dead_and_returns_when_it_moves()
    {
        var hung = await StartAsync("a");
        var healthy = await StartAsync("b", hung, isFaulty: false);
        using var client = ClientOf(healthy);
        await UntilAsync(() => Task.FromResult(hung.PlansAmong == 2 && healthy.PlansAmong == 2));
        // Each node plans some of them.
        for (var n = 0; n < 20; n++) await CreateAsync(client, $"report-{n}", Bad);
        _fault = _released.Wait;

        await UntilAsync(async () => await ProbeAsync(hung, "livez") == HttpStatusCode.ServiceUnavailable);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await ProbeAsync(hung, "readyz"));
        await UntilAsync(() => Task.FromResult(
            _lines.Any(static line => line.Event == 1040 && line.Text.Contains(" s, at schedule report-", StringComparison.Ordinal))));
        using var direct = ClientOf(hung);
        Assert.StartsWith("The state loop stands still, at schedule report-",
            (await direct.StatusAsync()).Stalled, StringComparison.Ordinal);
        await UntilAsync(async () => (await client.StatusAsync()).MembersAlive == 1);
        for (var n = 0; n < 10; n++) Assert.Equal(WorkflowState.Succeeded, (await (await client.StartAsync(Echo)).EndAsync()).State);

        _fault = null;
        _released.Set();
        await UntilAsync(async () => (await client.StatusAsync()).MembersAlive == 2 && (await direct.StatusAsync()).Ready);
        Assert.Equal(HttpStatusCode.OK, await ProbeAsync(hung, "livez"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task What_stops_a_node_twice_is_set_aside_shown_and_can_be_deleted_while_the_rest_runs(bool hangs)
    {
        var node = await StartAsync("a", endsAfter: TimeSpan.FromSeconds(8));
        using (var first = ClientOf(node))
        {
            await CreateAsync(first, "bad", Bad);
            await CreateAsync(first, "good", "@every 1s");
        }

        _fault = hangs ? _released.Wait : static () => throw new InvalidOperationException("no tick");
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => node.Completion.WaitAsync(Patience));
        Assert.Contains(hangs ? "stands still, at schedule bad" : "no tick", failure.Message, StringComparison.Ordinal);
        await node.StopAsync().WaitAsync(Patience);
        node = await StartAsync("a");
        await UntilAsync(() => Task.FromResult(_lines.Count(static line => line.Event == 1042 && line.Text.Contains("schedule bad")) == 2));
        await node.StopAsync().WaitAsync(Patience);

        node = await StartAsync("a");
        using var client = ClientOf(node);
        var aside = Assert.Single((await client.StatusAsync()).SetAside);
        Assert.Equal(("default", "bad"), (aside.Namespace, aside.Schedule));
        var since = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await UntilAsync(async () => (await client.GetScheduleAsync(new() { Name = "good" })).LastTickUnixMs > since);
        Assert.Equal("SET_ASIDE", (await Assert.ThrowsAsync<SwimException>(() => client.GetScheduleAsync(new() { Name = "bad" }))).Code);

        await client.DeleteScheduleAsync(new() { Name = "bad" });
        Assert.Empty((await client.StatusAsync()).SetAside);
        await CreateAsync(client, "bad", "@every 1s");
        await node.StopAsync();
        using var later = ClientOf(await StartAsync("a"));
        Assert.Empty((await later.StatusAsync()).SetAside);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_node_whose_disk_and_logger_hang_hands_over_its_jobs_and_recovers_by_itself()
    {
        var hung = await StartAsync("a");
        var healthy = await StartAsync("b", hung, isFaulty: false);
        using var client = ClientOf(healthy);
        await UntilAsync(() => Task.FromResult(hung.PlansAmong == 2 && healthy.PlansAmong == 2));
        var jobs = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => client.StartAsync(Delayed)));

        _blockedEvent = 1176;
        hung.Disk.OnSynced = _ => _released.Wait();
        await client.StartAsync(Delayed);

        await UntilAsync(async () => await ProbeAsync(hung, "readyz") == HttpStatusCode.ServiceUnavailable);
        Assert.Contains("disk", hung.Parts.NotReadyReason, StringComparison.Ordinal);
        foreach (var job in jobs) Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync().WaitAsync(Patience)).State);

        _released.Set();
        await UntilAsync(() => Task.FromResult(hung.Parts.IsReady && healthy.PlansAmong == 2));
        Assert.DoesNotContain(_lines, static line => line.Event == 1042);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_schedule_is_not_blamed_for_memory_that_the_application_has_taken()
    {
        var node = await StartAsync("a");
        using (var client = ClientOf(node)) await CreateAsync(client, "innocent", Bad);
        _fault = static () => throw new InsufficientMemoryException();
        await Assert.ThrowsAnyAsync<OutOfMemoryException>(() => node.Completion.WaitAsync(Patience));
        Assert.DoesNotContain(_lines, static line => line.Event == 1042);
    }

    [Theory]
    [InlineData(5_000, 0, 250, true)]
    [InlineData(5_000, 1, 5, true)]
    [InlineData(5_000, 1, 250, false)]
    [InlineData(5_000, 5, 5, false)]
    [InlineData(0, 0, 0, false)]
    public void A_thread_pool_that_is_idle_or_overloaded_is_not_blocked(int pending, int perLook, int cpuMs, bool isBlocked)
    {
        var watch = new ThreadPoolMonitor();
        for (var look = 0; look < 80; look++) watch.Sample(pending, look * perLook, TimeSpan.FromMilliseconds(look * cpuMs));
        Assert.Equal(isBlocked, watch.StalledSamples == 80);
    }

    [Fact]
    public void A_hung_file_operation_stays_the_oldest_while_others_complete()
    {
        var io = new Swim.Node.Disk.PendingIo();
        using (io.Begin())
        {
            for (var other = 0; other < 100; other++) io.Begin().Dispose();
            using (io.Begin()) Assert.Equal(1, io.Oldest);
        }

        Assert.Equal(0, io.Oldest);
    }

    [Fact]
    public void Only_what_was_in_hand_most_of_the_time_is_blamed()
    {
        var (watch, one, other) = (new StallDetector(), new Core.State.Subject(new(1, 1)), new Core.State.Subject(new(2, 2)));
        foreach (var seen in new[] { one, one, other, one, other }) watch.Sample(7, seen);
        Assert.Equal((4, null), (watch.StalledSamples, watch.Culprit));
        watch.Sample(7, other);
        Assert.Equal(other, watch.Culprit);
        watch.Sample(8, default);
        watch.Sample(8, default);
        Assert.Equal((0, null), (watch.StalledSamples, watch.Culprit));
    }

    [Fact]
    public void A_long_pass_over_all_workflows_is_no_stall_until_it_stays_at_one()
    {
        var watch = new StallDetector();
        for (var passed = 1; passed <= 100; passed++) watch.Sample(7, progress: passed);
        Assert.Equal(0, watch.StalledSamples);
        watch.Sample(7, progress: 100);
        Assert.Equal(1, watch.StalledSamples);
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (eventId.Id == _blockedEvent) _released.Wait();
        _lines.Enqueue((eventId.Id, formatter(state, exception)));
    }

    public void Dispose() => _released.Set();

    private static SwimClient ClientOf(NodeHost node) =>
        new(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });

    private static Task<Schedule> CreateAsync(SwimClient client, string name, string cron) =>
        client.CreateScheduleAsync(new CreateScheduleRequest { Name = name, Cron = cron, Document = Echo });

    private static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await holds()) await Task.Delay(50, limit.Token);
    }

    private async Task<HttpStatusCode> ProbeAsync(NodeHost node, string probe)
    {
        using var answer = await _http.GetAsync(new Uri($"http://127.0.0.1:{node.HttpPort}/{probe}"));
        return answer.StatusCode;
    }

    private async Task<NodeHost> StartAsync(string name, NodeHost? seed = null, bool isFaulty = true, TimeSpan? endsAfter = null)
    {
        var options = new NodeOptions
        {
            DataDirectory = Path.Combine(_directory.Path, name),
            GrpcPort = 0,
            HttpPort = 0,
            UdpPort = 0,
            Name = name,
            LogSegmentBytes = 1 << 20,
            Seeds = seed is null ? [] : [new HostPort("127.0.0.1", seed.GrpcPort)],
            StallTimes = isFaulty
                ? new() { LoopTimeout = TimeSpan.FromSeconds(6), DiskTimeout = TimeSpan.FromSeconds(6), FatalTimeout = endsAfter ?? TimeSpan.FromHours(1) }
                : new(),
            ParseCron = (cron, _) => new ScheduleTicks(afterMs =>
            {
                if (isFaulty && cron == Bad) _fault?.Invoke();
                return Timetables.Every(cron)!(afterMs);
            }),
        };
        _nodes.Add(await NodeHost.StartAsync(options, new LoggerFactory([this]), CancellationToken.None));
        return _nodes[^1];
    }
}
