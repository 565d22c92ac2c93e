using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

/// <summary>A node that is cut off doesn't give up on work. Node 1 is the minority, and its calls fail.</summary>
public sealed class HeldFailureTests
{
    [Fact]
    public void An_order_that_the_majority_has_shipped_is_not_refunded()
    {
        var cluster = Split("""
            {tasks: [{id: charge, echo(paid), compensate: {echo(refund)}}, {id: ship, depends_on: [charge], echo(ask)}],
             on_failure: [{id: alert, echo(alert)}]}
            """);

        Assert.Equal(WorkflowState.Running, ViewOfMinority(cluster).State);
        Assert.Equal(WorkflowState.Succeeded, cluster.Heal().Pass(10_000).End().State);
        Assert.Empty(cluster.Values.Intersect(["refund", "alert"]));
    }

    [Fact]
    public void A_failure_waits_for_the_attempt_that_the_majority_is_still_running()
    {
        // The minority's result is no valid duration, so its second task fails at once.
        const string Order = """
            {tasks: [{id: time, echo(ask), compensate: {echo(refund)}}, {id: ship, after($OUTPUT[time], 1), timeout_ms: 90000}]}
            """;
        var cluster = Split(Order, minority: "never", majority: "60000");

        Assert.Equal("succeeded running", FlowCluster.StatesOf(cluster.Heal().Pass(15_000).Show()).Replace("claimed", "running"));
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        Assert.DoesNotContain("refund", cluster.Values);
    }

    [Fact]
    public void A_loop_that_the_minority_has_started_with_other_inputs_does_not_fail_in_place_of_the_majoritys()
    {
        var isHealed = false;
        var cluster = new FlowCluster { Door = 2 };
        var asked = new HashSet<int>();

        // Each side gets its own first result. The minority's later calls fail until the partition ends.
        cluster.Ask = node => asked.Add(Math.Min(node, 2)) ? $"{node}" : node == 1 && !isHealed ? null : "0";
        const string Document = """
            {tasks: [{id: a, echo(ask), compensate: {echo(refund)}}, {id: each, depends_on: [a], foreach: [1], tasks: [
              {id: ship, echo(ask)}, {id: wait, depends_on: [ship], after(60000, $OUTPUT[a]), timeout_ms: 90000}]}]}
            """;
        cluster.Nodes.Cut(1);
        cluster.Submit(Document).Pass(5_000).Door = 1;
        cluster.Submit(Document).Pass(5_000);

        isHealed = true;

        Assert.Equal(WorkflowState.Succeeded, cluster.Heal().End().State);
        Assert.DoesNotContain("refund", cluster.Values);
    }

    [Theory]
    [InlineData("tool: `flow:fail`, arguments: {message: no}", false)]
    [InlineData("echo(bad)", false)]
    [InlineData("echo(bad), at_most_once: true", false)]
    [InlineData("tool: `flow:fail`, arguments: {message: no}", true)]
    [InlineData("echo(bad)", true)]
    public void A_branch_that_only_the_minority_takes_does_not_refund_a_shipped_order(string reject, bool isInLoop)
    {
        var order = $$$"""
            [{id: charge, echo(paid), compensate: {echo(refund)}}, {id: stock, depends_on: [charge], echo(ask)},
             {id: ship, depends_on: [stock], when: `$OUTPUT[stock] == 1`, echo(ship)},
             {id: reject, depends_on: [stock], when: `$OUTPUT[stock] == 0`, {{{reject}}} }]
            """;
        var tasks = isInLoop ? $"[{{id: each, foreach: [1], rollback: each, tasks: {order}}}]" : order;

        var cluster = Split($"{{tasks: {tasks}}}", minority: "0").Heal().Pass(20_000);

        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        Assert.Contains("ship", cluster.Values);
        Assert.DoesNotContain("refund", cluster.Values);
    }

    [Fact]
    public void A_branch_that_the_minority_has_finished_does_not_stop_the_majoritys()
    {
        const string Document = """
            {tasks: [{id: stock, echo(ask)}, {id: note, depends_on: [stock], when: `$OUTPUT[stock] == 0`, echo(1)},
              {id: ship, depends_on: [stock], when: `$OUTPUT[stock] == 1`, after(60000, 1), timeout_ms: 90000}]}
            """;

        Assert.Equal("succeeded succeeded succeeded", FlowCluster.StatesOf(Split(Document, minority: "0").Heal().End()));
    }

    [Fact]
    public void A_last_attempt_keeps_its_failure_and_is_not_repeated()
    {
        var cluster = new FlowCluster { Key = KernelCluster.GeneratedKey(1) };
        cluster.Nodes.Cut(1);
        cluster.Submit("{tasks: [{id: a, echo(bad), retry: {max_attempts: 2, backoff_ms: 10}}]}").Pass(120_000);
        Assert.Equal((WorkflowState.Running, 2), (cluster.Show().State, cluster.Starts.Count));

        var end = cluster.Heal().End();

        Assert.Equal(("BAD", 2, 2), (FlowCluster.StatesOf(end), end.Tasks[0].Attempt, cluster.Starts.Count));
    }

    [Fact]
    public void A_wait_does_not_time_out_when_the_majority_got_its_signal()
    {
        var cluster = Split("{tasks: [{id: w, wait_for: {event: go, timeout: 40s}}]}");
        Assert.IsType<Submitted>(cluster.Signal("go", "1"));

        Assert.Equal("running", FlowCluster.StatesOf(ViewOfMinority(cluster.Pass(30_000))));
        Assert.Equal("succeeded", FlowCluster.StatesOf(cluster.Heal().End()));
    }

    [Fact]
    public void A_workflow_that_the_majority_has_finished_in_time_does_not_time_out()
    {
        var cluster = Split("{timeout: 20s, tasks: [{id: time, echo(ask)}, {id: b, after($OUTPUT[time], 1)}]}", minority: "90000", "1");

        Assert.Equal("succeeded running", FlowCluster.StatesOf(ViewOfMinority(cluster)));
        Assert.Equal(WorkflowState.Succeeded, cluster.Heal().End().State);
    }

    [Fact]
    public void A_timeout_applies_once_the_majority_is_back()
    {
        var cluster = new FlowCluster();
        cluster.Nodes.Cut(1);
        cluster.Submit("{timeout: 5s, tasks: [{id: w, wait_for: {event: go}}]}").Pass(30_000);
        Assert.Equal(WorkflowState.Running, cluster.Show().State);

        Assert.Equal("TIMEOUT", FlowCluster.StatesOf(cluster.Heal().End()));
    }

    private static FlowCluster Split(string document, string? minority = null, string majority = "1") =>
        new FlowCluster { Ask = node => node == 1 ? minority : majority }.SubmitToBothSides(document).Pass(30_000);

    private static WorkflowView ViewOfMinority(FlowCluster cluster) => cluster.Nodes.Replicas.Values.First().Peek(cluster.Id)!;
}
