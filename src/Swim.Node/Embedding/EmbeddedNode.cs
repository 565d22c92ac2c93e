using System.Collections.Frozen;
using System.Diagnostics;
using System.Net;
using Grpc.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Client.Hosting;
using Swim.Client.Jobs;
using Swim.Client.Security;
using Swim.Core.State;
using Swim.Node.Api.Local;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Node.Serving;
using Swim.Node.Startup;

namespace Swim.Node.Embedding;

/// <summary>
/// The hosted service that runs a node inside an application. The node starts before the application's other services and stops after them,
/// and a <c>NodeSupervisor</c> restarts it if it fails. This class also connects the application's client to the node, and provides the
/// health check.
/// </summary>
/// <remarks>
/// If another process still holds the data directory, as during an IIS recycle, the application starts anyway. The node then waits for the
/// directory in the background, and calls wait for the node.
/// </remarks>
internal sealed class EmbeddedNode(
    IOptions<SwimNodeOptions> options, IOptions<SwimWorkerOptions> worker, IConfiguration configuration, HandlerTable handlers,
    DeclaredSchedules schedules, ILoggerFactory loggers, IHostApplicationLifetime application, IOptions<HostOptions> host,
    IHostEnvironment? environment = null, IMemberStore? memberStore = null, ReservedPools? reserved = null, NodeTurnedOff? off = null)
    : IApplicationNode, IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    // A placeholder for a port that hasn't been chosen yet. The application's client never connects to it.
    private const int UnknownPort = 1;

    // The part of the host's ShutdownTimeout that is reserved for notifying the other members and closing the node.
    private static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _otherServicesStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _directoryFoundLocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _abandonStartup = new();
    private readonly Lock _lock = new();
    private readonly bool _isBuild = BuildTime.IsGeneratingOpenApi;
    private Task<NodeHost>? _starting;
    private volatile NodeSupervisor? _supervisor;
    private Task? _stopping;
    private Action? _membersChanged;
    private long _stoppingSince;

    // The address under which the application's client knows this node. Calls to it are made in-process.
    private ServerAddress? _address;

    // True if the client was configured without a real port or token, because the node has no ports or had not started yet.
    private bool _isClientLocalOnly;
    private LocalInvoker? _invoker;
    private EarlySchedules? _earlySchedules;

    /// <summary>A task that completes with the node's components once the node has started or restarted.</summary>
    public Task<NodeParts> Parts => WaitForPartsAsync();

    /// <summary>The node, or null until it has started. It may have stopped since.</summary>
    public NodeHost? Started => _supervisor?.Node;

    /// <summary>The temporary node that replaces this node while the build runs the application. It is null at any other time.</summary>
    public BuildNode? Build =>
        _isBuild ? LazyInitializer.EnsureInitialized(ref field, () => new(handlers, loggers, application.ApplicationStarted)) : null;

    public Task<IApiNode> Api => off is null ? NodeParts.AsApiAsync(Parts) : throw new InvalidOperationException(off.Reason);

    /// <summary>The application's handlers, once they have connected.</summary>
    public WorkerState? Worker { get; set; }

    public string Cluster => Options.Cluster;

    public bool HasStarted => _started.Task.IsCompleted;

    public TimeProvider Time => TimeProvider.System;

    public SubmitLimits SubmitLimits => SubmitLimits.Default;

    // A call doesn't start the node. Otherwise, a migration tool that runs beside the application would find the data directory locked.
    public string? UnreachableAdvice => _starting is not null || off is not null ? null
        : "This application has not started yet, and its node starts with it. Make the call later, for instance in a hosted service. "
        + "To save a schedule at the start, use AddSchedule or SetScheduleAsync.";

    public EarlySchedules EarlySchedules => LazyInitializer.EnsureInitialized(ref _earlySchedules, () => new(
        () => _starting is null && !_isBuild && !_abandonStartup.IsCancellationRequested,
        request => ApplicationCheck.FindScheduleError(request, Options.Forgetting.Grace, Time.GetUtcNow()),
        loggers.CreateLogger(ScheduleLog.Category)));

    private NodeOptions Options => field ??=
        EmbeddedSettings.Read(options.Value, configuration, static node => node.Validate(), Discovery, reserved, IsDevelopment) with
        {
            ApplicationTools = handlers.Names.ToFrozenSet(),
        };

    private bool IsDevelopment => environment?.IsDevelopment() == true;

    private DiscoveryOptions? Discovery =>
        memberStore is null ? null : new(memberStore, environment?.EnvironmentName ?? Environments.Production);

    private bool IsWaitingForDirectory => _directoryFoundLocked.Task.IsCompleted && _starting is { IsCompleted: false };

    private bool IsRestarting => _supervisor is { IsRestarting: true };

    private string NotRunningReason => _starting switch
    {
        _ when Started?.Completion.Exception?.InnerException is { } exception =>
            $"The node {(IsRestarting ? "is restarting" : "has stopped")}. The application's log shows why. {exception.Message}",
        { IsCompleted: true } => "The node has stopped. The application's log shows why.",
        _ when _directoryFoundLocked.Task.IsCompleted =>
            $"The node waits for another process to release {Path.GetFullPath(Options.DataDirectory)}. "
            + "That is usual in a recycle. Instances that run side by side each need a directory of their own.",
        _ => "The node has not started yet.",
    };

    // The invoker for a call that can't be made in-process. Null lets the client connect to the port. If this node hasn't opened the port,
    // another application's node may have.
    private NoNodeInvoker? FallbackInvoker =>
        off is not null ? new(off.Reason) : Options.NoPorts ? new(PortlessNode.Unreachable) : null;

    private Func<string> ApplicationTokenProvider =>
        field ??= () => Started?.Parts.Security!.ApplicationToken ?? RequiredTls.SignEarlyToken(Options);

    private NodeHost? Running => Started is { Completion.IsCompleted: false } node ? node : null;

    /// <summary>
    /// Configures a client to use this node first, and then its seeds. This starts the node if its port or token isn't known otherwise.
    /// </summary>
    public void Configure(SwimClientOptions client)
    {
        if (_isBuild)
        {
            // A background service whose call failed at once would stop the host before the document is written.
            client.RoundsMax = int.MaxValue;
            return;
        }

        // A call already waits for this node to start or restart.
        client.FailsFast = true;
        if (off is not null)
        {
            ConfigureLocalOnly(client, IPAddress.Loopback.ToString());
            return;
        }

        // Hangfire's API is called before the host starts, so a node with reserved pools starts now.
        var needsNode = Options.GrpcPort == 0 || reserved is not null
            || (!Options.HasPrivateKey && TlsOptionRules.ModeOf(Options) is TlsMode.On or TlsMode.Offer);
        var node = needsNode ? StartUnlessLockedAsync().GetAwaiter().GetResult() : null;
        var effectiveOptions = node?.Parts.Options ?? Options;
        var bind = IPAddress.Parse(effectiveOptions.Bind);
        var listening = bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any) ? IPAddress.Loopback : bind;
        var localAddress = new ServerAddress(listening.ToString(), node?.GrpcPort ?? effectiveOptions.GrpcPort);
        if (Options.NoPorts || (needsNode && (node is null || _isClientLocalOnly)))
        {
            ConfigureLocalOnly(client, localAddress.Host);
            return;
        }

        client.Servers =
            [.. effectiveOptions.Seeds.Select(static seed => new ServerAddress(seed.Host, seed.Port)).Prepend(localAddress).Distinct()];
        _address = localAddress;
        if (effectiveOptions.HasTls) client.TokenProvider = ApplicationTokenProvider;
        else client.Token ??= "";
    }

    // Returns the in-process invoker for this node, or null to use the network. A client that has a different token must use the port, so
    // that its token is checked.
    public CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions client, CancellationToken closed)
    {
        if (Build is not null) return Build.InvokerFor(closed);
        if (server != _address) return null;
        var isApplicationClient = client.TokenProvider == ApplicationTokenProvider
            || ((_isClientLocalOnly || Started?.Parts.Security is null) && Credential.Of(client) is null);
        if (!isApplicationClient) return FallbackInvoker;
        if (LocalInvokerFor(closed) is { } local) return local;
        // Wait for the node instead of using the port, which may belong to the process that holds the directory.
        return _directoryFoundLocked.Task.IsCompleted || _supervisor is not null ? WaitingInvokerFor(closed) : FallbackInvoker;
    }

    public Guid NewGuid() => Guid.NewGuid();

    public string NewKeyIn(string @namespace) => Running?.Parts?.NewKeyIn(RequestText.OrDefault(@namespace)) ?? NewGuid().ToString("N");

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        if (_isBuild) return;
        await ApplicationCheck.RunAsync(handlers, schedules, () => Options, Time).ConfigureAwait(false);
        ShutdownTimes.Check(Options, host.Value, worker.Value, NodeLogging.BeforeStart(loggers));
        var node = await StartUnlessLockedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (node is null) _ = StopApplicationIfStartFailsAsync();
        // Wait for the node to join, so that the first calls succeed. The wait is limited, because the discovery table may be created by a
        // migration that runs only after this method.
        else if (Options.Discovery is { } discovery)
            await Task.WhenAny(node.Parts.Membership.Joined, Task.Delay(discovery.WaitTime, cancellationToken)).ConfigureAwait(false);
        if (node is not null) await EarlySchedules.SaveAtStartupAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // OpenTelemetry may have started listening only after the node started.
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        Running?.Metrics.BeginAtZero();
        return Task.CompletedTask;
    }

    // A node with a persistent disk doesn't drain yet, because requests that the application is still serving may be waiting for their
    // workflows.
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _stoppingSince = Stopwatch.GetTimestamp();
        if (IsRestarting && Options.Ephemeral) _stopping ??= StopInTimeAsync(cancellationToken);
        if (Running is not { } node) return GiveUpWaitingAsync();
        new NodeDrain(node.Parts).OnStopSignal();
        if (Options.Ephemeral) _stopping ??= StopInTimeAsync(cancellationToken);
        else _ = node.Faults.TryAsync("Draining", () => BeginDrainInTimeAsync(cancellationToken));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        _otherServicesStopped.TrySetResult();
        return _stopping ??= StopNodeAsync(cancellationToken);
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // The status is only degraded, because a platform may stop the old process only after the new one counts as healthy.
        if (IsWaitingForDirectory) return Task.FromResult(HealthCheckResult.Degraded(NotRunningReason));
        if (Running is not { } node) return Task.FromResult(HealthCheckResult.Unhealthy(SettingNames.ReplaceFlags(NotRunningReason)));
        return Task.FromResult(NodeHealth.Of(node.Parts));
    }

    public void OnMembersChanged(Action callback) => _membersChanged += callback;

    // A node that has failed isn't stopped here, because nothing more may be written after an internal error or a disk failure.
    public async ValueTask DisposeAsync()
    {
        _earlySchedules?.Abandon();
        if (Build is not null) await Build.StopAsync().ConfigureAwait(false);
        await GiveUpWaitingAsync().ConfigureAwait(false);
        await _abandonStartup.CancelAsync().ConfigureAwait(false);
        await WaitForRestartAsync(CloseTime, CancellationToken.None).ConfigureAwait(false);
        if (Running is { } node) await node.StopAsync().ConfigureAwait(false);
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    // Configures a client before the port or the token is known. Such a client calls only the node in its own process, so it needs neither.
    private void ConfigureLocalOnly(SwimClientOptions client, string listening)
    {
        var localAddress = _address ?? new ServerAddress(listening, Options.GrpcPort == 0 ? UnknownPort : Options.GrpcPort);
        _isClientLocalOnly = true;
        _address = localAddress;
        client.Servers = [localAddress];
        client.Token = "";
        client.TokenFile = null;
        client.TokenProvider = null;
    }

    // Returns null if the node has to wait for its directory. The wait continues in the background.
    private async Task<NodeHost?> StartUnlessLockedAsync()
    {
        var starting = StartOnceAsync();
        await Task.WhenAny(starting, _directoryFoundLocked.Task).ConfigureAwait(false);
        return starting.IsCompleted ? await starting.ConfigureAwait(false) : null;
    }

    private async Task StopApplicationIfStartFailsAsync()
    {
        Task starting = StartOnceAsync();
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Running?.Metrics.BeginAtZero();
        if (starting.Exception?.InnerException is not { } exception) return;
        NodeLogging.BeforeStart(loggers).NotStarted(exception.Message, exception);
        Environment.ExitCode = 1;
        application.StopApplication();
    }

    private async Task GiveUpWaitingAsync()
    {
        if (!IsWaitingForDirectory) return;
        await _abandonStartup.CancelAsync().ConfigureAwait(false);
        await ((Task)StartOnceAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task<NodeHost> StartOnceAsync()
    {
        lock (_lock) return _starting ??= Task.Run(StartNodeAsync);
    }

    private async Task<NodeHost> StartNodeAsync()
    {
        var node = await StartHostAsync().ConfigureAwait(false);
        Attach(node);
        _supervisor = new NodeSupervisor(node, loggers, Attach, () => Worker);
        _started.SetResult();
        _ = SuperviseAsync(_supervisor);
        return node;
    }

    private void Attach(NodeHost node)
    {
        node.Parts.Declarations.Add([.. schedules.All.Select(static schedule => schedule.Declaration)]);
        node.Parts.Membership.Changed += _ => _membersChanged?.Invoke();
    }

    private async Task<NodeParts> WaitForPartsAsync()
    {
        await _started.Task.ConfigureAwait(false);
        return (await _supervisor!.WaitForNodeAsync().ConfigureAwait(false)).Parts;
    }

    private async Task WaitForRestartAsync(TimeSpan timeout, CancellationToken cancel)
    {
        if (IsRestarting) await ((Task)Parts).WaitAsync(timeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<NodeHost> StartHostAsync()
    {
        if (!IsDevelopment) EmbeddedSettings.RequireDataDirectory(Options);
        try
        {
            return await new DirectoryWait(Options, loggers, _directoryFoundLocked.SetResult)
                .RunAsync(() => BusyPorts.StartAsync(Options, loggers), _abandonStartup.Token).ConfigureAwait(false);
        }
        catch (IOException exception) when (SettingNames.ReplaceFlags(exception.Message) is var message && message != exception.Message)
        {
            throw new IOException(message, exception);
        }
        catch (DiskException exception) when (exception.GetType() == typeof(DiskException)
            && SettingNames.ReplaceFlags(exception.Message) is var message && message != exception.Message)
        {
            throw new DiskException(message, exception);
        }
    }

    // Stops the application when the node can't be restarted. Without its node, the application would accept requests but run no jobs. The
    // node has already logged the reason.
    private async Task SuperviseAsync(NodeSupervisor supervisor)
    {
        await supervisor.RunAsync(_abandonStartup.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (supervisor.Node.Completion.IsFaulted) Environment.ExitCode = 1;
        application.StopApplication();
    }

    // Stops the node when the other services have stopped, or after the drain timeout. Otherwise, one long request could hold the web
    // server until the ShutdownTimeout, and leave no time to hand over the data.
    private async Task StopInTimeAsync(CancellationToken cancel)
    {
        await _otherServicesStopped.Task.WaitAsync(worker.Value.DrainTimeout,
            cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopNodeAsync(cancel).ConfigureAwait(false);
    }

    // Starts draining if handlers are still running after the drain timeout. A handler that ignores its token may hold the application
    // until it is killed, and that should count as a graceful shutdown instead of a crash.
    private async Task BeginDrainInTimeAsync(CancellationToken cancel)
    {
        await _otherServicesStopped.Task.WaitAsync(worker.Value.DrainTimeout,
            cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_otherServicesStopped.Task.IsCompleted || Running is not { } node) return;
        if (await node.Parts.State.GetSnapshotAsync().ConfigureAwait(false) is { WorkerAttempts: > 0 }) new NodeDrain(node.Parts).Begin();
    }

    private async Task StopNodeAsync(CancellationToken cancel)
    {
        // The directory of an ephemeral node may have the only copy of some work, which only a running node can hand over.
        do
        {
            if (MustHandOver()) await WaitForRestartAsync(Timeout.InfiniteTimeSpan, cancel).ConfigureAwait(false);
            if (Running is not { } node) continue;
            var drained = node.Faults.TryAsync("Draining", () => DrainAsync(node, cancel));
            await Task.WhenAny(drained, node.Completion).ConfigureAwait(false);
        }
        while (MustHandOver());

        await DisposeAsync().ConfigureAwait(false);

        bool MustHandOver() => IsRestarting && Options.Ephemeral && !cancel.IsCancellationRequested;
    }

    // The application's handlers have finished by now, and external workers reconnect to other nodes. Built-in tools get the rest of the
    // drain timeout.
    private async Task DrainAsync(NodeHost node, CancellationToken cancel)
    {
        // A node that has just restarted hands over its data only after it has rejoined.
        if (Options.Ephemeral && node != await StartOnceAsync().ConfigureAwait(false))
            await node.Parts.Membership.Joined.WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var drain = new NodeDrain(node.Parts);
        await drain.RunAsync(worker.Value.DrainTimeout - Stopwatch.GetElapsedTime(_stoppingSince), cancel).ConfigureAwait(false);
        if (Options.Ephemeral) await node.Parts.Departure.LeaveOnShutdownAsync(TimeLeft(), cancel).ConfigureAwait(false);
        else await drain.HandOverAsync(cancel).ConfigureAwait(false);
    }

    private TimeSpan TimeLeft() => ShutdownTimes.Limit(host.Value, worker.Value) - CloseTime - Stopwatch.GetElapsedTime(_stoppingSince);

    private LocalInvoker? LocalInvokerFor(CancellationToken closed)
    {
        if (Running is not { } node) return null;
        return _invoker is { } last && last.Closed == closed && ReferenceEquals(last.Node, node.Parts)
            ? last
            : _invoker = new LocalInvoker(node.Parts, closed) { OnCallFinished = node.Metrics.ApiCall };
    }

    private WaitingInvoker WaitingInvokerFor(CancellationToken closed) =>
        new(_supervisor?.WaitForNodeAsync() ?? StartOnceAsync(), () => LocalInvokerFor(closed), NotRunningReason, closed);
}
