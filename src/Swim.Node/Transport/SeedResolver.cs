using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Swim.Core.Membership;
using Swim.Node.Configuration;

namespace Swim.Node.Transport;

/// <summary>
/// Resolves the seeds' host names to their current addresses. On a platform such as Kubernetes, those addresses are the list of running
/// instances, from which the membership protocol learns that a dead member is gone permanently.
/// </summary>
internal sealed class SeedResolver(IReadOnlyList<HostPort> seeds, IPAddress bind, MemberMeta localMeta)
{
    private readonly AddressFamily _family = (IPAddress.TryParse(localMeta.Host, out var advertised) ? advertised : bind).AddressFamily;

    public bool IsEmpty => seeds.Count == 0;

    /// <summary>
    /// Returns the addresses, or null if any name can't be resolved. A partial list would make running members look as if they were gone.
    /// </summary>
    public async Task<SeedList?> ListAsync()
    {
        var addresses = new SortedSet<string>(StringComparer.Ordinal);
        var isOnlySelf = true;
        var localAddresses = LocalAddresses();
        foreach (var seed in seeds)
        {
            var isName = !IPAddress.TryParse(seed.Host, out var literal);
            var resolved = isName ? await ResolveAsync(seed.Host).ConfigureAwait(false) : [literal!];
            if (resolved.Length == 0) return null;
            isOnlySelf &= seed.Port == localMeta.GrpcPort && resolved.All(localAddresses.Contains);
            if (isName) addresses.UnionWith(resolved.Select(ip => new HostPort(ip.ToString(), seed.Port).ToString()));
        }

        return new SeedList(addresses, isOnlySelf);
    }

    private HashSet<IPAddress> LocalAddresses() => bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any)
        ? [.. NetworkInterface.GetAllNetworkInterfaces().SelectMany(static adapter => adapter.GetIPProperties().UnicastAddresses)
            .Select(static unicast => unicast.Address)]
        : [bind];

    // Prefers this node's address family. With both IPv4 and IPv6, a name lists each instance twice, but a member advertises only one
    // address.
    private async Task<IPAddress[]> ResolveAsync(string name)
    {
        try
        {
            var resolved = await Dns.GetHostAddressesAsync(name).ConfigureAwait(false);
            var sameFamily = Array.FindAll(resolved, ip => ip.AddressFamily == _family);
            return sameFamily.Length > 0 ? sameFamily : resolved;
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            return [];
        }
    }
}
