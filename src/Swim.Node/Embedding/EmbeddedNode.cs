using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Serving;

namespace Swim.Node.Embedding;

/// <summary>A node that starts before the other services of its application, and stops after them.</summary>
internal sealed class EmbeddedNode(
    IOptions<SwimNodeOptions> options, IOptions<SwimWorkerOptions> worker, IConfiguration configuration, HandlerTable handlers,
    ILoggerFactory loggers, IHostApplicationLifetime application) : IHostedLifecycleService, IHealthCheck, IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LookPatience = TimeSpan.FromSeconds(1);

    // For the last writes to reach the other owners, which would else run those tasks again.
    private static readonly TimeSpan HandOverTime = TimeSpan.FromMilliseconds(300);

    private readonly TaskCompletionSource<NodeParts> _parts = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private Task<NodeHost>? _starting;
    private long _stoppingSince;

    /// <summary>The node, once it has started.</summary>
    public Task<NodeParts> Parts => _parts.Task;

    private NodeOptions Options => field ??= EmbeddedSettings.Read(options.Value, configuration);

    private NodeHost? Running =>
        _starting is { IsCompletedSuccessfully: true, Result: { Completion.IsCompleted: false } node } ? node : null;

    /// <summary>Leads a client to this node, then to its seeds. Starts the node if only that tells its address or token.</summary>
    public void Configure(SwimClientOptions client)
    {
        var node = Options.GrpcPort == 0 || TlsOptions.ModeOf(Options) is not null ? StartOnceAsync().GetAwaiter().GetResult() : null;
        var settled = node?.Parts.Options ?? Options;
        var bind = IPAddress.Parse(settled.Bind);
        var host = bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any) ? IPAddress.Loopback : bind;
        client.Servers = [.. settled.Seeds.Select(static seed => new ServerAddress(seed.Host, seed.Port))
            .Prepend(new(host.ToString(), node?.GrpcPort ?? settled.GrpcPort)).Distinct()];
        if (node?.Parts.Security is { } security) client.TokenProvider = () => security.OwnToken;
        else client.Token ??= "";
    }

    // A node whose handlers are wrong should not become a member.
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        await handlers.CheckAsync().ConfigureAwait(false);
        await StartOnceAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // It does not drain yet: requests that the application still serves may wait for their workflows.
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _stoppingSince = Stopwatch.GetTimestamp();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (Running is { } node)
        {
            var drained = node.Faults.TryAsync("Draining", () => DrainAsync(node, cancellationToken));
            await Task.WhenAny(drained, node.Completion).ConfigureAwait(false);
        }

        await DisposeAsync().ConfigureAwait(false);
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var why = Running is { } node ? node.Parts.WhyNotReady
            : _starting is { IsCompleted: true } ? "The node has stopped. The application's log shows why."
            : "The node has not started yet.";
        return Task.FromResult(why is null ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy(why));
    }

    // Not after an internal error or a failed disk: nothing more may be written then.
    public async ValueTask DisposeAsync()
    {
        if (Running is { } node) await node.StopAsync().ConfigureAwait(false);
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private Task<NodeHost> StartOnceAsync()
    {
        lock (_lock) return _starting ??= Task.Run(StartNodeAsync);
    }

    private async Task<NodeHost> StartNodeAsync()
    {
        var node = await NodeHost.StartAsync(Options, loggers, CancellationToken.None).ConfigureAwait(false);
        _parts.SetResult(node.Parts);
        _ = EndWithAsync(node);
        return node;
    }

    // An application without its node would accept requests and run nothing. The node has logged why.
    private async Task EndWithAsync(NodeHost node)
    {
        await node.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (node.Completion.IsFaulted) Environment.ExitCode = 1;
        application.StopApplication();
    }

    // The handlers have ended by now, and workers outside continue at other nodes. Built-in tools get what is left of the time.
    private async Task DrainAsync(NodeHost node, CancellationToken cancel)
    {
        var state = node.Parts.State;
        state.SetDraining(true, node.Parts.Membership.AnnounceDraining);
        while (Stopwatch.GetElapsedTime(_stoppingSince) < worker.Value.DrainTimeout && !cancel.IsCancellationRequested
            && await MayBeBusyAsync(state).ConfigureAwait(false))
            await Task.Delay(LookPeriod, CancellationToken.None).ConfigureAwait(false);
        if (node.PlansAmong != 1) await Task.Delay(HandOverTime, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A loop that stands still never answers.
    private static async Task<bool> MayBeBusyAsync(StateLoop state)
    {
        var look = state.LookAsync();
        var first = await Task.WhenAny(look, Task.Delay(LookPatience)).ConfigureAwait(false);
        return first != look || (await look.ConfigureAwait(false)).SlotsBusy > 0;
    }
}
