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

    /// <param name="servers">Unless null, instead of those that the command line means.</param>
    /// <param name="cancel">Ends the look at the servers.</param>
    public async Task<SwimClientOptions> OptionsAsync(IReadOnlyList<ServerAddress>? servers, CancellationToken cancel)
    {
        var options = new SwimClientOptions { Servers = servers ?? connection.Servers(parsed), Token = "" };
        var isElsewhere = servers is not null || connection.NamesServers(parsed);
        var (saved, variable) = (Saved(), Credential.Of(terminal.Environment));
        if (variable is not null && (saved is null || !connection.NamesContext(parsed))) return With(options, variable);
        if (saved is null) return await ByKeysAsync(options, cancel).ConfigureAwait(false);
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

    // A cluster without TLS may have a keys file too, for its UDP packets.
    private async Task<SwimClientOptions> ByKeysAsync(SwimClientOptions options, CancellationToken cancel)
    {
        if (!_keys.CanBeRead) return options;
        var hasNode = ReferenceEquals(options.Servers, SwimClientOptions.ThisMachine) && File.Exists(_keys.Files.Contact);
        if (hasNode) options.Servers = [LocalNode.Find(terminal.Environment)];
        if (!await AreOpenAsync(options.Servers, cancel).ConfigureAwait(false)) return options with { TokenProvider = _keys.AdminTokens() };
        if (!options.Servers.All(IsLoopback))
            await terminal.Error.WriteLineAsync(
                $"swim: no TLS at {string.Join(", ", options.Servers)}; using clear text").ConfigureAwait(false);
        return options;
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
            var dial = new TlsDial("any", static _ => true, DateTimeOffset.UtcNow);
            using var stream = await dial.ConnectAsync(new DnsEndPoint(server.Host, server.Port), late.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is HandshakeException or SocketException or OperationCanceledException)
        {
            return (failure as HandshakeException)?.HasCertificate;
        }
    }
}
