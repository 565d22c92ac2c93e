using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>This part decides when the member list is saved to disk, and receives the cluster's language level.</content>
internal sealed partial class MembershipCore
{
    private const int ImmediateSaveMembersMax = 16;

    private int _savedDepartureCount;
    private HashSet<NodeId> _savedMembers = [];

    /// <summary>
    /// Records the cluster's language level. Nodes below it can no longer join, and members below it count as dead. This input may precede
    /// <see cref="Start"/>.
    /// </summary>
    public void OnLevelRaised(Now now, int level, Outbox outbox)
    {
        if (level <= _roster.Level) return;
        _roster.Level = level;
        if (!_isStarted || !BeginInput(now, outbox)) return;
        _roster.RejectOutdatedMembers(now, outbox);
        FinishInput(now, outbox);
    }

    /// <summary>
    /// Reports that the last <see cref="PersistKnown"/> failed because the disk was full. The core requests another save a little later.
    /// </summary>
    public void OnKnownNotSaved(Now now, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        ArmIfIdle(MembershipTimer.Persist, now.After(_options.PersistDelay), outbox);
        FinishInput(now, outbox);
    }

    // In a small cluster, a member's departure is saved immediately. A member that has left doesn't announce that again, so if this node
    // crashed first, there might be no other node to report it.
    private void SaveDepartures(Outbox outbox)
    {
        if (!IsReady || _roster.Live.Count >= _options.FarewellPeers) return;
        var departures = Members.Members.Values.Count(static member => member.State == MemberState.Left);
        if (departures > _savedDepartureCount) outbox.Add(new PersistKnown(Members));
        _savedDepartureCount = departures;
    }

    // In a small cluster, new members are saved before the state core learns of them. If a crash made this node forget its first peer, it
    // would believe that it is alone, and acknowledge writes that are on only one disk. If it forgot most members, it would count a
    // minority as a quorum.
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
