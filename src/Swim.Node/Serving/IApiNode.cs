using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Pools;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>
/// What the services for workflows, schedules, namespaces and lists of workers need of their node. That is a real one, or a simulated one
/// in a test. All of it may be used from any thread.
/// </summary>
internal interface IApiNode
{
    NodeOptions Options { get; }

    NodeId Self { get; }

    string Name { get; }

    /// <summary>False until it has joined its cluster.</summary>
    bool HasJoined { get; }

    /// <summary>The language level that the cluster uses.</summary>
    int ClusterLevel { get; }

    /// <summary>Milliseconds since 1970.</summary>
    long NowMs { get; }

    /// <summary>This node too, and those that are dead or have left, until they are forgotten.</summary>
    IEnumerable<MemberRecord> Members { get; }

    /// <summary>Which workers the members said that they have.</summary>
    PoolDirectory Pools { get; }

    /// <summary>The pools of this node's MCP servers, whether they are connected or not.</summary>
    IReadOnlyList<string> McpPools { get; }

    /// <summary>The tools of the application that is this node, whether its handlers are connected or not.</summary>
    IReadOnlySet<string> OwnTools { get; }

    DeclarationBook Declarations { get; }

    WatchPlaces Watches { get; }

    ReadingRoom Reading { get; }

    ReadDocuments Documents { get; }

    /// <summary>Members and workers as they are now.</summary>
    ClusterSight Sight { get; }

    /// <summary>How many entries of a batch are served at once, while the batch is paced.</summary>
    int BatchConcurrency { get; }

    /// <summary>Null without TLS.</summary>
    Gate? Gate { get; }

    /// <summary>Cancelled when the node begins to stop.</summary>
    CancellationToken Stopping { get; }

    /// <summary>False where real time says nothing about a call: under a debugger, or on a virtual clock.</summary>
    bool HasDeadlines { get; }

    /// <summary>Null for a node that is not there.</summary>
    MemberRecord? FindMember(NodeId node);

    /// <summary>Asks the state core; null when the node has too much to do.</summary>
    Task<Reply?> AskAsync(Command command, CancellationToken cancel);

    /// <summary>The same for a command that changes nothing and may have a large answer.</summary>
    Task<Reply?> ReadAsync(Command command, AnswerLease lease, CancellationToken cancel) => AskAsync(command, cancel);

    /// <summary>The workers that are connected here right now; null before the node takes part.</summary>
    Task<IReadOnlyList<WorkerGroup>?> LookAtWorkersAsync();

    /// <summary>Calls the API of another member.</summary>
    /// <exception cref="RpcException">It is known already that the member cannot be reached.</exception>
    CallInvoker InvokerOf(MemberRecord member);

    /// <summary>For IDs that the caller has left to the node.</summary>
    Guid NewGuid();
}
