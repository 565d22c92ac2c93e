using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Sends another replica the cells of a bucket that it is missing but hasn't requested. Repair uses it to send cells back to the peer, and
/// handoff uses it to send a bucket to its owners.
/// </summary>
internal sealed class Supplier(ReplicaCall call, CellStore store)
{
    /// <summary>Tells whether a peer is too full to receive unrequested cells.</summary>
    public Predicate<NodeId> IsFull { get; init; } = static _ => false;

    /// <summary>
    /// Sends the cells whose writes aren't in <paramref name="theirs"/>, and the cells whose digests are in <paramref name="found"/>.
    /// Returns false if they exceed one message, if some may be archived, or if the peer is full. In those cases, a <c>RepairNudge</c>
    /// tells the peer to request them instead.
    /// </summary>
    public bool TrySupply(NodeId to, Bucket bucket, DotContext theirs, IReadOnlyCollection<ulong> found)
    {
        var digests = found.ToHashSet();
        var bytes = 0;
        var cells = (digests.Count > 0 ? bucket.CellsAndTombstones : bucket.CellsBeyond(theirs))
            .Where(cell => !theirs.Contains(cell.Dot) || (digests.Count > 0 && digests.Contains(cell.Digest)))
            .TakeWhile(cell => (bytes += DeltaFrame.BytesOf(cell)) <= DeltaFrame.CellsBytesMax).ToList();
        var lacksSealed = bucket.Sealed?.Sums.IsWithin(theirs) == false;
        if (lacksSealed || (cells.Count > 0 && IsFull(to)) || bytes > DeltaFrame.CellsBytesMax)
        {
            call.Send(to, new RepairNudge(bucket.Number, digests.Count > 0));
            return false;
        }

        var frame = DeltaFrame.Repair(bucket.Number, cells, bucket.Context.Clone());
        var floor = bucket.Forgotten.Floor;
        call.Send(to, new RepairCells(0, frame, bucket.Digest, true) { Since = theirs, Pause = store.System.Pause.Frame, Floor = floor });
        return true;
    }
}
