using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication.Gossip;

/// <summary>
/// Carries gossip out: for the system bucket, which every member holds, and for all buckets where they have more owners than a push
/// should go to. A rumour is passed on with the cells that stand here, once they made this replica greater: then they are in this
/// call's record, and nothing leaves before that is durable.
/// </summary>
/// <remarks>
/// Ack levels hold as with direct push. An owner that heard a rumour, from whomever, acknowledges to its origin; one that has not done so
/// in time is repaired with (<see cref="ReplicationAcks.TakeOverdue"/>), and the contexts of that exchange acknowledge as well.
/// </remarks>
internal sealed class GossipHandler(ReplicaCall call, CellStore store, FrameIntake intake, Repairer repairer)
{
    /// <summary>Its timer's kind.</summary>
    public const int TimerKind = 3;

    private readonly Gossip _gossip = new(call.Prng);
    private long _nextRound;
    private bool _isArmed;

    /// <summary>Own writes that were just appended.</summary>
    public void OnWritten(DeltaFrame frame) => _gossip.Hear(new Rumour(call.Self, frame), call.Self);

    /// <summary>Another node tells of writes.</summary>
    public void OnGossip(NodeId from, GossipCells message)
    {
        foreach (var rumour in message.Rumours)
        {
            if (!call.Gossips(rumour.Frame.Bucket) || rumour.Origin == call.Self) continue;
            if (!intake.TryMerge(from, rumour.Frame, () => new GossipCells([rumour]))) continue;
            var isNews = intake.WasNews;
            if (isNews && !HasSealed(rumour.Frame) && IsTakenWhole(rumour.Frame))
                _gossip.Hear(rumour with { Frame = AsItStands(rumour.Frame) }, from);
            if (isNews || from == rumour.Origin) Acknowledge(rumour);
        }
    }

    /// <summary>Its timer is due.</summary>
    public void OnTimer() => _isArmed = false;

    /// <summary>At the end of each call, when all that it wrote is appended: a round where one is due.</summary>
    public void Settle()
    {
        if (_gossip.Count == 0) return;
        if (call.Now.Ticks >= _nextRound)
        {
            _nextRound = call.Now.After(call.Settings.GossipPeriod);
            Carry(_gossip.Next(call.Placement.LivePeers, call.Placement.Holds));
        }

        if (_gossip.Count == 0 || _isArmed) return;
        _isArmed = true;
        call.Outbox.SetTimer(new NodeTimer(TimerKind, 0, 0), _nextRound);
    }

    private void Carry(GossipRound round)
    {
        foreach (var (to, rumours) in round.Messages) call.Send(to, new GossipCells(rumours));
        if (round.Sync is { } sync) repairer.Mend(sync.Peer, sync.Bucket);
    }

    // How such cells stand is not known without a read, so they are left to repair.
    private bool HasSealed(DeltaFrame frame) =>
        store.Find(frame.Bucket) is { HasSealed: true } bucket && frame.Cells.Any(cell => bucket.MustLoad(cell.Key.Workflow.Place));

    // Passing on less than the frame names would make others count the rest as seen.
    private bool IsTakenWhole(DeltaFrame frame) =>
        store.Find(frame.Bucket) is { } bucket && frame.Cells.All(cell => bucket.Context.Contains(cell.Dot));

    // A write that was overwritten here goes on as the cell that stands in its place: whoever takes the frame in must hold what its context tells.
    private DeltaFrame AsItStands(DeltaFrame frame)
    {
        var bucket = store.Find(frame.Bucket)!;
        return frame with { Cells = [.. frame.Cells.Select(Standing).OfType<Cell>().DistinctBy(static cell => cell.Key)] };

        Cell? Standing(Cell cell) => bucket.Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)
            ?? bucket.Forgotten.Find(cell.Key.Workflow);
    }

    private void Acknowledge(Rumour rumour)
    {
        var frame = rumour.Frame;
        if (!call.Placement.Map.IsHomeOwner(frame.Bucket, call.Self) && !call.Placement.Acts(frame.Bucket)) return;
        call.Send(rumour.Origin, new PushAck(frame.Bucket, frame.Writer, store.Find(frame.Bucket)!.Context.SeenUpTo(frame.Writer)));
    }
}
