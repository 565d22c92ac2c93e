using Swim.Node.Configuration;

namespace Swim.Node;

/// <summary>Specifies the common options for a node that runs inside your application.</summary>
/// <remarks>
/// A property that you leave <see langword="null"/> takes its value from configuration, such as <c>Swim:Node:GrpcPort</c>, or from an
/// environment variable, such as <c>SWIM_GRPC_PORT</c>. You can configure every setting of <c>swim node</c> in the same way. See
/// docs/reference/configuration.md.
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddSwimNode(o =>
/// {
///     o.Data = "/var/lib/shop/swim";
///     o.Cluster = "shop";
/// });
/// </code>
/// </example>
public sealed class SwimNodeOptions
{
    /// <summary>
    /// Gets or sets the directory that stores the node's data. Each instance needs its own. The default is <c>swim-data</c>.
    /// </summary>
    /// <remarks>Outside the Development environment, you must set it, unless <c>swim-data</c> already holds a node.</remarks>
    public string? Data { get; set; }

    /// <summary>
    /// Gets or sets the time to wait for another process to release the data directory, up to 24 hours. The default is zero, or 2 minutes
    /// on IIS and Azure App Service, where old and new processes overlap.
    /// </summary>
    /// <remarks>The application serves requests while the node waits.</remarks>
    public TimeSpan? LockWait { get; set; }

    /// <summary>
    /// Gets or sets the gRPC addresses of the nodes to join, in the form <c>HOST[:PORT]</c>. The default is the connection string named
    /// <c>swim</c>, if there is one.
    /// </summary>
    public IReadOnlyList<string>? Seeds { get; set; }

    /// <summary>
    /// Gets or sets the number of members, including itself, that a new node must know before it serves requests. By default, a node that
    /// has seeds waits for one of them to respond.
    /// </summary>
    /// <remarks>
    /// Use this option when all instances have the same settings. At startup, the health check then also waits until the instance has
    /// finished replicating. A node that reaches a serving member waits for no others.
    /// </remarks>
    public int? InitialMembers { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the data directory is lost when the instance stops. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>An ephemeral node transfers its data to other nodes during a graceful shutdown.</remarks>
    public bool? Ephemeral { get; set; }

    /// <summary>
    /// Gets or sets the time that a dead ephemeral instance must be absent from the addresses of <see cref="Seeds"/> before it is removed,
    /// from 1 second to 24 hours. The default is 2 minutes.
    /// </summary>
    public TimeSpan? RemoveDeadAfter { get; set; }

    /// <summary>Gets or sets the cluster's name, which must be the same on every node. The default is <c>swim</c>.</summary>
    public string? Cluster { get; set; }

    /// <summary>Gets or sets the node's display name. The default is the host name and gRPC port.</summary>
    public string? Name { get; set; }

    /// <summary>Gets or sets the IP address on which the node listens. The default is <c>127.0.0.1</c>.</summary>
    /// <remarks>
    /// For a cluster on several machines, use an address such as <c>0.0.0.0</c>. The node then needs cluster keys, or an explicit
    /// <see cref="Tls"/>.
    /// </remarks>
    public string? Bind { get; set; }

    /// <summary>
    /// Gets or sets the host name or IP address that other nodes use to reach this node. By default, it is detected automatically.
    /// </summary>
    public string? Advertise { get; set; }

    /// <summary>Gets or sets the gRPC port for clients, workers and other nodes. Use 0 for any free port. The default is 7400.</summary>
    public int? GrpcPort { get; set; }

    /// <summary>
    /// Gets or sets the node's HTTP port, which is separate from the application's port. The default is <see cref="GrpcPort"/> plus 1, or
    /// any free port if the gRPC port is 0.
    /// </summary>
    public int? HttpPort { get; set; }

    /// <summary>
    /// Gets or sets the UDP port for the membership protocol. The default is <see cref="GrpcPort"/> plus 2, or any free port if the gRPC
    /// port is 0.
    /// </summary>
    public int? UdpPort { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the node opens no network ports. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// Use this option for a single instance. Its own client, handlers and <c>MapSwim</c> work as usual, but other nodes, separate workers
    /// and the <c>swim</c> command can't connect.
    /// </remarks>
    public bool? NoPorts { get; set; }

    /// <summary>Gets or sets the mode that determines whether the node's own ports require TLS and authentication.</summary>
    /// <remarks>
    /// By default, TLS is on if the node has cluster keys or <see cref="Join"/> is set. A single instance without a configured port or
    /// address generates its own key. The application's own client and handlers need no token. See docs/operations/tls-and-tokens.md.
    /// </remarks>
    public TlsMode? Tls { get; set; }

    /// <summary>
    /// Gets or sets the path of the file that contains the cluster keys, which must be the same on every instance. The default is
    /// <c>keys</c> in the data directory.
    /// </summary>
    public string? KeysFile { get; set; }

    /// <summary>Gets or sets the cluster keys, for hosts that provide secrets as configuration. There are none by default.</summary>
    /// <remarks>
    /// Each key is 32 random bytes in Base64. Separate several keys with commas, and put the primary key first. The node never writes these
    /// keys to disk, and doesn't start if its <see cref="KeysFile"/> has a different key.
    /// </remarks>
    public string? Keys { get; set; }

    /// <summary>
    /// Gets or sets a token from <c>swim token join</c>, which lets the node join without configured cluster keys or seeds.
    /// </summary>
    public string? Join { get; set; }

    /// <summary>
    /// Gets or sets a callback that receives the complete node options and returns a modified copy. It overrides all other configuration.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode(o => o.Node = node => node with { Zone = "eu-west-1a" });
    /// </code>
    /// </example>
    public Func<NodeOptions, NodeOptions>? Node { get; set; }

    /// <summary>The gRPC port if none is configured, or null for the usual one. Only tests replace it.</summary>
    internal int? DefaultGrpcPort { get; set; }
}
