using System.Globalization;
using System.Net;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Node.Configuration;

/// <summary>
/// Builds this node's <c>MemberMeta</c>: the name, addresses, capabilities and versions that it announces to the other members.
/// </summary>
internal static class LocalMemberMeta
{
    // A member record must name its gRPC and UDP ports, even if the node has opened none.
    private const int UnusedPort = 1;

    /// <summary>Builds the metadata from the options and the ports that are actually in use.</summary>
    public static MemberMeta Of(NodeOptions options, int grpcPort, int httpPort, int udpPort)
    {
        var name = options.Name ?? string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}-{grpcPort}");
        if (options.NoPorts) (name, grpcPort, udpPort) = (options.Name ?? Environment.MachineName, UnusedPort, UnusedPort);
        return new MemberMeta(name, AdvertisedHost.HostOf(options), grpcPort, httpPort, udpPort, options.Zone, options.Slots)
        {
            Capabilities = CapabilitiesOf(options),
            Tags = MemberTags.Ordered(options.Tags),
            Weight = options.Weight,
            CentreShare = CentreShareOf(options),
            IsEphemeral = options.Ephemeral,
            Versions = PacketVersions.Spoken,
            Level = ClusterVersion.Latest,
            HoldsLevel = !options.AutoRaiseLevel,
            Links = new LinkReport(),
        };
    }

    /// <summary>Returns the capabilities of the built-in tools and the configured capabilities, separated by spaces.</summary>
    public static string CapabilitiesOf(NodeOptions options)
    {
        string[] builtIn = options.AllowShell ? [ToolCatalog.ShellCapability, ToolCatalog.HttpCapability] : [ToolCatalog.HttpCapability];
        return string.Join(' ', builtIn.Union(options.Capabilities));
    }

    /// <summary>
    /// Returns the largest possible size of the metadata, whichever ports are chosen. Returns 0 if the bind address is invalid.
    /// </summary>
    public static int MaxEncodedBytes(NodeOptions options) =>
        IPAddress.TryParse(options.Bind, out _) ? Of(options, ushort.MaxValue, ushort.MaxValue, ushort.MaxValue).BytesAtMost : 0;

    /// <summary>Returns the percentage of workflows that this node offers to plan as the central scheduler.</summary>
    private static int CentreShareOf(NodeOptions options) => options.Orchestrator switch
    {
        OrchestratorMode.Centralized => Centre.ShareOfAll,
        OrchestratorMode.Hybrid => options.CentreShare,
        _ => 0,
    };
}
