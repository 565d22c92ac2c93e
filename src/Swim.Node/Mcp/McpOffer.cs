using System.Text.Json;
using System.Text.Json.Nodes;
using ModelContextProtocol.Protocol;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Mcp;

/// <summary>
/// Converts the tools of a Model Context Protocol (MCP) server to the pool that a worker announces to its node. A tool that exceeds the
/// limits of that announcement is omitted or loses its schema, without affecting the other tools.
/// </summary>
internal sealed class McpOffer
{
    /// <summary>The problem of a tool that is offered without its schema.</summary>
    public const string NotValidated = "is not checked at submission: its schema is too large, or malformed";

    private int _remainingSchemaLength = HelloRules.SchemasLengthMax;

    public McpOffer(McpServerSettings server, IEnumerable<Tool> tools)
    {
        Pool = new V1.WorkerPool { Name = server.Pool, Slots = server.Slots };
        var allowed = tools.Where(tool => server.Allows(tool.Name)).DistinctBy(static tool => tool.Name);
        foreach (var tool in allowed.OrderBy(static tool => tool.Name, StringComparer.Ordinal))
        {
            if (Add(tool) is { } problem) Problems.Add((DocumentPath.Shorten(tool.Name), problem));
        }
    }

    public V1.WorkerPool Pool { get; }

    /// <summary>The tools that were omitted or lost their schema, each with the reason.</summary>
    public List<(string Tool, string Problem)> Problems { get; } = [];

    // The schemas are sent to every member, and descriptions make up most of their size.
    private static JsonNode? WithoutDescriptions(JsonNode? schema) => schema switch
    {
        JsonArray items => new JsonArray([.. items.Select(WithoutDescriptions)]),
        JsonObject members => new JsonObject(
            from member in members
            where member.Key is not ("description" or "title") || member.Value?.GetValueKind() != JsonValueKind.String
            let isData = member.Key is "const" or "enum" or "default"
            select KeyValuePair.Create(member.Key, isData ? member.Value?.DeepClone() : WithoutDescriptions(member.Value))),
        _ => schema?.DeepClone(),
    };

    private string? Add(Tool tool)
    {
        // `WorkerTool.Is` returns true if the text is a valid name for a worker's tool.
        if (!WorkerTool.Is($"{Pool.Name}:{tool.Name}")) return $"is left out: its name must have {WorkerTool.McpNameRule}";
        if (Pool.Tasks.Count == HelloRules.HandlersMax) return $"is left out: a server can have {HelloRules.HandlersMax} tools";
        Pool.Tasks.Add(new V1.WorkerTask { Name = tool.Name });
        var parsed = JsonDocumentReader.Read(JsonSerializer.SerializeToUtf8Bytes(tool.InputSchema)).Root?.ToJsonNode();
        if (WithoutDescriptions(parsed)?.ToJsonString() is not { } schema || schema.Length > _remainingSchemaLength)
            return NotValidated;
        _remainingSchemaLength -= schema.Length;
        Pool.Tasks[^1].InputSchemaJson = schema;
        return null;
    }
}
