using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>What the node's other parts tell: of the members that are to be saved, and of the language.</content>
public sealed partial class MembershipCore
{
    private const int SavedAtOnceMax = 16;

    private int _savedDepartures;
    private HashSet<NodeId> _savedMembers = [];

    /// <summary>The cluster uses that level of the workflow language: nodes below it do not join any more.</summary>
    public void OnLevelRaised(int level) => _roster.Level = level;

    /// <summary>The disk had no room for the last <see cref="PersistKnown"/>: another one follows a little later.</summary>
    public void OnKnownNotSaved(Now now, Outbox outbox)
    {
        if (!Begin(now, outbox)) return;
        ArmIfIdle(MembershipTimer.Persist, now.After(_options.PersistDelay), outbox);
        Finish(now, outbox);
    }

    // A member that has left does not say so again. In a small cluster, nobody else may be there to tell this node after a crash.
    private void SaveDepartures(Outbox outbox)
    {
        if (!IsReady || _roster.Live.Count >= _options.FarewellPeers) return;
        var departures = Members.Members.Values.Count(static member => member.State == MemberState.Left);
        if (departures > _savedDepartures) outbox.Add(new PersistKnown(Members));
        _savedDepartures = departures;
    }

    // A node that forgot its first peer in a crash would acknowledge work at the level k with its one disk. One that forgot most of the
    // members would count a minority as a quorum. So in a small cluster, they are saved before the state core hears of them.
    private void SaveArrivals(Outbox outbox)
    {
        var isLarge = Math.Min(_savedMembers.Count, _roster.Live.Count) >= SavedAtOnceMax;
        if (!IsReady || isLarge) return;
        var members = Members.Members.Values.Where(static one => one.State != MemberState.Left).Select(static one => one.Id).ToHashSet();
        if (members.Count > 1 && !members.IsSubsetOf(_savedMembers)) outbox.Add(new PersistKnown(Members));
        _savedMembers = members;
    }
}
