using System.Diagnostics.CodeAnalysis;
using Swim.Client;

namespace Swim.Node.Configuration;

/// <summary>Represents a host name or IP address, and a TCP port.</summary>
/// <param name="Host">The host name or IP address. Specify an IPv6 address without brackets.</param>
/// <param name="Port">The port, from 1 to 65535.</param>
public readonly record struct HostPort(string Host, int Port)
{
    /// <summary>Tries to parse a host with an optional port.</summary>
    /// <param name="text">
    /// A string in the form <c>HOST</c>, <c>HOST:PORT</c>, <c>[IPv6]</c>, <c>[IPv6]:PORT</c> or <c>http://HOST:PORT/</c>, or an IPv6
    /// address without brackets.
    /// </param>
    /// <param name="defaultPort">The port to use if the string doesn't specify one.</param>
    /// <param name="address">When this method succeeds, contains the parsed address.</param>
    /// <returns><see langword="true"/> if the string is valid; otherwise, <see langword="false"/>.</returns>
    public static bool TryParse([AllowNull] string text, int defaultPort, out HostPort address)
    {
        // Clients reject an IPv6 address without brackets, because its last group looks like a port.
        if (text is [not '[', ..] && Uri.CheckHostName(text) == UriHostNameType.IPv6) text = $"[{text}]";
        var isValid = ServerAddress.TryParse(text, defaultPort, out var parsed);
        address = new HostPort(parsed.Host, parsed.Port);
        return isValid;
    }

    /// <summary>Determines whether a string is a well-formed IP address or DNS name. This method doesn't resolve the name.</summary>
    /// <param name="host">The string to check.</param>
    /// <returns><see langword="true"/> if the string is well formed; otherwise, <see langword="false"/>.</returns>
    public static bool IsHost(string host) => Uri.CheckHostName(host) != UriHostNameType.Unknown;

    /// <inheritdoc/>
    public override string ToString() => new ServerAddress(Host, Port).ToString();
}
