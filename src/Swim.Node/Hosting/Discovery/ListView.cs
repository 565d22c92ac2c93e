using Swim.Core.Membership;

namespace Swim.Node.Hosting.Discovery;

/// <summary>What one reading of the list means to the node <paramref name="own"/>, which knows these <paramref name="members"/>.</summary>
internal sealed class ListView(IReadOnlyList<ListedMember> list, ListedMember own, MembersSnapshot members, Renewals renewals)
{
    public IReadOnlyList<ListedMember> All => list;

    public ListedMember Own => own with { Cluster = Cluster };

    public bool IsListed => list.Any(IsOwn);

    /// <summary>True where no listed node can still be running, and none has been in touch with this one.</summary>
    public bool IsDeserted => list.All(entry => renewals.IsSilent(entry) || IsReplaced(entry))
        && !Others.Any(static member => member.State is MemberState.Alive or MemberState.Suspect);

    /// <summary>Whom a new node calls. They are of one cluster, since a node that called two would merge them.</summary>
    public List<ListedMember> ToJoin
    {
        get
        {
            var first = list.FirstOrDefault(IsKnown) ?? list.FirstOrDefault(own.SharesKeysWith);
            return [.. list.Where(entry => entry.Cluster == first?.Cluster && own.SharesKeysWith(entry))];
        }
    }

    /// <summary>Whom a member calls: those of its cluster that it does not reach at their listed address.</summary>
    public List<ListedMember> OutOfTouch => [.. list.Where(entry => !IsOwn(entry) && IsOfOwnCluster(entry) && !IsReached(entry))];

    /// <summary>The running members of other clusters.</summary>
    public List<ListedMember> Strangers => [.. list.Where(entry => !IsOfOwnCluster(entry) && renewals.IsRunning(entry))];

    /// <summary>The addresses of those in this cluster that may be running, or must not be removed.</summary>
    public HashSet<string> Addresses =>
    [
        own.Address,
        .. list.Where(entry => IsOfOwnCluster(entry) && (entry.HasSoleCopies || !renewals.IsSilent(entry)))
            .Select(static entry => entry.Address),
    ];

    /// <summary>The list with this node's entry renewed in its place. A silent entry stays only as long as its node is a member.</summary>
    public List<ListedMember> Renewed
    {
        get
        {
            var kept = list.Where(entry => IsMember(entry) || !renewals.IsSilent(entry)).Select(entry => IsOwn(entry) ? Own : entry);
            return IsListed ? [.. kept] : [.. kept, Own];
        }
    }

    /// <summary>The list without this node; null where that would hide a cluster that goes on.</summary>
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

    private bool IsReplaced(ListedMember entry) => entry.Machine == own.Machine && entry.Address == own.Address;

    private bool IsReached(ListedMember entry) =>
        members.Members.GetValueOrDefault(entry.Id) is { State: MemberState.Alive } member && member.Meta.GrpcAddress == entry.Address;
}
