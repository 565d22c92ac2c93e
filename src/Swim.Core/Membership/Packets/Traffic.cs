using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Records when each member last sent a packet to this node. A member that sends packets isn't dead, even if it doesn't answer pings.
/// Reports from other nodes and unexpected acks don't count. The member table bounds the number of entries. It is used only by the
/// membership loop.
/// </summary>
internal sealed class Traffic
{
    private readonly Dictionary<NodeId, long> _heardTicks = [];

    /// <summary>The time when any member was last heard from, or when this node started.</summary>
    public long LatestTicks { get; private set; }

    /// <summary>Records a packet from a member.</summary>
    public void OnPacket(NodeId id, Now now)
    {
        _heardTicks[id] = now.Ticks;
        OnAnything(now);
    }

    /// <summary>Removes a member that is no longer in the table.</summary>
    public void Forget(NodeId id) => _heardTicks.Remove(id);

    /// <summary>Records other evidence that this node is receiving, such as a push-pull response. It is also called at startup.</summary>
    public void OnAnything(Now now) => LatestTicks = now.Ticks;

    /// <summary>Returns the time when the member was last heard from, or null if it never was.</summary>
    public long? LastHeard(NodeId id) => _heardTicks.TryGetValue(id, out var ticks) ? ticks : null;

    /// <summary>Returns true if the member was heard from after <paramref name="ticks"/>.</summary>
    public bool IsHeardSince(NodeId id, long ticks) => LastHeard(id) > ticks;
}
