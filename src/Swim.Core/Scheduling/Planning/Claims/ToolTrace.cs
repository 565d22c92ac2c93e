using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Passes the submitter's W3C trace context to built-in tools: as headers for HTTP requests, and as the environment variables that
/// OpenTelemetry reads for programs. The context is added to the task's arguments, so an executor of any version passes it on.
/// </summary>
internal static class ToolTrace
{
    // The HTTP tool rejects more headers than this.
    private const int HeadersMax = 64;

    /// <summary>Returns true if the tool can pass on a trace context.</summary>
    public static bool Concerns(string tool) => tool is ToolCatalog.HttpGet or ToolCatalog.HttpPost or ToolCatalog.Shell;

    /// <summary>
    /// Adds the trace context to the arguments. They are returned unchanged if they already have a trace context, or have no space for one.
    /// </summary>
    internal static ReadOnlyMemory<byte> Inject(string tool, ReadOnlyMemory<byte> arguments, string trace)
    {
        var (section, parent, state) =
            tool == ToolCatalog.Shell ? ("env", "TRACEPARENT", "TRACESTATE") : ("headers", "traceparent", "tracestate");
        if (trace.Length == 0 || !CanonicalJson.TryRead(arguments.Span, out var parsed) || parsed is not JsonObject fields)
            return arguments;
        if (!fields.ContainsKey(section)) fields[section] = new JsonObject();
        if (fields[section] is not JsonObject { Count: <= HeadersMax - 2 } entries || ContainsName(entries, parent)
            || ContainsName(entries, state))
            return arguments;
        var parts = trace.Split(' ', 2);
        entries[parent] = parts[0];
        if (parts is [_, { Length: > 0 } text] && text.All(static character => character is >= ' ' and <= '~')) entries[state] = text;
        var traced = CanonicalJson.Write(fields);
        return traced.Length <= WorkflowLimits.ArgumentsBytesMax ? traced : arguments;
    }

    private static bool ContainsName(JsonObject entries, string name) =>
        entries.Any(entry => entry.Key.Equals(name, StringComparison.OrdinalIgnoreCase));
}
