using System.Collections.ObjectModel;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Pools.Files;

/// <summary>An MCP server whose tools a node offers as tasks. It has either a program or a URL.</summary>
/// <param name="Name">Its key in the file.</param>
/// <param name="Slots">Calls at once.</param>
public sealed record McpServerSettings(string Name, int Slots)
{
    /// <summary>The pool that it serves.</summary>
    public string Pool => WorkerTool.McpPrefix + Name;

    /// <summary>Speaks MCP on its standard input and output.</summary>
    public ProgramSettings? Program { get; init; }

    /// <summary>Speaks MCP over HTTP.</summary>
    public Uri? Url { get; init; }

    /// <summary>Sent with each HTTP request.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The only tools to offer; null for all.</summary>
    public IReadOnlyList<string>? Included { get; init; }

    /// <summary>Tools not to offer.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>True where the operator lets workflows call the tool.</summary>
    public bool Allows(string tool) => Included?.Contains(tool) != false && !Excluded.Contains(tool);
}
