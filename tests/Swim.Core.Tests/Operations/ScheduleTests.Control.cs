using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>Changing the cron expression, searching by name, and the last run.</content>
public sealed partial class ScheduleTests
{
    private static ScheduleCommand EverySecond => Command(ScheduleAction.SetCron) with { Timing = new("@every 1s"), ExpectedDialect = "" };

    private LastRun Newest => Assert.IsType<ScheduleShown>(Do(ScheduleAction.Get)).View!.LastRun;

    [Fact]
    public void A_new_cron_expression_applies_from_now_on()
    {
        Save(EveryTen with { CatchUp = CatchUpPolicy.All });
        Until(17);
        _cluster.Ask(_door, EverySecond with { Timing = new("@every 4s") });
        Until(25);
        Assert.Equal("10 20 24", Runs);
    }

    [Fact]
    public void An_expression_that_was_validated_for_another_dialect_is_rejected()
    {
        Save(new("quartz: 0 0 9 ? * 2"));
        Assert.Equal("SCHEDULE_CHANGED", Assert.IsType<Refused>(_cluster.Ask(_door, EverySecond)).Code);
    }

    [Fact]
    public void The_last_run_is_the_newest_of_either_kind_and_a_skipped_occurrence_does_not_change_it()
    {
        Save(EveryTen, takesMs: 25_000);
        Until(15);
        Assert.Empty(Stored.OfKind(CellKind.LastRun));
        Until(25);
        AssertNewest(Progress.Run, 10);
        var manual = Trigger("a", counts: false).Id;
        Until(35);
        AssertNewest(manual, 25);
        Assert.NotEqual(manual, Progress.Run);
        Until(45);
        Assert.True(Trigger("a", counts: false).Existing);
        AssertNewest(Progress.Run, 40);
        Do(ScheduleAction.Delete);
        Save(EveryTen);
        Assert.Equal(default, Newest);

        void AssertNewest(WorkflowId run, long second) => Assert.Equal((run, second), (Newest.Id, (Newest.UnixMs - StartMs) / 1_000));
    }
}
