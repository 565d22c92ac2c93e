using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;
using Swim.Client.Tests.Fakes;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Tests.Handlers;

/// <summary>A worker stays in touch with its node, whatever other code does. One test blocks the thread pool, so all run alone.</summary>
[Collection(nameof(WorkerLoopTests))]
[CollectionDefinition(nameof(WorkerLoopTests), DisableParallelization = true)]
public sealed class WorkerLoopTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ListLoggers _loggers = new();
    private readonly TestLink _link = new();
    private ServiceProvider? _services;

    [Fact]
    public async Task What_a_link_throws_is_logged_and_it_connects_again()
    {
        _link.Faults.Enqueue(new HttpRequestException());
        _link.Faults.Enqueue(new InvalidOperationException());

        await StartAsync(static () => 42);
        _link.Assign("t");

        Assert.Equal("42", (await _link.NextAsync(static said => said.HasOutputJson)).OutputJson);
        Assert.Equal(2, _loggers.Lines.Count(static line => line.StartsWith("Error Swim.Worker:", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_callback_of_the_token_throws_is_logged_and_the_attempt_ends(bool byLease)
    {
        var registered = new TaskCompletionSource();
        await StartAsync((CancellationToken stop) =>
        {
            stop.Register(static () => throw new FormatException());
            registered.SetResult();
            return Task.Delay(Timeout.Infinite, stop);
        });
        _link.Assign("t");
        await registered.Task.WaitAsync(Patience);

        var soon = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + 100;
        _link.Say(byLease ? new() { Token = "t", LeaseUntilUnixMs = soon } : new() { Token = "t", Cancel = "CANCELLED" });

        Assert.Equal("t", (await _link.NextAsync(static said => said.Stopped)).Token);
        await TestWait.UntilAsync(() => _loggers.Lines.Any(static line => line.Contains("token of a:b threw", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_fault_in_what_a_worker_sends_ends_its_connection_with_that_fault()
    {
        using var silent = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        silent.Start();
        var options = new SwimClientOptions { Servers = [ServerAddress.Parse($"{silent.LocalEndpoint}")], Token = "" };
        using var link = new GrpcLink(Microsoft.Extensions.Options.Options.Create(options));
        var outgoing = AsyncEnumerable.Range(0, 1).Select(static WorkerMessage (_) => throw new FormatException());

        await Assert.ThrowsAsync<FormatException>(() => link.ConnectAsync(outgoing, static _ => { }, default).WaitAsync(Patience));
    }

    // By itself the pool would need minutes to have a thread for each.
    [Fact]
    [Trait("Speed", "Long")]
    public async Task Handlers_that_block_threads_of_the_pool_leave_one_for_the_heartbeat()
    {
        ThreadPool.GetMinThreads(out var minimum, out _);
        var count = Math.Max(minimum, ThreadPool.ThreadCount) + 300;
        using var inside = new CountdownEvent(count);
        using var release = new ManualResetEventSlim();
        await StartAsync(async () =>
        {
            await Task.Delay(1).ConfigureAwait(false);
            inside.Signal();
            release.Wait(2 * Patience);
        });
        for (var task = 0; task < count; task++) _link.Assign($"t{task}");

        var haveAllBegun = inside.Wait(Patience);
        _link.Skip();
        _link.Say(new NodeMessage { Ping = new() { LeaseMs = 10_000 } });
        var heartbeat = _link.NextAsync(static said => said.HasHeartbeat);
        var isAnswered = SpinWait.SpinUntil(() => heartbeat.IsCompletedSuccessfully, Patience);
        release.Set();

        Assert.Equal((true, true), (haveAllBegun, isAnswered));
        await TestWait.UntilAsync(() => MinimumOfPool() == minimum);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_services is null) return;
        await _services.GetRequiredService<IHostedService>().StopAsync(default);
        await _services.DisposeAsync();
    }

    public void Dispose() => _loggers.Dispose();

    private static int MinimumOfPool()
    {
        ThreadPool.GetMinThreads(out var minimum, out _);
        return minimum;
    }

    private async Task StartAsync(Delegate handler)
    {
        var services = new ServiceCollection().AddSingleton<ILoggerFactory>(_loggers).AddSingleton<INodeLink>(_link).AddMetrics();
        _services = new SwimBuilder(services).AddTask("a:b", handler).Services.BuildServiceProvider();
        await _services.GetRequiredService<IHostedService>().StartAsync(default);
        await _link.NextAsync(static said => said.HasHeartbeat);
    }

    private sealed class TestLink : INodeLink
    {
        private readonly Channel<WorkerMessage> _said = Channel.CreateUnbounded<WorkerMessage>();

        public Queue<Exception> Faults { get; } = new();

        public Action<NodeMessage> Say { get; private set; } = static _ => { };

        public bool IsRemote => false;

        public void Assign(string token) =>
            Say(new NodeMessage { Token = token, Assignment = new() { Tool = "a:b", ArgumentsJson = "{}" } });

        public void Skip()
        {
            while (_said.Reader.Count > 0) _said.Reader.TryRead(out _);
        }

        public async Task<WorkerMessage> NextAsync(Func<WorkerMessage, bool> isMeant) =>
            await _said.Reader.ReadAllAsync().FirstAsync(isMeant).AsTask().WaitAsync(Patience).ConfigureAwait(false);

        public async Task<string> ConnectAsync(
            IAsyncEnumerable<WorkerMessage> outgoing, Action<NodeMessage> onMessage, CancellationToken cancel)
        {
            if (Faults.TryDequeue(out var fault)) throw fault;
            Say = onMessage;
            await foreach (var message in outgoing.WithCancellation(cancel).ConfigureAwait(false))
            {
                if (message.Hello is not null) onMessage(new NodeMessage { Ping = new() { LeaseMs = 10_000 } });
                _said.Writer.TryWrite(message);
            }

            return "";
        }
    }
}
