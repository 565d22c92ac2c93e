using System.Net;

namespace Swim.Cli.Compose;

/// <summary>The validated options of <c>swim compose</c>.</summary>
internal sealed record ComposeOptions
{
    public const int NodesDefault = 3;

    // A Linux bridge has 1,023 ports, and the workers need some of them.
    public const int NodesMax = 1000;

    public const int PortDefault = 7400;
    public const int PortStep = 10;
    public const string ImageDefault = "swim-orchestrator:local";

    public required int Nodes { get; init; }

    /// <summary>The zones that the nodes are assigned to in rotation, or an empty list for no zones.</summary>
    public required IReadOnlyList<string> Zones { get; init; }

    public required bool HasTls { get; init; }

    /// <summary>The memory limit of each node's container.</summary>
    public required int MemoryMib { get; init; }

    public required string Image { get; init; }

    /// <summary>The clone of the repository from which the image is built, or null if the image already exists.</summary>
    public required string? BuildContext { get; init; }

    /// <summary>The host address on which the nodes' ports are published.</summary>
    public required IPAddress Address { get; init; }

    /// <summary>The published gRPC port of the first node.</summary>
    public required int Port { get; init; }

    /// <summary>The environment variables that all nodes get in addition to the file's own.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    public required IReadOnlyList<ComposeWorker> Workers { get; init; }

    /// <summary>The Compose profile that enables the workers, or null if they always start.</summary>
    public required string? WorkerProfile { get; init; }
}
