using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Compares this node's member table with the fingerprints in the acks that it receives. Gossip can miss a node, and a fingerprint that
/// stays different reveals that before the next periodic push-pull does. The class then starts a push-pull early. It is used only by the
/// membership loop.
/// </summary>
internal sealed class ViewComparison(Roster roster, Exchange exchange, SwimOptions options)
{
    // A difference that remains this many periods after the last change isn't just an update in transit.
    private const int QuietPeriods = 3;
    private const int RepairPeriods = 10;

    private long _repairAgainTicks;
    private MemberRecord? _heard;

    /// <summary>The number of acks whose sender had a different table, including differences from updates in transit.</summary>
    public long Mismatches { get; private set; }

    /// <summary>True if another member was seen to have the same table, including this node's current record.</summary>
    public bool IsHeard => ReferenceEquals(_heard, roster.Own.Record);

    /// <summary>Records the fingerprint of another member's table.</summary>
    public void NoteHeard(ulong fingerprint)
    {
        if (fingerprint == roster.Table.Fingerprint) _heard = roster.Own.Record;
    }

    /// <summary>
    /// Handles an ack. <paramref name="dead"/> is the member if it was considered dead, or else null. A dead member that responds always
    /// gets a push-pull.
    /// </summary>
    public void OnAnswer(in SwimMessage message, MemberRecord? dead, Now now, Outbox outbox)
    {
        if (message.Fingerprint != roster.Table.Fingerprint) Mismatches++;
        NoteHeard(message.Fingerprint);
        if (dead is not null) exchange.Begin(dead, now, outbox);
        else Repair(message, now, outbox);
    }

    private void Repair(in SwimMessage message, Now now, Outbox outbox)
    {
        if (message.Fingerprint == roster.Table.Fingerprint || roster.News.Count > 0 || now.Ticks < _repairAgainTicks) return;
        if (now.Since(roster.LastChangeTicks) < QuietPeriods * options.ProtocolPeriod || roster.Table.Find(message.From) is not { } peer) return;
        _repairAgainTicks = now.After(RepairPeriods * options.ProtocolPeriod);
        exchange.Begin(peer, now, outbox);
    }
}
