using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>Outages that last longer than the grace period, and the pause of a schedule that is no longer declared.</content>
public sealed partial class ScheduleTests
{
    private static readonly ScheduleTiming Rare = new("@every 500s");

    [Fact]
    public void An_occurrence_that_was_skipped_below_level_7_is_not_revived_but_later_ones_are_caught_up()
    {
        Save(Rare);
        OutageUntil(600);
        Until(610);
        RaiseLevel();
        Until(620);
        OutageUntil(1_300);
        Until(1_310);

        Assert.Equal([1_000], Ticks);
        Assert.Equal(1, Progress.Skipped);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_occurrence_that_ran_without_being_recorded_does_not_run_again_after_a_long_outage(bool isDeleted)
    {
        RaiseLevel();
        Save(Rare);
        var run = SubmitTick(500, takesMs: 0);
        Until(5);
        if (isDeleted) Assert.IsNotType<Refused>(_cluster.Ask(_door, new DeleteCommand("default", run)));
        Until(10);
        OutageUntil(800);
        Until(830);

        Assert.Equal([500], Ticks);
        Assert.Equal(StartMs + 500_000, Progress.TickMs);
    }

    [Fact]
    public void A_schedule_is_paused_as_undeclared_from_level_7_on_until_it_is_resumed()
    {
        Save(EveryTen);
        Assert.Equal("MEMBER_TOO_OLD", Assert.IsType<Refused>(Do(ScheduleAction.PauseUndeclared)).Code);
        RaiseLevel();
        Do(ScheduleAction.PauseUndeclared);
        Until(25);
        Assert.All([1, 2, 3], node =>
            Assert.True(Assert.IsType<ScheduleShown>(_cluster.Ask(node, Command(ScheduleAction.Get))).View!.IsUndeclared));
        Do(ScheduleAction.Resume);
        Until(35);

        Assert.Equal("30", Runs);
    }

    private void RaiseLevel()
    {
        Assert.IsType<LevelAccepted>(_cluster.Ask(_door, new RaiseLevelCommand(ClusterVersion.V7)));
        _cluster.RunFor(1_000);
    }
}
