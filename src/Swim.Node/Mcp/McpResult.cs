using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ModelContextProtocol;
using Swim.Client.Handlers;
using Swim.Core.Workflows;

namespace Swim.Node.Mcp;

/// <summary>Converts the response to a Model Context Protocol (MCP) tool call, or its exception, to the result of a task attempt.</summary>
internal static class McpResult
{
    // Error: MCP_TOOL_ERROR (tool)
    // Links: [MCP tool](docs/guide/mcp.md)
    // Remedy: See the tool's message.
    /// <summary>An MCP tool returned <c>isError</c>.</summary>
    public const string ToolError = "MCP_TOOL_ERROR";

    // Error: MCP_ERROR (tool). The MCP server returned a protocol or HTTP error, or an unsupported result.
    // Remedy: Check the server and its configuration.
    private const string OtherError = "MCP_ERROR";

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>
    /// Converts a tool's response. The output always has the members <c>text</c>, <c>json</c> and <c>content</c>, so a reference to one of
    /// them can't fail.
    /// </summary>
    public static V1.WorkerMessage Of(JsonNode? result)
    {
        if (result?["resultType"] is { } type && $"{type}" != "complete")
            return Failure(OtherError, $"The server's result has the type '{type}'; only 'complete' is supported.", isPermanent: false);
        var blocksByIsText = (result?["content"]?.AsArray()
            ?? []).OfType<JsonObject>().ToLookup(static block => $"{block["type"]}" == "text");
        var text = string.Join('\n', blocksByIsText[true].Select(static block => $"{block["text"]}"));
        if (result?["isError"]?.GetValueKind() == JsonValueKind.True)
            return Failure(ToolError, ErrorText(text, result["structuredContent"]), isPermanent: false);
        var output = new JsonObject
        {
            ["text"] = text,
            ["json"] = result?["structuredContent"]?.DeepClone() ?? TryParseJson(text),
            ["content"] = new JsonArray([.. blocksByIsText[false].Select(static block => block.DeepClone())]),
        };
        return new V1.WorkerMessage { OutputJson = output.ToJsonString(Unescaped) };
    }

    public static V1.WorkerMessage Of(Exception exception)
    {
        var message = exception switch
        {
            McpProtocolException { ErrorCode: McpErrorCode.InvalidParams } =>
                Failure("INVALID_ARGUMENT", exception.Message, isPermanent: true),
            McpTooLargeException => Failure(ToolFailureCode.ResultTooLarge, exception.Message, isPermanent: true),
            _ => Failure(OtherError, exception.Message, isPermanent: false),
        };
        if (exception is McpRefusal rejection) message.Failure.RetryAfterMs = (long)rejection.RetryAfter.TotalMilliseconds;
        return message;
    }

    // Many servers repeat the structured content as the text.
    private static string ErrorText(string text, JsonNode? details)
    {
        if (details is not null && !JsonNode.DeepEquals(TryParseJson(text), details))
            return $"{text}\n{details.ToJsonString(Unescaped)}".TrimStart();
        return text.Length > 0 ? text : "The tool reported an error without a text.";
    }

    private static JsonNode? TryParseJson(string text) => JsonDocumentReader.Read(Encoding.UTF8.GetBytes(text)).Root?.ToJsonNode();

    private static V1.WorkerMessage Failure(string code, string message, bool isPermanent) =>
        new() { Failure = new V1.AttemptFailure { Code = code, Message = AttemptOutbox.Truncate(message), Permanent = isPermanent } };
}
