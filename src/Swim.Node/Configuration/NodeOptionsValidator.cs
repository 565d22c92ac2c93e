using System.Net;
using System.Text;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Node.Configuration;

/// <summary>
/// Validates <see cref="NodeOptions"/> before the node starts. It reports all errors at once, each with the flag to change.
/// </summary>
internal static class NodeOptionsValidator
{
    private const int SlotsMax = 100_000;
    private const int ReplicasMax = 64;
    private const int CheckpointMibMax = 1_024;

    public static IEnumerable<string> Validate(NodeOptions options) =>
    [
        .. ValidateNames(options), .. ValidateTags(options), .. ClusterKeys.Validate(options), .. ValidateAddresses(options),
        .. ValidatePorts(options), .. ValidateCounts(options),
        .. options.Forgetting.Validate(), .. options.Membership.Validate(), .. ValidateScheduling(options),
        .. new PoolFiles(options).Errors,
        .. TlsOptionRules.Validate(options), .. new NamespaceRules(options.HttpNamespace).Errors, .. SecretsCheck.Validate(options),
        .. new CellLogOptions { SegmentBytes = options.LogSegmentBytes }.Validate(),
        .. new Secrets.SecretStore(options.Secrets).ConfigurationErrors,
        .. DeploymentOptionsValidator.Validate(options), .. ValidateNoPorts(options),
    ];

    private static IEnumerable<string> ValidateNames(NodeOptions options)
    {
        if (string.IsNullOrWhiteSpace(options.DataDirectory)) yield return "--data is empty: give a directory for the node's data.";
        if (options.Cluster.Length == 0) yield return "--cluster is empty: give the cluster a name, the same on every node.";
        foreach (var (name, value) in new[] { ("--cluster", options.Cluster), ("--zone", options.Zone), ("--name", options.Name ?? "") })
        {
            if (Encoding.UTF8.GetByteCount(value) > NodeOptions.NameBytesMax || value.Any(char.IsControl))
                yield return $"{name} must have at most {NodeOptions.NameBytesMax} bytes and no control characters: shorten or correct it.";
        }

        if (options.Name is "") yield return "--name is empty: give a name, or omit the option.";
    }

    private static IEnumerable<string> ValidateScheduling(NodeOptions options)
    {
        if (options.Aging < TimeSpan.FromSeconds(1)) yield return "--aging is too short: give 1s or more.";
        if (options.DecideAloneAfter < TimeSpan.Zero && options.DecideAloneAfter != Timeout.InfiniteTimeSpan)
            yield return "--decide-alone-after is negative: give a duration, 0 to never wait, or infinite for no limit.";
        if (options.MemoryMib < 64) yield return $"--memory-mib {options.MemoryMib} is out of range: give 64 or more.";
        if (options.HistoryAfterMib < 0) yield return $"--history-after-mib {options.HistoryAfterMib} is out of range: give 0 or more.";
        if (options.MaxQueued < 1) yield return $"--max-queued {options.MaxQueued} is out of range: give 1 or more.";
        foreach (var name in options.Capabilities)
        {
            if (!WorkerTool.IsName(name)) yield return $"--capabilities has '{name}': use {WorkerTool.NameRule}.";
            if (name == ToolCatalog.ShellCapability) yield return $"--capabilities cannot have '{name}': use --allow-shell.";
        }

        if (Encoding.UTF8.GetByteCount(LocalMemberMeta.CapabilitiesOf(options)) is > MemberMeta.StringBytesMax and var bytes)
            yield return $"--capabilities has {bytes - MemberMeta.StringBytesMax} bytes too many: use fewer or shorter names.";
    }

    // The size of a node's metadata is limited, because every member stores it and gossips it.
    private static IEnumerable<string> ValidateTags(NodeOptions options)
    {
        if (MemberTags.FaultIn(options.Tags) is { } error) yield return $"--tags {error}";
        else if (LocalMemberMeta.MaxEncodedBytes(options) is > MemberMeta.BytesMax and var bytes)
            yield return $"--tags, --capabilities, --name, --zone and --advertise have {bytes} bytes together; "
                + $"the limit is {MemberMeta.BytesMax}. Shorten them.";
    }

    private static IEnumerable<string> ValidateNoPorts(NodeOptions options)
    {
        if (!options.NoPorts) return [];
        (string Name, bool IsSet)[] conflicts =
        [
            ("--seeds", options.Seeds.Count > 0), ("--join", options.Join is not null), ("--pools", options.PoolsFile is not null),
            ("DiscoverThrough", options.Discovery is not null),
        ];
        return conflicts.Where(static conflict => conflict.IsSet)
            .Select(static conflict => $"{conflict.Name} needs the ports that --no-ports closes. Remove one of them.");
    }

    private static IEnumerable<string> ValidateAddresses(NodeOptions options)
    {
        if (!IPAddress.TryParse(options.Bind, out _))
            yield return $"--bind '{options.Bind}' is not an IP address: give one of this machine, or 0.0.0.0 for all.";
        if (options.Advertise is { } advertise && (!HostPort.IsHost(advertise) || advertise.Length > NodeOptions.NameBytesMax))
            yield return $"--advertise '{advertise}' is not a host name or IP address: give one that the other nodes can reach, without a port.";
        foreach (var seed in options.Seeds.Where(seed => !HostPort.IsHost(seed.Host) || seed.Port is < 1 or > ushort.MaxValue))
            yield return $"--seeds '{seed}' is not an address: write HOST or HOST:PORT, and commas between several.";
    }

    private static IEnumerable<string> ValidatePorts(NodeOptions options)
    {
        foreach (var (name, port) in new[]
        {
            ("--grpc-port", options.GrpcPort),
            ("--http-port", options.HttpPort),
            ("--udp-port", options.UdpPort),
        })
        {
            if (port is < 0 or > ushort.MaxValue) yield return $"{name} {port} is not a port: give 1 to 65535, or 0 for any free port.";
        }

        if (options.GrpcPort != 0 && options.GrpcPort == options.HttpPort)
            yield return $"--grpc-port and --http-port are both {options.GrpcPort}: use different ports.";
    }

    private static IEnumerable<string> ValidateCounts(NodeOptions options)
    {
        if (options.Slots is < 0 or > SlotsMax) yield return $"--slots {options.Slots} is out of range: give 0 to {SlotsMax}.";
        if (options.Weight is < 1 or > RingMember.WeightMax)
            yield return $"--weight {options.Weight} is out of range: give 1 to {RingMember.WeightMax}.";
        if (options.CentreShare is < 1 or > Centre.ShareOfAll)
            yield return $"--centre-share {options.CentreShare} is out of range: give 1 to {Centre.ShareOfAll}.";
        if (!Enum.IsDefined(options.Orchestrator))
            yield return $"--orchestrator {options.Orchestrator} is no mode: give decentralized, centralized or hybrid.";
        if (options.Replicas is (< 1 or > ReplicasMax) and not ReplicaSettings.AllMembers)
            yield return $"--replicas {options.Replicas} is out of range: give 1 to {ReplicasMax}, or all.";
        if (options.CheckpointMib is < 1 or > CheckpointMibMax)
            yield return $"--checkpoint-mib {options.CheckpointMib} is out of range: give 1 to {CheckpointMibMax}.";
    }
}
