using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Api.Local;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Testing.Engine;

/// <summary>
/// Adapts a simulated node to <c>IApiNode</c>, so that the real gRPC services can run on a test cluster. If <paramref name="index"/> is
/// null, it uses the first node that is up.
/// </summary>
internal sealed class SimulatedApi(TestNodes nodes, int? index) : IApiNode
{
    public NodeOptions Options => nodes.Options;

    public NodeId Self => Snapshot.Id;

    public string Name => Snapshot.Name;

    // This is always true, because a call to a node that is still starting waits for it.
    public bool HasJoined => true;

    public int ClusterLevel => Snapshot.ClusterLevel;

    public long NowMs => nodes.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public IEnumerable<MemberRecord> Members => Snapshot.Members.Members.Values;

    public PoolDirectory Pools => Snapshot.Pools;

    public IReadOnlyList<string> McpPools => [];

    public IReadOnlySet<string> ApplicationTools => Options.ApplicationTools;

    public DeclarationRegistry Declarations => nodes.Declarations;

    public WatchLimiter Watches => field ??= new();

    public DocumentMemoryQuota DocumentMemory => nodes.Driver.Reading;

    public ParsedDocumentCache Documents => field ??= new();

    public ClusterSnapshot ClusterSnapshot => new(Snapshot.Members, Snapshot.Pools);

    // Batches are processed sequentially, so that a seed reproduces the order of calls.
    public int BatchConcurrency => 1;

    public AccessGate? Gate => null;

    public CallRecorder Recorder => field ??= new(new(), audit: null);

    public CancellationToken Stopping => nodes.Driver.Stopping;

    public bool HasDeadlines => false;

    private NodeSnapshot Snapshot =>
        nodes.Driver.Snapshots is var snapshots && index is { } fixedIndex
            ? snapshots[fixedIndex]
            : snapshots.FirstOrDefault(static snapshot => snapshot.IsUp, snapshots[0]);

    public MemberRecord? FindMember(NodeId node) => Snapshot.Members.Members.GetValueOrDefault(node);

    public Task<Reply?> SendAsync(Command command, CancellationToken cancel) => nodes.Driver.SendAsync(Snapshot.Index, command, cancel);

    public Task<IReadOnlyList<WorkerGroup>?> GetWorkersAsync() =>
        Task.FromResult<IReadOnlyList<WorkerGroup>?>([.. Pools.GroupsOn(node => node == Self)]);

    public CallInvoker InvokerOf(MemberRecord member)
    {
        var other = nodes.Driver.Snapshots.First(snapshot => snapshot.Id == member.Id);
        return other.IsUp && !Snapshot.CutOffFrom.Contains(other.Index)
            ? new LocalInvoker(new SimulatedApi(nodes, other.Index), Stopping)
            : throw new RpcException(new Status(StatusCode.Unavailable, $"{other.Name} cannot be reached."));
    }

    public Guid NewGuid() => nodes.NewGuid();
}

/// <summary>An immutable snapshot of a simulated node, which threads other than the <c>Driver</c> may read.</summary>
internal sealed record NodeSnapshot(int Index, NodeId Id, bool IsUp, MembersSnapshot Members, PoolDirectory Pools)
{
    /// <summary>The nodes on the other side of a partition.</summary>
    public required IReadOnlyList<int> CutOffFrom { get; init; }

    public required int ClusterLevel { get; init; }

    public string Name => NameOf(Index);

    public static string NameOf(int index) => FormattableString.Invariant($"node-{index}");
}
