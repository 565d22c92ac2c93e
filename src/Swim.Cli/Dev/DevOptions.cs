using System.Globalization;

namespace Swim.Cli.Dev;

/// <summary>The options of <c>swim dev</c>, and the node count and ports that follow from them.</summary>
/// <param name="Nodes">The number of nodes, or null to use the number that the data directory contains.</param>
/// <param name="Port">The first node's gRPC port, or 0 for any free ports.</param>
/// <param name="Data">The persistent data directory, or null for a temporary directory.</param>
/// <param name="AllowShell">True if <c>shell:exec</c> tasks may run.</param>
/// <param name="LogLevel">The log level as the user typed it.</param>
internal sealed record DevOptions(int? Nodes, int Port, string? Data, bool AllowShell, string LogLevel)
{
    /// <summary>The maximum number of nodes. A larger cluster shows nothing new, and one process has to run all nodes.</summary>
    public const int NodesMax = 16;

    public const int NodesDefault = 3;
    public const int PortDefault = 7400;

    // gRPC, HTTP, UDP.
    private const int PortsPerNode = 3;
    private const int PortStep = 10;

    /// <summary>The file that defines the first node's elastic worker pools, or null.</summary>
    public string? PoolsFile { get; init; }

    /// <summary>The file that defines the first node's MCP servers, or null.</summary>
    public string? McpServersFile { get; init; }

    /// <summary>True if the nodes use TLS and require tokens.</summary>
    public bool HasTls { get; init; }

    /// <summary>The source of secrets for all nodes, or null.</summary>
    public string? Secrets { get; init; }

    /// <summary>Returns the number of nodes to start if the data directory already contains <paramref name="existing"/> nodes.</summary>
    /// <exception cref="BadInputException">The number is out of range, or less than the directory contains.</exception>
    public int ResolveNodeCount(int existing)
    {
        var nodes = Nodes ?? (existing > 0 ? existing : NodesDefault);
        if (nodes is < 1 or > NodesMax) throw Invalid($"--nodes {nodes} is out of range: give 1 to {NodesMax}.");
        // A node that isn't started would keep its position on the hash ring, and the other nodes would wait for it forever.
        if (nodes < existing)
            throw Invalid($"--nodes {nodes} is less than the {existing} nodes in {Data}: use {existing} or more, or another directory.");
        return nodes;
    }

    /// <summary>Returns a node's gRPC port, or 0 for any free port. Its HTTP and UDP ports are the next two.</summary>
    public int PortOf(int node) => Port == 0 ? 0 : Port + (PortStep * node);

    /// <summary>Returns every port that must be free.</summary>
    /// <exception cref="BadInputException">A port would be out of range.</exception>
    public IReadOnlyList<int> Ports(int nodes)
    {
        if (Port == 0) return [];
        var last = PortOf(nodes - 1) + PortsPerNode - 1;
        if (Port < 0 || last > ushort.MaxValue)
            throw Invalid(
                $"--port {Port} is out of range: {nodes} nodes need 1 to {ushort.MaxValue - last + Port}, or 0 for any free ports.");
        return [.. Enumerable.Range(0, nodes).SelectMany(node => Enumerable.Range(PortOf(node), PortsPerNode))];
    }

    private static BadInputException Invalid(FormattableString message) => new(message.ToString(CultureInfo.InvariantCulture));
}
