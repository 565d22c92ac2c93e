using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Records when each member last sent a packet to this node. A member that sends packets isn't dead, even if it doesn't answer pings.
/// Reports from other nodes and unexpected acks don't count. The member table bounds the number of entries. It is used only by the
/// membership loop.
/// </summary>
internal sealed class LastHeardTracker
{
    private readonly Dictionary<NodeId, long> _heardTicksByMember = [];

    /// <summary>The time when any member was last heard from, or when this node started.</summary>
    public long LatestTicks { get; private set; }

    /// <summary>Records a packet from a member.</summary>
    public void OnPacket(NodeId id, Now now)
    {
        _heardTicksByMember[id] = now.Ticks;
        OnAnyTraffic(now);
    }

    /// <summary>Removes a member that is no longer in the table.</summary>
    public void Forget(NodeId id) => _heardTicksByMember.Remove(id);

    /// <summary>Records other evidence that this node is receiving, such as a push-pull response. It is also called at startup.</summary>
    public void OnAnyTraffic(Now now) => LatestTicks = now.Ticks;

    /// <summary>Returns the time when the member was last heard from, or null if it never was.</summary>
    public long? TicksOf(NodeId id) => _heardTicksByMember.TryGetValue(id, out var ticks) ? ticks : null;

    /// <summary>Returns true if the member was heard from after <paramref name="ticks"/>.</summary>
    public bool WasHeardSince(NodeId id, long ticks) => TicksOf(id) > ticks;
}
