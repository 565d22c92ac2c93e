using System.Net;
using System.Net.NetworkInformation;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Swim.Node.Configuration;

namespace Swim.Node.Http;

/// <summary>
/// Keeps web pages from a node that only this machine can reach. A page may let its own name stand for a loopback address (DNS rebinding); the browser then
/// takes the node for a part of the page. So what arrives at such an address has to call it by a name that no page can have. The gRPC port needs no such
/// guard: no browser speaks its protocol.
/// </summary>
internal sealed class HostGuard(NodeOptions options)
{
    // Nobody can register a name below .localhost or .internal.
    private readonly StringSegment[] _names =
    [
        "localhost", "*.localhost", "*.internal", Dns.GetHostName(), $"{Dns.GetHostName()}.local", .. Domain(),
        Advertised.HostOf(options), .. options.HttpHosts.Select(static name => new StringSegment(name)),
        .. new NamespaceRules(options.HttpNamespace).Hosts.Select(static name => new StringSegment(name)),
    ];

    /// <summary>Passes on what may pass.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // Over HTTP/2 there is only gRPC. A request that names no host, as HTTP/1.0 allows, is of no browser.
        var isGuarded = !HttpProtocol.IsHttp2(context.Request.Protocol) && IsLoopback(context.Connection.LocalIpAddress);
        if (!isGuarded || !context.Request.Host.HasValue || IsOurs(context.Request.Host)) return next(context);
        throw new HttpRefusal(StatusCodes.Status421MisdirectedRequest, "HOST_NOT_ALLOWED",
            $"The host name '{context.Request.Host.Host}' is not allowed here. Use localhost or an IP address, or start the node with --http-host {context.Request.Host.Host}.");
    }

    // On a port that serves both families an IPv4 address comes in the form of the other.
    private static bool IsLoopback(IPAddress? address) => address is not null && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    private bool IsOurs(HostString host) => IPAddress.TryParse(host.Host, out _) || HostString.MatchesAny(host.Host.TrimEnd('.'), _names);

    private static IEnumerable<StringSegment> Domain() =>
        IPGlobalProperties.GetIPGlobalProperties().DomainName is { Length: > 0 } domain ? [$"{Dns.GetHostName()}.{domain}"] : [];
}
