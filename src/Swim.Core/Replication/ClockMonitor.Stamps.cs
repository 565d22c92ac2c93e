using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <content>
/// This part detects that the node's own timestamps are in the future. The hybrid logical clock never goes back, so timestamps stay ahead
/// even after a fast clock has been corrected. Other nodes reject a timestamp that is more than <c>HybridLogicalClock.HoldAheadMs</c>
/// ahead.
/// </content>
internal sealed partial class ClockMonitor
{
    private static readonly Refused TimestampsAheadRejection = new(
        RefusalReason.Unavailable,
        "CLOCK_OFF",
        "This node's data has timestamps in the future; it accepts no writes. Use another node, or stop it and run 'swim log restamp'.");

    /// <summary>The clock that supplies the timestamps of this node's writes.</summary>
    public HybridLogicalClock LogicalClock { get; init; } = new();

    /// <summary>
    /// How far the latest timestamp is in the future, if that is too far for other nodes to accept. Otherwise 0. It is also 0 while the
    /// clock itself is off.
    /// </summary>
    public long TimestampsAheadMs { get; private set; }

    /// <summary>True while this node's timestamps are too far ahead and another member is up. A node that is alone keeps working.</summary>
    public bool AreTimestampsRejected { get; private set; }

    private void EvaluateTimestamps()
    {
        var previous = (IsAhead: TimestampsAheadMs > 0, AreRefused: AreTimestampsRejected);
        TimestampsAheadMs = OffByMs == 0 && MeasureTimestampLead() is > HybridLogicalClock.HoldAheadMs and var aheadMs ? aheadMs : 0;
        AreTimestampsRejected = TimestampsAheadMs > 0 && turn.Placement.LivePeers.Any();
        if (previous == (TimestampsAheadMs > 0, AreTimestampsRejected)) return;
        if (OffByMs == 0) turn.Outbox.Notify(new StampsAreAhead(TimestampsAheadMs, AreTimestampsRejected));
        if (previous.AreRefused == AreTimestampsRejected) return;
        _nextPollTicks = turn.Now.Ticks;
        AnnounceStatus();
    }

    // Timestamps count as ahead only by both the local clock and the peers' median clock, because either of them may be slow. If all live
    // peers reject this node's writes, the peers' clocks alone decide.
    private long MeasureTimestampLead()
    {
        var localLeadMs = LogicalClock.Last.PhysicalMs - turn.Now.WallMs;
        if (_samples.Count == 0 || (localLeadMs <= HybridLogicalClock.HoldAheadMs && _rejectingUntilByPeer.Count == 0)) return localLeadMs;
        var offsets = _samples.Values.Select(OffsetOf).Order().ToList();
        var peerLeadMs = localLeadMs - offsets[(offsets.Count - 1) / 2];
        return turn.Placement.LivePeers.All(_rejectingUntilByPeer.ContainsKey) ? peerLeadMs : Math.Min(localLeadMs, peerLeadMs);
    }
}

/// <summary>
/// Reports that this node's latest timestamp is <paramref name="ByMs"/> milliseconds in the future. Zero means that the problem is over. If
/// <paramref name="AreRefused"/> is true, other members reject the timestamps, so this node accepts no writes.
/// </summary>
internal sealed record StampsAreAhead(long ByMs, bool AreRefused) : Notice;
