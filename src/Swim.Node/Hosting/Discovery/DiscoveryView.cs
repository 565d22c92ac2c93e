using Swim.Core.Membership;

namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// Interprets one read of the discovery table's member list for the local node, in light of the <paramref name="members"/> that the node
/// knows through the membership protocol. It decides whom to contact and what to write back. The list can contain entries of several
/// clusters.
/// </summary>
internal sealed class DiscoveryView(
    IReadOnlyList<ListedMember> list, ListedMember localEntry, MembersSnapshot members, RenewalTracker renewals)
{
    public IReadOnlyList<ListedMember> All => list;

    public ListedMember LocalEntry => localEntry with { Cluster = Cluster };

    public bool IsListed => list.Any(IsLocal);

    /// <summary>True if no listed node can still be running, and this node knows no live peer.</summary>
    public bool IsAbandoned => list.All(entry => renewals.IsSilent(entry) || IsReplaced(entry))
        && !Peers.Any(static member => member.State is MemberState.Alive or MemberState.Suspect);

    /// <summary>
    /// The entries that a new node contacts. They all belong to one cluster, because a node that contacted two would merge them.
    /// </summary>
    public List<ListedMember> ToJoin
    {
        get
        {
            var first = list.FirstOrDefault(IsKnown) ?? list.FirstOrDefault(localEntry.SharesKeysWith);
            return [.. list.Where(entry => entry.Cluster == first?.Cluster && localEntry.SharesKeysWith(entry))];
        }
    }

    /// <summary>The entries that a member contacts: those of its own cluster that it doesn't reach at their listed address.</summary>
    public List<ListedMember> Unreached => [.. list.Where(entry => !IsLocal(entry) && IsInLocalCluster(entry) && !IsReached(entry))];

    /// <summary>The running members of other clusters.</summary>
    public List<ListedMember> OtherClusterMembers => [.. list.Where(entry => !IsInLocalCluster(entry) && renewals.IsRunning(entry))];

    /// <summary>The addresses of this cluster's members that may be running, or that must not be removed.</summary>
    public HashSet<string> Addresses =>
    [
        localEntry.Address,
        .. list.Where(entry => IsInLocalCluster(entry) && (entry.HasSoleCopies || !renewals.IsSilent(entry)))
            .Select(static entry => entry.Address),
    ];

    /// <summary>
    /// The list to write back, with this node's entry renewed. A silent entry stays only as long as its node is a member.
    /// </summary>
    public List<ListedMember> Renewed
    {
        get
        {
            var kept = list.Where(entry => IsMember(entry) || !renewals.IsSilent(entry))
                .Select(entry => IsLocal(entry) ? LocalEntry : entry);
            return IsListed ? [.. kept] : [.. kept, LocalEntry];
        }
    }

    /// <summary>The list without this node's entry. It is null if removing the entry would hide a cluster that is still running.</summary>
    public List<ListedMember>? WithoutLocalEntry => !Peers.Any() || list.Any(entry => !IsLocal(entry) && IsMember(entry))
        ? [.. list.Where(entry => !IsLocal(entry))]
        : null;

    private string Cluster => field ??= (list.FirstOrDefault(IsKnown) ?? localEntry).Cluster;

    private IEnumerable<MemberRecord> Peers =>
        members.Members.Values.Where(member => member.Id != localEntry.Id && member.State != MemberState.Left);

    private bool IsLocal(ListedMember entry) => entry.Node == localEntry.Node;

    private bool IsKnown(ListedMember entry) => members.Members.ContainsKey(entry.Id);

    private bool IsMember(ListedMember entry) => members.Members.GetValueOrDefault(entry.Id) is { State: not MemberState.Left };

    private bool IsInLocalCluster(ListedMember entry) => IsKnown(entry) || entry.Cluster == Cluster;

    /// <summary>Returns true if this node has taken over the entry's machine and port, so that the entry's node can't be running.</summary>
    private bool IsReplaced(ListedMember entry) => entry.Machine == localEntry.Machine && entry.Address == localEntry.Address;

    private bool IsReached(ListedMember entry) =>
        members.Members.GetValueOrDefault(entry.Id) is { State: MemberState.Alive } member && member.Meta.GrpcAddress == entry.Address;
}
