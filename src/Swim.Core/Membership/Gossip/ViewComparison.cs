using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Compares this node's member table with the fingerprints (hashes of the sender's table) in the acks that it receives. Gossip can miss a
/// node, and a fingerprint that stays different reveals that. The class then starts a push-pull, which is a full exchange of member lists,
/// without waiting for the periodic one. It is used only by the membership loop.
/// </summary>
internal sealed class ViewComparison(Roster roster, PushPullExchange pushPull, SwimOptions options)
{
    // A difference that remains this many periods after the last change isn't just an update in transit.
    private const int QuietPeriods = 3;
    private const int PushPullIntervalPeriods = 10;

    private long _nextPushPullTicks;
    private MemberRecord? _confirmedLocalRecord;

    /// <summary>The number of acks whose sender had a different table, including differences from updates in transit.</summary>
    public long Mismatches { get; private set; }

    /// <summary>True if another member was seen to have the same table, including this node's current record.</summary>
    public bool IsLocalRecordConfirmed => ReferenceEquals(_confirmedLocalRecord, roster.Local.Record);

    /// <summary>Records the fingerprint of another member's table.</summary>
    public void OnFingerprint(ulong fingerprint)
    {
        if (fingerprint == roster.Table.Fingerprint) _confirmedLocalRecord = roster.Local.Record;
    }

    /// <summary>
    /// Handles an ack. <paramref name="dead"/> is the member if it was considered dead, or else null. A dead member that responds always
    /// gets a push-pull.
    /// </summary>
    public void OnAck(in SwimMessage message, MemberRecord? dead, Now now, Outbox outbox)
    {
        if (message.Fingerprint != roster.Table.Fingerprint) Mismatches++;
        OnFingerprint(message.Fingerprint);
        if (dead is not null) pushPull.Start(dead, now, outbox);
        else PushPullIfStillDifferent(message, now, outbox);
    }

    private void PushPullIfStillDifferent(in SwimMessage message, Now now, Outbox outbox)
    {
        if (message.Fingerprint == roster.Table.Fingerprint || roster.PendingUpdates.Count > 0 || now.Ticks < _nextPushPullTicks) return;
        if (now.Since(roster.LastChangeTicks) < QuietPeriods * options.ProtocolPeriod || roster.Table.Find(message.From) is not { } peer)
            return;
        _nextPushPullTicks = now.After(PushPullIntervalPeriods * options.ProtocolPeriod);
        pushPull.Start(peer, now, outbox);
    }
}
