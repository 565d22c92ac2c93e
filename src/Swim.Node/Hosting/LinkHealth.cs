using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Node.Observability;
using Swim.Node.Transport;

namespace Swim.Node.Hosting;

/// <summary>
/// Reports the cluster's broken links to the log, the health checks and the metrics. The membership loop updates it, and any thread may
/// read it.
/// </summary>
internal sealed class LinkHealth(NodeId self, LinkTester tester, LinkLog log)
{
    private volatile Connectivity _connectivity = new(MembersSnapshot.Empty);

    public LinkTester Tester => tester;

    public Connectivity Connectivity => _connectivity;

    public IReadOnlyList<ReportedLink> BrokenLinks => _connectivity.BrokenLinks;

    /// <summary>The number of members that this node can't call.</summary>
    public int OwnBrokenCount => BrokenLinks.Count(link => link.From.Id == self);

    public bool IsDemoted => _connectivity.IsDemoted(self);

    /// <summary>Says why this node is cut off, or is null if it isn't.</summary>
    public string? DemotionReason => IsDemoted ? $"The node is cut off from most members, which have taken over its work. {Problem}" : null;

    /// <summary>Describes the broken links, beginning with this node's own. It is null if there are none.</summary>
    public string? Problem => LinkText.Describe([.. BrokenLinks.OrderBy(link => link.From.Id != self && link.To.Id != self)]);

    public void OnMembers(MembersSnapshot members)
    {
        var wasDemoted = IsDemoted;
        _connectivity = new Connectivity(members);
        tester.RetainLive(members);
        if (IsDemoted && !wasDemoted) log.Demoted(Problem ?? "");
        else if (wasDemoted && !IsDemoted) log.Restored();
    }

    public void OnBroke(LinkBroke link) =>
        log.Broke(
            link.Name, link.Id, link.Address, LinkText.Describe(link.Error), tester.LastErrorOf(link.Id) ?? "no answer so far");

    public void OnRecovered(LinkRecovered link) => log.Recovered(link.Name, link.Id);
}
