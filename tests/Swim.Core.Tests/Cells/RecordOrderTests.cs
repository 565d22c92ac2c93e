using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>The store ends a log record wherever replay would otherwise reorder its changes.</summary>
public sealed class RecordOrderTests
{
    private const int Bucket = 3;
    private const ulong OtherWriter = 7;
    private const CellKind Kind = (CellKind)0x9E;
    private static readonly NodeId Node = new(1);
    private static readonly HlcTimestamp Stamp = HlcTimestamp.From(1_000, 0);
    private static readonly WorkflowId Parent = new((ulong)Bucket << 52, 1);
    private static readonly WorkflowId Child = new(((ulong)Bucket << 52) + 1, 1);

    private readonly CellStore _store = new(new HybridLogicalClock());
    private readonly Outbox _outbox = new();

    public RecordOrderTests()
    {
        _store.CloseRecord = () => _store.Commit(_outbox);
        _store.UseWriter(9);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_cell_that_follows_a_dropped_tombstone_survives_replay(bool isOwn)
    {
        var tombstone = CellPayloads.Encode(new TombstoneValue(Stamp, WorkflowState.Cancelled));
        _store.Write(Node, Stamp, new CellKey(Child, CellKind.Tombstone, default), tombstone);
        _store.Purge(new PurgeRecord(Bucket, Stamp, [Child], []));
        var key = Add(Child, 1, isOwn);
        Assert.Equal(key, Assert.Single(Replay().CellsAndTombstones).Key);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Replay_quarantines_only_the_cells_that_came_before_the_quarantine(bool isOwn)
    {
        var before = Add(Child, 1, isOwn);
        _store.Purge(new PurgeRecord(Bucket, HlcTimestamp.Zero, [], [Child]));
        var after = Add(Child, 2, isOwn);
        var replayed = Replay();
        Assert.Equal(before, Assert.Single(replayed.Tombstones.QuarantinedCells).Key);
        Assert.Equal(after, Assert.Single(replayed.Cells).Key);
    }

    [Fact]
    public void A_writer_that_is_seen_again_after_its_retirement_survives_replay()
    {
        _store.Merge(new DeltaFrame(Bucket, OtherWriter, 1, 5, [], null));
        _store.Purge(new PurgeRecord(Bucket, HlcTimestamp.Zero, [], []) { RetiredWriters = [(OtherWriter, 5)] });
        _store.Merge(new DeltaFrame(Bucket, OtherWriter, 1, 3, [], null));
        Assert.Equal(3UL, Replay().Context.SeenUpTo(OtherWriter));
    }

    [Fact]
    public void The_writes_after_a_removal_share_one_record()
    {
        _store.DropReusedTombstones(Bucket, [Child]);
        Add(Parent, 1);
        Add(Child, 1);
        Assert.Equal([0, 2], Commit().Select(static record => record.LocalCellCount));
    }

    [Fact]
    public void Raising_the_low_water_mark_does_not_end_the_record()
    {
        Add(Parent, 1);
        _store.Purge(new PurgeRecord(Bucket, Stamp, [], []));
        Add(Child, 1);
        Assert.Single(Commit());
        var replayed = Replay();
        Assert.Equal((Stamp, 2), (replayed.Tombstones.LowWaterMark, replayed.CellCount));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_record_rejects_a_cell_after_a_removal(bool isOwn)
    {
        _store.CloseRecord = null;
        _store.DropReusedTombstones(Bucket, [Child]);
        var error = Assert.ThrowsAny<Exception>(() => Add(Child, 1, isOwn));
        Assert.Contains("follows a removal", error.Message, StringComparison.Ordinal);
    }

    private CellKey Add(WorkflowId workflow, ulong number, bool isOwn = true)
    {
        var key = new CellKey(workflow, Kind, new Subkey(number));
        byte[] payload = [1];
        if (isOwn) _store.Write(Node, Stamp, key, payload);
        else _store.Merge(DeltaFrame.Repair(Bucket, [new Cell(key, Stamp, Node, new Dot(OtherWriter, number), payload)], null));
        return key;
    }

    private List<Persist> Commit()
    {
        _store.Commit(_outbox);
        return [.. _outbox.Items.OfType<Persist>()];
    }

    private Bucket Replay()
    {
        var replayed = new CellStore(new HybridLogicalClock());
        foreach (var record in Commit()) replayed.Recover(record.Record);
        return replayed.Find(Bucket)!;
    }
}
