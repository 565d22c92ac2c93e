using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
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
    public void An_occurrence_that_ran_without_being_recorded_does_not_run_again_after_waiting_until_its_run_has_expired()
    {
        RaiseLevel();
        Save(Rare with { Overlap = OverlapPolicy.Queue });
        Until(490);
        SubmitTick(500, takesMs: 0);
        _cluster.Ask(_door, Saving(Rare with { Overlap = OverlapPolicy.Queue }, 0) with
        {
            Action = ScheduleAction.Replace,
            Definition = KernelCluster.Submission("""{"tasks":[{"id":"w","wait_for":{"delay":"400s"}}]}""").Definition,
        });
        var triggered = Trigger("slow").Id;

        Until(950);

        Assert.Equal((StartMs + 500_000, triggered), (Progress.TickMs, Assert.Single(List(new([]))).Place.Id));
    }

    [Fact]
    public void The_schedules_of_an_application_are_listed_from_every_namespace_and_node()
    {
        RaiseLevel();
        foreach (var (space, application) in new[] { ("a", "shop"), ("b", "shop"), ("c", "other") })
        {
            var document = KernelCluster.Submission(
                $$$"""{"labels":{"declared-by":"{{{application}}}"},"tasks":[{"id":"w","wait_for":{"delay":"1s"}}]}""").Definition;
            _cluster.Ask(_door, new ScheduleCommand(space, "s", ScheduleAction.Create) { Timing = Rare, Definition = document });
        }

        var list = new ListSchedulesCommand("default", ListPlace.Start, 9, BucketSet.All()) { DeclaredBy = "shop" };
        Assert.All([1, 2, 3], node => Assert.Equal(
            ["a", "b"], Assert.IsType<SchedulesListed>(_cluster.Ask(node, list)).Schedules.Select(static s => s.View.Namespace).Order()));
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
