using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Primitives;

namespace Swim.Cli.Security;

/// <summary>
/// Builds the client options for a command: which nodes to connect to, and which token to use. The token comes from an environment variable
/// or from the current context, or else is signed with the cluster keys on this machine. An explicit <c>--context</c> takes precedence over
/// the variable. A command for administrators prefers the keys to a context's token that would be denied.
/// </summary>
internal sealed class ClientSetup(ParseResult parsed, ConnectionOptions connection, Terminal terminal)
{
    private static readonly string[] AdminCommands =
        ["swim backup", "swim keys install", "swim keys use", "swim keys remove", "swim token revoke"];

    private readonly LocalKeys _keys = new(parsed, terminal.Environment);

    /// <param name="servers">The servers to use, or null for the servers that the command line selects.</param>
    /// <param name="cancel">Cancels probing the servers for TLS.</param>
    public async Task<SwimClientOptions> CreateOptionsAsync(IReadOnlyList<ServerAddress>? servers, CancellationToken cancel)
    {
        var options = new SwimClientOptions { Servers = servers ?? connection.Servers(parsed), Token = "" };
        var hasExplicitServers = servers is not null || connection.HasExplicitServers(parsed);
        var (saved, variable) = (ReadSavedCredential(), Credential.Of(terminal.Environment));
        if (variable is not null && (saved is null || !connection.HasContextOption(parsed))) return WithCredential(options, variable);
        if (saved is null) return WithLocalKeys(options);
        // The saved token is dropped for another cluster's local servers without TLS, so that a user who is logged in can still use 'swim
        // dev'.
        var needsNoToken = hasExplicitServers && options.Servers.All(IsLoopback) && !options.Servers.Intersect(SavedServers()).Any()
            && await AreWithoutTlsAsync(options.Servers, cancel).ConfigureAwait(false);
        if (needsNoToken) return WithLocalKeys(options);
        return WithCredential(options, NeedsKeysInsteadOf(saved) ? new Credential("The keys", _keys.CreateAdminTokenProvider()) : saved);
    }

    /// <summary>Returns advice for a failed TLS handshake if the options use this machine's keys. Otherwise, returns null.</summary>
    public string? AdviceAfterFailedHandshake(SwimClientOptions options) =>
        Credential.Of(options)?.Token.Name != LocalKeys.TokenName ? null
        : $"This command uses the keys in {_keys.Source}, so it requires TLS. For a node without TLS, such as 'swim dev', run it with "
            + $"{LocalKeys.TlsVariable}=off. For a node with other keys, set SWIM_DATA or SWIM_KEYS_FILE.";

    private IReadOnlyList<ServerAddress> SavedServers() => connection.Contexts()[connection.ContextName(parsed)!];

    // Other commands keep the limits of the saved token, and so does an explicit --context.
    private bool NeedsKeysInsteadOf(Credential saved) =>
        AdminCommands.Contains(UsageErrors.CommandPath(parsed)) && !connection.HasContextOption(parsed)
        && saved.Refresh() is null && Grants.Of(saved.Token.Grants).Role < Role.Admin && _keys.CanBeRead;

    // A damaged context file is ignored here. If the addresses come from that file, the error has already been reported.
    private Credential? ReadSavedCredential() => connection.ContextNames().Any() && connection.ContextName(parsed) is { } name
        && connection.Contexts().TokenOf(name) is { } token ? new Credential($"The token of the context '{name}'", () => token) : null;

    private static SwimClientOptions WithCredential(SwimClientOptions options, Credential credential)
    {
        if (credential.Refresh() is { } error) throw new BadInputException(error);
        options.TokenProvider = () => credential.Text;
        return options with { Servers = options.EffectiveServers };
    }

    // Keys that can't be read are an error, because the command would otherwise continue in plaintext.
    private SwimClientOptions WithLocalKeys(SwimClientOptions options)
    {
        if (!_keys.RequireTls) return options;
        var hasLocalNode = ReferenceEquals(options.Servers, SwimClientOptions.DefaultServers) && File.Exists(_keys.Files.Contact);
        if (hasLocalNode) options.Servers = [LocalNodeAddress.Find(terminal.Environment)];
        return options with { TokenProvider = _keys.CreateAdminTokenProvider() };
    }

    private static bool IsLoopback(ServerAddress server) =>
        server.Host == "localhost" || (IPAddress.TryParse(server.Host, out var address) && IPAddress.IsLoopback(address));

    // The first server that responds determines the result.
    private static async Task<bool> AreWithoutTlsAsync(IReadOnlyList<ServerAddress> servers, CancellationToken cancel)
    {
        await foreach (var probe in Task.WhenEach(servers.Select(server => HasTlsAsync(server, cancel))).ConfigureAwait(false))
        {
            if (await probe.ConfigureAwait(false) is { } hasTls) return !hasTls;
        }

        return false;
    }

    private static async Task<bool?> HasTlsAsync(ServerAddress server, CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(TlsConnector.Timeout);
        try
        {
            return await TlsConnector.HasTlsAsync(new DnsEndPoint(server.Host, server.Port), timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return null;
        }
    }
}
