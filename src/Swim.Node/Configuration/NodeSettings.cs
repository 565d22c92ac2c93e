using System.Globalization;
using System.Net;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Node.Configuration;

/// <summary>Defines the settings of <c>swim node</c>, and reads them from command-line flags and environment variables.</summary>
internal static class NodeSettings
{
    /// <summary>Gets all settings, in the order in which the command's help lists them.</summary>
    public static IReadOnlyList<NodeSetting> All { get; } =
    [
        // Details: Outside Development, an application must set it, unless the default directory already holds a node.
        Text("data", "DIR", "The directory for the node's identity and data. Only one process can use it at a time.",
            (o, v) => o with { DataDirectory = v }),

        Duration("lock-wait",
            "How long to wait for another process to release the data directory, up to 24h. Default: 0s, or 2m in an application on IIS "
            + "or App Service.", (o, v) => o with { LockWait = v }),

        // Links: [can lose jobs](docs/operations/node.md#choose-a-data-directory)
        Flag("allow-unsafe-storage",
            "Accepts a data directory that can lose jobs: in memory, in a container without a volume, or on a network share. Default: "
            + "'false', or 'true' in an application's Development environment.", (o, v) => o with { AllowUnsafeStorage = v }),

        Text("cluster", "NAME", "The cluster's name. Nodes with a different cluster name are rejected.", (o, v) => o with { Cluster = v }),

        new("seeds", "HOST[:PORT],...",
            "The gRPC addresses of nodes to join. Without seeds or discovery, the node serves requests immediately.", Seeds),

        Text("bind", "ADDR", "The IP address to listen on. Use '0.0.0.0' for all IPv4 addresses, or '::' to include IPv6.",
            (o, v) => o with { Bind = v }),

        // Details: If `Bind` covers all addresses, the default is the first non-loopback address. A link-local address is the last choice.
        Text("advertise", "HOST", "The host name or address that other nodes use to reach this node. Default: the --bind address.",
            (o, v) => o with { Advertise = v }),

        Integer("grpc-port", "PORT", "The gRPC port for clients, workers and other nodes, or 0 for any free port.",
            (o, v) => o with { GrpcPort = v }),

        // Details: It is separate from your application's port.
        // Links: [HTTP API](docs/reference/api.md)
        Integer("http-port", "PORT", "The port for the HTTP API, health checks and metrics, or 0 for any free port.",
            (o, v) => o with { HttpPort = v }),

        Integer("udp-port", "PORT", "The UDP port for the membership protocol, which detects failed nodes, or 0 for any free port.",
            (o, v) => o with { UdpPort = v }),

        // Links: [Opens no ports](docs/operations/hosts.md#run-a-single-instance-without-ports)
        Flag("no-ports", "Opens no ports in a single application instance. 'swim node' rejects this setting.",
            (o, v) => o with { NoPorts = v }),

        Text("zone", "NAME", "The node's availability zone. Swim spreads the copies of a workflow across zones.",
            (o, v) => o with { Zone = v }),

        Text("tags", "KEY=VALUE,...", "Labels to display with the node. A 'region' tag also affects placement.",
            (o, v) => o with { Tags = v }),

        // Links: [share of data and tasks](docs/operations/advanced-clusters.md#set-weights-zones-and-tags)
        Integer("weight", "N", "The node's share of data and tasks relative to other nodes, from 1 to 16.",
            (o, v) => o with { Weight = v }),

        // Links: [central scheduler](docs/internals/central-scheduler.md)
        new("orchestrator", "MODE",
            "With 'centralized', this node acts as a central scheduler for all workflows, and with 'hybrid' for a share of them. "
            + "Default: 'decentralized'.", Orchestrator),

        new("centre-share", "PERCENT", "The percentage of all workflows that this node schedules in 'hybrid' mode, from 1 to 100.",
            CentreShare),

        // Links: [require or prefer](docs/reference/priorities-and-limits.md#placement)
        Text("capabilities", "NAME,...", "Features of this node, such as 'gpu', that built-in tasks can require or prefer.",
            (o, v) => o with { Capabilities = v.Split([',', ';', ' '], StringSplitOptions.RemoveEmptyEntries) }),

        // Links: [priority](docs/reference/priorities-and-limits.md#priorities)
        Duration("aging", "How long a task waits before its priority rises by one level. At least 1s. The same on every node.",
            (o, v) => o with { Aging = v }),

        // Links: [rejects new work](docs/reference/priorities-and-limits.md#backpressure)
        Integer("max-queued", "N", "The number of queued tasks at which the node rejects new work. At least 1.",
            (o, v) => o with { MaxQueued = v }),

        Integer("memory-mib", "N", "The memory that the node can use, in MiB. At least 64. Default: the .NET runtime's limit.",
            (o, v) => o with { MemoryMib = v }),

        Integer("slots", "N", "How many built-in tasks run concurrently, up to 100,000. With 0, this node runs none.",
            (o, v) => o with { Slots = v }),

        Flag("allow-shell", "Allows shell:exec to run programs on this node. If no node allows it, workflows that use it are rejected.",
            (o, v) => o with { AllowShell = v }),

        // Links: [circuit breaker](docs/guide/circuit-breakers.md)
        Flag("worker-breaker", "Enables a circuit breaker for each worker, which opens after five consecutive failures.",
            (o, v) => o with { WorkerBreaker = v }),

        // Details: In C#, `infinite` is `Timeout.InfiniteTimeSpan`.
        // Links: [waits for a majority](docs/operations/troubleshooting.md#work-waits-for-a-quorum)
        new("decide-alone-after", "TIME",
            "How long this node waits for a majority before it starts held work and makes irreversible decisions alone. Use 0 to "
            + "never wait, or 'infinite' for no limit. The same on every node. Default: 'infinite'.",
            DecideAloneAfter),

        // Links: [raise its language level](docs/operations/upgrading.md#raise-the-language-level)
        Flag("auto-raise-level",
            "Lets the cluster raise its language level automatically. Set it to 'false' on any member to keep the option to downgrade.",
            (o, v) => o with { AutoRaiseLevel = v }),

        // Links: [worker processes](docs/operations/elastic-pools.md)
        Text("pools", "FILE", "A file that defines worker processes for the node to start.", (o, v) => o with { PoolsFile = v }),

        // Links: [MCP servers](docs/guide/mcp.md)
        Text("mcp-servers", "FILE", "A file that lists MCP servers, whose tools the node offers as tasks.",
            (o, v) => o with { McpServersFile = v }),

        // Links: [secrets](docs/reference/documents.md#secrets)
        Text("secrets", "DIR|env:PREFIX",
            "The directory that contains the secrets for $SECRET[name], or env:PREFIX to read them from environment variables.",
            (o, v) => o with { Secrets = v }),

        // Links: [namespace of an HTTP request](docs/reference/api.md#the-namespace-of-a-request)
        Text("http-namespace", "RULE[,RULE]",
            "Where to find the namespace of an HTTP request: host:DOMAIN, 'path', 'header' or fixed:NAME. Default: use the query string.",
            (o, v) => o with { HttpNamespace = v }),

        // Links: [private address ranges](docs/operations/tls-and-tokens.md#allow-http-tasks-to-reach-private-addresses)
        new("http-allow", "CIDR[,CIDR]", "The private address ranges that HTTP tasks can access, besides public addresses.", HttpAllow),

        // Links: [host names](docs/reference/api.md#host-names)
        new("http-host", "NAME[,NAME]", "Additional host names that the HTTP port accepts unless TLS is on.", HttpHosts),

        Flag("bootstrap", "Serves requests without waiting for a seed to respond. Use it on the first node of a new cluster.",
            (o, v) => o with { Bootstrap = v }),

        // Details: Use it instead of `Bootstrap` when [all nodes have the same settings](docs/operations/kubernetes.md#adapt-the-manifest).
        Integer("initial-members", "N",
            "How many members, including itself, a new node must know before it serves requests, unless it reaches a member that "
            + "already serves. Default: wait for one seed.", (o, v) => o with { InitialMembers = v }),

        // Links: [until one responds](docs/operations/cluster.md#add-or-restart-an-instance)
        Flag("wait-for-peer", "Keeps a restarted node that knows other members from serving until one responds.",
            (o, v) => o with { WaitForPeer = v }),

        Flag("ephemeral",
            "Declares that the data directory is lost when the process exits. At shutdown, the node transfers its data to other nodes "
            + "and leaves the cluster.", (o, v) => o with { Ephemeral = v }),

        // Details: An application uses the [worker option](docs/reference/configuration.md#worker-options) instead.
        Duration("drain-timeout", "How long built-in tasks can keep running when a non-ephemeral 'swim node' shuts down, up to 24h.",
            (o, v) => o with { DrainTimeout = v }),

        // Details: An application uses the host's `ShutdownTimeout` instead.
        Duration("leave-timeout", "How long an ephemeral 'swim node' can take to transfer its data and leave, from 1s to 24h.",
            (o, v) => o with { LeaveTimeout = v }),

        Duration("remove-dead-after",
            "How long a dead ephemeral member must be absent from the seed addresses before it is removed, from 1s to 24h.",
            (o, v) => o with { RemoveDeadAfter = v }),

        // Links: [cluster keys](docs/operations/tls-and-tokens.md#keys)
        Text("keys-file", "FILE",
            "The file that contains the cluster keys, in Base64, one per line. The first one encrypts. The same on every node. Default: "
            + "'keys' in the data directory, if it exists.", (o, v) => o with { KeysFile = v }),

        // Links: [cluster keys themselves](docs/operations/tls-and-tokens.md#provide-keys-through-configuration)
        Text("keys", "KEY,...",
            "The cluster keys themselves. A keys file, if there is one, must have the same keys. Prefer the variable to the flag, because "
            + "other users can see a command line.", (o, v) => o with { Keys = v }),

        // Details: An application's [single instance](docs/operations/tls-and-tokens.md#a-single-instance) generates its own key. The
        // [Hangfire adapter](docs/guide/from-hangfire.md#run-several-instances) requires `on`.
        new("tls", "on|offer|off",
            "'on' requires TLS and authentication. 'offer' accepts both TLS and plaintext, and requires no authentication. 'off' uses "
            + "plaintext only. Default: 'on' with cluster keys or --join; otherwise 'off' on loopback, and none beyond it.", Tls),

        Text("join", "TOKEN",
            "A token from 'swim token join'. The node uses it to fetch the cluster key, cluster name and seeds from a member. Ignored "
            + "once the node has cluster keys.", (o, v) => o with { Join = v }),

        // Links: [audit trail](docs/operations/tls-and-tokens.md#audit-trail)
        Text("audit", "FILE|off", "The file for the audit trail, or 'off'. Default: 'audit.jsonl' in the data directory.",
            (o, v) => o with { Audit = SettingText.TryReadSwitch(v, out var isOn) ? isOn ? null : NodeOptions.NoAudit : v }),

        // Links: [rate limit for each token](docs/operations/tls-and-tokens.md#api-rate-limits)
        Integer("calls-per-second", "N", "The rate limit for each token on this node, from 1 to 1,000,000.",
            (o, v) => o with { CallsPerSecond = v }),

        Text("name", "NAME", "The node's name, for display and for commands. Default: host name and gRPC port.",
            (o, v) => o with { Name = v }),

        // Details: The nodes that store a workflow are its *owners*.
        new("replicas", "N|all", "How many nodes store a copy of each workflow: 1 to 64, or 'all'. The same on every node.", Replicas),

        Integer("checkpoint-mib", "N", "The size in MiB at which the write-ahead log is replaced by a checkpoint, from 1 to 1,024.",
            (o, v) => o with { CheckpointMib = v }),

        // Details: With 0, it starts within seconds.
        Integer("history-after-mib", "N",
            "How many MiB finished workflows can use in memory before the node starts moving them to history files. Default: 256, or a "
            + "quarter of the memory if that is less.", (o, v) => o with { HistoryAfterMib = v }),

        // Links: [unreadable](docs/operations/troubleshooting.md#data-on-the-disk-is-damaged)
        Flag("accept-log-damage",
            "Lets a node start even though some of its data is unreadable, and it knows no replica to restore from. The unreadable data "
            + "is lost.", (o, v) => o with { AcceptLogDamage = v }),

        // Details: More than twice `Grace`, and at most `3650d`. Failures expire only if you set this or `FailedRetention`.
        Duration("retention",
            "How long to keep a finished workflow, unless its YAML or JSON document sets a retention. The same on every node.",
            (o, v) => o with { Forgetting = o.Forgetting with { Retention = v } }),

        // Details: At least `Retention`, and at most `3650d`.
        // Links: [failed workflow](docs/operations/retention.md#failed-work)
        Duration("failed-retention", "How long to keep a failed workflow, in place of --retention. The same on every node.",
            (o, v) => o with { Forgetting = o.Forgetting with { FailedRetention = v } }),

        // Details: From `1s` to `3650d`. It must exceed any message delay and any difference between two clocks.
        Duration("grace",
            "The minimum time to remember that a workflow was deleted. A member that is unreachable for longer delays deletions. The "
            + "same on every node.", (o, v) => o with { Forgetting = o.Forgetting with { Grace = v } }),

        // Details: Less than `Grace`.
        Duration("hint-ttl",
            "The time limit for hinted handoff, in which a node stores data for unavailable owners and delivers it when they return. "
            + "The same on every node.", (o, v) => o with { Forgetting = o.Forgetting with { HintTtl = v } }),

        new("log-level", "LEVEL", "The minimum level to log: 'trace', 'debug', 'information', 'warning', 'error', 'critical' or 'none'.",
            Level),

        new("log-format", "FORMAT", "The format of the log on standard error: 'plain' or 'json'.", Format),
    ];

    /// <summary>Reads and validates node options. A flag overrides its environment variable, and an empty variable is ignored.</summary>
    /// <param name="given">The command-line values, indexed by flag, such as <c>--grpc-port</c>.</param>
    /// <param name="environment">
    /// A callback that returns the value of an environment variable, or <see langword="null"/> if the variable isn't set.
    /// </param>
    /// <param name="faults">
    /// A collection that receives a message for each error, including errors from <see cref="NodeOptions.Validate"/>.
    /// </param>
    /// <returns>The options. Don't use them if any errors were added to <paramref name="faults"/>.</returns>
    public static NodeOptions Read(
        IReadOnlyDictionary<string, string> given, Func<string, string?> environment, ICollection<string> faults)
    {
        var options = new NodeOptions();
        foreach (var setting in All)
        {
            var source = given.ContainsKey(setting.Option) ? setting.Option : setting.Variable;
            if ((given.TryGetValue(setting.Option, out var value)
                ? value.Trim()
                : VariableOf(setting, environment)) is not { } text)
                continue;
            if (setting.Apply(options, text, out var fault) is { } applied) options = applied;
            else faults.Add($"{source} '{text}' {fault}");
        }

        if (options.NoPorts) faults.Add("--no-ports would make a standalone node unreachable. Use it only in an application.");
        foreach (var removed in RemovedSettings.FindVariables(environment)) faults.Add(removed);
        if (options is { Tls: null, KeysFile: null, Keys: null, Join: null, DataDirectory.Length: > 0 } && PrivateKey.IsUnused(options))
        {
            faults.Add(
                $"'{options.DataDirectory}' belongs to an application, which keeps it closed with a key. Choose another directory with "
                + "--data, or add --tls on to open this one with its key.");
        }

        foreach (var fault in options.Validate()) faults.Add(fault);
        return options;
    }

    // Reads a setting's environment variable. A URL in a port variable is ignored, because Kubernetes sets variables such as
    // SWIM_GRPC_PORT=tcp://10.96.0.7:7400 in every container if a service is named swim-grpc.
    internal static string? VariableOf(NodeSetting setting, Func<string, string?> environment) =>
        SettingText.Variable(environment, setting.Variable) is { } text
            && !(setting.Name.EndsWith("-port", StringComparison.Ordinal) && text.Contains("://", StringComparison.Ordinal)) ? text : null;

    private static NodeSetting Text(string name, string value, string help, Func<NodeOptions, string, NodeOptions> set) =>
        new(name, value, help, (NodeOptions options, string text, out string fault) =>
        {
            fault = "";
            return set(options, text);
        });

    private static NodeSetting Integer(string name, string value, string help, Func<NodeOptions, int, NodeOptions> set) =>
        new(name, value, help, (NodeOptions options, string text, out string fault) =>
        {
            fault = "is not a whole number: use digits only.";
            return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                ? set(options, number)
                : null;
        });

    private static NodeSetting Duration(string name, string help, Func<NodeOptions, TimeSpan, NodeOptions> set) =>
        new(name, "TIME", help, (NodeOptions options, string text, out string fault) =>
        {
            fault = $"is not a duration: {DurationText.Forms}.";
            return DurationText.TryParse(text, out var duration) ? set(options, duration) : null;
        });

    private static NodeSetting Flag(string name, string help, Func<NodeOptions, bool, NodeOptions> set) =>
        new(name, null, help, (NodeOptions options, string text, out string fault) =>
        {
            fault = "must be true or false.";
            return text.Length == 0 ? set(options, true) : SettingText.TryReadSwitch(text, out var isOn) ? set(options, isOn) : null;
        });

    private static NodeOptions? Seeds(NodeOptions options, string text, out string fault)
    {
        var seeds = new List<HostPort>();
        foreach (var item in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            fault = $"has '{item}', which is not an address: write HOST or HOST:PORT, and commas between several.";
            if (!HostPort.TryParse(item, new NodeOptions().GrpcPort, out var seed)) return null;
            seeds.Add(seed);
        }

        fault = "";
        return options with { Seeds = seeds };
    }

    private static NodeOptions? HttpAllow(NodeOptions options, string text, out string fault)
    {
        var ranges = new List<IPNetwork>();
        foreach (var item in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            fault = $"has '{item}', which is not an address range: write ADDRESS/BITS with zeros after the bits, such as 10.0.0.0/8, and commas between several.";
            if (!IPNetwork.TryParse(item, out var range)) return null;
            ranges.Add(range);
        }

        fault = "";
        return options with { HttpAllow = ranges };
    }

    private static NodeOptions? HttpHosts(NodeOptions options, string text, out string fault)
    {
        var names = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var invalidName = Array.Find(
            names, static name => name != "*"
                && Uri.CheckHostName(name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name) == UriHostNameType.Unknown);
        fault = $"has '{invalidName}', which is not a host name: write names without a port, such as swim.example.org, and commas between several.";
        return invalidName is null ? options with { HttpHosts = names } : null;
    }

    private static NodeOptions? DecideAloneAfter(NodeOptions options, string text, out string fault)
    {
        fault = $"is not a duration, 0 or 'infinite': {DurationText.Forms}.";
        if (text.Equals("infinite", StringComparison.OrdinalIgnoreCase))
            return options with { DecideAloneAfter = Timeout.InfiniteTimeSpan };
        if (text == "0") return options with { DecideAloneAfter = TimeSpan.Zero };
        return DurationText.TryParse(text, out var duration) ? options with { DecideAloneAfter = duration } : null;
    }

    private static NodeOptions? Replicas(NodeOptions options, string text, out string fault)
    {
        fault = "must be a whole number or 'all'.";
        if (text.Equals("all", StringComparison.OrdinalIgnoreCase)) return options with { Replicas = ReplicaSettings.AllMembers };
        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? options with { Replicas = number }
            : null;
    }

    private static NodeOptions? Orchestrator(NodeOptions options, string text, out string fault)
    {
        fault = "must be decentralized, centralized or hybrid.";
        return text.ToUpperInvariant() switch
        {
            "DECENTRALIZED" or "DECENTRALISED" => options with { Orchestrator = OrchestratorMode.Decentralized },
            "CENTRALIZED" or "CENTRALISED" => options with { Orchestrator = OrchestratorMode.Centralized },
            "HYBRID" => options with { Orchestrator = OrchestratorMode.Hybrid },
            _ => null,
        };
    }

    private static NodeOptions? CentreShare(NodeOptions options, string text, out string fault)
    {
        fault = "is not a whole percentage: write 25 or 25% for a quarter.";
        var digits = text.TrimEnd('%').TrimEnd();
        return int.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var share)
            ? options with { CentreShare = share }
            : null;
    }

    // Boolean values are accepted too, because YAML converts an unquoted `on` to `true`.
    private static NodeOptions? Tls(NodeOptions options, string text, out string fault)
    {
        fault = "must be on, offer or off.";
        if (text.Equals("offer", StringComparison.OrdinalIgnoreCase)) return options with { Tls = TlsMode.Offer };
        return SettingText.TryReadSwitch(text, out var isOn) ? options with { Tls = isOn ? TlsMode.On : TlsMode.Off } : null;
    }

    private static NodeOptions? Level(NodeOptions options, string text, out string fault)
    {
        fault = "is not a level: use trace, debug, information, warning, error, critical or none.";
        return SettingText.TryReadLevel(text, out var level) ? options with { LogLevel = level } : null;
    }

    private static NodeOptions? Format(NodeOptions options, string text, out string fault)
    {
        fault = "is not a format: use plain or json.";
        return Enum.TryParse<LogFormat>(text, ignoreCase: true, out var format) && Enum.IsDefined(format)
            ? options with { LogFormat = format }
            : null;
    }
}

/// <summary>Represents a method that parses the value of one node setting.</summary>
/// <param name="options">The options to apply the value to.</param>
/// <param name="text">The string to parse.</param>
/// <param name="fault">When parsing fails, contains a message that explains how to correct the value.</param>
/// <returns>A copy of the options with the value applied, or <see langword="null"/> if the value is invalid.</returns>
internal delegate NodeOptions? SettingReader(NodeOptions options, string text, out string fault);

/// <summary>Describes a setting of <c>swim node</c>.</summary>
/// <param name="Name">The setting's name without leading dashes, such as <c>grpc-port</c>.</param>
/// <param name="ValueName">
/// The placeholder that the help shows for the value, or <see langword="null"/> for a switch, which needs no value.
/// </param>
/// <param name="Help">The description that the help shows.</param>
/// <param name="Apply">The method that parses the value. An empty string turns a switch on.</param>
internal sealed record NodeSetting(string Name, string? ValueName, string Help, SettingReader Apply)
{
    /// <summary>Gets the setting's command-line flag, such as <c>--grpc-port</c>.</summary>
    public string Option => "--" + Name;

    /// <summary>Gets the name of the setting's environment variable, such as <c>SWIM_GRPC_PORT</c>.</summary>
    public string Variable => "SWIM_" + Name.Replace('-', '_').ToUpperInvariant();
}
