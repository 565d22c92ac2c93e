using System.Collections.Frozen;
using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Client.Security;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Node.Schedules;

namespace Swim.Node.Configuration;

/// <summary>Specifies all options of a node. The defaults start a single-node cluster on the local machine.</summary>
/// <remarks>
/// In an application, set these options in the <see cref="SwimNodeOptions.Node"/> callback or the <c>Swim:Node</c> configuration section.
/// The <c>swim node</c> command reads them from flags and environment variables. See docs/reference/configuration.md.
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddSwimNode(o => o.Node = node => node with
/// {
///     MemoryMib = 1024,
///     Forgetting = node.Forgetting with { Retention = TimeSpan.FromDays(30) },
/// });
/// </code>
/// </example>
public sealed record NodeOptions
{
    /// <summary>The maximum length of a cluster, node, zone or host name, in UTF-8 bytes.</summary>
    public const int NameBytesMax = MemberMeta.StringBytesMax;

    /// <summary>Gets the directory that stores the node's identity and data. The default is <c>swim-data</c>.</summary>
    /// <remarks>
    /// The node creates the directory if necessary. Only one process can use it at a time. Outside the Development environment, an
    /// application must set it, unless the default directory already holds a node.
    /// </remarks>
    public string DataDirectory { get; init => (field, IsDataDirectorySpecified) = (value, true); } = "swim-data";

    /// <summary>False while <see cref="DataDirectory"/> has its default value.</summary>
    internal bool IsDataDirectorySpecified { get; private init; }

    /// <summary>
    /// Gets the time to wait for another process to release <see cref="DataDirectory"/>, up to 24 hours. The default is zero, or 2 minutes
    /// in an application on IIS or Azure App Service.
    /// </summary>
    public TimeSpan LockWait { get; init; }

    /// <summary>
    /// Gets a value indicating whether <see cref="DataDirectory"/> may be in memory, in a container without a volume, or on a network
    /// share, where jobs can be lost. The default is <see langword="false"/>, except in an application's Development environment.
    /// </summary>
    /// <remarks>Without this option, a new directory in such a place is rejected. An existing one opens, and health is degraded.</remarks>
    public bool AllowUnsafeStorage { get; init; }

    /// <summary>Why the data directory of a node that has started can lose jobs, or null.</summary>
    internal string? StorageProblem { get; init; }

    /// <summary>Gets the cluster's name. Nodes with a different cluster name are rejected. The default is <c>swim</c>.</summary>
    public string Cluster { get; init; } = "swim";

    /// <summary>Gets the gRPC addresses of the nodes to join. The list is empty by default.</summary>
    /// <remarks>Host names are resolved again for each contact. Without seeds or discovery, the node serves requests immediately.</remarks>
    public IReadOnlyList<HostPort> Seeds { get; init; } = [];

    /// <summary>Gets the IP address on which all of the node's ports listen. The default is <c>127.0.0.1</c>.</summary>
    /// <remarks>
    /// Use <c>0.0.0.0</c> for all IPv4 addresses, or <c>::</c> to include IPv6. Beyond loopback, the node needs cluster keys or an explicit
    /// <see cref="Tls"/>.
    /// </remarks>
    public string Bind { get; init => (field, IsBindSpecified) = (value, true); } = "127.0.0.1";

    /// <summary>False while <see cref="Bind"/> has its default value, which joining with a token may replace.</summary>
    internal bool IsBindSpecified { get; private init; }

    /// <summary>
    /// Gets the host name or IP address that other nodes use to reach this node. The default is <see cref="Bind"/> if that is a specific
    /// address. Otherwise, the node detects its address.
    /// </summary>
    public string? Advertise { get; init; }

    /// <summary>Gets the gRPC port for clients, workers and other nodes. Use 0 for any free port. The default is 7400.</summary>
    public int GrpcPort { get; init; } = 7400;

    /// <summary>Gets the port for the HTTP API, health checks and metrics. Use 0 for any free port. The default is 7401.</summary>
    public int HttpPort { get; init; } = 7401;

    /// <summary>Gets the UDP port for the membership protocol. Use 0 for any free port. The default is 7402.</summary>
    public int UdpPort { get; init; } = 7402;

    /// <summary>
    /// Gets a value indicating whether the node opens no network ports. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// Use this option for a single instance. Its own client, handlers and <c>MapSwim</c> work as usual, but other nodes, separate workers
    /// and the <c>swim</c> command can't connect.
    /// </remarks>
    public bool NoPorts { get; init; }

    /// <summary>Gets the node's availability zone. Swim spreads replicas across zones. The default is an empty string.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Gets the node's labels, as comma-separated <c>KEY=VALUE</c> pairs. The default is an empty string.</summary>
    /// <remarks>The node's tags, capabilities, name, zone and host can total at most <see cref="MemberMeta.BytesMax"/> bytes.</remarks>
    public string Tags { get; init; } = "";

    /// <summary>Gets the node's share of data and tasks relative to other nodes, from 1 to 16. The default is 1.</summary>
    /// <remarks>
    /// A node with weight 2 takes twice the share of a node with weight 1. The maximum is defined by <see cref="RingMember.WeightMax"/>.
    /// </remarks>
    public int Weight { get; init; } = 1;

    /// <summary>
    /// Gets the mode that determines whether this node acts as a central scheduler. The default is
    /// <see cref="OrchestratorMode.Decentralized"/>.
    /// </summary>
    public OrchestratorMode Orchestrator { get; init; }

    /// <summary>
    /// Gets the percentage of all workflows that this node schedules in <see cref="OrchestratorMode.Hybrid"/> mode, from 1 to 100. The
    /// default is 50.
    /// </summary>
    public int CentreShare { get; init; } = 50;

    /// <summary>
    /// Gets the number of built-in tasks that this node runs concurrently, from 0 to 100,000. The default is 16, or 4 per core if that is
    /// more.
    /// </summary>
    /// <remarks>With 0, this node runs no built-in tasks. To limit your own handlers, use <c>SwimWorkerOptions.Slots</c>.</remarks>
    public int Slots { get; init; } = Math.Max(16, 4 * Environment.ProcessorCount);

    /// <summary>
    /// Gets the node's features, such as <c>gpu</c>, that built-in tasks can require or prefer. The list is empty by default.
    /// </summary>
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    /// <summary>
    /// Gets the interval after which a queued task's priority rises by one level, up to high priority. The default is 1 minute.
    /// </summary>
    /// <remarks>The interval must be at least 1 second, and the same on every node.</remarks>
    public TimeSpan Aging { get; init; } = ReplicaSettings.UsualAging;

    /// <summary>
    /// Gets the number of queued tasks at which this node rejects new work. It must be at least 1. The default is 500,000.
    /// </summary>
    public int MaxQueued { get; init; } = ReplicaSettings.UsualBacklogMax;

    /// <summary>
    /// Gets the memory that the node can use, in MiB. It must be at least 64. The default is the memory available to the .NET runtime.
    /// </summary>
    /// <remarks>
    /// The runtime's limit comes from the machine, the container or the heap limit, and also caps this value. Set a lower value if the rest
    /// of your application needs a lot of memory.
    /// </remarks>
    public int? MemoryMib { get; init; }

    /// <summary>
    /// Gets a value indicating whether <c>shell:exec</c> tasks can run programs on this node. The default is <see langword="false"/>.
    /// </summary>
    public bool AllowShell { get; init; }

    /// <summary>
    /// Gets a value indicating whether each worker that connects to this node has a circuit breaker. The default is
    /// <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// After five consecutive failed attempts, a worker temporarily receives no tasks from that pool of handlers. One tenant's failing
    /// tasks can therefore pause every worker.
    /// </remarks>
    public bool WorkerBreaker { get; init; }

    /// <summary>
    /// Gets a value indicating whether the cluster's language level may rise automatically. The default is <see langword="true"/>.
    /// </summary>
    /// <remarks>
    /// A new cluster starts at the newest level, and an upgraded cluster reaches it after a week. You then can't downgrade. Set this option
    /// to <see langword="false"/> on any member to hold the level back. See docs/operations/upgrading.md.
    /// </remarks>
    public bool AutoRaiseLevel { get; init; } = true;

    /// <summary>The time between two rounds of link tests. Tests shorten it.</summary>
    internal TimeSpan LinkTestPeriod { get; init; } = LinkMonitor.DefaultPeriod;

    /// <summary>
    /// Gets the time that this node waits for a majority before it starts the work that it has held back, and makes irreversible decisions
    /// alone, such as starting a compensation. The default is no limit.
    /// </summary>
    /// <remarks>
    /// Use <see cref="TimeSpan.Zero"/> to never wait, or <see cref="Timeout.InfiniteTimeSpan"/> for no limit. A node that decides alone can
    /// run, compensate or fail work that the other side of a network partition has cancelled or finished. Use the same value on every node.
    /// </remarks>
    public TimeSpan? DecideAloneAfter { get; init; }

    /// <summary>
    /// Gets the path of a YAML or JSON file that defines worker processes for this node to start. There is none by default.
    /// </summary>
    /// <remarks>See docs/operations/workers.md.</remarks>
    public string? PoolsFile { get; init; }

    /// <summary>
    /// Gets the path of a file that lists <c>mcpServers</c>, whose tools this node offers as tasks. There is none by default.
    /// </summary>
    /// <remarks>See docs/guide/mcp.md.</remarks>
    public string? McpServersFile { get; init; }

    /// <summary>
    /// Gets the address ranges that <c>http:get</c> and <c>http:post</c> tasks can access from this node, in addition to public addresses.
    /// The list is empty by default.
    /// </summary>
    public IReadOnlyList<IPNetwork> HttpAllow { get; init; } = [];

    /// <summary>
    /// Gets the source of <c>$SECRET[name]</c> values: a directory with one file per secret, or <c>env:PREFIX</c> for environment
    /// variables. There is none by default.
    /// </summary>
    public string? Secrets { get; init; }

    /// <summary>
    /// Gets the host names that the HTTP port accepts unless TLS is on, in addition to IP addresses and the machine's own names. The list
    /// is empty by default.
    /// </summary>
    /// <remarks>Use <c>*.example.org</c> to accept all subdomains of a domain, or <c>*</c> to accept any name.</remarks>
    public IReadOnlyList<string> HttpHosts { get; init; } = [];

    /// <summary>
    /// Gets the rules that determine the namespace of an HTTP request. By default, the namespace comes from the query string.
    /// </summary>
    /// <remarks>
    /// The rules are <c>host:DOMAIN</c>, <c>path</c>, <c>header</c> and <c>fixed:NAME</c>, separated by commas. See docs/reference/api.md.
    /// </remarks>
    public string? HttpNamespace { get; init; }

    /// <summary>
    /// Gets a value indicating whether the node serves requests without waiting for a seed to respond. The default is
    /// <see langword="false"/>.
    /// </summary>
    /// <remarks>Use this option on the first node of a new cluster.</remarks>
    public bool Bootstrap { get; init; }

    /// <summary>
    /// Gets the number of members that a node with an empty data directory must know before it serves requests. By default, a node that has
    /// seeds waits for one of them to respond.
    /// </summary>
    /// <remarks>
    /// Use this option instead of <see cref="Bootstrap"/> when all nodes have the same settings. The count includes this node, dead members
    /// and former members. With a value of 1, the node starts alone only if <see cref="Seeds"/> resolves to no other node. A node that
    /// reaches a serving member waits for no others.
    /// </remarks>
    public int? InitialMembers { get; init; }

    /// <summary>
    /// Gets a value indicating whether a restarted node that knows other members waits until it reaches one. The default is
    /// <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// While it waits, the node isn't ready and starts no tasks, so it can't repeat jobs that the others finished in its absence. The
    /// option takes precedence over <see cref="Bootstrap"/>. With two nodes, neither can then restart while the other is down.
    /// </remarks>
    public bool WaitForPeer { get; init; }

    /// <summary>
    /// Gets a value indicating whether <see cref="DataDirectory"/> is lost when the process exits, as in a pod without a persistent volume.
    /// The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// During a graceful shutdown of <c>swim node</c> or an application, an ephemeral node transfers its data to other nodes. If it
    /// crashes, the other nodes remove it from the cluster.
    /// </remarks>
    public bool Ephemeral { get; init; }

    /// <summary>
    /// Gets the time that a dead ephemeral member must be absent from the addresses of <see cref="Seeds"/> before it is removed, from 1
    /// second to 24 hours. The default is 2 minutes.
    /// </summary>
    public TimeSpan RemoveDeadAfter { get; init; } = MembershipSetup.UsualRemoveDeadAfter;

    /// <summary>
    /// Gets the time that an ephemeral <c>swim node</c> has to transfer its data at shutdown, from 1 second to 24 hours. The default is 25
    /// seconds.
    /// </summary>
    /// <remarks>A node in an application uses the host's <c>ShutdownTimeout</c> instead.</remarks>
    public TimeSpan LeaveTimeout { get; init; } = TimeSpan.FromSeconds(25);

    /// <summary>
    /// Gets the time that built-in tasks have to finish when <c>swim node</c> shuts down, up to 24 hours. The default is 8 seconds.
    /// </summary>
    /// <remarks>
    /// The default fits within Docker's 10-second stop timeout. An ephemeral node uses <see cref="LeaveTimeout"/> instead, and a node in an
    /// application uses <c>SwimWorkerOptions.DrainTimeout</c>.
    /// </remarks>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Gets the path of the file that contains the cluster keys. By default, the node uses the <c>keys</c> file in its data directory, if
    /// there is one.
    /// </summary>
    /// <remarks>
    /// Each line holds 32 random bytes in Base64, and every node needs the same cluster keys. The first key encrypts membership packets.
    /// Without cluster keys, these packets are unencrypted.
    /// </remarks>
    public string? KeysFile { get; init; }

    /// <summary>Gets the cluster keys, for hosts that provide secrets as configuration. There are none by default.</summary>
    /// <remarks>
    /// Each key is 32 random bytes in Base64. Separate several keys with commas, and put the primary key first. The node never writes these
    /// keys to disk, and doesn't start if its <see cref="KeysFile"/> has a different key.
    /// </remarks>
    public string? Keys { get; init; }

    /// <summary>Gets the mode that determines whether the node's ports require TLS and authentication.</summary>
    /// <remarks>
    /// The default is <see cref="TlsMode.On"/> if the node has cluster keys or <see cref="Join"/> is set, and for an application's single
    /// instance without a configured port or address. Otherwise, it is <see cref="TlsMode.Off"/> on a loopback address, and you must set it
    /// on any other address.
    /// </remarks>
    public TlsMode? Tls { get; init; }

    /// <summary>
    /// Gets a token from <c>swim token join</c>, which the node uses to fetch the cluster key. The token is ignored once the node has
    /// cluster keys.
    /// </summary>
    public string? Join { get; init; }

    /// <summary>The value of <see cref="Audit"/> that turns off the audit trail.</summary>
    public const string NoAudit = "off";

    /// <summary>
    /// Gets the path of the audit trail, or <see cref="NoAudit"/> to turn it off. The default is <c>audit.jsonl</c> in the data
    /// directory.
    /// </summary>
    /// <remarks>Without TLS, only the users of <c>MapSwim</c> are recorded.</remarks>
    public string? Audit { get; init; }

    /// <summary>Gets the rate limit for each token on this node, from 1 to 1,000,000 calls per second. The default is 5,000.</summary>
    /// <remarks>The limit applies only when TLS is on. It allows bursts of twice this number of calls.</remarks>
    public int CallsPerSecond { get; init; } = 5_000;

    /// <summary>
    /// The clock for the dates of certificates and tokens, the monotonic time of the state loop, and the timers of a node that has left its
    /// cluster.
    /// </summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>
    /// True if the options suggest that a platform replaces the nodes one at a time, and waits for each to become healthy.
    /// </summary>
    internal bool UsesRollingUpdates => InitialMembers is not null || Ephemeral;

    internal bool HasTls => Tls is TlsMode.On or TlsMode.Offer;

    /// <summary>
    /// True if the audit trail includes the calls of the application that hosts this node. A single instance that hasn't asked for TLS or
    /// an audit trail records only other callers.
    /// </summary>
    internal bool AuditsApplication => HasTls && (!HasPrivateKey || Audit is not null);

    /// <summary>
    /// True if all work has a submitter, whose grants a task can check when it runs. A single instance stores none for its own work, unless
    /// it has reserved pools.
    /// </summary>
    internal bool KnowsAllSubmitters => Tls == TlsMode.On && (!HasPrivateKey || ReservedPools is not null);

    /// <summary>Returns a string that lists the options.</summary>
    /// <returns>The names and values of the options, without the secrets <see cref="Join"/> and <see cref="Keys"/>.</returns>
    public override string ToString()
    {
        var members = new System.Text.StringBuilder();
        (this with { Join = null, Keys = null }).PrintMembers(members);
        return $"{nameof(NodeOptions)} {{ {members} }}";
    }

    /// <summary>Gets the node's display name. The default is the host name and gRPC port.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the number of nodes that store a copy of each workflow. The default is 3.</summary>
    /// <remarks>Specify 1 to 64, or <see cref="ReplicaSettings.AllMembers"/>. The value must be the same on every node.</remarks>
    public int Replicas { get; init; } = 3;

    /// <summary>Gets the size at which a checkpoint replaces the write-ahead log, from 1 to 1,024 MiB. The default is 64.</summary>
    /// <remarks>If the node's state is larger than this size, the log grows larger between checkpoints.</remarks>
    public int CheckpointMib { get; init; } = 64;

    /// <summary>
    /// Gets the memory, in MiB, that finished workflows can use before the node starts moving them to history files. The default is 256, or
    /// a quarter of the node's memory if that is less.
    /// </summary>
    /// <remarks>With 0, the node starts moving them within seconds.</remarks>
    public int? HistoryAfterMib { get; init; }

    /// <summary>
    /// Gets a value indicating whether the node starts with damaged data when it knows no other node to restore the data from. The damaged
    /// data is lost. The default is <see langword="false"/>.
    /// </summary>
    public bool AcceptLogDamage { get; init; }

    /// <summary>
    /// Gets the retention options, which must be the same on every node. By default, finished jobs and workflows are kept for 7 days.
    /// </summary>
    public ForgettingOptions Forgetting { get; init; } = new();

    /// <summary>
    /// Gets the minimum level of the events that a standalone node logs. The default is <see cref="LogLevel.Information"/>.
    /// </summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>Gets the format in which a standalone node logs to standard error. The default is <see cref="LogFormat.Plain"/>.</summary>
    public LogFormat LogFormat { get; init; } = LogFormat.Plain;

    // Details: Use it for a node that you start with `NodeHost`.
    /// <summary>
    /// Gets the logging providers that a standalone node uses in addition to standard error. The list is empty by default.
    /// </summary>
    /// <remarks>You can set this option only in code. The node doesn't dispose of the providers.</remarks>
    public IReadOnlyList<ILoggerProvider> LogTo { get; init; } = [];

    /// <summary>The options of the membership protocol, the same on every node. Local clusters and tests change them.</summary>
    internal SwimOptions Membership { get; init; } = new();

    /// <summary>The maximum size of each write-ahead log file, which must be at least 2 MiB. Tests reduce it.</summary>
    internal int LogSegmentBytes { get; init; } = new CellLogOptions().SegmentBytes;

    /// <summary>Validates the options.</summary>
    /// <returns>
    /// A message for each error, with the setting's name and how to fix it. The sequence is empty if the options are valid.
    /// </returns>
    public IEnumerable<string> Validate() => NodeOptionsValidator.Validate(this);

    /// <summary>The node's memory limit, divided into budgets.</summary>
    internal MemoryShares Memory => new(Math.Min(
        GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, MemoryMib is { } mib ? (long)mib << 20 : MemoryShares.Unbounded));

    internal int SegmentBytes => Math.Min(CheckpointMib << 20, LogSegmentBytes);

    /// <summary>The thresholds for archiving finished workflows to history files.</summary>
    private SealingOptions Archiving => HistoryAfterMib == 0
        ? new() { BeginBytes = 16 << 10, Quiet = TimeSpan.FromSeconds(1) }
        : new() { BeginBytes = (long?)HistoryAfterMib << 20 };

    internal StallTimes StallTimes { get; init; } = new();

    /// <summary>Null unless the application has called <c>DiscoverThrough</c>.</summary>
    internal DiscoveryOptions? Discovery { get; init; }

    /// <summary>The names of the handlers in the application that hosts this node.</summary>
    internal IReadOnlySet<string> ApplicationTools { get; init; } = FrozenSet<string>.Empty;

    /// <summary>The pools that callers of <c>MapSwim</c> can't submit work for, or null.</summary>
    internal ReservedPools? ReservedPools { get; init; }

    /// <summary>
    /// True if TLS is on only because the node is an application's single instance, which closes its ports with a key that it generates.
    /// </summary>
    internal bool HasPrivateKey { get; init; }

    /// <summary>True if the node may use any free ports when its own are in use, because nothing is configured to find it there.</summary>
    internal bool ArePortsOptional { get; init; }

    /// <summary>Returns true if a debugger is attached. Only tests replace it.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>Computes a schedule's occurrences from a cron expression and a time zone. Only tests replace it.</summary>
    internal Func<string, string, ScheduleTicks?> ParseCron { get; init; } = CronTimes.Of;

    /// <summary>Creates the settings for the state core.</summary>
    internal ReplicaSettings ForReplica(NodeId self, ulong clusterId) => new(self, clusterId, Replicas)
    {
        Forgetting = Forgetting,
        Sealing = Archiving,
        Aging = Aging,
        BacklogMax = MaxQueued,
        DecideAloneAfter = DecideAloneAfter == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : DecideAloneAfter,
        MemoryBytes = Memory.Bytes,
        TicksOf = ParseCron,
        SettlesEarly = UsesRollingUpdates,
        LevelRaising = new() { FoundingDelay = Seeds.Count > 0 || Discovery is not null ? LevelRaising.DiscoveryDelay : TimeSpan.Zero },
    };
}
