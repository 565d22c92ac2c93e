using Swim.Core.Contract;
using Swim.Core.Kernel;
using Xunit;

namespace Swim.Core.Tests.Kernel;

public sealed class TimerQueueTests
{
    private static readonly NodeTimer Turn = TimerQueue.TurnRequest;
    private static readonly NodeTimer Other = Turn with { Token = 1 };

    private readonly TimerQueue _timers = new();
    private readonly List<NodeTimer> _fired = [];

    [Fact]
    public void Timers_fire_by_due_time_and_then_by_arrival()
    {
        for (var token = 0; token < 6; token++) _timers.Add(Other with { Token = token }, 2 - (token % 2));

        Assert.Equal(0, _timers.FireDue(2, null, _fired.Add));
        Assert.Equal([1L, 3, 5, 0, 2, 4], _fired.Select(static timer => timer.Token));
        Assert.Null(_timers.NextDueTicks);
    }

    [Fact]
    public void Only_turn_requests_that_are_due_together_are_merged()
    {
        for (var due = 1; due <= 4; due++)
        {
            _timers.Add(Turn, due);
            _timers.Add(Other, due);
        }

        Assert.Equal(2, _timers.FireDue(3, Turn, _fired.Add));
        Assert.Equal(4, _timers.NextDueTicks);
        Assert.Equal(0, _timers.FireDue(4, Turn, _fired.Add));
        Assert.Equal([Turn, Other, Other, Other, Turn, Other], _fired);
    }
}
