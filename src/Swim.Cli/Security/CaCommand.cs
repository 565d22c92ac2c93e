using System.CommandLine;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Grpc.Core;
using Swim.Client;
using Swim.Client.Security;
using Swim.Node.Trust;

namespace Swim.Cli.Security;

/// <summary>
/// Implements <c>swim ca</c>, which prints the cluster's root certificates for clients that can't use the certificate pin in a token. The
/// certificates are derived from the local cluster keys if there are any, and are otherwise fetched from a node that the token's pin
/// authenticates.
/// </summary>
internal static class CaCommand
{
    public static Command Create(CommandRunner runner, Terminal terminal)
    {
        var command = new Command("ca", "Prints the cluster's root certificates, for curl, browsers and other gRPC clients.");
        LocalKeys.AddOptions(command);
        command.SetAction((parsed, cancel) => new LocalKeys(parsed, terminal.Environment)
            is ({ Path: not null } or { CanBeRead: true }) and var keys
            ? runner.RunLocallyAsync(
                parsed, isJson => Print(Authority.PemOf(keys.Ring.Keys.Select(static key => new Authority(key))), isJson))
            : runner.RunAsync(
                parsed, isLongRunning: false, async (run, deadline) =>
                    Print(await FetchAsync(run, deadline).ConfigureAwait(false), run.IsJson), cancel));
        return command;

        int Print(string pem, bool isJson)
        {
            terminal.Out.WriteLine(isJson ? new JsonObject { ["pem"] = pem }.ToJsonString() : pem.TrimEnd());
            return ExitCode.Ok;
        }
    }

    private static async Task<string> FetchAsync(CommandRun run, CancellationToken deadline)
    {
        var token = Credential.Of(run.Options)?.Token
            ?? throw new BadInputException("This needs a token ('swim login', SWIM_TOKEN) or the cluster's keys (--data, --keys-file).");
        var reasons = new List<string>();
        foreach (var server in run.Options.Servers)
        {
            try
            {
                using var stream =
                    (SslStream)await TlsConnector.For(token).ConnectAsync(new(server.Host, server.Port), deadline).ConfigureAwait(false);
                using var root = NodeCertificateCheck.RootOf((X509Certificate2)stream.RemoteCertificate!);
                return root.ExportCertificatePem();
            }
            catch (Exception failure) when (failure is HandshakeException or SocketException)
            {
                reasons.Add($"{server}: {failure.Message}.");
            }
        }

        throw new SwimException(StatusCode.Unavailable, "TLS_FAILED", string.Join(' ', reasons), true);
    }
}
