using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Replication.Writers;
using Swim.Core.Storage;
using Swim.Core.Workflows.Tools;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation;

/// <summary>What all simulated nodes share: time, the network, and what is observed of them. No node reads another's memory.</summary>
internal sealed class SimWorld(ulong seed, Timeline timeline, SimNetwork network, IReadOnlyList<NodeSetup> nodes)
{
    /// <summary>Short, so that tasks rise in priority within a run.</summary>
    public static readonly TimeSpan Aging = TimeSpan.FromSeconds(4);

    private readonly SortedDictionary<NodeId, int> _indexes = new(nodes.ToDictionary(node => node.Id, node => node.Index));

    /// <summary>What everything random comes from.</summary>
    public ulong Seed => seed;

    /// <summary>Time and what is to happen.</summary>
    public Timeline Timeline => timeline;

    /// <summary>What joins the nodes.</summary>
    public SimNetwork Network => network;

    /// <summary>How long workflows are kept, on all nodes.</summary>
    public ForgettingOptions Forgetting { get; set; } = new();

    /// <summary>Writers of a context with which it is full, on all nodes.</summary>
    public int WritersFull { get; set; } = WriterCap.Full;

    /// <summary>Has the last word on the settings of each node.</summary>
    public Func<ReplicaSettings, ReplicaSettings> Settings { get; set; } = static drawn => drawn;

    /// <summary>As small as files and checkpoints can be, so that a run of seconds sees many.</summary>
    public CellLogOptions LogSizes { get; set; } = new() { SegmentBytes = 8 << 10, CheckpointBytes = 2 << 10 };

    /// <summary>Answers for a tool on the node with that index; null leaves it to the built-in tools.</summary>
    public Func<int, string, JsonObject, ToolOutcome?> Tools { get; set; } = static (_, _, _) => null;

    /// <summary>What the node with that index puts on the wire for a message of its core. Only a liar changes it.</summary>
    public Func<int, PeerMessage, PeerMessage> OnWire { get; set; } = static (_, message) => message;

    /// <summary>Returns a forged response for a request that is never to reach its node, or null. Only a saboteur sets it.</summary>
    public Func<Command, Reply?> InterceptRequest { get; set; } = static _ => null;

    /// <summary>Tells from a task's arguments whether it succeeds without running its handler. Only a saboteur sets it.</summary>
    public Predicate<ReadOnlyMemory<byte>> SkipsHandler { get; set; } = static _ => false;

    /// <summary>True where turns of the state kernels take several inputs, as on a busy node. Their lengths come from the seed.</summary>
    public bool HasLongTurns { get; set; }

    /// <summary>Whether nodes merge timers and reject submissions under load. An application's test cluster does neither.</summary>
    public bool ShedsLoad { get; set; }

    /// <summary>The table in which ephemeral nodes register, or null without database discovery. Set it before any node starts.</summary>
    public DiscoveryTable? Discovery { get; set; }

    /// <summary>Whether the trace hash includes replies. Encoding them takes time, so an application's test cluster doesn't.</summary>
    public bool TracesReplies { get; set; }

    /// <summary>What work costs the nodes; null where it takes no time. Set before the first one starts.</summary>
    public ProcessorCosts? Costs { get; set; }

    /// <summary>When nodes write history files, in a scenario that does so; else null.</summary>
    public SealingOptions? Sealing { get; set; }

    /// <summary>While it is true, jobs on history files are sometimes slow or fail.</summary>
    public bool HasShakyHistory { get; set; }

    /// <summary>When a read of a history file was held up by <see cref="HasShakyHistory"/>, in order of the start times.</summary>
    internal List<(TimeSpan From, TimeSpan To)> SlowHistoryReads { get; } = [];

    /// <summary>How many of the next reads of packs fail.</summary>
    public int FailingPackReads { get; set; }

    /// <summary>The indexes of the machines that <see cref="NodeSetup.SeedName"/> stands for.</summary>
    public SortedSet<int> Listed { get; } = [];

    /// <summary>The gRPC address of the node at an index.</summary>
    public string AddressOf(int index) => nodes[index].Meta.GrpcAddress;

    /// <summary>What the nodes reported.</summary>
    public NoticeCounts Notices { get; } = new();

    /// <summary>Who looks on.</summary>
    public Observers Observers { get; } = new();

    /// <summary>R, on every node; set before the first one starts.</summary>
    public int Replicas { get; set; } = 3;

    /// <summary>The index of a node; -1 for a stranger.</summary>
    public int IndexOf(NodeId node) => _indexes.GetValueOrDefault(node, -1);

    /// <summary>The identity of the node at an index.</summary>
    public NodeId IdOf(int index) => nodes[index].Id;
}
