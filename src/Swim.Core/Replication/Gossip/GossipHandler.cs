using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Spreads new writes by gossip where a direct push from the writer would reach too many nodes. That applies to the system bucket, which
/// every member stores, and to all buckets if they have more than five owners.
/// </summary>
/// <remarks>
/// The protocol has these steps:
/// <list type="number">
/// <item><c>OnWritten</c> queues each frame of local writes as a rumor in the <c>GossipQueue</c>.</item>
/// <item>At the end of a turn, <c>SendDueRound</c> sends the queued rumors as <c>GossipCells</c> to three random peers each. Every rumor
/// gets three rounds, 3 ms apart.</item>
/// <item>On a receiver, <c>OnGossip</c> merges the rumor. If it had anything new, the receiver queues it for three rounds of its
/// own.</item>
/// <item>A receiver that is an owner sends <c>PushAck</c> to the rumor's origin, whichever node it came from. So durability levels mean the
/// same as with a push.</item>
/// <item>In each round, <c>SendRound</c> also repairs one rumor's bucket with one peer, which finds writes that gossip has missed. An owner
/// that doesn't acknowledge in time is repaired with too (<see cref="ReplicationAcks.TakeOverdue"/>), and the contexts in that exchange
/// serve as acknowledgments.</item>
/// </list>
/// <para>The invariants are:</para>
/// <list type="bullet">
/// <item>A node passes a rumor on only if the rumor was new to it, so gossip always dies out.</item>
/// <item>A forwarded frame has a cell for each write that it claims: the write's own cell, or the cell that has overwritten it here.</item>
/// <item>A rumor is forwarded only after it is in this node's log, because the turn's messages wait for the disk.</item>
/// </list>
/// </remarks>
internal sealed class GossipHandler(TurnContext turn, CellStore store, FrameIntake intake, Repairer repairer)
{
    /// <summary>The kind of the timer that starts the next round.</summary>
    public const int TimerKind = 3;

    private readonly GossipQueue _queue = new(turn.Prng);
    private long _nextRoundTicks;
    private bool _isTimerSet;

    /// <summary>Queues a frame of local writes that was just appended to the log.</summary>
    public void OnWritten(DeltaFrame frame) => _queue.Add(new Rumour(turn.Self, frame), turn.Self);

    /// <summary>Merges the rumors from a peer, queues those that were new, and acknowledges them to their origins.</summary>
    public void OnGossip(NodeId from, GossipCells message)
    {
        foreach (var rumor in message.Rumours)
        {
            if (!turn.UsesGossip(rumor.Frame.Bucket) || rumor.Origin == turn.Self) continue;
            if (!intake.TryMerge(from, rumor.Frame, () => new GossipCells([rumor]))) continue;
            var isNew = intake.WasNew;
            if (isNew && !TouchesArchived(rumor.Frame) && IsFullyMerged(rumor.Frame))
                _queue.Add(rumor with { Frame = WithCurrentCells(rumor.Frame) }, from);
            if (isNew || from == rumor.Origin) Acknowledge(rumor);
        }
    }

    /// <summary>Records that the timer has fired. The round itself is sent at the end of the turn.</summary>
    public void OnTimer() => _isTimerSet = false;

    /// <summary>
    /// Sends a round if one is due, and sets the timer for the next round. It is called after each log record has been appended.
    /// </summary>
    public void SendDueRound()
    {
        if (_queue.Count == 0) return;
        if (turn.Now.Ticks >= _nextRoundTicks)
        {
            _nextRoundTicks = turn.Now.After(turn.Settings.GossipPeriod);
            SendRound(_queue.NextRound(turn.Placement.LivePeers, turn.Placement.Holds));
        }

        if (_queue.Count == 0 || _isTimerSet) return;
        _isTimerSet = true;
        turn.Outbox.SetTimer(new NodeTimer(TimerKind, 0, 0), _nextRoundTicks);
    }

    private void SendRound(GossipRound round)
    {
        foreach (var (to, rumors) in round.Messages) turn.Send(to, new GossipCells(rumors));
        if (round.RepairTarget is { } sync) repairer.RepairBucket(sync.Peer, sync.Bucket);
    }

    // The current value of an archived cell is unknown without a disk read, so such a rumor is left to repair.
    private bool TouchesArchived(DeltaFrame frame) =>
        store.Find(frame.Bucket) is { HasArchivedEntries: true } bucket
            && frame.Cells.Any(cell => bucket.MustLoad(cell.Key.Workflow.Place));

    // If a frame were passed on with fewer cells than it claims, other nodes would mark the missing writes as seen.
    private bool IsFullyMerged(DeltaFrame frame) =>
        store.Find(frame.Bucket) is { } bucket && frame.Cells.All(cell => bucket.Context.Contains(cell.Dot));

    // A write that was overwritten here is passed on as the cell that replaced it. A receiver marks all of the frame's writes as seen, so
    // it must get a cell for each.
    private DeltaFrame WithCurrentCells(DeltaFrame frame)
    {
        var bucket = store.Find(frame.Bucket)!;
        return frame with { Cells = [.. frame.Cells.Select(CurrentCell).OfType<Cell>().DistinctBy(static cell => cell.Key)] };

        Cell? CurrentCell(Cell cell) => bucket.Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)
            ?? bucket.Tombstones.Find(cell.Key.Workflow);
    }

    private void Acknowledge(Rumour rumor)
    {
        var frame = rumor.Frame;
        if (!turn.Placement.Map.IsHomeOwner(frame.Bucket, turn.Self) && !turn.Placement.Acts(frame.Bucket)) return;
        turn.Send(rumor.Origin, new PushAck(frame.Bucket, frame.Writer, store.Find(frame.Bucket)!.Context.SeenUpTo(frame.Writer)));
    }
}
