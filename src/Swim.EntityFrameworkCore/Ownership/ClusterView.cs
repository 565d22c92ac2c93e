using System.Collections.Immutable;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Ownership;

/// <summary>How the writer of a row is related to a relay's cluster.</summary>
internal enum RowOwner
{
    /// <summary>It is or was a member, or the row may run in any cluster of this kind.</summary>
    ThisCluster,

    /// <summary>It has this cluster's name and environment, but is no member.</summary>
    Stranger,

    /// <summary>It is of the cluster from whose backup this one was restored.</summary>
    Predecessor,

    OtherCluster,
}

/// <summary>What a program knows of its cluster at one moment.</summary>
/// <param name="Environment">The name of the host's environment.</param>
/// <param name="Tag">The tag of the rows that the program writes now.</param>
internal sealed record ClusterView(string Environment, RowTag Tag)
{
    private const int KnownMax = 10_000;

    /// <summary>False unless the last question was answered by a node that has joined its cluster.</summary>
    public bool IsCurrent { get; init; }

    public bool HasNode => Tag.Node != RowTag.NoNode;

    public IEnumerable<string> NamesOfDown => Ring.Where(static one => one.State != MemberState.Alive).Select(static one => one.Name);

    private IReadOnlyList<Member> Members { get; init; } = [];

    // These include former members, which the cluster forgets.
    private ImmutableHashSet<string> Known { get; init; } = [];

    private string? PredecessorScope { get; init; }

    private IEnumerable<Member> Ring => Members.Where(static one => one.State != MemberState.Left && !one.Leaving);

    public ClusterView After(GetMembersResponse? answer)
    {
        if (answer is not { Joining: false } || answer.Members.FirstOrDefault(static one => one.Self) is not { } self)
            return this with { IsCurrent = false };
        var nodes = answer.Members.Select(static one => one.NodeId).Concat(answer.RemovedNodeIds);
        return this with
        {
            Tag = new RowTag(RowTag.ScopeOf(answer.Cluster, Environment), RowKind.Waiting, self.NodeId),
            IsCurrent = true,
            Members = answer.Members,
            Known = (Known.Count < KnownMax ? Known : []).Union(nodes),
            PredecessorScope = answer.RestoredFrom.Length > 0 ? RowTag.ScopeOf(answer.RestoredFrom, Environment) : PredecessorScope,
        };
    }

    // A member counts in any scope, since the hosts of one cluster may differ in their environment.
    public RowOwner OwnerOf(RowTag? tag)
    {
        if (tag is null || Known.Contains(tag.Node) || tag.Scope == RowTag.ScopeOf(null, Environment)) return RowOwner.ThisCluster;
        if (tag.Scope == Tag.Scope) return tag.Node == RowTag.NoNode ? RowOwner.ThisCluster : RowOwner.Stranger;
        return tag.Scope == PredecessorScope ? RowOwner.Predecessor : RowOwner.OtherCluster;
    }

    /// <summary>True if the node is up, and enough members are for the level k.</summary>
    public bool CanReplicate(string node) => IsCurrent && Find(node)?.State == MemberState.Alive
        && Ring.Count(static one => one.State == MemberState.Alive) >= Math.Min(2, Ring.Count());

    /// <summary>True if a node that was a member has left, was removed, or was replaced at its address.</summary>
    public bool IsGone(string node) => IsCurrent && Find(node) switch
    {
        null or { State: MemberState.Left } => true,
        { State: MemberState.Dead } dead =>
            Members.Any(one => one.State == MemberState.Alive && one.Host == dead.Host && one.GrpcPort == dead.GrpcPort),
        _ => false,
    };

    public string NameOf(string node) => Find(node)?.Name ?? node;

    private Member? Find(string node) => Members.FirstOrDefault(one => one.NodeId == node);
}
