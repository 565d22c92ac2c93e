using System.Text.Json;
using Google.Protobuf;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cli;

/// <summary>
/// Detects that the user gave a node's HTTP port instead of its gRPC port. A gRPC client can only report such an address as unreachable, so
/// the CLI probes it with an HTTP request afterward to print a better error.
/// </summary>
internal static class HttpPort
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    // A busy node can take several seconds to answer its first HTTP request.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>
    /// Returns a message with the correct address if one of <paramref name="servers"/> is a node's HTTP port, or null otherwise.
    /// </summary>
    public static async Task<string?> FindAsync(IReadOnlyList<ServerAddress> servers, CancellationToken cancel)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectTimeout = ConnectTimeout });
        http.Timeout = Patience;
        var nodes = await Task.WhenAll(servers.Select(server => SelfAsync(http, server, cancel))).ConfigureAwait(false);
        var found = Array.FindIndex(nodes, static node => node is not null);
        return found < 0 ? null : $"{servers[found]} is the HTTP port of {nodes[found]!.Name}. Use its gRPC port: {servers[found] with { Port = nodes[found]!.GrpcPort }}.";
    }

    private static async Task<Member?> SelfAsync(HttpClient http, ServerAddress server, CancellationToken cancel)
    {
        try
        {
            var members = await http.GetStringAsync(new Uri(server.Uri, "/v1/cluster/members"), cancel).ConfigureAwait(false);
            return Parser.Parse<GetMembersResponse>(members).Members.FirstOrDefault(static member => member.Self);
        }
        catch (Exception fault) when (fault is HttpRequestException or OperationCanceledException or InvalidProtocolBufferException or JsonException)
        {
            return null;
        }
    }
}
