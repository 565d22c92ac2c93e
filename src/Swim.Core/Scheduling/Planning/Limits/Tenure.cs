using Swim.Core.Ownership;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Limits;

/// <summary>From when on this node may grant the permits of a limit: one lease after another node can have granted any.</summary>
internal sealed class Tenure(ReplicaCall call)
{
    // Nobody takes the place of a node that is silent for less.
    private static readonly TimeSpan Standstill = TimeSpan.FromSeconds(2);

    private readonly Queue<(Placement Placement, long UntilTicks)> _former = [];
    private Placement? _placement;
    private long _lastTicks;

    /// <summary>Until when it may have missed what planners said, since it has just started or stood still.</summary>
    public long DeafUntilTicks { get; private set; } = long.MinValue;

    /// <summary>With each call of the core. True where owners may have changed.</summary>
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

    /// <summary>Null where another node owns the limit.</summary>
    public long? GrantsFrom(LimitKey key)
    {
        if (key.OwnerIn(call.Placement) != call.Self) return null;
        if (!call.Placement.OtherHolders.Any()) return long.MinValue;
        return _former.Where(one => key.OwnerIn(one.Placement) != call.Self).Select(static one => one.UntilTicks)
            .Append(DeafUntilTicks).Max();
    }
}
