using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>Which tick is next and which run is the last, after outages, merges and changes.</content>
public sealed partial class ScheduleTests
{
    private ScheduleProgress Progress => Assert.IsType<ScheduleShown>(Do(ScheduleAction.Get)).View!.Progress;

    [Fact]
    public void A_jitter_of_many_periods_loses_no_tick()
    {
        Save(new("@every 5s", JitterMs: 55_000, Overlap: OverlapPolicy.Allow));
        Until(160);
        Assert.Equal(20, Ticks.Count(static tick => tick <= 100));
    }

    [Fact]
    public void The_latest_missed_tick_is_one_whose_jitter_has_passed()
    {
        Save(EveryTen with { JitterMs = 9_000 });
        OutageUntil(100);
        Until(109);
        Assert.Equal([90, 100], Ticks.Distinct());
    }

    [Fact]
    public void Jitter_does_not_carry_catch_up_beyond_the_grace_period()
    {
        Save(new("@every 1s", JitterMs: 50_000, Overlap: OverlapPolicy.Allow, CatchUp: CatchUpPolicy.All));
        OutageUntil(200);
        Until(205);
        Assert.InRange(Ticks.Min(), 93, 141);
    }

    [Fact]
    public void A_run_of_another_version_that_has_the_key_is_the_last_run()
    {
        Save(EveryTen);
        var other = SubmitTick(10, takesMs: 25_000);
        Until(22);
        Assert.Equal((10, other), (Ticks.Max(), Progress.Run));
    }

    [Fact]
    public void A_run_that_was_not_noted_before_an_outage_is_the_last_run()
    {
        Save(EveryTen, takesMs: 200_000);
        var unnoted = SubmitTick(10, takesMs: 200_000);
        OutageUntil(55);
        Until(65);
        Assert.Equal((10, unnoted), (Ticks.Max(), Progress.Run));
    }

    [Fact]
    public void A_node_that_decides_alone_catches_up_without_waiting_for_the_others()
    {
        DecideAlone();
        Save(EveryTen);
        OutageUntil(51);
        _cluster.Kill(2);
        _cluster.Kill(3);
        Until(55);
        Assert.Equal([50], Ticks.Distinct());
    }

    [Fact]
    public void A_tick_does_not_cancel_the_run_that_a_backfill_gave_it()
    {
        Save(new("@every 100s", JitterMs: 9_000, Overlap: OverlapPolicy.CancelRunning), takesMs: 20_000);
        Until(100);
        Backfill(0, 100);
        Until(115);
        Assert.Equal(("100", 0), (Runs, _cluster.StopsMs.Count));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void After_a_merge_the_run_that_kept_the_key_is_the_last_run(int replacing)
    {
        DecideAlone();
        Save(EveryTen, takesMs: 50_000);
        _cluster.Cut(1);
        _cluster.Ask(replacing, Saving(EveryTen, 51_000) with { Action = ScheduleAction.Replace });
        Until(13);
        _cluster.Heal();
        Until(35);
        Assert.Equal([10, 10], Ticks);
    }

    [Fact]
    public void A_merge_does_not_begin_a_backfill_again()
    {
        DecideAlone();
        Save(EveryTen with { Overlap = OverlapPolicy.Allow });
        _cluster.Cut(3);
        Backfill(-30, -10);
        Until(5);
        Do(ScheduleAction.Pause);
        Until(15);
        Assert.Equal(0, SubmissionsAfterHeal());
    }

    [Fact]
    public void A_merge_does_not_go_back_to_ticks_that_were_handled()
    {
        DecideAlone();
        Save(EveryTen with { Overlap = OverlapPolicy.Allow });
        _cluster.Cut(3);
        _cluster.Ask(3, Command(ScheduleAction.Pause));
        Until(32);
        _door = 3;
        Backfill(-20, -10);
        Until(36);
        _cluster.Heal();
        Until(45);
        Assert.Equal(StartMs + 30_000, Progress.TickMs);
    }

    [Fact]
    public void A_schedule_inherits_nothing_from_a_deleted_one_of_its_name()
    {
        DecideAlone();
        Save(EveryTen, takesMs: 100_000);
        _cluster.Cut(3);
        Until(22);
        Do(ScheduleAction.Delete);
        _cluster.Ask(3, Command(ScheduleAction.Pause));
        _cluster.Heal();
        Until(35);
        Save(EveryTen);
        Assert.Equal(default, Progress);
        Until(45);
        Assert.Equal("10 10 40", Runs);
    }

    // By default, a node without a majority runs no schedule.
    private void DecideAlone() =>
        _cluster = new KernelCluster(4, absent: 1, replicas: 4, forgetting: Quick, adjust: KernelCluster.DecidingAlone) { Tool = Note };

    private int SubmissionsAfterHeal()
    {
        var count = 0;
        _cluster.IsLost = (_, _, message) => (count += message is Forward { Command: SubmitCommand } ? 1 : 0) < 0;
        _cluster.Heal();
        _cluster.RunFor(4_000);
        return count;
    }

    private void Backfill(int after, int to) => _cluster.Ask(
        _door, Command(ScheduleAction.Backfill) with { Range = new TickRange(StartMs + (after * 1_000), StartMs + (to * 1_000)) });

    private void OutageUntil(int second)
    {
        for (var node = 1; node <= 3; node++) _cluster.Kill(node);
        Until(second);
        for (var node = 1; node <= 3; node++) _cluster.Revive(node);
    }

    // As an owner does that crashes before it notes the tick.
    private WorkflowId SubmitTick(int tick, int takesMs)
    {
        var (key, definition) = ($"schedule/s/{Rfc3339Text.Format(StartMs + (tick * 1_000))}", Saving(EveryTen, takesMs).Definition);
        var id = WorkflowId.FromKey("default", key, definition.Span, []);
        return Assert.IsType<Submitted>(_cluster.Ask(_door, new SubmitCommand(id, "default", key, definition, default, AckLevel.K))).Id;
    }
}
