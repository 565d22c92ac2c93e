using System.Collections.Immutable;
using Swim.V1;

namespace Swim.EntityFrameworkCore.Ownership;

/// <summary>Describes how the program that wrote an outbox row is related to a relay's cluster.</summary>
internal enum RowOwner
{
    /// <summary>The writer's node is or was a member, or the row isn't bound to a node and may run in this cluster.</summary>
    ThisCluster,

    /// <summary>The row has this cluster's name and environment, but its node isn't a member.</summary>
    UnknownNode,

    /// <summary>The row belongs to the cluster whose backup this cluster was restored from.</summary>
    Predecessor,

    /// <summary>The row belongs to a cluster with a different name or environment.</summary>
    OtherCluster,
}

/// <summary>
/// An immutable snapshot of what an application knows about its cluster. The outbox uses it to tag new rows, and to decide which rows this
/// cluster may submit.
/// </summary>
/// <param name="Environment">The name of the host environment, such as Production.</param>
/// <param name="Tag">The tag for the rows that the application writes now.</param>
internal sealed record ClusterView(string Environment, RowTag Tag)
{
    private const int KnownMax = 10_000;

    /// <summary>True if the last request for the member list was answered by a node that has joined its cluster.</summary>
    public bool IsCurrent { get; init; }

    public bool HasNode => Tag.Node != RowTag.NoNode;

    public IEnumerable<string> DownMemberNames =>
        RingMembers.Where(static member => member.State != MemberState.Alive).Select(static member => member.Name);

    private IReadOnlyList<Member> Members { get; init; } = [];

    // This includes former members, which the cluster itself no longer lists.
    private ImmutableHashSet<string> KnownNodeIds { get; init; } = [];

    private string? PredecessorScope { get; init; }

    private IEnumerable<Member> RingMembers => Members.Where(static member => member.State != MemberState.Left && !member.Leaving);

    /// <summary>Returns the snapshot updated with a response, which is null if the request failed.</summary>
    public ClusterView With(GetMembersResponse? response)
    {
        if (response is not { Joining: false } || response.Members.FirstOrDefault(static member => member.Self) is not { } self)
            return this with { IsCurrent = false };
        var nodes = response.Members.Select(static member => member.NodeId).Concat(response.RemovedNodeIds);
        return this with
        {
            Tag = new RowTag(RowTag.ScopeOf(response.Cluster, Environment), RowKind.Waiting, self.NodeId),
            IsCurrent = true,
            Members = response.Members,
            KnownNodeIds = (KnownNodeIds.Count < KnownMax ? KnownNodeIds : []).Union(nodes),
            PredecessorScope = response.RestoredFrom.Length > 0 ? RowTag.ScopeOf(response.RestoredFrom, Environment) : PredecessorScope,
        };
    }

    // A member's rows belong to this cluster whatever their scope, because the hosts of one cluster may have different environments.
    public RowOwner OwnerOf(RowTag? tag)
    {
        if (tag is null || KnownNodeIds.Contains(tag.Node) || tag.Scope == RowTag.ScopeOf(null, Environment)) return RowOwner.ThisCluster;
        if (tag.Scope == Tag.Scope) return tag.Node == RowTag.NoNode ? RowOwner.ThisCluster : RowOwner.UnknownNode;
        return tag.Scope == PredecessorScope ? RowOwner.Predecessor : RowOwner.OtherCluster;
    }

    /// <summary>Returns true if the node is alive, and enough members are alive to reach the durability level K.</summary>
    public bool CanReplicate(string node) => IsCurrent && Find(node)?.State == MemberState.Alive
        && RingMembers.Count(static member => member.State == MemberState.Alive) >= Math.Min(2, RingMembers.Count());

    /// <summary>Returns true if a former member has left, was removed, or was replaced by another node at its address.</summary>
    public bool IsGone(string node) => IsCurrent && Find(node) switch
    {
        null or { State: MemberState.Left } => true,
        { State: MemberState.Dead } dead =>
            Members.Any(member => member.State == MemberState.Alive && member.Host == dead.Host && member.GrpcPort == dead.GrpcPort),
        _ => false,
    };

    public string NameOf(string node) => Find(node)?.Name ?? node;

    private Member? Find(string node) => Members.FirstOrDefault(member => member.NodeId == node);
}
