using Swim.Core.Clocks;
using Swim.Core.Contract;

namespace Swim.Core.Replication;

/// <content>
/// This part detects that the node's own timestamps are in the future. The hybrid logical clock never goes back, so timestamps stay ahead
/// even after a fast clock has been corrected.
/// </content>
internal sealed partial class ClockMonitor
{
    private static readonly Refused StampsRefusal = new(
        RefusalReason.Unavailable,
        "CLOCK_OFF",
        "This node's data has timestamps in the future; it accepts no writes. Use another node, or stop it and run 'swim log restamp'.");

    /// <summary>The clock that supplies the timestamps of this node's writes.</summary>
    public HybridLogicalClock Stamps { get; init; } = new();

    /// <summary>
    /// How far the latest timestamp is in the future, if that is too far for other nodes to accept. Otherwise 0. It is also 0 while the
    /// clock itself is off.
    /// </summary>
    public long StampsAheadMs { get; private set; }

    /// <summary>True while this node's timestamps are too far ahead and another member is up. A node that is alone keeps working.</summary>
    public bool AreStampsRefused { get; private set; }

    private void JudgeStamps()
    {
        var was = (IsAhead: StampsAheadMs > 0, AreRefused: AreStampsRefused);
        StampsAheadMs = OffByMs == 0 && MeasureStamps() is > HybridLogicalClock.HoldAheadMs and var aheadMs ? aheadMs : 0;
        AreStampsRefused = StampsAheadMs > 0 && call.Placement.LivePeers.Any();
        if (was == (StampsAheadMs > 0, AreStampsRefused)) return;
        if (OffByMs == 0) call.Outbox.Notify(new StampsAreAhead(StampsAheadMs, AreStampsRefused));
        if (was.AreRefused == AreStampsRefused) return;
        _askAt = call.Now.Ticks;
        Say();
    }

    // Timestamps count as ahead only by both the local clock and the peers' median clock, because either of them may be slow. If all live
    // peers reject this node's writes, the peers' clocks alone decide.
    private long MeasureStamps()
    {
        var byOwnMs = Stamps.Last.PhysicalMs - call.Now.WallMs;
        if (_samples.Count == 0 || (byOwnMs <= HybridLogicalClock.HoldAheadMs && _refusedBy.Count == 0)) return byOwnMs;
        var offsets = _samples.Values.Select(OffsetOf).Order().ToList();
        var byPeersMs = byOwnMs - offsets[(offsets.Count - 1) / 2];
        return call.Placement.LivePeers.All(_refusedBy.ContainsKey) ? byPeersMs : Math.Min(byOwnMs, byPeersMs);
    }
}

/// <summary>
/// Reports that this node's latest timestamp is <paramref name="ByMs"/> milliseconds in the future. Zero means that the problem is over. If
/// <paramref name="AreRefused"/> is true, other members reject the timestamps, so this node accepts no writes.
/// </summary>
internal sealed record StampsAreAhead(long ByMs, bool AreRefused) : Notice;
