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
internal static class HttpPortDetector
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    // A busy node can take several seconds to answer its first HTTP request.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>
    /// Returns a message with the correct address if one of <paramref name="servers"/> is a node's HTTP port, or null otherwise.
    /// </summary>
    public static async Task<string?> FindHintAsync(IReadOnlyList<ServerAddress> servers, CancellationToken cancel)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectTimeout = ConnectTimeout });
        http.Timeout = RequestTimeout;
        var nodes = await Task.WhenAll(servers.Select(server => TryGetNodeAsync(http, server, cancel))).ConfigureAwait(false);
        var index = Array.FindIndex(nodes, static node => node is not null);
        return index < 0 ? null : $"{servers[index]} is the HTTP port of {nodes[index]!.Name}. Use its gRPC port: {servers[index] with { Port = nodes[index]!.GrpcPort }}.";
    }

    private static async Task<Member?> TryGetNodeAsync(HttpClient http, ServerAddress server, CancellationToken cancel)
    {
        try
        {
            var members = await http.GetStringAsync(new Uri(server.Uri, "/v1/cluster/members"), cancel).ConfigureAwait(false);
            return Parser.Parse<GetMembersResponse>(members).Members.FirstOrDefault(static member => member.Self);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or OperationCanceledException or InvalidProtocolBufferException or JsonException)
        {
            return null;
        }
    }
}
