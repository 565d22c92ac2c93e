using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class StartRuleTests
{
    private const string Ends = "{id:ok, echo(1)}, {id:ok2, after(50, 2)}, {id:no, fail()}, {id:off, when:false, echo(1)}";

    [Theory]
    [InlineData("depends_on:[ok,off]", "CONDITION")]
    [InlineData("depends_on:[no,off]", "DEPENDENCY_FAILED")]
    [InlineData("depends_on:[ok,off], run_if:none_failed", "succeeded")]
    [InlineData("depends_on:[ok,no], run_if:none_failed", "DEPENDENCY_FAILED")]
    [InlineData("depends_on:[no,off], run_if:all_done", "succeeded")]
    [InlineData("depends_on:[no,ok2], run_if:any_succeeded", "succeeded")]
    [InlineData("depends_on:[no,off], run_if:any_succeeded", "DEPENDENCY_FAILED")]
    [InlineData("depends_on:[ok,no], run_if:any_failed", "succeeded")]
    [InlineData("depends_on:[ok,off], run_if:any_failed", "CONDITION")]
    [InlineData("depends_on:[ok,ok2,no], run_if:{at_least:2}", "succeeded")]
    [InlineData("depends_on:[ok,off,no], run_if:{at_least:2}", "DEPENDENCY_FAILED")]
    [InlineData("when:`$STATE[no] == 'FAILED' && $OUTPUT[no] == null`", "succeeded")]
    [InlineData("when:`$STATE[no] == 'FAILED'`, depends_on:[no]", "DEPENDENCY_FAILED")]
    [InlineData("when:`${{ $OUTPUT[ok2] > 2 }}`", "CONDITION")]
    [InlineData("when:`$OUTPUT[ok] / 0 > 1`", "EXPRESSION_FAILED")]
    [InlineData("when:$OUTPUT[ok]", "EXPRESSION_FAILED")]
    [Trait("Speed", "Slow")]
    public void A_task_starts_by_its_rule_and_condition(string fields, string end) =>
        Assert.EndsWith(end, FlowCluster.StatesOf(Run($"{{tasks:[{Ends}, {{id:t, echo(1), {fields}}}]}}")), StringComparison.Ordinal);

    [Fact]
    public void A_rule_that_is_met_early_still_waits_for_the_outputs_that_the_task_names()
    {
        var cluster = new FlowCluster().Submit("""
            {tasks:[{id:quick, echo(1)}, {id:slow, after(5000, 2)}, {id:early, depends_on:[quick,slow], run_if:any_succeeded, echo(3)},
              {id:late, depends_on:[quick], run_if:any_succeeded, echo($OUTPUT[slow])}], output:$OUTPUT[late]}
            """);
        Assert.Equal("succeeded running succeeded pending", FlowCluster.StatesOf(cluster.Pass(4_000).Show()));
        Loose.Equal("2", cluster.End().Output);
    }

    [Fact]
    public void A_skip_by_a_condition_is_no_failure_and_its_output_is_null()
    {
        var end = Run("{tasks:[{id:a, when:false, echo({x:1})}, {id:b, run_if:none_failed, echo([$OUTPUT[a].x])}], output:$OUTPUT[b]}");
        Assert.Equal(WorkflowState.Succeeded, end.State);
        Loose.Equal("[null]", end.Output);
    }

    [Theory]
    [InlineData("{id:a, echo(1)}]", "Succeeded", "succeeded CONDITION succeeded", "null")]
    [InlineData("{id:a, fail()}]", "Failed", "TASK_FAILED succeeded succeeded", "TASK_FAILED")]
    [InlineData("{id:a, tool:`flow:fail`, arguments:{message:m, code:MINE}}]", "Failed", "MINE succeeded succeeded", "MINE")]
    [InlineData("{id:a, after(9000, 1)}], timeout:1s", "Failed", "TIMEOUT succeeded succeeded", "TIMEOUT")]
    [InlineData("{id:a, foreach:[1], wait_for:{delay:9d}}], timeout:1s", "Failed", "TIMEOUT succeeded succeeded", "TIMEOUT")]
    public void Handlers_run_last_and_do_not_improve_the_outcome(string tasks, string outcome, string states, string error)
    {
        var end = Run($"{{tasks:[{tasks}, on_failure:[{{id:h, after(500, 1)}}], finally:[{{id:f, echo($ERROR.code)}}]}}");
        Assert.Equal((outcome, states), (end.State.ToString(), FlowCluster.StatesOf(end)));
        Assert.True(end.Tasks[2].StartedUnixMs >= end.Tasks.Take(2).Max(static task => task.FinishedUnixMs));
        Loose.Equal(error, end.Tasks[2].Output);
    }

    [Fact]
    public void A_cancel_stops_children_and_leaves_finally_with_its_retries_and_loops()
    {
        var answers = new Queue<string?>([null, "1"]);
        var cluster = new FlowCluster { Ask = _ => answers.Dequeue() }.Submit("""
            {tasks:[{id:a, foreach:[1,2], after(20000, 1)}], on_failure:[{id:h, echo(1)}],
             finally:[{id:f, echo(ask), retry:{max_attempts:2}}, {id:g, foreach:[1], echo([$ERROR.code, $OUTPUT[a]])}]}
            """).Pass(1_000);
        cluster.Cancel();
        var end = cluster.Pass(3_000).Show();
        Assert.Equal((WorkflowState.Cancelled, "CANCELLED CONDITION succeeded succeeded"), (end.State, FlowCluster.StatesOf(end)));
        Assert.Equal("CANCELLED CANCELLED", FlowCluster.StatesOf(cluster.Child("a")));
        Loose.Equal("[[CANCELLED,null]]", end.Tasks[3].Output);
    }

    [Fact]
    public void A_failure_in_finally_counts() =>
        Assert.Equal(WorkflowState.Partial, Run("{tasks:[{id:a, echo(1)}], finally:[{id:f, fail()}]}").State);

    private static WorkflowView Run(string document) => new FlowCluster().Submit(document).End();
}
