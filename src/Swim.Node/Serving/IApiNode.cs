using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>
/// The view of a node that the services for workflows, schedules, namespaces and workers use. It is implemented by a real node
/// (<c>NodeParts</c>), and by a simulated node in tests. All members are thread-safe.
/// </summary>
internal interface IApiNode
{
    NodeOptions Options { get; }

    NodeId Self { get; }

    string Name { get; }

    /// <summary>True once the node has joined its cluster.</summary>
    bool HasJoined { get; }

    /// <summary>The language level that the cluster uses.</summary>
    int ClusterLevel { get; }

    /// <summary>Milliseconds since 1970.</summary>
    long NowMs { get; }

    /// <summary>All known members, including this node and members that are dead or have left, but not removed members.</summary>
    IEnumerable<MemberRecord> Members { get; }

    /// <summary>The workers that each member has reported.</summary>
    PoolDirectory Pools { get; }

    /// <summary>The pools of this node's MCP servers, whether they are connected or not.</summary>
    IReadOnlyList<string> McpPools { get; }

    /// <summary>The names of the handlers in the application that hosts this node, whether they are connected or not.</summary>
    IReadOnlySet<string> ApplicationTools { get; }

    DeclarationRegistry Declarations { get; }

    WatchLimiter Watches { get; }

    DocumentMemoryQuota DocumentMemory { get; }

    /// <summary>The cache of recently validated documents.</summary>
    ParsedDocumentCache Documents { get; }

    /// <summary>The current members and workers.</summary>
    ClusterSnapshot ClusterSnapshot { get; }

    /// <summary>The number of a batch's entries that are processed concurrently while the batch is paced.</summary>
    int BatchConcurrency { get; }

    /// <summary>The access checks for calls, or null if the node has no TLS.</summary>
    AccessGate? Gate { get; }

    /// <summary>
    /// The gate for the calls of the application that hosts this node. It is null if they need no identity, which only the audit trail and
    /// reserved pools use.
    /// </summary>
    AccessGate? ApplicationGate => Options.AuditsApplication || Options.ReservedPools is not null ? Gate : null;

    /// <summary>The component that serves and records the calls that have a security context.</summary>
    CallRecorder Recorder { get; }

    /// <summary>A token that is cancelled when the node starts to shut down.</summary>
    CancellationToken Stopping { get; }

    /// <summary>False if calls must not time out, because a debugger is attached or the node runs on a virtual clock.</summary>
    bool HasDeadlines { get; }

    /// <summary>The number of inputs and timers that the state thread has run. It stays zero if the node runs on a virtual clock.</summary>
    long StateInputCount => 0;

    /// <summary>Returns a member's record, or null if the node is unknown.</summary>
    MemberRecord? FindMember(NodeId node);

    /// <summary>Sends a command to the state core, and returns its reply. Returns null if the node is overloaded.</summary>
    Task<Reply?> SendAsync(Command command, CancellationToken cancel);

    /// <summary>Sends a read-only command whose reply may be large. The lease holds the memory for that reply.</summary>
    Task<Reply?> ReadAsync(Command command, ResponseLease lease, CancellationToken cancel) => SendAsync(command, cancel);

    /// <summary>Returns the workers that are connected to this node, or null before the node has a ring.</summary>
    Task<IReadOnlyList<WorkerGroup>?> GetWorkersAsync();

    /// <summary>Returns an invoker for calling the API of a member.</summary>
    /// <exception cref="RpcException">The member is already known to be unreachable.</exception>
    CallInvoker InvokerOf(MemberRecord member);

    /// <summary>Generates a random value for an ID that the caller didn't supply.</summary>
    Guid NewGuid();

    /// <summary>Generates a random idempotency key, preferably for a workflow that this node would plan.</summary>
    string NewKeyIn(string @namespace) => NewGuid().ToString("N");
}
