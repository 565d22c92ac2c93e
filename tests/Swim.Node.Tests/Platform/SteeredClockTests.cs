using Swim.Core.State;
using Swim.Node.Platform;
using Xunit;

namespace Swim.Node.Tests.Platform;

public sealed class SteeredClockTests
{
    private const long Wall = 1_800_000_000_000, Counter = 5_000, Hour = 3_600_000;

    [Theory, InlineData(400), InlineData(50), InlineData(-50), InlineData(-400)]
    public void A_crystal_that_is_off_keeps_step_with_the_wall_clock_for_a_day(int partsPerMillion)
    {
        var clock = new SteeredClock(Wall, Counter);
        var physical = new PhysicalClock(Wall, Counter);
        for (long ms = 0; ms < 24 * Hour; ms += 700)
        {
            var boot = clock.Read(Wall + ms, Counter + ms + (ms * partsPerMillion / 1_000_000));
            Assert.InRange(physical.Read(boot) - (Wall + ms), -2, 2);
        }
    }

    [Theory, InlineData(499), InlineData(-499)]
    public void A_small_difference_is_made_up_at_half_a_millisecond_a_second_and_time_never_goes_back(int differenceMs)
    {
        var clock = new SteeredClock(Wall, Counter);
        // Time in which there was nothing to do is not saved up.
        var last = clock.Read(Wall + Hour, Counter + Hour);
        for (long ms = 1; ms <= 1_100_000; ms++)
        {
            var read = clock.Read(Wall + Hour + ms + differenceMs, Counter + Hour + ms);
            Assert.True(read >= last);
            Assert.True(read - (Counter + Hour + ms) == Math.Sign(differenceMs) * Math.Min(499, ms / 2_000));
            last = read;
        }
    }

    [Theory, InlineData(500), InlineData(-500), InlineData(Hour), InlineData(-Hour)]
    public void A_step_is_not_followed_and_the_rate_still_is_after_it(long stepMs)
    {
        var clock = new SteeredClock(Wall, Counter);

        Assert.Equal(Counter + 2_000, clock.Read(Wall + 2_000 + stepMs, Counter + 2_000));
        Assert.Equal(Counter + Hour, clock.Read(Wall + Hour + stepMs, Counter + Hour));
        Assert.Equal(Counter + (2 * Hour), clock.Read(Wall + (2 * Hour) + stepMs, Counter + (2 * Hour) + 100));
    }
}
