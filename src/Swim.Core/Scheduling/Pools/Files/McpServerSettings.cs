using System.Collections.ObjectModel;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>The settings of an MCP server whose tools a node offers as tasks. A server has either a program or a URL.</summary>
/// <param name="Name">The server's key in the configuration file.</param>
/// <param name="Slots">The number of calls that may run at once.</param>
internal sealed record McpServerSettings(string Name, int Slots)
{
    /// <summary>The name of the pool that the server serves.</summary>
    public string Pool => WorkerTool.McpPrefix + Name;

    /// <summary>The program that speaks MCP on its standard input and output, or null if the server has a URL.</summary>
    public ProgramSettings? Program { get; init; }

    /// <summary>The server's HTTP endpoint, or null if the server is a program.</summary>
    public Uri? Url { get; init; }

    /// <summary>The headers that are sent with each HTTP request.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The only tools to offer, or null to offer all.</summary>
    public IReadOnlyList<string>? Included { get; init; }

    /// <summary>The tools that must not be offered.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>Returns true if the operator allows workflows to call the tool.</summary>
    public bool Allows(string tool) => Included?.Contains(tool) != false && !Excluded.Contains(tool);
}
