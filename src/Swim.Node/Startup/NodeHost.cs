using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Node.Api;
using Swim.Node.Api.Local;
using Swim.Node.Api.Pages;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Encryption;
using Swim.Node.Grpc;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Discovery;
using Swim.Node.Hosting.Stalls;
using Swim.Node.Http;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Pools;
using Swim.Node.Security;
using Swim.Node.Security.Access;
using Swim.Node.Security.Joining;
using Swim.Node.Serving;
using Swim.Node.Startup;
using Swim.Node.Transport;
using Swim.Node.Web;

namespace Swim.Node;

/// <summary>Hosts a standalone node. To run a node with your application's handlers, use <c>AddSwimNode</c> instead.</summary>
/// <remarks>A process can host several nodes, if each has its own data directory and ports.</remarks>
/// <example>
/// <code>
/// await using var node = await NodeHost.StartAsync(new NodeOptions { DataDirectory = "/var/lib/swim" });
/// await node.Completion;
/// </code>
/// </example>
public sealed class NodeHost : IAsyncDisposable
{
    private const int Http2PrefaceBytes = 24;
    private const int OutOfMemoryRetriesMax = 60;
    private const int Stopped = 1, Aborted = 2;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly NodeOptions _options;

    // The application's loggers. It is null for a standalone node, so it also tells whether the node runs in an application.
    private readonly ILoggerFactory? _loggers;
    private readonly Counters _counters = new();
    private readonly PeerChannels _channels = new();
    private readonly ConnectionLimiter _grpcConnections;
    private readonly PoolSupervisor _pools;
    private LinuxDisk _disk = null!;
    private DiskWriter _writer = null!;
    private MembershipLoop _membership = null!;
    private StateLoop _state = null!;
    private Watchdog _watchdog = null!;
    private PeerStreams _peers = null!;
    private WebApplication _web = null!;
    private NodeLog _log = null!;
    private NodeMetrics _metrics = null!;
    private MetricsPage _metricsPage = null!;
    private ConnectionErrorCounter _connectionErrors = null!;
    private readonly CancellationTokenSource _stopping = new();
    private DeploymentMonitor _deployment = null!;
    private Task _monitoring = Task.CompletedTask;
    private Task _discovering = Task.CompletedTask;
    private Task _searching = Task.CompletedTask;
    private NodeSecurity? _security;
    private CallRecorder? _recorder;
    private bool _hadData;
    private bool _hasServed;
    private int _isDataLost;

    // The epoch from which this node's stored state dates. It changes when the node rejoins without data after a removal.
    private ulong _stateSince;
    private int _isRemoved;

    // 0 while the node runs, and then `Stopped` or `Aborted`.
    private int _stopState;
    private volatile bool _hasSyncFailed;
    private volatile bool _isIncompatible;
    private UdpPort? _udp;
    private ShutdownSequence? _shutdown;

    private NodeHost(NodeOptions options, ILoggerFactory? loggers)
    {
        (_options, _loggers) = (options, loggers);
        _grpcConnections = new ConnectionLimiter(_counters, Http2PrefaceBytes);
        _pools = new PoolSupervisor(new PoolFiles(options), OnFatal);
    }

    /// <summary>Gets the node's ID, which is stored in its data directory.</summary>
    public NodeId Id { get; private set; }

    /// <summary>Gets the node's display name.</summary>
    public string Name { get; private set; } = "";

    /// <summary>Gets the port on which the node listens for gRPC calls.</summary>
    public int GrpcPort { get; private set; }

    /// <summary>Gets the port on which the node listens for HTTP requests.</summary>
    public int HttpPort { get; private set; }

    /// <summary>Gets the UDP port on which the node listens for membership packets.</summary>
    public int UdpPort { get; private set; }

    /// <summary>The components that the API's services use.</summary>
    internal NodeParts Parts => _parts.Task.Result;

    /// <summary>All endpoints that are served on the TCP ports.</summary>
    internal IEnumerable<Endpoint> Endpoints => ((IEndpointRouteBuilder)_web).DataSources.SelectMany(static source => source.Endpoints);

    /// <summary>Gets a value indicating whether the node has joined its cluster, or has no other nodes to join.</summary>
    public bool IsReady => _membership.IsReady;

    /// <summary>
    /// Gets the number of live members, including this node, that share the scheduling of workflows. The value is 0 until this node has
    /// exchanged state with all of them.
    /// </summary>
    public int PlansAmong => _state.PlansAmong;

    internal NodeMetrics Metrics => _metrics;

    internal FaultLog Faults => _log.Faults;

    internal LinuxDisk Disk => _disk;

    /// <summary>
    /// True to stop without notifying the other members, so that the attempts that ran here count as lost instead of interrupted.
    /// </summary>
    internal bool CountsAsCrash { get; set; }

    /// <summary>True if a restart can't help, because the node was stopped or removed, or can't use its directory.</summary>
    internal bool HasFailedPermanently =>
        Volatile.Read(ref _stopState) == Stopped || Volatile.Read(ref _isRemoved) != 0 || Volatile.Read(ref _isDataLost) != 0
        || _hasSyncFailed || _isIncompatible;

    /// <summary>True if one of the node's loops was still hanging when the node stopped.</summary>
    internal bool HasAbandonedThread => _state.Loop.IsAbandoned || _membership.Loop.IsAbandoned;

    /// <summary>Gets a task that completes when the node has stopped.</summary>
    /// <remarks>
    /// The task faults after a fatal error, such as a disk failure or a violated invariant, and the process must then exit. It also faults
    /// if the node is removed from its cluster.
    /// </remarks>
    public Task Completion => _completion.Task;

    /// <summary>Starts a node.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="cancellation">A token that cancels the startup.</param>
    /// <returns>
    /// A task whose result is the running node. Check <see cref="IsReady"/> to find out whether it has joined its cluster.
    /// </returns>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    /// <exception cref="DiskException">The data directory can't be used.</exception>
    /// <exception cref="IOException">A port is already in use, or the cluster runs an incompatible release.</exception>
    public static Task<NodeHost> StartAsync(NodeOptions options, CancellationToken cancellation = default) =>
        new DirectoryWait(options, null, null).RunAsync(() => StartAsync(options, null, cancellation), cancellation);

    /// <summary>Starts a node without waiting for its directory. A node in an application passes the application's loggers.</summary>
    internal static async Task<NodeHost> StartAsync(
        NodeOptions options, ILoggerFactory? loggers, CancellationToken cancellation, Action<NodeHost>? onStarted = null,
        DirectoryFence? fence = null)
    {
        var errors = options.Validate().ToList();
        if (errors.Count > 0) throw new ArgumentException(string.Join('\n', errors), nameof(options));
        options = DataDirectoryCheck.Apply(options);
        await ReleaseCheck.RunAsync(options, cancellation).ConfigureAwait(false);
        options = await Enrollment.CompleteAsync(options, isInApplication: loggers is not null, cancellation).ConfigureAwait(false);
        var host = new NodeHost(options, loggers);
        try
        {
            await host.StartAsync(fence, cancellation).ConfigureAwait(false);
            onStarted?.Invoke(host);
        }
        catch
        {
            // Release the directory and the ports, because the next attempt needs them.
            for (var tries = 0; tries < OutOfMemoryRetriesMax; tries++)
            {
                try
                {
                    await host.AbortAsync().ConfigureAwait(false);
                    break;
                }
                catch (OutOfMemoryException)
                {
                    OutOfMemory.Pause();
                }
            }

            throw;
        }

        return host;
    }

    /// <summary>Notifies the other nodes, flushes the log to disk, and releases the node's ports and data directory.</summary>
    /// <returns>A task that represents the stop operation. If the node is already stopping, the task completes immediately.</returns>
    /// <remarks>
    /// This method doesn't wait for running tasks to finish. Interrupted tasks run again on another node or after a restart.
    /// </remarks>
    public async Task StopAsync()
    {
        if (Interlocked.CompareExchange(ref _stopState, Stopped, 0) != 0) return;
        await ReleaseAsync().ConfigureAwait(false);
        _completion.TrySetResult();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(false);

    /// <summary>
    /// Releases the resources of a node that has failed or has only partly started. If this method runs out of memory, call it again.
    /// </summary>
    internal async Task AbortAsync()
    {
        if (Interlocked.CompareExchange(ref _stopState, Aborted, 0) == Stopped) return;

        // A node that never started has no running loop, and its partly loaded state may be what fills the heap.
        if (_membership is null && _state is not null)
        {
            _state.Dispose();
            _state.ReleaseState();
        }

        _parts.TrySetCanceled();
        await ReleaseAsync().ConfigureAwait(false);
        _state?.ReleaseState();
    }

    /// <summary>Sets <see cref="HasFailedPermanently"/> if the data directory is gone, or another process has opened it.</summary>
    internal void CheckDirectory()
    {
        if (_deployment.FindLossAfterStop() is { } loss) OnFatal(new DiskException(loss));
    }

    // Any component may be missing after a failed start. The directory is released after the ports, because its next owner opens the ports
    // immediately.
    private Task ReleaseAsync() => (_shutdown ??= new ShutdownSequence(_log?.Faults)
        .Close("the watchdog", _watchdog)
        .Await("Stopping the pools", () => _pools.DisposeAsync().AsTask())
        .Await("Handing over the limits", () => _stopState == Stopped && !CountsAsCrash ? _state?.HandOverLimitsAsync() : null)
        .Await("Ending the open calls", _stopping.CancelAsync)
        .Run("Saying farewell", () => (CountsAsCrash ? null : _membership)?.AnnounceStop())
        .Close("the state loop", _state)
        .Await("Closing the ports", () => _web?.StopAsync(new CancellationTokenSource(2_000).Token))
        .Await("Stopping TLS", () => _security?.DisposeAsync().AsTask())
        .Close("the audit trail", _recorder)
        .Await("Closing the streams to peers", () => _peers?.DisposeAsync().AsTask())
        .Await("Ending the background work", () => Task.WhenAll(_discovering, _searching, _monitoring))
        .Close("the membership loop", _membership)
        .Close("the UDP port", _udp)
        .Close("the log", _writer)
        .Close("the channels to peers", _channels)
        .Close("the directory", _disk)
        .Close("the connection metrics", _connectionErrors)
        .Await("Closing the web server", () => _web?.DisposeAsync().AsTask())
        .Close("the metrics", _metricsPage)).RunAsync();

    // A restarted node inherits its predecessor's fence, so that it can't take the directory back from a newer process.
    private void OpenDirectory(DirectoryFence? fence)
    {
        var path = Path.GetFullPath(_options.DataDirectory);
        _disk = LinuxDisk.OpenDirectory(path);
        _disk.OnSynced = _metrics.Log.Synced;
        _disk.ChecksFiles = true;
        if (_options.NoPorts) PortlessNode.CheckIsAlone(_options, _disk);
        RestoreMarks.Check(_disk, _options.Cluster);

        if (fence is not null) _disk.Fence = fence;
        // A shared file system may lose a lock when it reconnects.
        _disk.Fence.ChecksEveryWrite = FileSystems.IsShared(FileSystems.KindOf(path)) || _disk.IsLockFree();
        if (_disk.Fence.ChecksEveryWrite) _disk.Fence.WriteToken(_disk);
    }

    private async Task StartAsync(DirectoryFence? fence, CancellationToken cancellation)
    {
        // A single node in an application is called only in-process, so it needs less warm-up.
        var expectsCalls = _loggers is null || _options.Seeds.Count > 0 || _options.Discovery is not null;
        _ = expectsCalls ? WarmUp.RunClusterAsync() : WarmUp.RunSingleNodeAsync();
        _web = BuildWeb();
        StartMetrics();
        OpenDirectory(fence);
        var identity = NodeIdentity.Open(_disk);
        Id = identity.Id;
        _stateSince = QuarantinedLog.Prepare(_disk, identity.Epoch, NodeIdentity.Files);
        _log = NodeLogging.LogOf(_loggers ?? _web.Services.GetRequiredService<ILoggerFactory>(), Id, isInApplication: _loggers != null);
        if (_loggers is not null) _log.Faults.OnOutOfMemory = OnFatal;
        RuntimeMetricsGuard.WarnIfUnavailable(_log.Limits, typeof(AppContext));
        _deployment = new DeploymentMonitor(_options, _disk, _log.Deployment);
        _security = _options.HasTls ? new NodeSecurity(_options, Id, _counters, _log.Security) : null;
        _recorder = CallRecorder.Of(_options, Id, _counters, _log.Security);
        _channels.Tls = _security?.Tls;
        var clusterId = NodeIdentity.ClusterIdOf(_options.Cluster);
        var incidents = new IncidentStore(_disk, _log.Limits);
        // In an application, OpenTelemetry begins to listen only after the node has started.
        var mayBeTraced = _loggers is not null || NodeSpans.HasListeners;
        var settings = _options.ForReplica(Id, clusterId) with { Offenders = incidents.IdsToQuarantine, TellsOfSpans = mayBeTraced };
        settings = OriginMembers.Load(_disk, identity, settings);
        var levelRaising = settings.LevelRaising! with { IsFirstStartAtLevel = identity.LastLevel < settings.Level };
        settings = settings with { LevelRaising = levelRaising, ReportsStatistics = true };
        var replica = new ReplicaCore(settings, NewPrng());
        var scheduler = new SchedulerCore(_options.Slots) { HasWorkerBreakers = _options.WorkerBreaker };
        _state = new StateLoop(Id, replica, scheduler, _options, _counters, _metrics, _log, OnFatal);
        _state.Loop.IsInApplication = _loggers is not null;
        var log = new LogOpener(_options, _disk, _state, _log, _metrics).Open(identity, out var report);
        _hadData = identity.SavedMembers.Count > 0 || replica.CellCount > 0 || replica.History.Workflows > 0;
        _hasServed = identity.HasServed(_hadData, report);
        if (!settings.HasPendingOrigin && replica.IsMissingOrigin(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()))
            OriginMembers.Save(_disk, identity);
        var queue = new DiskWriterOptions { QueueBytesMax = Math.Min(new DiskWriterOptions().QueueBytesMax, _options.Memory.OfBuffer) };
        _writer = new DiskWriter(log, queue, new DiskEvents(_state.OnPersisted, OnFatal, OnFullChanged)
        {
            OnFlushed = _metrics.Log.Flushed,
            OnCheckpointDue = _state.OnCheckpointDue,
            OnPieceWritten = OnPieceWritten,
        });
        ReleaseCheck.ThrowIfTooNew(replica.StoredLevel);
        var udp = _udp = new UdpPort(IPAddress.Parse(_options.Bind), _options.NoPorts ? null : _options.UdpPort, _counters, _metrics.Peers);
        UdpPort = udp.Port;
        MapServices(expectsCalls);
        _connectionErrors = new ConnectionErrorCounter(_web.Services.GetRequiredService<IMeterFactory>(), _counters);
        // The server starts before the loops, because the node announces its ports. Requests wait until `_parts` has been published.
        await _web.StartAsync(cancellation).ConfigureAwait(false);
        (GrpcPort, HttpPort) = WebHosting.PortsOf(_web);
        replica.SetSearchingForPeers(identity.WasMember);
        replica.SetUsesTls(_options.HasTls);
        StartLoops(identity, clusterId, udp, incidents);
        _log.Started(Id.ToString(), Name, GrpcPort, HttpPort, UdpPort, identity.Epoch, report.LastPosition);
        foreach (var quarantined in settings.Offenders) _log.Limits.SetAside(quarantined);
        if (!HostPlatform.Current.IsForProduction) _log.ForDevelopment(HostPlatform.Current.Name);
        _pools.Start(Parts, GrpcPort, _log.Pools, _metrics.Pools);
        _deployment.WarnOfSettings();
        _monitoring = Faults.TryAsync("Watching the deployment", () => _deployment.RunAsync(_membership, OnFatal, _stopping.Token));
        if (_membership.Discovery is { } discovery)
            _discovering = Faults.TryAsync("Discovery", () => discovery.RunAsync(
                _hadData && !_membership.HadLeft, () => Parts.Departure.HasLeft || (_options.Ephemeral && _stopState != Aborted),
                () => Parts.State.DegradedReason is not null, _stopping.Token));
        if (identity.WasMember) _searching = Faults.TryAsync("Searching for peers", SearchForPeersAsync);
        await _membership.WaitForStartAsync().WaitAsync(cancellation).ConfigureAwait(false);
    }

    private Task SearchForPeersAsync() => new PeerSearch(_options, Id, _membership, _state, _log.Deployment).RunAsync(_stopping.Token);

    private void OnDeclaredLeft(ulong epoch)
    {
        if (Interlocked.Exchange(ref _isRemoved, 1) != 0) return;
        QuarantinedLog.MarkRemoved(_disk, epoch);
        if (_options.Tls == TlsMode.On)
        {
            OnFatal(new IOException(Enrollment.RemovedMessage));
            return;
        }

        _log.Removed(epoch);
        _completion.TrySetException(new RemovedFromClusterException(epoch));
    }

    // The check at startup reaches only the addresses that are known by then. Joining would raise the level under the older node, and
    // waiting would let a rolling deployment stop the nodes that have the data.
    private void RefuseToJoin(MemberOutdated node)
    {
        _isIncompatible = true;
        throw new IOException(ReleaseCheck.DescribeTooOld(node.Name, node.Level));
    }

    // A node that joined during a partition can learn that the other side has risen to a level that it doesn't support.
    private void OnLevelRaised(int level)
    {
        _membership.OnLevelRaised(level);
        if (level <= ClusterVersion.Latest) return;
        _isIncompatible = true;
        OnFatal(ReleaseCheck.TooNew(level));
    }

    private void OnPeerRejected(string peer, RpcException rejection, ulong epoch)
    {
        if (_options.Tls == TlsMode.On && ApiErrors.CodeOf(rejection) == Denial.Removed.Code) OnDeclaredLeft(epoch);
        else if (rejection.StatusCode == StatusCode.Unauthenticated) _log.Security.NoTrust(peer, $"it says: {rejection.Status.Detail}");
    }

    // This must run before anything is measured, because earlier measurements would be missed.
    private void StartMetrics()
    {
        _metrics = new NodeMetrics(_web.Services.GetRequiredService<IMeterFactory>(), _counters);
        _metricsPage = new MetricsPage(_metrics, () => _parts.Task.IsCompletedSuccessfully ? _parts.Task.Result : null, _options.Slots);
    }

    private void StartLoops(NodeIdentity identity, ulong clusterId, UdpPort udp, IncidentStore incidents)
    {
        var cipher = CreatePacketCipher(identity);
        var meta = LocalMemberMeta.Of(_options, GrpcPort, HttpPort, UdpPort) with { StateSince = _stateSince };
        Name = meta.Name;
        var setup = new MembershipSetup
        {
            Id = Id,
            Epoch = identity.Epoch,
            Meta = meta.AsStarting(),
            ClusterId = clusterId,
            ClusterLevel = ClusterVersion.Minimum,
            Seeds = [.. _options.Seeds.Select(static seed => seed.ToString())],
            HasDiscovery = _options.Discovery is not null,
            // Without seeds, discovery decides whether a new node may start a cluster on its own.
            Bootstrap = _options.Bootstrap && _options.Seeds.Count > 0,
            InitialMembers = _options.InitialMembers ?? 0,
            RemoveDeadAfter = _options.RemoveDeadAfter,
            WasMember = _hasServed || (_hadData && _options.Discovery is not null),
            WaitForPeer = _options.WaitForPeer,
            Known = identity.SavedMembers,
            StoppedEpochs = identity.StoppedEpochs,
            Seal = cipher,
            LinkTestPeriod = _options.LinkTestPeriod,
        };
        var identityHeaders = PeerStreams.IdentityOf(Id, clusterId);
        var pushPull = new PushPullClient(_channels, identityHeaders, (peer, rejection) => OnPeerRejected(peer, rejection, identity.Epoch));
        _membership = new MembershipLoop(
            new MembershipCore(setup, _options.Membership, NewPrng()), udp, cipher, pushPull, _options.Membership.ProtocolPeriod,
            _disk, _counters, _metrics, _log, OnFatal)
        {
            Seeds = new SeedResolver(_options.Seeds, IPAddress.Parse(_options.Bind), meta),
            HadLeft = setup.HasLeft,
            Links = new LinkHealth(Id, new LinkTester(_channels, identityHeaders), _log.Links),
            MustReachPeer = setup.MustReachPeer,
            HasServed = _hasServed,
        };
        _peers = new PeerStreams(
            _channels, () => _membership.Members, identityHeaders, _counters, _metrics.Peers, _membership.OnConnectionLost)
        {
            QueueBytesMax = Math.Min(PeerStream.DefaultQueueBytes, _options.Memory.OfBuffer),
            OnError = exception => _log.Faults.Report("Sending to a peer", exception),
        };
        if (setup.HasDiscovery) _membership.Discovery = new DiscoveryLoop(_options, Id, meta, _membership, cipher, _log.Deployment);
        if (_options.Ephemeral && _membership.Discovery is { } discovery) _state.FlagRegistration = () => discovery.FlagAsync(default);
        if (!_hadData) _membership.Bootstrapped += _deployment.OnClusterCreated;
        if (!_hadData) _membership.OutdatedBeforeJoining = RefuseToJoin;
        _membership.Changed += _state.OnMembers;
        _membership.OnRoundTripMeasured = _state.OnRoundTrip;
        _membership.DeclaredLeft += OnDeclaredLeft;
        _membership.Dropped += new DroppedMemberRemover(_state, _log, _stopping.Token).OnDropped;
        _state.Removed += _membership.OnRemovals;
        _state.LevelRaised += OnLevelRaised;
        _state.Settled += _membership.AnnounceSettled;
        _state.MemberNoticeRaised += notice => _membership.Feed.Publish([notice], HostClock.Now.WallMs);
        _state.QuarantinedDataReplicated += () => QuarantinedLog.Delete(_disk);
        _watchdog = new Watchdog(_state, _membership, incidents, _log.Limits, _options.StallTimes, OnFatal) { Disk = _disk.Pending };
        _state.Start(_writer, _peers);
        _membership.Start();
        _watchdog.Start();
        var parts = new NodeParts(_options, Id, Name, clusterId, HostClock.Now.Ticks, _membership, _state, _counters)
        {
            Stopping = _stopping.Token,
            Watchdog = _watchdog,
            Channels = _channels,
            SelfInvoker = _options.NoPorts ? node => new LocalInvoker(node, node.Stopping) : null,
            RestoredFrom = DirectoryRestorer.SourceClusterOf(_disk!),
            McpPools = _pools.McpPools,
            Keys = cipher is null ? null : new KeyRingUpdater(cipher, _options.KeysFile, OnKeysChanged),
            Security = _security,
            Recorder = _recorder!,
            Departure = new LeaveCoordinator(
                _state, _membership, _log.Ephemeral, _options.Clock,
                cancel => new Grpc.StrandedWorkSearch(Parts, Parts.Self).SearchClusterAsync(cancel), StopAsync, _stopping.Token),
        };
        _security?.Start(_state, _membership, _channels, parts.Recorder, GrpcPort, OnFatal);
        // This comes last. A waiting call could otherwise post an input before the loops have started.
        _parts.SetResult(parts);
    }

    private void OnKeysChanged(KeyRing ring, bool isSaved)
    {
        _security?.Tls.OnKeysChanged(ring);
        _log.KeysChanged(ring, isSaved);
    }

    private AesGcmPacketCipher? CreatePacketCipher(NodeIdentity identity)
    {
        if ((_security?.Tls.Trust.Ring ?? ClusterKeys.Read(_options)) is not { } ring) return null;
        _log.Sealing(ring.Keys.Count, ring.Primary.Fingerprint);
        return new AesGcmPacketCipher(ring, _options.Cluster, Id, identity.Epoch);
    }

    private readonly TaskCompletionSource<NodeParts> _parts = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private WebApplication BuildWeb()
    {
        var builder = WebHosting.Create();
        NodeLogging.Configure(builder.Logging, _options);
        if (_loggers is not null) builder.Services.AddSingleton<LoggerFactory>().AddSingleton<ILoggerFactory, GuardedLoggerFactory>();
        GrpcSetup.Add(builder.Services);
        builder.Services.AddSingleton(_ => _parts.Task.Result).AddSingleton<IApiNode>(_ => _parts.Task.Result);
        builder.Services.AddSingleton(new Readiness(_parts.Task, _grpcConnections));
        StandardServices.Add(builder.Services);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            var bind = IPAddress.Parse(_options.Bind);
            kestrel.Listen(bind, _options.GrpcPort, listen => Serve(listen, HttpProtocols.Http2, _grpcConnections));
            kestrel.Listen(bind, _options.HttpPort, listen => Serve(listen, HttpProtocols.Http1, new ConnectionLimiter(_counters, 1)));
            // Swim's clients perform the TLS handshake below their HTTP handler, so their requests have the scheme http.
            kestrel.AllowAlternateSchemes = _options.HasTls;
            kestrel.Limits.Http2.MaxStreamsPerConnection = 1_024;
            kestrel.Limits.Http2.KeepAlivePingDelay = TimeSpan.FromSeconds(30);
            // Each gRPC message and each HTTP route has its own size limit, with a specific error message.
            kestrel.Limits.MaxRequestBodySize = null;
        });
        if (_options.NoPorts) PortlessNode.ReplaceServer(builder.Services);
        return builder.Build();
    }

    private void Serve(ListenOptions listen, HttpProtocols protocols, ConnectionLimiter connections)
    {
        listen.Protocols = protocols;
        listen.Use(next => connection => connections.ServeAsync(connection, next));
        if (_options.HasTls) new TlsPort(() => _security!, _counters).Serve(listen);
    }

    private void MapServices(bool expectsCalls)
    {
        BadRequestObserver.AddTo(_web.Services.GetRequiredService<DiagnosticListener>());
        _web.UsePathBase($"/{ForwardedCall.RestrictedPath}");
        _web.Use(ConnectionLimiter.TrackCallAsync);
        _web.Use(new ApiCallMeter(_metrics).InvokeAsync);
        _web.Use(ErrorTrailer.InvokeAsync);
        _web.Use(_security is null ? AuthorizeForwardedUserAsync : AuthorizeAsync);
        _web.Use(HttpFailures.InvokeAsync);
        if (_options.Tls != TlsMode.On) UseHostGuard();
        var largeRequests =
            new LargeRequestLimiter(_options.Memory, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes) { Log = () => _log?.Transfers };
        _web.Use((http, next) => largeRequests.InvokeAsync(http, ApiMethods.RuleOf(http.GetEndpoint()), next));
        if (expectsCalls) MapEndpoints(_web);
        else ((IEndpointRouteBuilder)_web).DataSources.Add(new LazyEndpoints(_web, MapEndpoints));
    }

    private void MapEndpoints(IEndpointRouteBuilder routes)
    {
        if (_security is not null) routes.MapGrpcService<JoinService>();
        routes.MapGrpcService<WorkflowsService>();
        routes.MapGrpcService<ClusterService>();
        routes.MapGrpcService<PeerService>();
        routes.MapGrpcService<WorkersService>();
        routes.MapGrpcService<SchedulesService>();
        routes.MapGrpcService<NamespacesService>();
        StandardServices.Map(routes);
        new HttpApi(_parts.Task, _web.Services.GetRequiredService<Readiness>(), _metricsPage.Route)
            .Map(routes, new(_options.HttpNamespace));
        MapDashboard(routes);
    }

    private void MapDashboard(IEndpointRouteBuilder routes)
    {
        var login = _options.Tls == TlsMode.On ? new LoginPages(_parts.Task, _security!, _options.Clock) : null;
        login?.Map(routes);
        var routing = new NamespaceRouting(new(_options.HttpNamespace));
        foreach (var route in new WebSite(login is null ? AnonymousVisitorAsync : login.AuthenticateAsync).Routes)
            routing.WithRules(route).Map(routes);

        async Task<Visitor?> AnonymousVisitorAsync(HttpContext http) =>
            Visitor.Of(http, await _parts.Task.WaitAsync(http.RequestAborted).ConfigureAwait(false), isInApplication: false);
    }

    private async Task AuthorizeAsync(HttpContext http, RequestDelegate next)
    {
        await _parts.Task.ConfigureAwait(false);
        await _security!.Gate.InvokeAsync(http, ApiMethods.RuleOf(http.GetEndpoint()), next).ConfigureAwait(false);
    }

    // Without TLS, every caller has full access. An application can still restrict a call to the rights of its user.
    private Task AuthorizeForwardedUserAsync(HttpContext http, RequestDelegate next)
    {
        if (!ForwardedUser.IsIn(http.Request)) return next(http);
        var call = new ApiCall(http, ApiMethods.RuleOf(http.GetEndpoint())) { Grants = Grants.All };
        ForwardedUser.ApplyTo(call);
        call.Denied = call.CheckMethod();
        return _recorder!.ServeAsync(call, next);
    }

    // No browser speaks the gRPC port's protocol, and load balancers call the health probes by any name.
    private void UseHostGuard()
    {
        var hosts = new Lazy<HostGuard>(() => HostGuard.Of(_options, isInApplication: _loggers is not null));
        _web.Use((HttpContext http, RequestDelegate next) =>
        {
            if (!HttpProtocol.IsHttp2(http.Request.Protocol) && ApiMethods.RuleOf(http.GetEndpoint()).Audience != Audience.Probes)
                hosts.Value.Check(http.Request);
            return next(http);
        });
    }

    private void OnFullChanged(bool isFull)
    {
        _metrics.Log.FullChanged(isFull);
        _state.OnFullChanged(isFull);
        if (isFull) _log.DiskFull();
        else _log.DiskHasSpace();
    }

    private void OnPieceWritten(CheckpointStep step)
    {
        _metrics.Log.CheckpointStep(step);
        if (step == CheckpointStep.GivenUp) _log.CheckpointGivenUp();
        _state.OnPieceWritten(step);
    }

    // An exception from this method would end the process. So if memory runs out, it waits for the application to release some, and tries
    // again.
    private void OnFatal(Exception failure)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                if (_loggers is not null && OutOfMemory.Caused(failure)) OutOfMemory.Pause();
                Fail(failure);
                return;
            }
            catch (OutOfMemoryException) when (_loggers is not null && tries < OutOfMemoryRetriesMax)
            {
                OutOfMemory.Pause();
            }
        }
    }

    private void Fail(Exception failure)
    {
        if (failure is DiskException && _deployment.FindLoss() is { } loss)
        {
            if (Interlocked.Exchange(ref _isDataLost, 1) != 0 && Completion.IsCompleted) return;
            _state.Rejection = new Refused(RefusalReason.Unavailable, "NOT_READY", loss);
            failure = failure.Message == loss ? failure : new DiskException(loss, failure);
        }

        // After a failed sync, the page cache may hold records that aren't on the disk, so a restart can't trust the log.
        if ((failure as DiskSyncException ?? failure.InnerException) is DiskSyncException) _hasSyncFailed = true;
        _watchdog?.Stop();
        _log.Fatal(failure.Message, failure);
        _completion.TrySetException(failure);
    }

    private static Prng NewPrng() => new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)));
}
