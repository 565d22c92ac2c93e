using System.Collections.Frozen;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Client.Jobs;
using Swim.Client.Security;
using Swim.Core.Storage;
using Swim.Node.Api.Local;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Node.Serving;
using Swim.Node.Startup;

namespace Swim.Node.Embedding;

/// <summary>A node that starts before the other services of its application, and stops after them.</summary>
internal sealed class EmbeddedNode(
    IOptions<SwimNodeOptions> options, IOptions<SwimWorkerOptions> worker, IConfiguration configuration, HandlerTable handlers,
    DeclaredSchedules schedules, ILoggerFactory loggers, IHostApplicationLifetime application, IOptions<HostOptions> host,
    IHostEnvironment? environment = null, IMemberStore? members = null, ReservedPools? reserved = null)
    : IOwnNode, IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    // It stands for a port that is not chosen yet. The application's client never connects to it.
    private const int UnknownPort = 1;

    // Of the host's ShutdownTimeout, for the farewell and for closing the node.
    private static readonly TimeSpan FarewellTime = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _othersStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _foundLocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _givenUp = new();
    private readonly Lock _lock = new();
    private readonly bool _isBuild = BuildTime.IsNow;
    private Task<NodeHost>? _starting;
    private volatile NodeSupervisor? _supervisor;
    private Task? _stopping;
    private Action? _membersChanged;
    private long _stoppingSince;
    private ServerAddress? _address;
    private bool _isClientAhead;
    private LocalInvoker? _invoker;
    private EarlySchedules? _earlySchedules;

    /// <summary>The node, once it has started or restarted.</summary>
    public Task<NodeParts> Parts => WaitForPartsAsync();

    /// <summary>Null until the node has started; it may have stopped since.</summary>
    public NodeHost? Started => _supervisor?.Node;

    /// <summary>The stand-in for this node while the build runs the application; otherwise null.</summary>
    public BuildNode? Build =>
        _isBuild ? LazyInitializer.EnsureInitialized(ref field, () => new(handlers, loggers, application.ApplicationStarted)) : null;

    public Task<IApiNode> Api => NodeParts.AsApiAsync(Parts);

    /// <summary>The application's handlers, once they have connected.</summary>
    public WorkerState? Worker { get; set; }

    public string Cluster => Options.Cluster;

    public bool HasStarted => _started.Task.IsCompleted;

    public TimeProvider Time => TimeProvider.System;

    public SubmitLimits SubmitLimits => SubmitLimits.Default;

    // The call does not start the node: a migration that runs beside the application would find its directory locked.
    public string? WhyNoneAnswers => _starting is not null ? null
        : "This application has not started yet, and its node starts with it. Make the call later, for instance in a hosted service. "
        + "To save a schedule at the start, use AddSchedule or SetScheduleAsync.";

    public EarlySchedules EarlySchedules => LazyInitializer.EnsureInitialized(ref _earlySchedules, () => new(
        () => _starting is null && !_isBuild && !_givenUp.IsCancellationRequested,
        request => ApplicationCheck.FaultIn(request, Options.Forgetting.Grace, Time.GetUtcNow()),
        loggers.CreateLogger(ScheduleLog.Category)));

    private NodeOptions Options =>
        field ??= EmbeddedSettings.Read(options.Value, configuration, static node => node.Validate(), Discovery, reserved) with
        {
            OwnTools = handlers.Names.ToFrozenSet(),
        };

    private DiscoveryOptions? Discovery => members is null ? null : new(members, environment?.EnvironmentName ?? Environments.Production);

    private bool IsWaiting => _foundLocked.Task.IsCompleted && _starting is { IsCompleted: false };

    private bool IsRestarting => _supervisor is { IsRestarting: true };

    private string WhyNotRunning => _starting switch
    {
        _ when Started?.Completion.Exception?.InnerException is { } fault =>
            $"The node {(IsRestarting ? "is restarting" : "has stopped")}. The application's log shows why. {fault.Message}",
        { IsCompleted: true } => "The node has stopped. The application's log shows why.",
        _ when _foundLocked.Task.IsCompleted =>
            $"The node waits for another process to release {Path.GetFullPath(Options.DataDirectory)}. "
            + "That is usual in a recycle. Instances that run side by side each need a directory of their own.",
        _ => "The node has not started yet.",
    };

    // Null lets a client connect to the port. If this node hasn't opened it, another application's node may have.
    private NoNodeInvoker? ClosedPort => Options.NoPorts ? new NoNodeInvoker(PortlessNode.Unreachable) : null;

    private Func<string> OwnToken => field ??= () => Started!.Parts.Security!.OwnToken;

    // A workflow that is planned where it was submitted saves the messages to its planner and back.
    private RandomKeys Keys => field ??= new(
        bucket => Running?.Parts is not { State.MapWhileIdle: { } map } parts || map.HomeOwners(bucket)[0] == parts.Self);

    private NodeHost? Running => Started is { Completion.IsCompleted: false } node ? node : null;

    /// <summary>Leads a client to this node, then to its seeds. Starts the node if only that tells its address or token.</summary>
    public void Configure(SwimClientOptions client)
    {
        if (_isBuild)
        {
            // A background service whose call failed at once would stop the host before the document is written.
            client.RoundsMax = int.MaxValue;
            return;
        }

        var needsNode = Options.GrpcPort == 0 || TlsOptions.ModeOf(Options) is not null;
        var node = needsNode ? StartUnlessLockedAsync().GetAwaiter().GetResult() : null;
        var settled = node?.Parts.Options ?? Options;
        var bind = IPAddress.Parse(settled.Bind);
        var listening = bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any) ? IPAddress.Loopback : bind;
        var own = new ServerAddress(listening.ToString(), node?.GrpcPort ?? settled.GrpcPort);
        if (Options.NoPorts || (needsNode && (node is null || _isClientAhead)))
        {
            ConfigureAhead(client, own.Host);
            return;
        }

        client.Servers = [.. settled.Seeds.Select(static seed => new ServerAddress(seed.Host, seed.Port)).Prepend(own).Distinct()];
        _address = own;
        if (node?.Parts.Security is not null) client.TokenProvider = OwnToken;
        else client.Token ??= "";
    }

    // A client that was given another token is judged by that, at the port.
    public CallInvoker? InvokerOf(ServerAddress server, SwimClientOptions client, CancellationToken closed)
    {
        if (Build is not null) return Build.InvokerFor(closed);
        if (server != _address) return null;
        var isOwn = _isClientAhead || Started?.Parts.Security is null ? Credential.Of(client) is null : client.TokenProvider == OwnToken;
        if (!isOwn) return ClosedPort;
        if (LocalInvokerFor(closed) is { } local) return local;
        // The port may belong to the process that has the directory.
        return _foundLocked.Task.IsCompleted || _supervisor is not null ? WaitingInvokerFor(closed) : ClosedPort;
    }

    public Guid NewGuid() => Guid.NewGuid();

    public string NewKeyIn(string @namespace, bool isBatchedJob) =>
        isBatchedJob ? Keys.NextInBatch(RequestText.OrDefault(@namespace)) : Keys.Next(RequestText.OrDefault(@namespace));

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        if (_isBuild) return;
        await ApplicationCheck.RunAsync(handlers, schedules, () => Options, Time).ConfigureAwait(false);
        ShutdownTimes.WarnOfConflicts(Options, host.Value, worker.Value, NodeLogging.BeforeStart(loggers));
        var node = await StartUnlessLockedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (node is null) _ = EndUnlessStartedAsync();
        // The first calls should find a member. But the table may come from a migration that runs only after this.
        else if (Options.Discovery is { } discovery)
            await Task.WhenAny(node.Parts.Membership.Joined, Task.Delay(discovery.Patience, cancellationToken)).ConfigureAwait(false);
        if (node is not null) await EarlySchedules.SaveAtStartupAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // OpenTelemetry may have begun to listen only after the node had started.
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        Running?.Metrics.BeginAtZero();
        return Task.CompletedTask;
    }

    // It does not drain yet: requests that the application still serves may wait for their workflows.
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
        _othersStopped.TrySetResult();
        return _stopping ??= StopNodeAsync(cancellationToken);
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // A host may stop the old process only once the new one counts as healthy.
        if (IsWaiting) return Task.FromResult(HealthCheckResult.Degraded(WhyNotRunning));
        if (Running is not { } node) return Task.FromResult(HealthCheckResult.Unhealthy(SettingNames.InPlaceOfFlags(WhyNotRunning)));
        return Task.FromResult(NodeHealth.Of(node.Parts));
    }

    public void OnMembersChanged(Action react) => _membersChanged += react;

    // Not after an internal error or a failed disk: nothing more may be written then.
    public async ValueTask DisposeAsync()
    {
        _earlySchedules?.Abandon();
        if (Build is not null) await Build.StopAsync().ConfigureAwait(false);
        await GiveUpWaitingAsync().ConfigureAwait(false);
        await _givenUp.CancelAsync().ConfigureAwait(false);
        await WaitForRestartAsync(FarewellTime, CancellationToken.None).ConfigureAwait(false);
        if (Running is { } node) await node.StopAsync().ConfigureAwait(false);
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    // The port or the token is not known yet, so this client calls only its own node, and needs neither.
    private void ConfigureAhead(SwimClientOptions client, string listening)
    {
        var own = _address ?? new ServerAddress(listening, Options.GrpcPort == 0 ? UnknownPort : Options.GrpcPort);
        _isClientAhead = true;
        _address = own;
        client.Servers = [own];
        client.Token = "";
        client.TokenFile = null;
        client.TokenProvider = null;
    }

    // It gives null where the node waits for its directory, which goes on in the background.
    private async Task<NodeHost?> StartUnlessLockedAsync()
    {
        var starting = StartOnceAsync();
        await Task.WhenAny(starting, _foundLocked.Task).ConfigureAwait(false);
        return starting.IsCompleted ? await starting.ConfigureAwait(false) : null;
    }

    private async Task EndUnlessStartedAsync()
    {
        Task starting = StartOnceAsync();
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Running?.Metrics.BeginAtZero();
        if (starting.Exception?.InnerException is not { } fault) return;
        NodeLogging.BeforeStart(loggers).NotStarted(fault.Message, fault);
        Environment.ExitCode = 1;
        application.StopApplication();
    }

    private async Task GiveUpWaitingAsync()
    {
        if (!IsWaiting) return;
        await _givenUp.CancelAsync().ConfigureAwait(false);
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
        try
        {
            return await new DirectoryWait(Options, loggers, _foundLocked.SetResult)
                .RunAsync(() => NodeHost.StartAsync(Options, loggers, CancellationToken.None), _givenUp.Token).ConfigureAwait(false);
        }
        catch (IOException fault) when (SettingNames.InPlaceOfFlags(fault.Message) is var message && message != fault.Message)
        {
            throw new IOException(message, fault);
        }
        catch (DiskException fault) when (fault.GetType() == typeof(DiskException)
            && SettingNames.InPlaceOfFlags(fault.Message) is var message && message != fault.Message)
        {
            throw new DiskException(message, fault);
        }
        // The UDP port is opened first. The web server's error for a TCP port already names its address.
        catch (SocketException fault) when (fault.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new SocketException(
                (int)SocketError.AddressAlreadyInUse,
                $"Swim's UDP port {Options.UdpPort} is in use, perhaps by another instance. Give each instance on this machine its own "
                + $"{SettingNames.Section}:GrpcPort, such as 7410. Unless you set them, its HTTP and UDP ports are the next two.");
        }
    }

    // An application without its node would accept requests and run nothing. The node has logged why.
    private async Task SuperviseAsync(NodeSupervisor supervisor)
    {
        await supervisor.RunAsync(_givenUp.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (supervisor.Node.Completion.IsFaulted) Environment.ExitCode = 1;
        application.StopApplication();
    }

    // One long request holds the web server until the ShutdownTimeout, and would leave no time to hand the data over.
    private async Task StopInTimeAsync(CancellationToken cancel)
    {
        await _othersStopped.Task.WaitAsync(worker.Value.DrainTimeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopNodeAsync(cancel).ConfigureAwait(false);
    }

    // A handler that ignores its token may hold the application until it is killed, and that is to count as a stop too.
    private async Task BeginDrainInTimeAsync(CancellationToken cancel)
    {
        await _othersStopped.Task.WaitAsync(worker.Value.DrainTimeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_othersStopped.Task.IsCompleted || Running is not { } node) return;
        if ((await node.Parts.State.LookAsync().ConfigureAwait(false)).WorkerAttempts > 0) new NodeDrain(node.Parts).Begin();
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

    // The handlers have ended by now, and workers outside continue at other nodes. Built-in tools get what is left of the time.
    private async Task DrainAsync(NodeHost node, CancellationToken cancel)
    {
        // A node that has just restarted hands over its data only after it has rejoined.
        if (Options.Ephemeral && node != await StartOnceAsync().ConfigureAwait(false))
            await node.Parts.Membership.Joined.WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var drain = new NodeDrain(node.Parts);
        await drain.RunAsync(worker.Value.DrainTimeout - Stopwatch.GetElapsedTime(_stoppingSince), cancel).ConfigureAwait(false);
        if (Options.Ephemeral) await node.Parts.Departure.LeaveAtEndAsync(TimeLeft(), cancel).ConfigureAwait(false);
        else await drain.HandOverAsync(cancel).ConfigureAwait(false);
    }

    private TimeSpan TimeLeft() => ShutdownTimes.Limit(host.Value, worker.Value) - FarewellTime - Stopwatch.GetElapsedTime(_stoppingSince);

    private LocalInvoker? LocalInvokerFor(CancellationToken closed)
    {
        if (Running is not { } node) return null;
        return _invoker is { } last && last.Closed == closed && ReferenceEquals(last.Node, node.Parts)
            ? last
            : _invoker = new LocalInvoker(node.Parts, closed) { OnEnded = node.Metrics.ApiCall };
    }

    private WaitingInvoker WaitingInvokerFor(CancellationToken closed) =>
        new(_supervisor?.WaitForNodeAsync() ?? StartOnceAsync(), () => LocalInvokerFor(closed), WhyNotRunning, closed);
}
