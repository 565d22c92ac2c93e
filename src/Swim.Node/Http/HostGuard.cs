using System.Net;
using System.Net.NetworkInformation;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Swim.Node.Configuration;

namespace Swim.Node.Http;

/// <summary>
/// Protects endpoints that need no authentication from DNS rebinding. In that attack, a web page makes its own host name resolve to the
/// server's address, so that the browser treats the server as the page's origin. A request must therefore use an IP address, a host name
/// that no website can have, or a name that the operator has listed.
/// </summary>
/// <param name="names">The names to accept besides this machine's own. <c>*.example.org</c> and <c>*</c> are wildcards.</param>
/// <param name="remedyFor">Returns the sentence that says how to allow a rejected name.</param>
internal sealed class HostGuard(IEnumerable<string> names, Func<string, string> remedyFor)
{
    // Nobody can register a name below .localhost or .internal.
    private readonly StringSegment[] _allowedNames =
    [
        "localhost", "*.localhost", "*.internal", Dns.GetHostName(), $"{Dns.GetHostName()}.local", .. FullyQualifiedName(),
        .. names.Select(static name => new StringSegment(name)),
    ];

    /// <summary>Creates the guard for a node's own HTTP port.</summary>
    public static HostGuard Of(NodeOptions options, bool isInApplication) => new(
        [AdvertisedHost.HostOf(options), .. options.HttpHosts, .. new NamespaceRules(options.HttpNamespace).Hosts],
        name => isInApplication
            ? $"Use localhost or an IP address, or add {name} to {SettingNames.Section}:HttpHost."
            : $"Use localhost or an IP address, or start the node with --http-host {name}.");

    /// <exception cref="HttpRefusal">The request uses a host name that isn't allowed.</exception>
    public void Check(HttpRequest request)
    {
        // A request without a host, which HTTP/1.0 allows, doesn't come from a browser.
        if (!request.Host.HasValue || IsAllowed(request.Host.Host)) return;

        // Error: HOST_NOT_ALLOWED (request). The `Host` header isn't an [allowed name](docs/reference/api.md#host-names).
        // Status: 421
        // Remedy: Add the name to `HttpHost`.
        throw new HttpRefusal(StatusCodes.Status421MisdirectedRequest, "HOST_NOT_ALLOWED",
            $"The host name '{request.Host.Host}' is not allowed here. {remedyFor(request.Host.Host)}");
    }

    private bool IsAllowed(string host) => IPAddress.TryParse(host, out _) || HostString.MatchesAny(host.TrimEnd('.'), _allowedNames);

    private static IEnumerable<StringSegment> FullyQualifiedName() =>
        IPGlobalProperties.GetIPGlobalProperties().DomainName is { Length: > 0 } domain ? [$"{Dns.GetHostName()}.{domain}"] : [];
}
