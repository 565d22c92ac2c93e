using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Core.Placement;

/// <summary>A broken link between two live members, as the first of them reports it.</summary>
internal sealed record ReportedLink(MemberRecord From, MemberRecord To, LinkError Error, bool IsLasting);

/// <summary>
/// The consequences of the members' link reports. It depends only on the member list, so all nodes agree on who plans a bucket. It is
/// immutable, and any thread may read it. See docs/internals/links.md.
/// </summary>
internal sealed class Connectivity
{
    private readonly MembersSnapshot _members;
    private readonly HashSet<NodeId> _cutOff = [];
    private readonly HashSet<NodeId> _partlyConnected = [];
    private readonly bool _hasHealthyMajority;

    public Connectivity(MembersSnapshot members)
    {
        _members = members;
        var all = members.Members.Values.Where(static member => member.State != MemberState.Left).ToList();
        BrokenLinks =
        [
            .. from member in all
               where member.IsLive && member.Meta.Links.Broken.Count > 0
               from link in member.Meta.Links.Broken
               let peer = members.Members.GetValueOrDefault(link.Peer)
               where peer is { IsLive: true }
               select new ReportedLink(member, peer, link.Error, link.IsLasting),
        ];

        // A member that only reports its links would choose other planners.
        IsEnforced = all.TrueForAll(static member => !member.Meta.Links.IsAdvisory);
        if (!IsEnforced) return;
        _cutOff.UnionWith(all.Where(static member => member.IsLive && member.Meta.Links.IsCutOff).Select(static member => member.Id));
        foreach (var link in BrokenLinks.Where(link => link.IsLasting && !_cutOff.Contains(link.From.Id) && !_cutOff.Contains(link.To.Id)))
            _partlyConnected.UnionWith([link.From.Id, link.To.Id]);
        var ring = all.FindAll(static member => member.IsOnRing);
        _hasHealthyMajority = 2 * ring.Count(member => member.IsLive && !_cutOff.Contains(member.Id)) > ring.Count;
    }

    /// <summary>The reported links, ordered by the IDs of their ends.</summary>
    public IReadOnlyList<ReportedLink> BrokenLinks { get; }

    /// <summary>False if the reports are only shown, because a member of the previous release has opted out.</summary>
    public bool IsEnforced { get; }

    /// <summary>True if the reports change no planner and no executor.</summary>
    public bool IsWhole => _cutOff.Count == 0 && _partlyConnected.Count == 0;

    /// <summary>
    /// Returns true if the member is cut off, and most members are up and not cut off. They take over its work. Without such a majority,
    /// the member works as in a partition, so no fault demotes everybody.
    /// </summary>
    public bool IsDemoted(NodeId member) => _hasHealthyMajority && _cutOff.Contains(member);

    /// <summary>Returns true if two members must treat each other as down, although both answer probes.</summary>
    public bool Separates(NodeId one, NodeId other) => _cutOff.Count > 0 && one != other
        && (_cutOff.Contains(one) || _cutOff.Contains(other)) && (_hasHealthyMajority || IsBroken(one, other));

    /// <summary>Returns true if neither member should send tasks to the other.</summary>
    public bool Avoids(NodeId one, NodeId other) =>
        Separates(one, other) || (_partlyConnected.Contains(one) && _partlyConnected.Contains(other) && IsBroken(one, other));

    /// <summary>Returns the member's place among a bucket's owners: connected, then partly connected, then cut off.</summary>
    public int RankOf(NodeId member) => _cutOff.Contains(member) ? 2 : _partlyConnected.Contains(member) ? 1 : 0;

    /// <summary>Returns true if a link to or from the member is broken with this error.</summary>
    public bool HasError(NodeId member, LinkError error) =>
        BrokenLinks.Any(link => link.Error == error && (link.From.Id == member || link.To.Id == member));

    private bool IsBroken(NodeId one, NodeId other) => one != other && (Reports(one, other) || Reports(other, one));

    private bool Reports(NodeId member, NodeId peer) => _members.Members.GetValueOrDefault(member)?.Meta.Links is { } report
        && (report.Lists(peer) || report is { IsCutOff: true, IsTruncated: true });
}
