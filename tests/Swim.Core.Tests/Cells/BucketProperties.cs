using FsCheck.Xunit;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Crdt;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>The cells of a bucket with tombstones among them: a tombstone beats whatever comes before or after it, in any order.</summary>
[Properties(Arbitrary = [typeof(Histories)], MaxTest = 200, EndSize = 60, QuietOnSuccess = true)]
[Trait("Speed", "Slow")]
[Trait("Kind", "Law")]
public sealed class BucketProperties() : LatticeLaws(CellLattice.Of(Write).Untyped())
{
    [Property]
    public bool Digest_and_number_are_those_of_the_cells_that_are_left(History history)
    {
        var bucket = new Bucket(CellLattice.Number);
        for (var index = 0; index < history.Steps.Count; index++) bucket.Merge(Write(history.Steps[index], index));
        var again = CellLattice.Merged(bucket.CellsAndTombstones);
        return bucket.Digest == again.Digest && bucket.CellCount == again.CellCount && bucket.CellCount == bucket.Cells.Count();
    }

    [Fact]
    public void The_signature_follows_a_gap_that_closes_without_a_cell()
    {
        var (asked, fresh) = (new Bucket(0), new Bucket(0));
        asked.Context.AddRange(7, 3, 4);
        var withGap = asked.Signature();
        asked.Context.AddRange(7, 1, 2);
        fresh.Context.AddRange(7, 1, 4);
        Assert.NotEqual(withGap, asked.Signature());
        Assert.Equal(fresh.Signature(), asked.Signature());
        asked.Context.Retire(7, 4);
        Assert.Equal(new Bucket(0).Signature(), asked.Signature());
    }

    [Property]
    public bool Digests_are_equal_exactly_when_the_cells_are(History one, History other)
    {
        var (left, right) = (CellLattice.Merged(one.Steps.Select(Write)), CellLattice.Merged(other.Steps.Select(Write)));
        // Tombstones are no part of it: each replica drops them when it may.
        var areSame = left.CellCount == right.CellCount && left.Cells.Zip(right.Cells).All(static pair => pair.First.SameAs(pair.Second));
        return left.Digest == right.Digest == areSame;
    }

    [Property]
    public bool Who_has_a_tombstone_has_nothing_else(History history)
    {
        var bucket = CellLattice.Merged(history.Steps.Select(Write));
        return bucket.Tombstones.All.All(tombstone => bucket.Find(tombstone.Cell.Key.Workflow) is null)
            && bucket.CellsAndTombstones.Zip(bucket.CellsAndTombstones.Skip(1)).All(static pair => pair.First.Key < pair.Second.Key);
    }

    // Two of the three workflows share a place.
    private static Cell Write(Step step, int index)
    {
        var choice = step.Choice % History.Elements;
        var workflow = new WorkflowId(((ulong)CellLattice.Number << 52) | (uint)choice / 2, (ulong)choice);
        var isTombstone = step.Kind == StepKind.Remove;
        var key = isTombstone ? new CellKey(workflow, CellKind.Tombstone, default) : new CellKey(workflow, (CellKind)0x1E, new Subkey((ulong)step.Choice / History.Elements));
        var stamp = HlcTimestamp.From(1_000 + (index % 4), 0);
        byte[] payload = isTombstone ? CellPayloads.Encode(new TombstoneValue(stamp, WorkflowState.Succeeded)) : [(byte)index];
        return new Cell(key, stamp, new NodeId((ulong)step.Replica + 1), new Dot((ulong)step.Replica + 1, (ulong)index + 1), payload);
    }
}
