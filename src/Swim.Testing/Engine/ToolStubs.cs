using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client;
using Swim.Core.Workflows;

namespace Swim.Testing.Engine;

/// <summary>
/// Holds the stubs that replace the HTTP and shell tools in a test cluster, so that tests never send real requests or start programs.
/// </summary>
internal sealed class ToolStubs
{
    private static readonly string[] Tools = [ToolCatalog.HttpGet, ToolCatalog.HttpPost, ToolCatalog.Shell];

    private readonly ConcurrentDictionary<string, Func<JsonObject, object?>> _stubByTool = new();

    public void Set(string tool, Func<JsonObject, object?> answer) => _stubByTool[tool] = Tools.Contains(tool)
        ? answer
        : throw new ArgumentException($"Only {string.Join(", ", Tools)} can be stubbed. Add a handler for '{tool}'.", nameof(tool));

    /// <summary>Runs the tool's stub, or fails if none is set. Returns null for a tool that doesn't need a stub.</summary>
    public ToolOutcome? Run(string tool, JsonObject arguments)
    {
        if (!Tools.Contains(tool)) return null;
        if (!_stubByTool.TryGetValue(tool, out var answer))
            return ToolOutcome.Failed(ToolFailureCode.ToolUnavailable, $"A test cluster does not run {tool}. Call Stub(\"{tool}\", ...).");
        try
        {
            return ToolOutcome.Succeeded(JsonSerializer.SerializeToNode(answer(arguments), JsonSerializerOptions.Web));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            var taskFailure = exception as TaskFailedException;
            return ToolOutcome.Failed(taskFailure?.Code ?? exception.GetType().Name, exception.Message, taskFailure?.Retryable ?? true);
        }
    }
}
