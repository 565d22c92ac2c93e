using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Stalls;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Sealing;
using Swim.Node.Security;
using Swim.Node.Security.Access;
using Swim.Node.Transport;

namespace Swim.Node.Serving;

/// <summary>What the services need of their node.</summary>
internal sealed record NodeParts(
    NodeOptions Options, NodeId Self, string Name, ulong ClusterId, long StartedTicks, MembershipLoop Membership, StateLoop State, Counters Counters)
    : IApiNode
{
    /// <summary>Places for followers of workflows.</summary>
    public WatchPlaces Watches { get; } = new();

    /// <summary>Takes the node out of its cluster.</summary>
    public required Departure Departure { get; init; }

    /// <summary>Notices a loop that stands still.</summary>
    public required Watchdog Watchdog { get; init; }

    /// <summary>Memory for the documents that are being checked.</summary>
    public ReadingRoom Reading { get; } = new(Options.Memory);

    /// <summary>To the other nodes.</summary>
    public required PeerChannels Channels { get; init; }

    /// <summary>The keys that packets are sealed with; null where the node has none.</summary>
    public KeyKeeper? Keys { get; init; }

    /// <summary>The cluster from whose backup the data directory was made. It is empty for any other directory.</summary>
    public string RestoredFrom { get; init; } = "";

    /// <summary>Null without TLS.</summary>
    public NodeSecurity? Security { get; init; }

    /// <summary>The pools of this node's MCP servers, whether they are connected or not.</summary>
    public IReadOnlyList<string> McpPools { get; init; } = [];

    /// <summary>Cancelled when the node begins to stop.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>True while it has joined, its clock is not off, and its disk takes what it writes: new work is best sent here.</summary>
    public bool IsReady => WhyNotReady is null;

    /// <summary>What keeps it from being ready, and what to do; null while it is ready.</summary>
    public string? WhyNotReady =>
        Watchdog.Stall is { } stall ? $"{stall} Restart the node if it doesn't recover."
        : !Membership.IsReady ? WhyNotJoined
        : State.IsClockOff ? "The node's clock differs from the cluster's; it accepts no writes. Correct the clock."
        : State.AreStampsRefused ? "The node's data has timestamps in the future; it accepts no writes. "
            + "Check the clocks. If they are right, stop the node and run 'swim log restamp' on its data directory."
        : State.IsDiskFull ? "The node's disk is full; it accepts no writes. Free some space."
        : null;

    /// <summary>The same, or what a rollout should still wait for after this node's start.</summary>
    public string? WhyNotSettled => WhyNotReady ?? State.WhyUnsettled;

    public string WhyNotJoined => $"The node has not joined the cluster: {JoinAdvice.For(Options, Membership)}";

    public IReadOnlySet<string> OwnTools => Options.OwnTools;

    public DeclarationBook Declarations { get; } = new();

    public ReadDocuments Documents { get; } = new();

    public ClusterSight Sight => new(Membership.Members, State.Pools);

    public int BatchConcurrency => 128;

    public bool HasJoined => Membership.IsReady;

    public int ClusterLevel => State.Level;

    public long NowMs => HostClock.Now.WallMs;

    public IEnumerable<MemberRecord> Members => Membership.Members.Members.Values.Where(member => !Membership.IsForgotten(member));

    public PoolDirectory Pools => State.Pools;

    public Gate? Gate => Security?.Gate;

    public bool HasDeadlines => !Options.IsDebugged();

    /// <summary>The same node, for those that serve any kind.</summary>
    public static async Task<IApiNode> AsApiAsync(Task<NodeParts> parts) => await parts.ConfigureAwait(false);

    /// <summary>For what only a real node can answer.</summary>
    public static NodeParts Of(IApiNode node) => node as NodeParts ?? throw ApiErrors.Of(
        StatusCode.Unimplemented, "UNIMPLEMENTED", "A simulated node serves workflows, schedules and namespaces, but not this call.");

    public MemberRecord? FindMember(NodeId node) => Membership.Members.Members.GetValueOrDefault(node);

    public Task<Reply?> AskAsync(Command command, CancellationToken cancel) => State.AskAsync(command, cancel);

    public Task<Reply?> ReadAsync(Command command, AnswerLease lease, CancellationToken cancel) => State.ReadAsync(command, lease, cancel);

    public Task<IReadOnlyList<WorkerGroup>?> LookAtWorkersAsync() => State.LookAtWorkersAsync();

    public CallInvoker InvokerOf(MemberRecord member) =>
        member.Id == Self && OwnInvoker is { } own ? own(this) : Channels.To(member.Meta.GrpcAddress).CreateCallInvoker();

    /// <summary>Lets a node without ports call itself.</summary>
    public Func<NodeParts, CallInvoker>? OwnInvoker { get; init; }

    public Guid NewGuid() => Guid.NewGuid();
}
