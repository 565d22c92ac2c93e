using System.Net;
using System.Net.Sockets;

namespace Swim.Node.Workers.Http;

/// <summary>
/// Decides which IP addresses <c>http:get</c> and <c>http:post</c> may connect to, which prevents server-side request forgery. It allows
/// all public addresses, and the ranges that the operator has configured. An IPv6 address that embeds an IPv4 address (mapped, NAT64 or
/// 6to4) is checked as that IPv4 address.
/// </summary>
internal sealed class HttpAccess(IReadOnlyList<IPNetwork> allowed)
{
    private static readonly IPNetwork[] NonPublicRanges =
    [
        // "This network", private, carrier-grade NAT, loopback, link-local, special use, benchmarking, multicast, reserved: RFC 6890.
        .. Networks("0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.168.0.0/16 198.18.0.0/15 224.0.0.0/4 240.0.0.0/4"),
        // This address looks public, but in Azure it serves each machine data that is meant only for that machine.
        .. Networks("168.63.129.16/32"),
        // IETF protocol assignments, including Teredo, which lie within the global unicast range.
        .. Networks("2001::/23"),
    ];

    // All public IPv6 addresses are in this range. The rest of IPv6 is local, reserved, or a notation for another address.
    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");
    private static readonly IPNetwork Nat64 = IPNetwork.Parse("64:ff9b::/96");
    private static readonly IPNetwork SixToFour = IPNetwork.Parse("2002::/16");

    /// <summary>Advice on how to allow more addresses, as the end of a sentence in the error message.</summary>
    public string Advice { get; init; } = "start the nodes with --http-allow";

    /// <summary>Returns true if a connection to <paramref name="address"/> may be opened.</summary>
    public bool IsAllowed(IPAddress address)
    {
        var normalized = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        if (IsIn(allowed, normalized)) return true;
        return EmbeddedIPv4Of(normalized) is { } inner ? IsIn(allowed, inner) || IsPublic(inner) : IsPublic(normalized);
    }

    private static bool IsPublic(IPAddress address) =>
        !IsIn(NonPublicRanges, address) && (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address));

    private static IPAddress? EmbeddedIPv4Of(IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return null;
        var bytes = address.GetAddressBytes();
        if (SixToFour.Contains(address)) return new IPAddress(bytes.AsSpan(2, 4));
        return Nat64.Contains(address) ? new IPAddress(bytes.AsSpan(12, 4)) : null;
    }

    private static bool IsIn(IReadOnlyList<IPNetwork> networks, IPAddress address) => networks.Any(network => network.Contains(address));

    private static IEnumerable<IPNetwork> Networks(string list) => list.Split(' ').Select(IPNetwork.Parse);
}
