using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Repair;

/// <summary>A repair takes several pages, and the receiver rejects cells on the first page.</summary>
public sealed class RejectedPageTests
{
    private const int Receiver = 0;
    private const int Sender = 1;
    private const int CellCount = 40;

    [Fact]
    public void The_last_page_does_not_mark_the_rejected_cells_as_seen()
    {
        var pair = new RepairPair();
        var cells = Enumerable.Range(1, CellCount)
            .Select(static seq => RepairPair.CellOf((ulong)seq, payloadBytes: DeltaFrame.CellsBytesMax / 16)).ToList();
        // The receiver's tombstone must not reach the sender and delete the cells there.
        pair.Wire = static (from, message) => from == Receiver && message is PushCells or RepairCells ? null : message;
        pair.Take(Receiver, new PushCells([DeltaFrame.Repair(RepairPair.Bucket, [TombstoneLongBefore(cells[0])], null)]));
        pair.Push(Sender, cells, CellCount);

        pair.Part();
        pair.RunFor(2_000);

        var bucket = pair[Receiver].FindInMemory(RepairPair.Bucket)!;
        Assert.Contains(bucket.Cells, cells[^1].SameAs);
        Assert.DoesNotContain(bucket.Cells, cells[0].SameAs);
        Assert.False(bucket.Context.Contains(cells[0].Dot));
    }

    // A cell that is this much newer than the tombstone may belong to a reused key. It is rejected until its definition arrives.
    private static Cell TombstoneLongBefore(Cell cell)
    {
        var deleted = HlcTimestamp.From(cell.Timestamp.PhysicalMs - (2 * (long)new ForgettingOptions().Grace.TotalMilliseconds), 0);
        var payload = CellPayloads.Encode(new TombstoneValue(deleted, WorkflowState.Succeeded));
        return new Cell(new CellKey(cell.Key.Workflow, CellKind.Tombstone, default), deleted, cell.Node, new Dot(78, 1), payload);
    }
}
