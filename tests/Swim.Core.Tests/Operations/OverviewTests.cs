using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Operations;

[Trait("Speed", "Slow")]
public sealed class OverviewTests
{
    [Theory]
    [InlineData("{tasks:[{id:a, echo(1)}]}", Concerns.None)]
    [InlineData("{tasks:[{id:a, after(20000, 1)}]}", Concerns.None)]
    [InlineData("{tasks:[{id:a, echo(bad)}]}", Concerns.Failed)]
    [InlineData("{tasks:[{id:a, wait_for:{event:webhook}}]}", Concerns.None)]
    [InlineData("{tasks:[{id:g, tasks:[{id:a, wait_for:{event:ManagerApproved}}]}]}", Concerns.Approval)]
    [InlineData("{tasks:[{id:g, foreach:[1,2], tool:`pdf:render`}]}", Concerns.Unserved)]
    [InlineData("{tasks:[{id:a, echo(bad), retry:{max_attempts:9, backoff_ms:500}}]}", Concerns.Stuck)]
    [InlineData(
        "{tasks:[{id:a, echo(1), compensate:{echo(bad), retry:{max_attempts:1}}}, {id:b, depends_on:[a], echo(bad)}]}",
        Concerns.Failed | Concerns.RollbackFailed)]
    internal void Counts_filters_and_details_agree_on_the_concerns_of_a_run(string document, Concerns expected)
    {
        var cluster = new FlowCluster().Submit(document).Pass(6_000);

        Assert.Equal(expected, Assert.Single(List(cluster)).Details!.Concerns);
        for (var bit = 0; bit < OverviewPart.ConcernCount; bit++)
        {
            var count = ((int)expected >> bit) & 1;
            Assert.Equal(count, PartsOf(cluster).Sum(part => part.Concerned[bit]));
            Assert.Equal(count, List(cluster, new RunFocus((Concerns)(1 << bit))).Count);
        }
    }

    [Fact]
    public void A_task_that_is_ready_for_five_minutes_is_stuck_unless_its_run_is_paused()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:g, foreach:[1,2], echo(1), rate:`1/h`}]}").Pass(290_000);
        Assert.Equal(Concerns.None, List(cluster)[0].Details!.Concerns);
        Assert.Equal(Concerns.Stuck, List(cluster.Pass(30_000))[0].Details!.Concerns);
        Assert.Equal([new("builtin:echo", 1, 0)], PartsOf(cluster).SelectMany(static part => part.Tools));
        cluster.SetPause(true);
        Assert.Equal(Concerns.None, List(cluster.Pass(500))[0].Details!.Concerns);
    }

    [Fact]
    public void A_failure_is_named_by_the_task_inside_the_loop_and_goes_with_a_retry()
    {
        var cluster = new FlowCluster().Submit("{name:Thumbs, tasks:[{id:g, foreach:[1,ask], echo($ITEM)}]}").Pass(5_000);

        var failure = new RunFailure("g/g.1", "builtin:echo", "BAD", "no");
        Assert.Equal(failure, Assert.Single(PartsOf(cluster).SelectMany(static part => part.Failures)).Latest);
        Assert.Single(List(cluster, new RunFocus(Concerns.None, "HUM", "builtin:echo", "BAD")));
        Assert.Empty(List(cluster, new RunFocus(Concerns.None, FailedTool: "flow:run")));
        Assert.Empty(List(cluster, new RunFocus(Concerns.None, "other")));
        cluster.Ask = static _ => "1";
        cluster.Retry();
        Assert.Empty(PartsOf(cluster.Pass(5_000)).SelectMany(static part => part.Failures));
    }

    [Fact]
    public void A_tolerated_failure_is_not_named_for_a_loop_that_fails_by_itself()
    {
        var cluster = new FlowCluster().Submit(
            "{tasks:[{id:g, foreach:[1,bad], echo($ITEM), complete:{tolerate:1}, aggregate:`${{ 1 / ($GROUP.failed - 1) }}`}]}");
        Assert.Equal(("g", "EXPRESSION_FAILED"), List(cluster.Pass(5_000))[0].Details!.Failure is { } one ? (one.Task, one.Code) : default);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_run_is_open_in_each_slot_before_its_end_and_leaves_the_slots_after_15_minutes()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:a, wait_for:{delay:`60s`}}]}").Pass(100_000);
        var slots = PartsOf(cluster).SelectMany(static part => part.Slots).ToList();
        Assert.Equal([new(1, 0, 0)], slots.Where(static slot => slot.Succeeded + slot.Failed > 0));
        Assert.Equal(4, slots.Sum(static slot => slot.Open));
        Assert.All(PartsOf(cluster.Pass(900_000)).SelectMany(static part => part.Slots), static slot => Assert.Equal(default, slot));
    }

    [Fact]
    public void Each_side_of_a_partition_counts_the_run_once_and_so_does_the_whole()
    {
        var cluster = new FlowCluster(decidesAlone: true).SubmitToBothSides("{tasks:[{id:a, echo(bad)}]}").Pass(5_000);
        foreach (var door in new[] { 1, 2 }) Assert.Equal(1, PartsOf(cluster, door).Sum(static part => part.Concerned[0]));
        Assert.Equal(1, PartsOf(cluster.Heal().Pass(5_000)).Sum(static part => part.Concerned[0]));
    }

    [Fact]
    public void Waits_are_named_up_to_their_limit_and_all_are_counted()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:g, foreach:[1,2,3,4,5,6,7], wait_for:{event:`ok-$ITEM`}}]}").Pass(2_000);
        var details = List(cluster)[0].Details!;
        Assert.Equal((7, RunDetails.WaitsMax), (details.WaitCount, details.Waits.Count));
        Assert.Equal(new AwaitedEvent("g/g.0", "ok-1"), details.Waits[0]);
    }

    private static IReadOnlyList<OverviewPart> PartsOf(FlowCluster cluster, int door = 1) =>
        Assert.IsType<Overview>(cluster.Nodes.Ask(door, new OverviewCommand("default", BucketSet.All()))).Parts;

    private static IReadOnlyList<WorkflowSummary> List(FlowCluster cluster, RunFocus? focus = null)
    {
        var list = new ListCommand("default", ListPlace.Start, 9, 0, "", "", BucketSet.All()) { WithDetails = true, Focus = focus };
        return Assert.IsType<Listed>(cluster.Nodes.Ask(1, list)).Workflows;
    }
}
