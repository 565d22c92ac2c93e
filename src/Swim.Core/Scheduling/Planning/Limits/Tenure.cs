using Swim.Core.Ownership;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Limits;

/// <summary>
/// Determines when this node may start to grant the permits of a limit that it owns. A previous owner's permits stay valid for one lease,
/// so this node waits that long after it gains a limit, starts, or recovers from a stall. Meanwhile, the planners' renewals tell it who
/// holds permits.
/// </summary>
internal sealed class Tenure(ReplicaCall call)
{
    // No other node takes over from a node that is silent for less than this.
    private static readonly TimeSpan Standstill = TimeSpan.FromSeconds(2);

    // The views of the cluster from the last lease period, each with the time at which the permits granted under it have expired.
    private readonly Queue<(Placement Placement, long UntilTicks)> _former = [];
    private Placement? _placement;
    private long _lastTicks;

    /// <summary>The time until which this node may lack some planners' requests, because it has just started or stalled.</summary>
    public long DeafUntilTicks { get; private set; } = long.MinValue;

    /// <summary>
    /// Records the current time and members. Call it in every turn. Returns true if the owners of limits may have changed.
    /// </summary>
    public bool Follow()
    {
        var (now, before) = (call.Now, _placement);
        var wasAway = before is null || now.Since(_lastTicks) >= Standstill;
        if (wasAway) DeafUntilTicks = now.After(call.Settings.Lease);
        (_placement, _lastTicks) = (call.Placement, now.Ticks);
        while (_former.TryPeek(out var oldest) && oldest.UntilTicks <= now.Ticks) _former.Dequeue();
        if (ReferenceEquals(before, _placement)) return wasAway;
        if (before is not null) _former.Enqueue((before, now.After(call.Settings.Lease)));
        return true;
    }

    /// <summary>Returns the time from which this node may grant the limit's permits, or null if another node owns the limit.</summary>
    public long? GrantsFrom(LimitKey key)
    {
        if (key.OwnerIn(call.Placement) != call.Self) return null;
        if (!call.Placement.OtherHolders.Any()) return long.MinValue;
        return _former.Where(one => key.OwnerIn(one.Placement) != call.Self).Select(static one => one.UntilTicks)
            .Append(DeafUntilTicks).Max();
    }
}
