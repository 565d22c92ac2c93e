using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation;

/// <summary>
/// The environment that all nodes of a simulated cluster share: virtual time, the network, the observers, and the settings and hooks that a
/// scenario configures. Nodes never read each other's memory.
/// </summary>
internal sealed class SimWorld(ulong seed, Timeline timeline, SimNetwork network, IReadOnlyList<NodeSetup> nodes)
{
    /// <summary>The time after which a waiting task's priority rises. It is short, so that this happens within a run.</summary>
    public static readonly TimeSpan Aging = TimeSpan.FromSeconds(4);

    private readonly SortedDictionary<NodeId, int> _indexByNodeId = new(nodes.ToDictionary(node => node.Id, node => node.Index));

    /// <summary>The seed from which the nodes' random choices are derived.</summary>
    public ulong Seed => seed;

    /// <summary>The virtual clock and its event queue.</summary>
    public Timeline Timeline => timeline;

    /// <summary>The network between the nodes.</summary>
    public SimNetwork Network => network;

    /// <summary>The retention settings of all nodes.</summary>
    public ForgettingOptions Retention { get; set; } = new();

    /// <summary>
    /// The number of writer IDs (identities of nodes that have written) that a bucket can track before it rejects new work, on all nodes.
    /// </summary>
    public int WritersLimit { get; set; } = WriterCap.DefaultLimit;

    /// <summary>A hook that can override the settings of each node.</summary>
    public Func<ReplicaSettings, ReplicaSettings> Settings { get; set; } = static settings => settings;

    /// <summary>The sizes of log files and checkpoints. By default they are minimal, so that even a short run produces many.</summary>
    public CellLogOptions LogSizes { get; set; } = new() { SegmentBytes = 8 << 10, CheckpointBytes = 2 << 10 };

    /// <summary>
    /// A hook that supplies a tool's outcome on the node with the given index. If it returns null, the built-in tool runs.
    /// </summary>
    public Func<int, string, JsonObject, ToolOutcome?> Tools { get; set; } = static (_, _, _) => null;

    /// <summary>
    /// A hook that can rewrite each message that the node with the given index sends. Only the scenario with a lying member sets it.
    /// </summary>
    public Func<int, PeerMessage, PeerMessage> RewriteMessage { get; set; } = static (_, message) => message;

    /// <summary>
    /// A hook that returns a forged reply for a request that should never reach its node, or null. Only sabotage tests set it, which break
    /// a guarantee on purpose to prove that a checker notices.
    /// </summary>
    public Func<Command, Reply?> InterceptRequest { get; set; } = static _ => null;

    /// <summary>
    /// A hook that decides from a task's arguments whether it succeeds without running its handler. Only sabotage tests set it.
    /// </summary>
    public Predicate<ReadOnlyMemory<byte>> SkipsHandler { get; set; } = static _ => false;

    /// <summary>
    /// True if the state kernel can handle several inputs in one turn (batch), as on a busy node. The turns' lengths are derived from the
    /// seed.
    /// </summary>
    public bool HasLongTurns { get; set; }

    /// <summary>
    /// True if nodes fire duplicate planning timers only once, and reject submissions under load. An application's test cluster does
    /// neither.
    /// </summary>
    public bool ShedsLoad { get; set; }

    /// <summary>The table in which ephemeral nodes register, or null without database discovery. Set it before any node starts.</summary>
    public DiscoveryTable? Discovery { get; set; }

    /// <summary>
    /// True if the trace hash includes replies. Encoding them takes time, so an application's test cluster leaves them out.
    /// </summary>
    public bool TracesReplies { get; set; }

    /// <summary>The CPU time that work costs the nodes, or null if it takes no time. Set it before any node starts.</summary>
    public ProcessorCosts? Costs { get; set; }

    /// <summary>The options for archiving workflows to history files, or null if the scenario doesn't archive.</summary>
    public SealingOptions? Archiving { get; set; }

    /// <summary>While this is true, operations on history files are sometimes slow or fail.</summary>
    public bool HasFlakyHistory { get; set; }

    /// <summary>The periods in which <see cref="HasFlakyHistory"/> delayed a read of a history file, in order of their start.</summary>
    internal List<(TimeSpan From, TimeSpan To)> SlowHistoryReads { get; } = [];

    /// <summary>The number of upcoming reads of archive entries that will fail.</summary>
    public int FailingArchiveReads { get; set; }

    /// <summary>The indexes of the machines that <see cref="NodeSetup.SeedName"/> resolves to.</summary>
    public SortedSet<int> SeedIndexes { get; } = [];

    /// <summary>Returns the gRPC address of the node with this index.</summary>
    public string AddressOf(int index) => nodes[index].Meta.GrpcAddress;

    /// <summary>The counts of the notices that the nodes have reported.</summary>
    public NoticeCounts Notices { get; } = new();

    /// <summary>The observers that are notified of events.</summary>
    public CompositeObserver Observers { get; } = new();

    /// <summary>The replication factor of all nodes. Set it before any node starts.</summary>
    public int Replicas { get; set; } = 3;

    /// <summary>Returns a node's index, or -1 if the node is unknown.</summary>
    public int IndexOf(NodeId node) => _indexByNodeId.GetValueOrDefault(node, -1);

    /// <summary>Returns the ID of the node with this index.</summary>
    public NodeId IdOf(int index) => nodes[index].Id;
}
