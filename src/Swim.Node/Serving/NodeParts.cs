using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Calls;
using Swim.Node.Configuration;
using Swim.Node.Encryption;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Stalls;
using Swim.Node.Observability;
using Swim.Node.Platform;
using Swim.Node.Security;
using Swim.Node.Security.Access;
using Swim.Node.Transport;

namespace Swim.Node.Serving;

/// <summary>
/// Holds the components of a running node, such as its two loops, for the API's services. <c>NodeHost</c> creates it at the end of startup.
/// </summary>
internal sealed record NodeParts(
    NodeOptions Options, NodeId Self, string Name, ulong ClusterId, long StartedTicks, MembershipLoop Membership, StateLoop State,
    Counters Counters)
    : IApiNode
{
    /// <summary>The limit on concurrent workflow watches.</summary>
    public WatchLimiter Watches { get; } = new();

    /// <summary>The component that takes the node out of its cluster.</summary>
    public required LeaveCoordinator Departure { get; init; }

    /// <summary>The component that detects a stalled loop.</summary>
    public required Watchdog Watchdog { get; init; }

    /// <summary>The memory quota for documents that are being validated.</summary>
    public DocumentMemoryQuota DocumentMemory { get; } = new(Options.Memory);

    public required CallRecorder Recorder { get; init; }

    /// <summary>The gRPC channels to the other nodes.</summary>
    public required PeerChannels Channels { get; init; }

    /// <summary>The cluster keys that encrypt membership packets, or null if the node has none.</summary>
    public KeyRingUpdater? Keys { get; init; }

    /// <summary>
    /// The name of the cluster from whose backup the data directory was restored, or an empty string if it wasn't restored.
    /// </summary>
    public string RestoredFrom { get; init; } = "";

    /// <summary>The TLS and access components, or null if the node has no TLS.</summary>
    public NodeSecurity? Security { get; init; }

    /// <summary>The pools of this node's MCP servers, whether they are connected or not.</summary>
    public IReadOnlyList<string> McpPools { get; init; } = [];

    /// <summary>A token that is cancelled when the node starts to shut down.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>
    /// True if the node can accept new work: it has joined, it isn't stalled or cut off, its clock is correct, and its disk isn't full.
    /// </summary>
    public bool IsReady => NotReadyReason is null;

    /// <summary>The reason why the node isn't ready, with advice. It is null while the node is ready.</summary>
    public string? NotReadyReason =>
        Watchdog.Stall is { } stall ? $"{stall} Restart the node if it doesn't recover."
        : !Membership.IsReady ? NotJoinedReason
        : State.IsClockOff ? "The node's clock differs from the cluster's; it accepts no writes. Correct the clock."
        : State.AreTimestampsRejected ? "The node's data has timestamps in the future; it accepts no writes. "
            + "Check the clocks. If they are right, stop the node and run 'swim log restamp' on its data directory."
        : State.IsDiskFull ? "The node's disk is full; it accepts no writes. Free some space."
        : Membership.Links.DemotionReason;

    /// <summary>
    /// The reason why the node isn't ready, or else why a rolling update should still wait after this node's start. It is null if there is
    /// neither.
    /// </summary>
    public string? NotSettledReason => NotReadyReason ?? State.UnsettledReason;

    public string NotJoinedReason => WithOwnSettingNames($"The node has not joined the cluster: {JoinAdvice.For(Options, Membership)}");

    public IReadOnlySet<string> ApplicationTools => Options.ApplicationTools;

    public DeclarationRegistry Declarations { get; } = new();

    public ParsedDocumentCache Documents { get; } = new();

    public ClusterSnapshot ClusterSnapshot => new(Membership.Members, State.Pools);

    public int BatchConcurrency => 128;

    public bool HasJoined => Membership.IsReady;

    public int ClusterLevel => State.Level;

    public long NowMs => HostClock.Now.WallMs;

    public IEnumerable<MemberRecord> Members => Membership.Members.Members.Values.Where(member => !Membership.IsRemoved(member));

    public PoolDirectory Pools => State.Pools;

    public AccessGate? Gate => Security?.Gate;

    public bool HasDeadlines => !Options.IsDebugged();

    public long StateInputCount => State.Loop.Steps / 2;

    /// <summary>Converts a task for a real node to a task for the interface that simulated nodes also implement.</summary>
    public static async Task<IApiNode> AsApiAsync(Task<NodeParts> parts) => await parts.ConfigureAwait(false);

    /// <summary>Returns the real node behind an interface, for calls that a simulated node can't serve.</summary>
    public static NodeParts Of(IApiNode node) => node as NodeParts ?? throw ApiErrors.Of(
        StatusCode.Unimplemented, "UNIMPLEMENTED", "A simulated node serves workflows, schedules and namespaces, but not this call.");

    /// <summary>Replaces the flags in a message with configuration keys if the node runs in an application.</summary>
    public string WithOwnSettingNames(string message) => State.Loop.IsInApplication ? SettingNames.ReplaceFlags(message) : message;

    public MemberRecord? FindMember(NodeId node) => Membership.Members.Members.GetValueOrDefault(node);

    public Task<Reply?> SendAsync(Command command, CancellationToken cancel) => State.SendAsync(command, cancel);

    public Task<Reply?> ReadAsync(Command command, ResponseLease lease, CancellationToken cancel) =>
        State.ReadAsync(command, lease, cancel);

    public Task<IReadOnlyList<WorkerGroup>?> GetWorkersAsync() => State.GetWorkersAsync();

    public CallInvoker InvokerOf(MemberRecord member) =>
        member.Id == Self && SelfInvoker is { } createInvoker
            ? createInvoker(this)
            : Channels.To(member.Meta.GrpcAddress).CreateCallInvoker();

    /// <summary>Creates the invoker through which a node without ports calls itself.</summary>
    public Func<NodeParts, CallInvoker>? SelfInvoker { get; init; }

    public Guid NewGuid() => Guid.NewGuid();

    public string NewKeyIn(string @namespace) => State.Keys.Next(@namespace);
}
