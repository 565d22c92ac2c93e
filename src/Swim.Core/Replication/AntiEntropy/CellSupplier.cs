using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Sends another replica the cells of a bucket that it is missing but hasn't requested. The replica's causal context, the set of writes
/// that it has seen, shows which cells those are. Repair uses this class to send cells back to the peer, and handoff uses it to send a
/// bucket to its owners.
/// </summary>
internal sealed class CellSupplier(TurnContext turn, CellStore store)
{
    /// <summary>Tells whether a peer is too full to receive unrequested cells.</summary>
    public Predicate<NodeId> IsPeerFull { get; init; } = static _ => false;

    /// <summary>
    /// Sends the cells whose writes aren't in <paramref name="remoteContext"/>, and the cells whose digests are in
    /// <paramref name="extraDigests"/>. Returns false if they exceed one message, if some may be archived, or if the peer is full. In those
    /// cases, a <c>RepairNudge</c> tells the peer to request them instead. A peer that has withdrawn is sent nothing.
    /// </summary>
    public bool TrySupply(NodeId to, Bucket bucket, DotContext remoteContext, IReadOnlyCollection<ulong> extraDigests)
    {
        if (bucket.Number != Buckets.System && turn.Placement.Withdrawn.Contains(to)) return false;
        var digests = extraDigests.ToHashSet();
        var bytes = 0;
        var cells = (digests.Count > 0 ? bucket.CellsAndTombstones : bucket.CellsNotSeenBy(remoteContext))
            .Where(cell => !remoteContext.Contains(cell.Dot) || (digests.Count > 0 && digests.Contains(cell.Digest)))
            .TakeWhile(cell => (bytes += DeltaFrame.BytesOf(cell)) <= DeltaFrame.CellsBytesMax).ToList();
        var isMissingArchived = bucket.Archive?.Totals.IsSeenBy(remoteContext) == false;
        if (isMissingArchived || (cells.Count > 0 && IsPeerFull(to)) || bytes > DeltaFrame.CellsBytesMax)
        {
            turn.Send(to, new RepairNudge(bucket.Number, digests.Count > 0));
            return false;
        }

        var frame = DeltaFrame.Repair(bucket.Number, cells, bucket.Context.Clone());
        var lowWaterMark = bucket.Tombstones.LowWaterMark;

        // The request number 0 marks the cells as unrequested, and `true` marks this as the last page.
        turn.Send(to,
            new RepairCells(0, frame, bucket.Digest, true)
            {
                Since = remoteContext,
                Pause = store.System.Pause.Frame,
                LowWaterMark = lowWaterMark,
            });
        return true;
    }
}
