using Swim.Core.Contract;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>Every occurrence either runs or is counted as skipped.</content>
public sealed partial class ScheduleTests
{
    [Theory]
    [InlineData(CatchUpPolicy.Latest), InlineData(CatchUpPolicy.All), InlineData(CatchUpPolicy.None)]
    internal void Occurrences_that_are_not_caught_up_are_counted_once(CatchUpPolicy policy)
    {
        Save(EveryTen with { Overlap = OverlapPolicy.Allow, CatchUp = policy });
        Until(15);
        OutageUntil(202);
        Until(235);

        Assert.InRange(Progress.Skipped, 10, 20);
        Assert.Equal(23, Ticks.Distinct().Count() + Progress.Skipped);
    }

    [Fact]
    public void Occurrences_during_a_pause_are_not_counted()
    {
        Save(EveryTen);
        Do(ScheduleAction.Pause);
        Until(95);
        Do(ScheduleAction.Resume);
        Until(105);

        Assert.Equal(("100", 0), (Runs, Progress.Skipped));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Counting_the_occurrences_of_a_long_outage_is_bounded()
    {
        Save(new("@every 1s", Overlap: OverlapPolicy.Allow));
        OutageUntil(1_200);
        Until(1_205);

        Assert.Equal(1_000, Progress.Skipped);
    }
}
