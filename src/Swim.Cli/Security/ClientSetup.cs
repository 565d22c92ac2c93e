using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Swim.Client;
using Swim.Client.Security;

namespace Swim.Cli.Security;

/// <summary>Decides which nodes a command asks, and with which token: that of a variable, of the context, or from the keys here.</summary>
internal sealed class ClientSetup(ParseResult parsed, ConnectionOptions connection, Terminal terminal)
{
    private readonly LocalKeys _keys = new(parsed, terminal.Environment);
    private readonly HashSet<ServerAddress> _warned = [];

    /// <param name="servers">Unless null, instead of those that the command line means.</param>
    /// <param name="cancel">Ends the look at the servers.</param>
    public async Task<SwimClientOptions> OptionsAsync(IReadOnlyList<ServerAddress>? servers, CancellationToken cancel)
    {
        var options = new SwimClientOptions { Servers = servers ?? connection.Servers(parsed), Token = "" };
        var isElsewhere = servers is not null || connection.NamesServers(parsed);
        var (saved, variable) = (Saved(), Credential.Of(terminal.Environment));
        if (variable is not null && (saved is null || !connection.NamesContext(parsed))) return With(options, variable);
        if (saved is null) return ByKeys(options);
        // Who is logged in to one cluster can still use 'swim dev'.
        var isOpen = isElsewhere && options.Servers.All(IsLoopback) && await AreOpenAsync(options.Servers, cancel).ConfigureAwait(false);
        return isOpen ? options : With(options, saved);
    }

    // Where the addresses come from the contexts, a damaged file has been reported already.
    private Credential? Saved() => connection.ContextNames().Any() && connection.ContextName(parsed) is { } name
        && connection.Contexts().TokenOf(name) is { } token ? new Credential($"The token of the context '{name}'", () => token) : null;

    private static SwimClientOptions With(SwimClientOptions options, Credential credential)
    {
        if (credential.Refresh() is { } fault) throw new BadInputException(fault);
        options.TokenProvider = () => credential.Text;
        return options with { Servers = options.ServersInUse };
    }

    // Nodes without TLS may have a keys file too, for their UDP packets.
    private SwimClientOptions ByKeys(SwimClientOptions options)
    {
        if (!_keys.CanBeRead) return options;
        var hasNode = ReferenceEquals(options.Servers, SwimClientOptions.ThisMachine) && File.Exists(_keys.Files.Contact);
        if (hasNode) options.Servers = [LocalNode.Find(terminal.Environment)];
        return options with { TokenProvider = _keys.AdminTokens(), OnClearText = Warn };
    }

    private void Warn(ServerAddress server)
    {
        lock (_warned)
        {
            if (!IsLoopback(server) && _warned.Add(server)) terminal.Error.WriteLine($"swim: no TLS at {server}; using clear text");
        }
    }

    private static bool IsLoopback(ServerAddress server) =>
        server.Host == "localhost" || (IPAddress.TryParse(server.Host, out var address) && IPAddress.IsLoopback(address));

    // By the first that answers.
    private static async Task<bool> AreOpenAsync(IReadOnlyList<ServerAddress> servers, CancellationToken cancel)
    {
        await foreach (var look in Task.WhenEach(servers.Select(server => HasTlsAsync(server, cancel))).ConfigureAwait(false))
        {
            if (await look.ConfigureAwait(false) is { } hasTls) return !hasTls;
        }

        return false;
    }

    private static async Task<bool?> HasTlsAsync(ServerAddress server, CancellationToken cancel)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        late.CancelAfter(TlsDial.Patience);
        try
        {
            return await TlsDial.HasTlsAsync(new DnsEndPoint(server.Host, server.Port), late.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return null;
        }
    }
}
