using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Crdt;

public sealed class WriteRangeTests
{
    [Theory]
    [InlineData(0, 0, 5, 6, 5, 6)]
    [InlineData(5, 9, 7, 12, 5, 12)]
    [InlineData(5, 9, 5, 7, 5, 9)]
    // Ranges that only touch may come from before and after the bucket was dropped.
    [InlineData(5, 9, 10, 12, 10, 12)]
    public void Ranges_merge_in_either_order_and_only_where_they_overlap(ulong a, ulong b, ulong c, ulong d, ulong first, ulong last)
    {
        Assert.Equal(new WriteRange(first, last), new WriteRange(a, b).Merge(new WriteRange(c, d)));
        Assert.Equal(new WriteRange(first, last), new WriteRange(c, d).Merge(new WriteRange(a, b)));
    }

    [Theory, InlineData(9, 100, 7, 9), InlineData(9, 2, 8, 9), InlineData(5, 100, 5, 5), InlineData(6, 100, 0, 0), InlineData(2, 9, 0, 0)]
    public void A_range_beyond_a_gap_has_only_writes_that_were_seen(ulong upTo, int countMax, ulong first, ulong last)
    {
        var context = new DotContext();
        foreach (var seq in new ulong[] { 1, 2, 5, 7, 8, 9 }) context.Add(new Dot(1, seq));
        context.Add(new Dot(2, 6));

        Assert.Equal(new WriteRange(first, last), context.RangeBeyondGap(new Dot(1, upTo), countMax));
    }
}
