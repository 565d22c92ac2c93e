using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Orders the members that have left permanently, to decide whose record is deleted when the member table is full. Their records are kept
/// so that old gossip can't bring them back. Members are listed in the order in which this node learned that they had left, after those
/// that it never knew as members. It is used only by the membership loop.
/// </summary>
internal sealed class DepartedMemberList
{
    /// <summary>
    /// The minimum time for which a member that this node saw leave is remembered. It is far longer than any gossip or call stays in
    /// transit.
    /// </summary>
    public static readonly TimeSpan MinimumRetention = TimeSpan.FromHours(1);

    private readonly List<(NodeId Id, long Ticks)> _members = [];

    /// <summary>
    /// Adds a member that has left and isn't in the list. A member that was unknown, or whose removal is recorded elsewhere, can be evicted
    /// immediately. Otherwise a node that joins a full cluster, or a full cluster that restarts as a whole, couldn't accept any new member.
    /// </summary>
    public void Add(NodeId id, bool wasKnown, Now now)
    {
        if (wasKnown) _members.Add((id, now.Ticks));
        else _members.Insert(0, (id, long.MinValue));
    }

    /// <summary>Removes a member that has returned or was deleted from the table.</summary>
    public void Remove(NodeId id) => _members.RemoveAt(_members.FindIndex(member => member.Id == id));

    /// <summary>Returns a member whose record may be deleted now, or <c>NodeId.None</c> if no member left long enough ago.</summary>
    public NodeId FindEvictable(Now now) =>
        _members is [var first, ..] && first.Ticks <= now.Ticks - MinimumRetention.Ticks ? first.Id : NodeId.None;
}
