using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Repair;

/// <summary>Sends another holder what it lacks of a bucket and did not ask for: what repair sends back, and what is handed over.</summary>
internal sealed class Supplier(ReplicaCall call, CellStore store)
{
    /// <summary>Tells which members have no room for what they did not ask for.</summary>
    public Predicate<NodeId> IsFull { get; init; } = static _ => false;

    /// <summary>
    /// Sends the cells whose writes are not in <paramref name="theirs"/>, and those with the digests <paramref name="found"/>. False where they are more than
    /// one message holds, some may be sealed, or the other is full: then it is told to ask.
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
