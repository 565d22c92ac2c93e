using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using Swim.Client.Handlers;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Mcp;

/// <summary>
/// The result of listing an MCP server's tools: the usable tools, and the names of the unusable tools with the reason for each.
/// </summary>
internal sealed record McpTools(List<Tool> Usable, List<(string Tool, string Problem)> Problems);

/// <summary>
/// Reads the tool list of a Model Context Protocol (MCP) server as raw JSON, so that one malformed tool doesn't exclude the others. Each
/// tool is registered with the SDK, which copies some arguments into HTTP headers. The SDK's own list method isn't used, because it clears
/// all registered tools first, which makes concurrent calls fail.
/// </summary>
internal sealed class McpToolReader
{
    private const int PagesMax = 10_000;

    private readonly ConcurrentDictionary<string, Tool> _knownTools = new();
    private readonly McpServerSettings _server;
    private readonly McpRenewingClient _link;

    public McpToolReader(McpServerSettings server, McpRenewingClient link)
    {
        (_server, _link) = (server, link);
        link.ForEachSession(client => client.AddKnownTools(_knownTools.Values));
    }

    public async Task<McpTools> ReadAsync(CancellationToken cancel)
    {
        var tools = new McpTools([], []);
        var (pages, length) = (0, 0L);
        JsonNode? cursor = null;
        do
        {
            var page = await _link.SendAsync(() => CreateRequest(cursor), cancel).ConfigureAwait(false);
            length += page?.ToJsonString().Length ?? 0;
            if (length > McpTooLargeException.BytesMax) throw new McpTooLargeException();
            if (++pages > PagesMax) throw new McpException($"Its list of tools has more than {PagesMax} pages.");
            foreach (var entry in page?["tools"]?.AsArray() ?? []) Add(entry, tools);
            cursor = page?["nextCursor"];
        }
        while (cursor is not null);

        var removed = _knownTools.Keys.Except(tools.Usable.Select(static tool => tool.Name)).ToList();
        _link.Client.RemoveKnownTools(removed);
        removed.ForEach(name => _knownTools.TryRemove(name, out _));
        return tools;
    }

    private static JsonRpcRequest CreateRequest(JsonNode? cursor) => new()
    {
        Method = RequestMethods.ToolsList,
        Params = cursor is null ? [] : new JsonObject { ["cursor"] = cursor.DeepClone() },
    };

    private void Add(JsonNode? entry, McpTools tools)
    {
        var name = $"{(entry as JsonObject)?["name"]}";
        if (!_server.Allows(name)) return;
        if (entry is JsonObject fields && $"{(fields["execution"] as JsonObject)?["taskSupport"]}" == "required")
        {
            tools.Problems.Add((DocumentPath.Shorten(name), "is left out: it runs only as an MCP task, which Swim doesn't support"));
            return;
        }

        try
        {
            var tool = entry.Deserialize<Tool>(McpJsonUtilities.DefaultOptions) ?? throw new JsonException("It is null.");
            _link.Client.AddKnownTools([tool]);
            tools.Usable.Add(_knownTools[name] = tool);
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException or InvalidOperationException)
        {
            tools.Problems.Add(
                (DocumentPath.Shorten(name), AttemptOutbox.Truncate($"is left out: it breaks the protocol. {exception.Message}")));
        }
    }
}
