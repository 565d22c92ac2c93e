using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>This part decides when the member list is saved to disk, and receives the cluster's language level.</content>
public sealed partial class MembershipCore
{
    private const int ImmediateSaveMembersMax = 16;

    private int _savedDepartureCount;
    private HashSet<NodeId> _savedMembers = [];

    /// <summary>Records the cluster's language level. Nodes that don't support this level can no longer join.</summary>
    public void OnLevelRaised(int level) => _roster.Level = level;

    /// <summary>
    /// Reports that the last <see cref="PersistKnown"/> failed because the disk was full. The core requests another save a little later.
    /// </summary>
    public void OnKnownNotSaved(Now now, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        ArmIfIdle(MembershipTimer.Persist, now.After(_options.PersistDelay), outbox);
        FinishInput(now, outbox);
    }

    // Departures are saved immediately in a small cluster. A member that has left doesn't announce that again, and after a crash there may
    // be no other node to report it.
    private void SaveDepartures(Outbox outbox)
    {
        if (!IsReady || _roster.Live.Count >= _options.FarewellPeers) return;
        var departures = Members.Members.Values.Count(static member => member.State == MemberState.Left);
        if (departures > _savedDepartureCount) outbox.Add(new PersistKnown(Members));
        _savedDepartureCount = departures;
    }

    // In a small cluster, new members are saved before the state core learns of them. A node that forgot its first peer in a crash would
    // acknowledge durability level K with a single disk. A node that forgot most members would count a minority as a quorum.
    private void SaveArrivals(Outbox outbox)
    {
        var isLarge = Math.Min(_savedMembers.Count, _roster.Live.Count) >= ImmediateSaveMembersMax;
        if (!IsReady || isLarge) return;
        var members = Members.Members.Values.Where(static member => member.State != MemberState.Left).Select(static member => member.Id)
            .ToHashSet();
        if (members.Count > 1 && !members.IsSubsetOf(_savedMembers)) outbox.Add(new PersistKnown(Members));
        _savedMembers = members;
    }
}
