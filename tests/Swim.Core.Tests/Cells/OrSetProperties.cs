using FsCheck.Xunit;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Crdt;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>All results have the same value, and histories are long enough for removals.</summary>
[Properties(Arbitrary = [typeof(Histories)], MaxTest = 60, EndSize = 120, QuietOnSuccess = true)]
[Trait("Speed", "Slow")]
[Trait("Kind", "Law")]
public sealed class OrSetProperties() : LatticeLaws(CellLattice.Of(Write).Untyped())
{
    [Property]
    public bool The_tags_that_rank_first_stay(History history)
    {
        var adds = history.Steps.Select(Write).ToList();
        var first = adds.OrderBy(static add => (add.Timestamp, add.Node, add.Dot)).Take(ResultValue.PerTaskMax);
        return CellLattice.Merged(adds).Cells.Select(static cell => cell.Dot).SequenceEqual(first.Select(static add => add.Dot).Order());
    }

    [Fact]
    public void A_removed_tag_stays_removed_and_a_concurrent_add_of_its_value_counts()
    {
        var late = Write(new Step(StepKind.Add, 0, 11), 0);
        var earlier = Enumerable.Range(1, ResultValue.PerTaskMax).Select(static index => Write(new Step(StepKind.Add, 1, 5), index));
        var bucket = CellLattice.Merged([late, .. earlier]);

        Assert.False(bucket.Merge(late));
        Assert.DoesNotContain(bucket.Cells, late.SameAs);
        Assert.True(bucket.Merge(Write(new Step(StepKind.Add, 2, 0), 99)));
        Assert.Equal(ResultValue.PerTaskMax, bucket.CellCount);
        Assert.Equal(CellLattice.Merged(bucket.Cells).Digest, bucket.Digest);
    }

    private static Cell Write(Step step, int index) => CellLattice.CellOf(
        step, index, CellKind.Result, CellPayloads.ResultKey(0, CellLattice.DotOf(step, index)),
        RunPayloads.Encode(new ResultValue(0, 1, new NodeId(1), 1, Blob.Of("7"u8.ToArray()))));
}
