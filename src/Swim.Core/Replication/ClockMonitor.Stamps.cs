using Swim.Core.Clocks;
using Swim.Core.Contract;

namespace Swim.Core.Replication;

/// <content>Judges this node's stamps, which stay ahead after a clock that was ahead has been corrected.</content>
internal sealed partial class ClockMonitor
{
    private static readonly Refused StampsRefusal = new(
        RefusalReason.Unavailable,
        "CLOCK_OFF",
        "This node's data has timestamps in the future; it accepts no writes. Use another node, or stop it and run 'swim log restamp'.");

    /// <summary>The clock that stamps this node's writes.</summary>
    public HybridLogicalClock Stamps { get; init; } = new();

    /// <summary>How far the latest stamp is ahead, where that is too far for others to take it and the clock is not off; else 0.</summary>
    public long StampsAheadMs { get; private set; }

    /// <summary>True while the stamps are ahead and another member is up. A node that is alone goes on working.</summary>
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

    // This node's clock and the peers' must both say so, since either may be behind. If all peers refuse, their word is enough.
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
/// This node's latest stamp is <paramref name="ByMs"/> ahead of the time; 0: it no longer is. Where the stamps
/// <paramref name="AreRefused"/> by other members, it originates nothing.
/// </summary>
internal sealed record StampsAreAhead(long ByMs, bool AreRefused) : Notice;
