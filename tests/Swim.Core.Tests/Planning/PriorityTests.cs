using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>Who gets the next slot, also where different nodes plan the tasks.</summary>
[Trait("Speed", "Slow")]
public sealed class PriorityTests
{
    private const string Yields = "'priority':'low','preemptible':true";
    private const string Critical = "'priority':'critical'";

    [Fact]
    public void Tasks_start_by_priority_and_then_as_they_came()
    {
        var cluster = OneSlot();
        cluster.Submit("blocker", 1, 2_000);
        string[] priorities = ["background", "normal", "low", "normal", "critical", "normal", "high"];
        for (var at = 0; at < priorities.Length; at++)
            cluster.Submit($"{at}", 1, 100, $"'priority':'{priorities[at]}'", planner: 3 - (at % 3));
        cluster.Pass(4_000);
        Assert.Equal(["blocker", "4", "6", "1", "3", "5", "2", "0"], cluster.Labels);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void An_urgent_task_overtakes_ten_thousand_that_have_waited_for_an_hour() => AssertUrgentTaskOvertakes(planner: 2);

    // In CI, the test above covers the same backlog, and A_background_task_is_high_after_three_minutes covers aging.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public void An_urgent_task_overtakes_ten_thousand_of_its_own_planner() => AssertUrgentTaskOvertakes(planner: 1);

    [Fact]
    public void A_background_task_is_high_after_three_minutes()
    {
        var cluster = OneSlot();
        cluster.Submit("blocker", 1, 1_000);
        cluster.Submit("patient", 1, 10, "'priority':'background'", planner: 2);
        cluster.Submit("many", 300, 1_000, "'priority':'high'", planner: 3);
        cluster.Pass(200_000);
        Assert.InRange(cluster.Starts.Single(static start => start.Label == "patient").AtMs - cluster.Starts[0].AtMs, 180_000, 182_000);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Keys_share_by_weight_however_many_workflows_and_planners_each_has()
    {
        var cluster = new ScheduledCluster(3, 2);
        const string ByTenant = "'fairness':'$INPUT.tenant'";
        for (var at = 0; at < 30; at++) cluster.Submit(cluster.Document("a", 50, 100, whole: ByTenant), "{'tenant':'a'}");
        cluster.Submit(cluster.Document("b", 500, 100, whole: ByTenant, planner: 1), "{'tenant':'b'}");
        cluster.Submit("c", 500, 100, "'fairness':{'key':'c','weight':3}", planner: 2);
        cluster.Starts.Clear();
        cluster.Pass(10_000);
        var counts = cluster.Labels.Take(500).CountBy(static label => label).ToDictionary();
        Assert.InRange(counts["a"], 90, 110);
        Assert.InRange(counts["b"], 90, 110);
        Assert.InRange(counts["c"], 285, 315);
    }

    [Fact]
    public void One_urgent_task_stops_one_attempt_of_the_lowest_priority()
    {
        var cluster = new ScheduledCluster(3, 2);
        cluster.Submit("low", 5, 10_000, Yields, planner: 1);
        var lowest = cluster.Submit("lowest", 1, 10_000, "'priority':'background','preemptible':true", planner: 2);
        cluster.Pass(1_000);
        cluster.Submit("urgent", 1, 1_000, "'priority':'high'", planner: 3);
        cluster.Pass(150);
        Assert.Equal("urgent", cluster.Labels.Last());
        cluster.Pass(15_000);
        var task = cluster.Show(lowest).Tasks[0];
        Assert.Equal((TaskState.Succeeded, 2, "PREEMPTED"), (task.State, task.Attempt, task.Attempts.Single().Failure.Code));
        Assert.Single(cluster.Nodes.StopsMs);
        Assert.Single(cluster.Nodes.Notices.OfType<AttemptPreempted>());
    }

    [Theory]
    [InlineData(Yields, "", 3)]
    [InlineData("'priority':'low'", "", 0)]
    [InlineData("'at_most_once':true", Yields, 0)]
    [InlineData(Critical + ",'preemptible':true", "", 0)]
    [InlineData(Yields, "'consistency':'majority'", 3)]
    public void A_task_is_preempted_only_if_it_may_be_and_at_most_three_times(string each, string whole, int stops)
    {
        var cluster = OneSlot();
        var id = cluster.Submit("long", 1, 20_000, each, whole);
        for (var at = 0; at < 5; at++)
        {
            cluster.Pass(1_000);
            cluster.Submit("urgent", 1, 100, Critical);
        }

        cluster.Pass(30_000);
        Assert.Equal((stops, WorkflowState.Succeeded), (cluster.Nodes.StopsMs.Count, cluster.Show(id).State));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_slot_goes_to_the_task_that_preempted_and_waiting_gives_no_right_to_preempt()
    {
        var cluster = OneSlot();
        cluster.Submit("long", 1, 600_000, Yields, planner: 1);
        cluster.Submit("aged", 3, 1_000, "'priority':'low'", planner: 2);
        cluster.Pass(200_000);
        Assert.Empty(cluster.Nodes.StopsMs);
        cluster.Submit("normal", 1, 1_000, planner: 3);
        cluster.Pass(500);
        Assert.Equal(["long", "normal"], cluster.Labels);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_task_preempts_from_behind_many_keys_that_have_aged()
    {
        var cluster = OneSlot();
        for (var key = 0; key < 100; key++) cluster.Submit("bulk", 1, 600_000, $"'preemptible':true,'fairness':'{key}'", planner: 2);
        cluster.Pass(70_000);
        cluster.Submit("high", 1, 1_000, "'priority':'high'", planner: 2);
        cluster.Pass(500);
        Assert.Equal(["bulk", "high"], cluster.Labels);
    }

    [Fact]
    public void A_full_planner_refuses_new_work_with_a_time_and_finishes_what_it_took()
    {
        var cluster = new ScheduledCluster(3, 1, backlogMax: 100);
        var (first, second) = (cluster.Document("a", 400, 100, planner: 2), cluster.Document("b", 1, 0, planner: 2));
        cluster.Submit(first);
        cluster.Pass(9_500);
        var refused = Assert.IsType<Refused>(cluster.Nodes.Ask(1, second));
        Assert.Equal((RefusalReason.ResourceExhausted, "QUEUE_FULL"), (refused.Reason, refused.Code));
        Assert.InRange(refused.RetryAfter.TotalSeconds, 1, 2);
        cluster.Submit(first);
        cluster.Pass((int)refused.RetryAfter.TotalMilliseconds);
        cluster.Submit(second);
        cluster.Pass(10_000);
        Assert.Equal((401, 0), (cluster.Starts.Count, cluster.Nodes.Replicas[new(2)].BacklogCount));
    }

    private static void AssertUrgentTaskOvertakes(int planner)
    {
        var cluster = new ScheduledCluster(2, 1);
        var bulk = cluster.Submit("bulk", 10_300, 29_000, planner: 1);
        cluster.Pass(3_600_000);
        Assert.Contains("Priority normal, by now high.", cluster.Explain(bulk, "t10299").Text, StringComparison.Ordinal);
        Assert.InRange(cluster.Nodes.Replicas[new(1)].WaitingCount, 10_000, 10_100);
        cluster.Starts.Clear();
        cluster.Submit("urgent", 1, 60_000, Critical, planner: planner);
        cluster.Pass(29_000);
        Assert.Contains("urgent", cluster.Labels.Take(2));
    }

    private static ScheduledCluster OneSlot() => new(3, 1, static (node, meta) => meta with { Slots = node == 1 ? 1 : 0 });
}
