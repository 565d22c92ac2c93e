using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>Whole kernels whose wall clocks are set forward and back, while they run and between two starts.</summary>
[Trait("Speed", "Slow")]
public sealed class CorrectedClockTests
{
    private const string Job = "{tasks:[{id:a, echo(1)}]}";
    private const string Waiting = "{tasks:[{id:w, wait_for:{event:go}}]}";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_delay_that_has_passed_during_a_sleep_ends_at_once_and_a_longer_one_in_its_time(int nodes) =>
        Assert.Equal("Succeeded Running Succeeded", StatesAfterSleep(nodes));

    [Fact]
    public void A_step_forward_does_not_shorten_the_wait_for_a_slot()
    {
        var cluster = new KernelCluster(1, slots: 1);
        cluster.RunFor(1_000);
        Submit(cluster, "{tasks:[{id:a, tool:`builtin:delay`, arguments:{ms:600000}, timeout_ms:7200000}]}", "busy");
        cluster.RunFor(1_000);
        var id = Submit(cluster, "{tasks:[{id:a, echo(1), placement:{fallback:reject, wait_ms:30000}}]}");
        cluster.RunFor(1_000);
        cluster.SetClocks(Hour, 1);
        var before = FailureAfter(28_000);
        Assert.Equal(3_600_000, cluster.AheadMsOf(1));
        Assert.Equal("waits NO_SLOT", $"{before} {FailureAfter(2_000)}");

        string FailureAfter(int ms)
        {
            cluster.RunFor(ms);
            var task = Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", id, TimeSpan.Zero))).View.Tasks[0];
            return task.State == TaskState.Failed ? task.Failure!.Code : "waits";
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void All_nodes_follow_a_common_step_forward_and_none_doubts_its_clock(int nodes)
    {
        var cluster = AfterCommonStep(nodes);
        Assert.All(All(nodes), node => Assert.Equal(3_600_000, cluster.AheadMsOf(node)));
        Assert.Empty(cluster.Notices.Where(static notice => notice is ClockIsOff or StampsAreAhead).ToList());
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Long")]
    public void A_node_that_starts_while_the_others_slew_slews_with_them(int nodes)
    {
        var cluster = Started(nodes);
        cluster.SetClocks(TimeSpan.FromSeconds(2), All(nodes));
        cluster.RunFor(5_000);
        cluster.SetClocks(TimeSpan.Zero, All(nodes));
        cluster.RunFor(5_000);

        Restart(cluster, TimeSpan.Zero, 1);

        Assert.DoesNotContain(false, Readiness(cluster));
        Assert.All(All(nodes), node => Assert.InRange(cluster.AheadMsOf(node), 1_800, 2_000));
        cluster.RunFor(220_000);
        Assert.All(All(nodes), node => Assert.Equal(0, cluster.AheadMsOf(node)));
    }

    [Fact]
    public void One_of_two_that_started_alone_with_a_fast_clock_follows_its_correction_within_seconds()
    {
        var cluster = Started(2);
        cluster.Cut(1);
        Restart(cluster, TimeSpan.FromSeconds(6), 1);
        cluster.Heal();
        cluster.RunFor(6_000);
        Assert.Equal(6_000, cluster.AheadMsOf(1));

        cluster.SetClocks(TimeSpan.Zero, 1);
        cluster.RunFor(3_000);

        Assert.Equal([0, 0], All(2).Select(cluster.AheadMsOf));
        Assert.Equal(WorkflowState.Succeeded, StateOf(cluster, Submit(cluster, Job), 8_000));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_node_that_is_off_and_left_alone_is_ready_once_its_clock_is_corrected(int hours)
    {
        var cluster = Started(2);
        Restart(cluster, hours * Hour, 1);
        cluster.Kill(2);
        cluster.RunFor(30_000);
        Assert.False(Readiness(cluster)[0]);

        cluster.SetClocks(TimeSpan.Zero, 1);
        cluster.RunFor(12_000);

        Assert.Equal(0, cluster.AheadMsOf(1));
        Assert.Equal(WorkflowState.Succeeded, StateOf(cluster, Submit(cluster, Job), 2_000));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void The_step_of_one_clock_of_three_is_not_followed(int hours)
    {
        var cluster = Started(3);
        cluster.SetClocks(hours * Hour, 1);
        cluster.RunFor(30_000);
        Assert.Equal([0, 0, 0], All(3).Select(cluster.AheadMsOf));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_common_step_back_is_made_up_slowly_while_work_goes_on(int nodes)
    {
        var cluster = Started(nodes);
        cluster.SetClocks(TimeSpan.FromMilliseconds(-900), All(nodes));
        cluster.RunFor(40_000);
        Assert.InRange(cluster.AheadMsOf(1), -400, -290);
        Assert.Equal(WorkflowState.Succeeded, StateOf(cluster, Submit(cluster, Job), afterMs: 70_000));
        Assert.All(All(nodes), node => Assert.Equal(-900, cluster.AheadMsOf(node)));
        Assert.Equal(nodes, cluster.Notices.OfType<ClockWasSetBack>().Count());
        Assert.Empty(cluster.Notices.OfType<ClockIsOff>().ToList());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_node_that_started_with_a_wrong_clock_is_ready_without_a_restart_once_that_is_corrected(int hours)
    {
        var cluster = Started(3);
        Restart(cluster, hours * Hour, 1);
        Assert.Equal([false, true, true], Readiness(cluster));
        cluster.SetClocks(TimeSpan.Zero, 1);
        cluster.RunFor(3_000);
        Assert.Equal(0, cluster.AheadMsOf(1));
        Assert.Equal([true, true, true], Readiness(cluster));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void A_node_that_has_just_followed_its_corrected_clock_judges_stamps_by_the_right_time(int hours)
    {
        var cluster = Started(3);
        Restart(cluster, hours * Hour, 1);
        cluster.IsLost = (_, _, message) => message is ClockTell && cluster.AheadMsOf(1) == 0;
        cluster.SetClocks(TimeSpan.Zero, 1);
        cluster.RunUntil(() => cluster.AheadMsOf(1) == 0, 3_000);
        Assert.Equal(WorkflowState.Succeeded, StateOf(cluster, Submit(cluster, Job, door: 2), afterMs: 500, door: 2));
        Assert.Empty(cluster.Notices.OfType<StampRefused>().ToList());
        Assert.InRange(cluster.Replicas[new NodeId(1)].SharedTime(new Now(0, cluster.NowMs)).WallMs - cluster.NowMs, -200, 200);
    }

    [Fact]
    public void Nodes_that_started_with_three_different_times_are_ready_once_their_clocks_are_corrected()
    {
        var cluster = Started(3);
        Restart(cluster, TimeSpan.FromSeconds(8), 2);
        Restart(cluster, TimeSpan.FromSeconds(3), 3);
        cluster.RunFor(15_000);
        Assert.Equal([false, false, true], Readiness(cluster));

        cluster.SetClocks(TimeSpan.Zero, 2, 3);
        cluster.RunFor(15_000);

        Assert.Equal([true, true, true], Readiness(cluster));
    }

    [Fact]
    public void A_member_whose_stamps_are_refused_is_not_ready_and_all_new_work_has_its_copies()
    {
        var cluster = AfterOneWroteAhead(Hour);
        Assert.Equal([false, true, true], Readiness(cluster));
        Assert.InRange(cluster.Notices.OfType<StampsAreAhead>().Last(static notice => notice.AreRefused).ByMs, 3_590_000, 3_600_000);
        var ids = Enumerable.Range(0, 20).Select(key => Submit(cluster, Waiting, $"k{key}", door: 2)).ToList();
        cluster.Kill(1);
        Assert.All(ids, id => Assert.Equal(WorkflowState.Running, StateOf(cluster, id, afterMs: 100, door: 2)));
    }

    [Fact]
    public void A_node_that_starts_does_not_wait_for_the_buckets_of_a_member_whose_stamps_it_refuses()
    {
        var cluster = AfterOneWroteAhead(Hour);
        cluster.Kill(3);
        Restart(cluster, TimeSpan.Zero, 2);
        Assert.Equal(WorkflowState.Running, StateOf(cluster, Submit(cluster, Waiting, door: 2), afterMs: 100, door: 2));
    }

    [Fact]
    public void A_member_is_ready_again_when_the_time_of_its_stamps_has_come()
    {
        var cluster = AfterOneWroteAhead(TimeSpan.FromSeconds(30));
        Assert.Equal([false, true, true], Readiness(cluster));
        cluster.RunFor(30_000);
        Assert.Equal([true, true, true], Readiness(cluster));
        Assert.Equal(new StampsAreAhead(0, AreRefused: false), cluster.Notices.OfType<StampsAreAhead>().Last());
    }

    [Fact]
    public void Of_two_nodes_the_one_whose_writes_are_refused_is_not_ready()
    {
        var cluster = Started(2);
        cluster.Cut(1);
        cluster.SetClocks(Hour, 1);
        cluster.RunFor(30_000);
        Submit(cluster, Waiting);
        cluster.Heal();
        cluster.RunFor(10_000);
        Assert.Equal([false, true], Readiness(cluster));
    }

    [Fact]
    public void A_lone_node_whose_stamps_are_ahead_says_so_and_keeps_its_deadlines() =>
        Assert.Equal("Succeeded Failed Failed", StatesOfDeadlines());

    [Fact]
    public void A_schedule_goes_on_although_its_last_tick_is_in_the_future() => Assert.Equal(3, RunsInHalfAMinute());

    private static string StatesAfterSleep(int nodes)
    {
        var cluster = Started(nodes);
        var shorter = Submit(cluster, "{tasks:[{id:w, wait_for:{delay:30m}}]}", "shorter");
        var longer = Submit(cluster, "{tasks:[{id:w, wait_for:{delay:3610s}}]}", "longer");
        cluster.RunFor(1_000);
        cluster.Sleep(Hour);
        return $"{StateOf(cluster, shorter, 500)} {StateOf(cluster, longer, 8_000)} {StateOf(cluster, longer, 1_000)}";
    }

    private static KernelCluster AfterCommonStep(int nodes)
    {
        var cluster = Started(nodes);
        cluster.SetClocks(Hour, All(nodes));
        cluster.RunFor(3_000);
        return cluster;
    }

    private static KernelCluster AfterOneWroteAhead(TimeSpan ahead)
    {
        var cluster = Started(3);
        cluster.CatchUp();

        // A node stores that it has caught up only with its next record.
        Submit(cluster, Job, key: "first");
        cluster.RunFor(1_000);
        cluster.Kill(2);
        cluster.Kill(3);
        Restart(cluster, ahead, 1);
        Submit(cluster, Waiting);
        cluster.RunFor(100);
        cluster.Kill(1);
        cluster.Restart(2);
        cluster.Restart(3);
        Restart(cluster, TimeSpan.Zero, 1);
        return cluster;
    }

    private static string StatesOfDeadlines()
    {
        const string Approval = "{tasks:[{id:w, wait_for:{event:go, timeout:5s}}]}";
        var cluster = Started(1);
        Restart(cluster, Hour, 1);
        Submit(cluster, Job);
        Restart(cluster, TimeSpan.Zero, 1);
        Assert.False(cluster.Notices.OfType<StampsAreAhead>().Single().AreRefused);
        var (inTime, never) = (Submit(cluster, Approval, "in time"), Submit(cluster, Approval, "never"));
        var overdue = Submit(cluster, "{timeout:5s, tasks:[{id:w, wait_for:{event:go}}]}", "overdue");
        Assert.Equal(WorkflowState.Running, StateOf(cluster, overdue, 4_000));
        cluster.Ask(1, new SignalCommand("default", inTime, "go", "1", "1"u8.ToArray()));
        return $"{StateOf(cluster, inTime, 1_500)} {StateOf(cluster, never, 0)} {StateOf(cluster, overdue, 0)}";
    }

    private static int RunsInHalfAMinute()
    {
        var cluster = Started(1);
        cluster.Ask(1, new ScheduleCommand("default", "s", ScheduleAction.Create) { Timing = new("@every 10s"), Definition = Loose.Canonical(Job) });
        Restart(cluster, Hour, 1);
        cluster.RunFor(10_000);
        Restart(cluster, TimeSpan.Zero, 1);
        var before = cluster.Started;
        cluster.RunFor(30_000);
        return cluster.Started - before;
    }

    private static int[] All(int nodes) => [.. Enumerable.Range(1, nodes)];

    private static List<bool> Readiness(KernelCluster cluster) => [.. cluster.Replicas.Values.Select(static replica => replica.IsReady)];

    private static KernelCluster Started(int nodes)
    {
        var cluster = new KernelCluster(nodes);
        cluster.RunFor(1_000);
        return cluster;
    }

    // The timers of the last life run out meanwhile.
    private static void Restart(KernelCluster cluster, TimeSpan ahead, int node)
    {
        cluster.Kill(node);
        cluster.RunFor(200);
        cluster.SetClocks(ahead, node);
        cluster.Restart(node);
        cluster.RunFor(3_000);
    }

    private static WorkflowId Submit(KernelCluster cluster, string document, string key = "k", int door = 1)
    {
        var reply = cluster.Ask(door, KernelCluster.Submission(Loose.Json(document), key));
        Assert.Null(reply as Refused);
        return Assert.IsType<Submitted>(reply).Id;
    }

    private static WorkflowState StateOf(KernelCluster cluster, WorkflowId id, int afterMs, int door = 1)
    {
        cluster.RunFor(afterMs);
        return Assert.IsType<Shown>(cluster.Ask(door, new GetCommand("default", id, TimeSpan.Zero))).View.State;
    }
}
