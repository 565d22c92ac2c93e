using Swim.Core.Membership;

namespace Swim.Node.Hosting.Discovery;

/// <summary>
/// Interprets one read of the discovery table's member list for the local node, in light of the <paramref name="members"/> that the node
/// knows through the membership protocol. It decides whom to contact and what to write back. The list can contain entries of several
/// clusters.
/// </summary>
internal sealed class ListView(IReadOnlyList<ListedMember> list, ListedMember own, MembersSnapshot members, Renewals renewals)
{
    public IReadOnlyList<ListedMember> All => list;

    public ListedMember Own => own with { Cluster = Cluster };

    public bool IsListed => list.Any(IsOwn);

    /// <summary>True if no listed node can still be running, and this node knows no live peer.</summary>
    public bool IsDeserted => list.All(entry => renewals.IsSilent(entry) || IsReplaced(entry))
        && !Others.Any(static member => member.State is MemberState.Alive or MemberState.Suspect);

    /// <summary>
    /// The entries that a new node contacts. They all belong to one cluster, because a node that contacted two would merge them.
    /// </summary>
    public List<ListedMember> ToJoin
    {
        get
        {
            var first = list.FirstOrDefault(IsKnown) ?? list.FirstOrDefault(own.SharesKeysWith);
            return [.. list.Where(entry => entry.Cluster == first?.Cluster && own.SharesKeysWith(entry))];
        }
    }

    /// <summary>The entries that a member contacts: those of its own cluster that it doesn't reach at their listed address.</summary>
    public List<ListedMember> OutOfTouch => [.. list.Where(entry => !IsOwn(entry) && IsOfOwnCluster(entry) && !IsReached(entry))];

    /// <summary>The running members of other clusters.</summary>
    public List<ListedMember> Strangers => [.. list.Where(entry => !IsOfOwnCluster(entry) && renewals.IsRunning(entry))];

    /// <summary>The addresses of this cluster's members that may be running, or that must not be removed.</summary>
    public HashSet<string> Addresses =>
    [
        own.Address,
        .. list.Where(entry => IsOfOwnCluster(entry) && (entry.HasSoleCopies || !renewals.IsSilent(entry)))
            .Select(static entry => entry.Address),
    ];

    /// <summary>
    /// The list to write back, with this node's entry renewed. A silent entry stays only as long as its node is a member.
    /// </summary>
    public List<ListedMember> Renewed
    {
        get
        {
            var kept = list.Where(entry => IsMember(entry) || !renewals.IsSilent(entry)).Select(entry => IsOwn(entry) ? Own : entry);
            return IsListed ? [.. kept] : [.. kept, Own];
        }
    }

    /// <summary>The list without this node's entry. It is null if removing the entry would hide a cluster that is still running.</summary>
    public List<ListedMember>? WithoutOwn => !Others.Any() || list.Any(entry => !IsOwn(entry) && IsMember(entry))
        ? [.. list.Where(entry => !IsOwn(entry))]
        : null;

    private string Cluster => field ??= (list.FirstOrDefault(IsKnown) ?? own).Cluster;

    private IEnumerable<MemberRecord> Others =>
        members.Members.Values.Where(member => member.Id != own.Id && member.State != MemberState.Left);

    private bool IsOwn(ListedMember entry) => entry.Node == own.Node;

    private bool IsKnown(ListedMember entry) => members.Members.ContainsKey(entry.Id);

    private bool IsMember(ListedMember entry) => members.Members.GetValueOrDefault(entry.Id) is { State: not MemberState.Left };

    private bool IsOfOwnCluster(ListedMember entry) => IsKnown(entry) || entry.Cluster == Cluster;

    /// <summary>Returns true if this node has taken over the entry's machine and port, so that the entry's node can't be running.</summary>
    private bool IsReplaced(ListedMember entry) => entry.Machine == own.Machine && entry.Address == own.Address;

    private bool IsReached(ListedMember entry) =>
        members.Members.GetValueOrDefault(entry.Id) is { State: MemberState.Alive } member && member.Meta.GrpcAddress == entry.Address;
}
