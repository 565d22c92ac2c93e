using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;

namespace Swim.Node.Configuration;

/// <summary>Represents a host name or IP address, and a TCP port.</summary>
/// <param name="Host">The host name or IP address. Specify an IPv6 address without brackets.</param>
/// <param name="Port">The port, from 1 to 65535.</param>
public readonly record struct HostPort(string Host, int Port)
{
    private const string Scheme = "http://";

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
        text ??= "";
        if (text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) text = text[Scheme.Length..].TrimEnd('/');
        address = new HostPort(text, defaultPort);
        if (IPAddress.TryParse(text, out var bare) && bare.ToString().Contains(':', StringComparison.Ordinal) && text[0] != '[')
            return true;
        var colon = text.LastIndexOf(':');
        var host = colon > text.LastIndexOf(']') ? text[..colon] : text;
        if (host.Length < text.Length && !TryPort(text.AsSpan(host.Length + 1), ref defaultPort)) return false;
        address = new HostPort(host.StartsWith('[') && host.EndsWith(']') ? host[1..^1] : host, defaultPort);
        return IsHost(address.Host);
    }

    /// <summary>Determines whether a string is a well-formed IP address or DNS name. This method doesn't resolve the name.</summary>
    /// <param name="host">The string to check.</param>
    /// <returns><see langword="true"/> if the string is well formed; otherwise, <see langword="false"/>.</returns>
    public static bool IsHost(string host) => Uri.CheckHostName(host) != UriHostNameType.Unknown;

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}");

    private static bool TryPort(ReadOnlySpan<char> text, ref int port) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and <= ushort.MaxValue;
}
