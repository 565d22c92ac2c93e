using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>A child and a tombstone have the same ID. One is in a history file, and the other is written before it is read.</summary>
public sealed class SealedTombstoneTests
{
    private const long DeletedMs = 5_000;

    private static readonly WorkflowId Root = new(5, 6);
    private static readonly WorkflowId Child = new(Lineage.PlaceOf(Root, task: 0, round: 0), 7);

    private static readonly Cell Tombstone = CellOf(
        CellKind.Tombstone, DeletedMs, CellPayloads.Encode(new TombstoneValue(HlcTimestamp.From(1_000, 0), WorkflowState.Succeeded)));

    [Theory]
    [InlineData(DeletedMs + 1, true)]
    [InlineData(DeletedMs - 1, false)]
    public void A_sealed_tombstone_deletes_only_an_older_child(long createdMs, bool survives)
    {
        var child = ChildCreatedAt(createdMs);

        var bucket = LoadAfterWrite(inPack: Tombstone, written: child);

        Assert.Equal(survives ? child.Key : Tombstone.Key, Assert.Single(bucket.CellsAndTombstones).Key);
    }

    [Theory]
    [InlineData(DeletedMs + 1, true)]
    [InlineData(DeletedMs - 1, false)]
    public void A_sealed_child_survives_only_an_older_tombstone(long createdMs, bool survives)
    {
        var child = ChildCreatedAt(createdMs);

        var bucket = LoadAfterWrite(inPack: child, written: Tombstone);

        Assert.Equal(survives ? child.Key : Tombstone.Key, Assert.Single(bucket.CellsAndTombstones).Key);
    }

    private static Bucket LoadAfterWrite(Cell inPack, Cell written)
    {
        var bucket = new Bucket(Buckets.BucketOf(Child.Place));
        var pack = new ArchiveEntry(new ArchiveAddress(bucket.Number, bucket.Resources.History.GetOrAdd(1), 0), [inPack], inPack.Payload.Length);
        bucket.Merge(inPack);
        bucket.MoveToArchive(pack.Address, pack.Outline, bucket.Version);
        Assert.Empty(bucket.CellsAndTombstones);

        bucket.Merge(written);
        bucket.Load(pack);
        return bucket;
    }

    private static Cell ChildCreatedAt(long ms) =>
        CellOf(CellKind.Lineage, ms, new Lineage(Root, Root, Task: 0, Round: 0, Attempt: 1, Key: 1, Path: 1, [], default).Encode());

    private static Cell CellOf(CellKind kind, long ms, byte[] payload) =>
        new(new CellKey(Child, kind, default), HlcTimestamp.From(ms, 0), new NodeId(1), new Dot(77, (ulong)ms), payload);
}
