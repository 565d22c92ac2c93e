using Swim.Core.Placement;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Determines when this node may start to grant the permits of a limit that it owns. A previous owner's permits stay valid for one lease,
/// so this node waits that long after it gains a limit, starts, or recovers from a stall. Meanwhile, the planners' renewals tell it who
/// holds permits.
/// </summary>
internal sealed class LimitOwnerLease(TurnContext turn)
{
    // No other node takes over from a node that is silent for less than this.
    private static readonly TimeSpan StallThreshold = TimeSpan.FromSeconds(2);

    // The views of the cluster from the last lease period, each with the time at which the permits granted under it have expired.
    private readonly Queue<(PlacementView Placement, long UntilTicks)> _previousPlacements = [];
    private PlacementView? _placement;

    // The time of the last update. A long gap since then means that this node has stalled.
    private long _lastTicks;
    private bool _wasInMinority;

    /// <summary>The time until which this node may lack some planners' requests, because it has just started or stalled.</summary>
    public long RecoveryUntilTicks { get; private set; } = long.MinValue;

    /// <summary>
    /// Records the current time and members. Call it in every turn. Returns true if the owners of limits may have changed.
    /// </summary>
    public bool Update()
    {
        var (now, previous) = (turn.Now, _placement);
        var wasStalled = previous is null || now.Since(_lastTicks) >= StallThreshold;

        // The majority has chosen other owners meanwhile, whose permits this node doesn't know.
        wasStalled |= _wasInMinority != turn.IsInMinority;
        _wasInMinority = turn.IsInMinority;
        if (wasStalled) RecoveryUntilTicks = now.After(turn.Settings.Lease);
        (_placement, _lastTicks) = (turn.Placement, now.Ticks);
        while (_previousPlacements.TryPeek(out var oldest) && oldest.UntilTicks <= now.Ticks) _previousPlacements.Dequeue();
        if (ReferenceEquals(previous, _placement)) return wasStalled;
        if (previous is not null) _previousPlacements.Enqueue((previous, now.After(turn.Settings.Lease)));
        return true;
    }

    /// <summary>Returns the time from which this node may grant the limit's permits, or null if another node owns the limit.</summary>
    public long? GrantsFrom(LimitKey key)
    {
        if (key.OwnerIn(turn.Placement) != turn.Self) return null;
        if (turn.IsInMinority) return long.MaxValue;

        // A node that is alone has no previous owner to wait for.
        if (!turn.Placement.OtherHolders.Any()) return long.MinValue;
        return _previousPlacements.Where(entry => key.OwnerIn(entry.Placement) != turn.Self).Select(static entry => entry.UntilTicks)
            .Append(RecoveryUntilTicks).Max();
    }
}
