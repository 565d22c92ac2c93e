using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Swim.Client;

/// <summary>Represents the gRPC address of a node.</summary>
/// <param name="Host">The host name or IP address. Write an IPv6 address without brackets.</param>
/// <param name="Port">The gRPC port, from 1 to 65535.</param>
public readonly record struct ServerAddress(string Host, int Port)
{
    private const string Scheme = "http://";

    /// <summary>Specifies the port, 7400, that is used when an address doesn't include one.</summary>
    public const int DefaultPort = 7400;

    /// <summary>Gets the address as an <c>http</c> URI, for gRPC over unencrypted HTTP/2.</summary>
    public Uri Uri => new($"http://{this}");

    /// <summary>Gets a value indicating whether the host is well-formed and the port is in range. The node isn't contacted.</summary>
    public bool IsValid =>
        Host is not null && Port is > 0 and <= ushort.MaxValue && System.Uri.CheckHostName(Host) != UriHostNameType.Unknown;

    /// <summary>Parses a node address.</summary>
    /// <param name="text">
    /// An address in the form <c>HOST</c>, <c>HOST:PORT</c>, <c>[IPv6]</c>, <c>[IPv6]:PORT</c> or <c>http://HOST:PORT/</c>.
    /// </param>
    /// <returns>The parsed address.</returns>
    /// <exception cref="FormatException"><paramref name="text"/> isn't a valid address.</exception>
    public static ServerAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParse(text, out var address)
            ? address
            : throw new FormatException($"'{text}' is not an address: write HOST or HOST:PORT.");
    }

    /// <summary>Tries to parse a node address.</summary>
    /// <param name="text">
    /// An address in the form <c>HOST</c>, <c>HOST:PORT</c>, <c>[IPv6]</c>, <c>[IPv6]:PORT</c> or <c>http://HOST:PORT/</c>.
    /// </param>
    /// <param name="address">When this method returns <see langword="true"/>, contains the parsed address.</param>
    /// <returns><see langword="true"/> if <paramref name="text"/> is a valid address; otherwise, <see langword="false"/>.</returns>
    public static bool TryParse([AllowNull] string text, out ServerAddress address) => TryParse(text, DefaultPort, out address);

    internal static bool TryParse(string? text, int defaultPort, out ServerAddress address)
    {
        text = text?.Trim() ?? "";
        if (text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) text = text[Scheme.Length..].TrimEnd('/');
        var colon = text.LastIndexOf(':');
        var hasPort = colon > text.LastIndexOf(']');
        var host = hasPort ? text[..colon] : text;
        address = new ServerAddress(host.StartsWith('[') && host.EndsWith(']') ? host[1..^1] : host, defaultPort);
        if (hasPort)
        {
            if (!int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)) return false;
            address = address with { Port = port };
        }

        var isBareV6 = address.Host.Length == host.Length && host.Contains(':', StringComparison.Ordinal);
        return !isBareV6 && address.IsValid;
    }

    /// <summary>Parses a comma-separated list of node addresses.</summary>
    /// <param name="text">One or more addresses, each in a format that <see cref="Parse"/> accepts.</param>
    /// <returns>The addresses, in their original order.</returns>
    /// <exception cref="FormatException">The list is empty or contains an invalid address.</exception>
    public static IReadOnlyList<ServerAddress> ParseList(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParseList(text, out var addresses, out var faulty)
            ? addresses
            : throw new FormatException($"'{faulty}' is not an address: write HOST or HOST:PORT, and commas between several.");
    }

    /// <summary>Tries to parse a comma-separated list of node addresses.</summary>
    /// <param name="text">One or more addresses, each in a format that <see cref="Parse"/> accepts.</param>
    /// <param name="addresses">When this method returns <see langword="true"/>, contains the parsed addresses.</param>
    /// <param name="faulty">
    /// When this method returns <see langword="false"/>, contains the first invalid address, or <paramref name="text"/> if the list is
    /// empty.
    /// </param>
    /// <returns>
    /// <see langword="true"/> if the list has at least one address and all are valid; otherwise, <see langword="false"/>.
    /// </returns>
    public static bool TryParseList([AllowNull] string text, out IReadOnlyList<ServerAddress> addresses, out string faulty)
    {
        text ??= "";
        var list = new List<ServerAddress>();
        addresses = list;
        faulty = text;
        foreach (var item in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            faulty = item;
            if (!TryParse(item, out var address)) return false;
            list.Add(address);
        }

        return list.Count > 0;
    }

    /// <summary>Converts the address to a string.</summary>
    /// <returns>The address as <c>HOST:PORT</c>, with brackets around an IPv6 host.</returns>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture, $"{(Host?.Contains(':', StringComparison.Ordinal) == true ? $"[{Host}]" : Host)}:{Port}");
}
