using System.Collections.Frozen;
using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Logging;
using Swim.Core.Cells;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Ring;
using Swim.Core.Storage;
using Swim.Core.Workflows;
using Swim.Node.Schedules;

namespace Swim.Node.Configuration;

/// <summary>
/// All that an operator decides about one node. The defaults start a one-node cluster on this machine. Read from the command line
/// and the environment by <see cref="NodeSettings"/>.
/// </summary>
public sealed record NodeOptions
{
    /// <summary>Bytes of a name that one node tells another: cluster, node, zone, host.</summary>
    public const int NameBytesMax = MemberMeta.StringBytesMax;

    /// <summary>Directory of the node's identity and log; created if missing, used by one process at a time. Default <c>./swim-data</c>.</summary>
    public string DataDirectory { get; init; } = "swim-data";

    /// <summary>
    /// How long to wait for another process to release <see cref="DataDirectory"/>. Default zero, and two minutes for an application
    /// under IIS or App Service.
    /// </summary>
    public TimeSpan LockWait { get; init; }

    /// <summary>The cluster to belong to; nodes of other names are refused. Default <c>swim</c>.</summary>
    public string Cluster { get; init; } = "swim";

    /// <summary>gRPC addresses of nodes to join; names are resolved anew each time. Empty: nobody to wait for, the node serves at once.</summary>
    public IReadOnlyList<HostPort> Seeds { get; init; } = [];

    /// <summary>The address that all ports listen on; <c>0.0.0.0</c> or <c>::</c> means every address. Default <c>127.0.0.1</c>.</summary>
    public string Bind { get; init => (field, IsBindGiven) = (value, true); } = "127.0.0.1";

    /// <summary>False while <see cref="Bind"/> is its default, which joining may replace.</summary>
    internal bool IsBindGiven { get; private init; }

    /// <summary>The name or address under which the others reach this node. Null: <see cref="Bind"/> where it is one address, else found by itself.</summary>
    public string? Advertise { get; init; }

    /// <summary>TCP port of gRPC, for clients and peers. 0 takes a free one. Default 7400.</summary>
    public int GrpcPort { get; init; } = 7400;

    /// <summary>TCP port of HTTP. 0 takes a free one. Default 7401.</summary>
    public int HttpPort { get; init; } = 7401;

    /// <summary>UDP port of the membership protocol. 0 takes a free one. Default 7402.</summary>
    public int UdpPort { get; init; } = 7402;

    /// <summary>Where the node stands; replicas are spread over zones. Empty by default.</summary>
    public string Zone { get; init; } = "";

    /// <summary>
    /// What else the others and people are to know of this node: <c>KEY=VALUE</c>, several separated by commas; see <see cref="MemberTags"/>. With name, zone and
    /// host at most <see cref="MemberMeta.BytesMax"/> bytes. Empty by default.
    /// </summary>
    public string Tags { get; init; } = "";

    /// <summary>
    /// How much of the state and of the tasks this node takes relative to the others, 1 to <see cref="RingMember.WeightMax"/>: one of weight 2 twice as much as one of 1.
    /// Default 1.
    /// </summary>
    public int Weight { get; init; } = 1;

    /// <summary>Whether this node asks to plan the workflows of the whole cluster. Default: it does not.</summary>
    public OrchestratorMode Orchestrator { get; init; }

    /// <summary>The percentage of all workflows that it plans in <see cref="OrchestratorMode.Hybrid"/>, 1 to 100. Default 50.</summary>
    public int CentreShare { get; init; } = 50;

    /// <summary>How many tasks run here at once; 0 runs none. Default the greater of 16 and four for each core.</summary>
    public int Slots { get; init; } = Math.Max(16, 4 * Environment.ProcessorCount);

    /// <summary>What this node has for tasks of the built-in tools that need or prefer it, such as <c>gpu</c>. None by default.</summary>
    public IReadOnlyList<string> Capabilities { get; init; } = [];

    /// <summary>A waiting task rises by one priority after each such time, up to high. At least 1 s; 1 minute by default.</summary>
    public TimeSpan Aging { get; init; } = ReplicaSettings.UsualAging;

    /// <summary>With so many tasks planned here that have not started, submissions are refused. 500,000 by default.</summary>
    public int MaxQueued { get; init; } = ReplicaSettings.UsualBacklogMax;

    /// <summary>
    /// The memory that the node may use, in MiB. Default, and at most: what the .NET runtime may, by the machine, the container's limit
    /// or a limit of the heap. An application that needs much for itself gives its node less.
    /// </summary>
    public int? MemoryMib { get; init; }

    /// <summary>Whether <c>shell:exec</c> may run here. Default false.</summary>
    public bool AllowShell { get; init; }

    /// <summary>
    /// True: a worker at this node whose attempts fail five times in a row gets no tasks of that pool for a while. Default false, since
    /// one tenant's bad tasks can do that to every worker.
    /// </summary>
    public bool WorkerBreaker { get; init; }

    /// <summary>
    /// Whether this node reports a key or schedule as not found only when a majority of its owners agree. Without that majority, calls
    /// such as <c>FindAsync</c> then fail with <c>NO_REPLICA_REACHABLE</c>. The default, false, lets one of two members answer alone.
    /// </summary>
    public bool StrictLookups { get; init; }

    /// <summary>A YAML or JSON file with pools of worker processes that this node runs (docs/guide/workers.md). Default null: none.</summary>
    public string? PoolsFile { get; init; }

    /// <summary>A file with <c>mcpServers</c>, whose tools this node offers as tasks (docs/guide/mcp.md). Default null: none.</summary>
    public string? McpServersFile { get; init; }

    /// <summary>Ranges that <c>http:get</c> and <c>http:post</c> may reach here besides public addresses. Empty by default.</summary>
    public IReadOnlyList<IPNetwork> HttpAllow { get; init; } = [];

    /// <summary>Where <c>$SECRET[name]</c> is found: a directory with a file for each, or <c>env:PREFIX</c>. Default none.</summary>
    public string? Secrets { get; init; }

    /// <summary>
    /// Names besides those of this machine that HTTP requests may call this node by where they arrive on a loopback address; <c>*.example.org</c> for all
    /// below one, <c>*</c> for any. Empty by default.
    /// </summary>
    public IReadOnlyList<string> HttpHosts { get; init; } = [];

    /// <summary>Where the HTTP port finds the namespace of a request (docs/reference/api.md). Default null: in the query.</summary>
    public string? HttpNamespace { get; init; }

    /// <summary>Serve at once although seeds are given: this node begins the cluster. Default false.</summary>
    public bool Bootstrap { get; init; }

    /// <summary>
    /// For nodes that all start with the same options, instead of <see cref="Bootstrap"/>: a node with an empty directory serves once it
    /// knows so many members, itself and dead or former ones included. With 1, it serves alone only if <see cref="Seeds"/> stand for
    /// nobody else. Default null: once a seed has answered.
    /// </summary>
    public int? InitialMembers { get; init; }

    /// <summary>
    /// True where <see cref="DataDirectory"/> ends with the process, as in a pod without a volume. Then <c>swim node</c> and an
    /// application hand the data over before they stop, and the others remove the node if it dies. Default false.
    /// </summary>
    public bool Ephemeral { get; init; }

    /// <summary>How long <see cref="Seeds"/> must not list a dead ephemeral member before it is removed. Default 2 minutes.</summary>
    public TimeSpan RemoveDeadAfter { get; init; } = MembershipSetup.UsualRemoveDeadAfter;

    /// <summary>
    /// How long an ephemeral <c>swim node</c> may take to hand its data over. Default 25 s. An application has its host's
    /// <c>ShutdownTimeout</c> instead.
    /// </summary>
    public TimeSpan LeaveTimeout { get; init; } = TimeSpan.FromSeconds(25);

    /// <summary>
    /// How long built-in tools may continue when <c>swim node</c> is told to stop. Default 8 s, within the 10 s that Docker waits. An
    /// ephemeral node has <see cref="LeaveTimeout"/> instead, and an application the <c>DrainTimeout</c> of its handlers.
    /// </summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>
    /// A file with keys, 32 random bytes in base64 on each line, that packets of membership are sealed with; the first one seals. The same keys on
    /// every node. Null: packets go in plain. Default null.
    /// </summary>
    public string? KeysFile { get; init; }

    /// <summary>
    /// Whether the ports are closed to strangers. Default: on with <see cref="Join"/>, and for a node that keeps its own keys in its
    /// directory; else off, with a warning on any address but loopback.
    /// </summary>
    public TlsMode? Tls { get; init; }

    /// <summary>A token of <c>swim token join</c>, with which the node fetches the cluster's key. Ignored once it has keys.</summary>
    public string? Join { get; init; }

    /// <summary>The value of <see cref="Audit"/> for no audit trail.</summary>
    public const string NoAudit = "off";

    /// <summary>The file of the audit trail; needs TLS. Default with TLS on: <c>audit.jsonl</c> in the data directory.</summary>
    public string? Audit { get; init; }

    /// <summary>With TLS on: the calls that one token may make a second here, and twice as many in a burst. Default 5,000.</summary>
    public int CallsPerSecond { get; init; } = 5_000;

    /// <summary>Gives the date for certificates and tokens, the ticks of the state loop, and the timers of a node that has left.</summary>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>True where a platform replaces one node after the other, and waits for each.</summary>
    internal bool IsRolledOut => InitialMembers is not null || Ephemeral;

    internal bool HasTls => Tls is TlsMode.On or TlsMode.Offer;

    /// <summary>The options without the join token.</summary>
    public override string ToString()
    {
        var members = new System.Text.StringBuilder();
        (this with { Join = null }).PrintMembers(members);
        return $"{nameof(NodeOptions)} {{ {members} }}";
    }

    /// <summary>Shown to people. Null: host name and gRPC port.</summary>
    public string? Name { get; init; }

    /// <summary>How many home owners a bucket has, or <see cref="ReplicaSettings.AllMembers"/>; the same on every node of a cluster. Default 3.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>
    /// MiB of log after which the state is written anew and the log before it deleted; more where the state is larger. 1 to 1024. Default 64.
    /// </summary>
    public int CheckpointMib { get; init; } = 64;

    /// <summary>
    /// The first history file is written once ended workflows take so many MiB of memory; 0 means within seconds. Null, the default: 256,
    /// or a quarter of the node's memory if that is less.
    /// </summary>
    public int? HistoryAfterMib { get; init; }

    /// <summary>
    /// Whether a node that has no other to ask starts although a part of what was on its disk cannot be read; it goes on without that. Default false.
    /// </summary>
    public bool AcceptLogDamage { get; init; }

    /// <summary>
    /// How long workflows are kept after their end, and what bounds that; the same on every node of a cluster. Defaults: retention 7 days,
    /// grace 24 h, hint TTL 12 h.
    /// </summary>
    public ForgettingOptions Forgetting { get; init; } = new();

    /// <summary>The least severe events that are logged. Default <see cref="LogLevel.Information"/>.</summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>The form of the log on standard error. Default <see cref="LogFormat.Plain"/>.</summary>
    public LogFormat LogFormat { get; init; } = LogFormat.Plain;

    /// <summary>Where the log goes besides standard error; stays the caller's to dispose of. Not a setting of the command line.</summary>
    public IReadOnlyList<ILoggerProvider> LogTo { get; init; } = [];

    /// <summary>Timers of the membership protocol; the same on every node of a cluster. Not a setting of the command line.</summary>
    public SwimOptions Membership { get; init; } = new();

    /// <summary>The size to which the files of the log grow, from 2 MiB on. Default 64 MiB. Not a setting of the command line.</summary>
    public int LogSegmentBytes { get; init; } = new CellLogOptions().SegmentBytes;

    /// <summary>All that is wrong, each with the setting's name and what to do; nothing when the node may start.</summary>
    public IEnumerable<string> Validate() => OptionFaults.In(this);

    internal MemoryShares Memory => new(Math.Min(
        GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, MemoryMib is { } mib ? (long)mib << 20 : MemoryShares.Unbounded));

    internal int SegmentBytes => Math.Min(CheckpointMib << 20, LogSegmentBytes);

    private SealingOptions Sealing => HistoryAfterMib == 0
        ? new() { BeginBytes = 16 << 10, Quiet = TimeSpan.FromSeconds(1) }
        : new() { BeginBytes = (long?)HistoryAfterMib << 20 };

    internal StallTimes StallTimes { get; init; } = new();

    /// <summary>Null unless the application has called <c>DiscoverThrough</c>.</summary>
    internal DiscoveryOptions? Discovery { get; init; }

    /// <summary>The tools of the application that is this node.</summary>
    internal IReadOnlySet<string> OwnTools { get; init; } = FrozenSet<string>.Empty;

    /// <summary>Whether a debugger is attached. Only tests have another source.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>Where the ticks of schedules come from. Only tests have another source.</summary>
    internal Func<string, string, ScheduleTicks?> TicksOf { get; init; } = CronTimes.Of;

    internal ReplicaSettings ForReplica(NodeId self, ulong clusterId) => new(self, clusterId, Replicas)
    {
        Forgetting = Forgetting,
        Sealing = Sealing,
        Aging = Aging,
        BacklogMax = MaxQueued,
        MemoryBytes = Memory.Bytes,
        TicksOf = TicksOf,
        HastensSettling = IsRolledOut,
        StrictLookups = StrictLookups,
    };
}
