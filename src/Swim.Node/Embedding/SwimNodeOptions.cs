using Swim.Node.Configuration;

namespace Swim.Node;

/// <summary>
/// The node inside an application. What is null here comes from the application's configuration: <c>Swim:Node:GrpcPort</c> or
/// <c>SWIM_GRPC_PORT</c>, and so for every setting of <c>swim node</c>.
/// </summary>
public sealed class SwimNodeOptions
{
    /// <summary>Directory of the node's data; each instance needs its own. Default <c>swim-data</c>.</summary>
    public string? Data { get; set; }

    /// <summary>
    /// How long the node waits for another process to release <see cref="Data"/>, while the application already serves. Default two
    /// minutes under IIS and App Service, whose processes overlap, and zero elsewhere.
    /// </summary>
    public TimeSpan? LockWait { get; set; }

    /// <summary>Nodes to join, as <c>HOST[:PORT]</c>. Default the connection string <c>swim</c>, or none.</summary>
    public IReadOnlyList<string>? Seeds { get; set; }

    /// <summary>
    /// For instances that all start with the same settings: a new one serves once it knows so many members. The health check then also
    /// waits, at the start, until the instance has its copies.
    /// </summary>
    public int? InitialMembers { get; set; }

    /// <summary>True where <see cref="Data"/> ends with the instance: it hands its data over before it stops. Default false.</summary>
    public bool? Ephemeral { get; set; }

    /// <summary>How long <see cref="Seeds"/> must not list a dead ephemeral instance before it is removed. Default 2 minutes.</summary>
    public TimeSpan? RemoveDeadAfter { get; set; }

    /// <summary>The same on every node. Default <c>swim</c>.</summary>
    public string? Cluster { get; set; }

    /// <summary>Shown to people. Default host name and gRPC port.</summary>
    public string? Name { get; set; }

    /// <summary>
    /// The address to listen on. Default <c>127.0.0.1</c>; instances on several machines need another, such as <c>0.0.0.0</c>.
    /// </summary>
    public string? Bind { get; set; }

    /// <summary>The name or address at which the others reach this node. Default: found by itself.</summary>
    public string? Advertise { get; set; }

    /// <summary>0 takes a free one. Default 7400.</summary>
    public int? GrpcPort { get; set; }

    /// <summary>The node's own HTTP port, beside the application's. Default the one after the gRPC port.</summary>
    public int? HttpPort { get; set; }

    /// <summary>Default the second after the gRPC port.</summary>
    public int? UdpPort { get; set; }

    /// <summary>Closes the node's own ports to strangers. The application's client and handlers need no token.</summary>
    public TlsMode? Tls { get; set; }

    /// <summary>The file with the cluster's keys; the same on every instance. Default <c>keys</c> in the data directory.</summary>
    public string? KeysFile { get; set; }

    /// <summary>A token of <c>swim token join</c>, instead of keys and seeds.</summary>
    public string? Join { get; set; }

    /// <summary>Has the last word on any option: <c>o.Node = node => node with { Zone = "a" }</c>.</summary>
    public Func<NodeOptions, NodeOptions>? Node { get; set; }
}
