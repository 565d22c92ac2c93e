using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Pools;
using Swim.Core.Primitives;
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

    public NodeId Self => Seen.Id;

    public string Name => Seen.Name;

    // This is always true, because a call to a node that is still starting waits for it.
    public bool HasJoined => true;

    public int ClusterLevel => Seen.ClusterLevel;

    public long NowMs => nodes.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public IEnumerable<MemberRecord> Members => Seen.Members.Members.Values;

    public PoolDirectory Pools => Seen.Pools;

    public IReadOnlyList<string> McpPools => [];

    public IReadOnlySet<string> OwnTools => Options.OwnTools;

    public DeclarationBook Declarations => nodes.Declarations;

    public WatchPlaces Watches => field ??= new();

    public ReadingRoom Reading => nodes.Driver.Reading;

    public ReadDocuments Documents => field ??= new();

    public ClusterSight Sight => new(Seen.Members, Seen.Pools);

    // Batches are processed sequentially, so that a seed reproduces the order of calls.
    public int BatchConcurrency => 1;

    public Gate? Gate => null;

    public CancellationToken Stopping => nodes.Driver.Stopping;

    public bool HasDeadlines => false;

    private NodeSight Seen =>
        nodes.Driver.Sights is var all && index is { } own ? all[own] : all.FirstOrDefault(static one => one.IsUp, all[0]);

    public MemberRecord? FindMember(NodeId node) => Seen.Members.Members.GetValueOrDefault(node);

    public Task<Reply?> AskAsync(Command command, CancellationToken cancel) => nodes.Driver.AskAsync(Seen.Index, command, cancel);

    public Task<IReadOnlyList<WorkerGroup>?> LookAtWorkersAsync() =>
        Task.FromResult<IReadOnlyList<WorkerGroup>?>([.. Pools.GroupsOn(node => node == Self)]);

    public CallInvoker InvokerOf(MemberRecord member)
    {
        var other = nodes.Driver.Sights.First(sight => sight.Id == member.Id);
        return other.IsUp && !Seen.CutOffFrom.Contains(other.Index)
            ? new LocalInvoker(new SimulatedApi(nodes, other.Index), Stopping)
            : throw new RpcException(new Status(StatusCode.Unavailable, $"{other.Name} cannot be reached."));
    }

    public Guid NewGuid() => nodes.NewGuid();
}

/// <summary>An immutable snapshot of a simulated node, which threads other than the <c>Driver</c> may read.</summary>
internal sealed record NodeSight(int Index, NodeId Id, bool IsUp, MembersSnapshot Members, PoolDirectory Pools)
{
    /// <summary>The nodes on the other side of a partition.</summary>
    public required IReadOnlyList<int> CutOffFrom { get; init; }

    public required int ClusterLevel { get; init; }

    public string Name => NameOf(Index);

    public static string NameOf(int index) => FormattableString.Invariant($"node-{index}");
}
