using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Swim.Node.Configuration;

/// <summary>Determines the host name or IP address that this node advertises, which other nodes use to reach it.</summary>
internal static class AdvertisedHost
{
    /// <summary>
    /// Returns the first of these that is available: the configured host, the specific address that the node listens on, a detected address
    /// of this machine, or the machine's name.
    /// </summary>
    public static string HostOf(NodeOptions options)
    {
        // Other nodes compare an ephemeral node's address with the resolved addresses of the seeds, so it must be in the same normalized
        // form.
        if (options.Ephemeral && IPAddress.TryParse(options.Advertise, out var address)) return address.ToString();
        if (options.Advertise is { } advertise) return advertise;
        var bind = IPAddress.Parse(options.Bind);
        return bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any)
            ? Detect(bind.AddressFamily) ?? Dns.GetHostName()
            : options.Bind;
    }

    /// <summary>
    /// Returns the first address, unless it is link-local and there is another. On AWS Fargate, the first interface leads only to the host.
    /// An address with a gateway is preferred only in that case, because a cluster may use a private network that has no gateway.
    /// </summary>
    public static IPAddress? Choose(IReadOnlyList<(IPAddress Address, bool HasGateway)> candidates)
    {
        if (candidates.Count == 0) return null;
        return IsLinkLocal(candidates[0].Address)
            ? candidates.MinBy(static candidate => (IsLinkLocal(candidate.Address), !candidate.HasGateway)).Address
            : candidates[0].Address;
    }

    private static bool IsLinkLocal(IPAddress address) => address.GetAddressBytes() is [169, 254, _, _];

    private static string? Detect(AddressFamily family)
    {
        var candidates =
            from adapter in NetworkInterface.GetAllNetworkInterfaces()
            where adapter.OperationalStatus == OperationalStatus.Up && adapter.NetworkInterfaceType != NetworkInterfaceType.Loopback
            let properties = adapter.GetIPProperties()
            from unicast in properties.UnicastAddresses
            where unicast.Address.AddressFamily == family && !unicast.Address.IsIPv6LinkLocal
            select (unicast.Address, properties.GatewayAddresses.Any(gateway => gateway.Address.AddressFamily == family));
        return Choose([.. candidates])?.ToString();
    }
}
