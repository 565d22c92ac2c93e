using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// The members that left for good, in the order in which this node heard of it; those first that it never knew otherwise. The table remembers them, so that old news does not
/// bring them back, until a newcomer needs the place: then the first is forgotten. Owned by one loop.
/// </summary>
internal sealed class Departed
{
    /// <summary>So long a member that this node saw leave is remembered in any case: far longer than a rumour or a call is under way.</summary>
    public static readonly TimeSpan Kept = TimeSpan.FromHours(1);

    private readonly List<(NodeId Id, long Ticks)> _members = [];

    /// <summary>
    /// A member has left that was not among them. One that was not known, or was removed, which is remembered elsewhere, is not remembered any longer than there is room: or a node that joins a full cluster, and a full one that
    /// starts as a whole, would take in nobody.
    /// </summary>
    public void Add(NodeId id, bool wasKnown, Now now)
    {
        if (wasKnown) _members.Add((id, now.Ticks));
        else _members.Insert(0, (id, long.MinValue));
    }

    /// <summary>One of them is back, or forgotten.</summary>
    public void Remove(NodeId id) => _members.RemoveAt(_members.FindIndex(member => member.Id == id));

    /// <summary>Who may be forgotten now; none when nobody left long enough ago.</summary>
    public NodeId Oldest(Now now) => _members is [var first, ..] && first.Ticks <= now.Ticks - Kept.Ticks ? first.Id : NodeId.None;
}
