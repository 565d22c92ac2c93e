using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Workflows;

public sealed class TimetableTests
{
    private const long HourMs = 3_600_000;

    [Theory]
    [InlineData(0)]
    [InlineData(HourMs)]
    public void Ticks_go_on_after_a_time_at_which_the_host_stands_still_or_goes_back(long backMs)
    {
        var ticks = new ScheduleTicks(afterMs => afterMs is >= 2 * HourMs and < 3 * HourMs ? (2 * HourMs) - backMs : NextHour(afterMs));
        Assert.Equal([1, 2, 4, 5], ticks.After(0).Take(4).Select(static tick => tick / HourMs));
    }

    [Fact]
    public void A_host_that_never_goes_on_has_no_further_tick_and_is_asked_a_few_times()
    {
        var asked = 0;
        var ticks = new ScheduleTicks(_ =>
        {
            asked++;
            return HourMs;
        });
        Assert.Equal([HourMs], ticks.After(0).Take(3));
        Assert.InRange(asked, 2, 30);
    }

    [Fact]
    public void There_is_at_most_one_tick_in_a_second() =>
        Assert.Equal([1_000, 2_000, 3_000], new ScheduleTicks(static afterMs => afterMs + 1).After(0).Take(3));

    [Fact]
    public void No_tick_lies_beyond_the_calendar()
    {
        Assert.Null(new ScheduleTicks(Timetables.Every("@every 1s")!).Next(long.MaxValue));
        Assert.Null(new ScheduleTicks(static _ => long.MaxValue).Next(0));
    }

    private static long NextHour(long afterMs) => ((afterMs / HourMs) + 1) * HourMs;
}
