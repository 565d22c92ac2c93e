using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Control;

/// <summary>Node 1 is alone on its side and ends its tasks first, so its results win.</summary>
public sealed class FlowPartitionTests
{
    [Theory]
    [InlineData("accept", "succeeded succeeded succeeded", FlipAnswer.Accepted)]
    [InlineData("fail", "succeeded succeeded WINNER_CHANGED", FlipAnswer.Failed)]
    [InlineData("rerun", "succeeded succeeded CONDITION", FlipAnswer.Rerun)]
    internal void When_both_branches_ran_the_report_says_so(string policy, string states, FlipAnswer answer)
    {
        foreach (var (other, rule) in new[] { ("2", "when:`$OUTPUT[a] == 2`"), (null, "depends_on:[a], run_if:any_failed") })
        {
            var tasks = $"{{id:a, echo(ask)}}, {{id:x, when:`$OUTPUT[a] == 1`, echo(1)}}, {{id:y, {rule}, echo(1)}}";
            var end = Split("1", other, tasks, policy).Heal().End();
            Assert.Equal(states, FlowCluster.StatesOf(end));
            Assert.Equal([("y", answer)], end.Merges!.Consumers.Select(static one => (one.Task, one.Answer)));
        }
    }

    [Fact]
    public void A_skipped_task_runs_when_another_result_wins()
    {
        var cluster =
            Split("1", "2", "{id:a, echo(ask)}, {id:w, wait_for:{event:e}}, {id:x, depends_on:[w], when:`$OUTPUT[a] == 1`, echo(1)}");
        cluster.Signal("e", "1");
        Assert.Equal("succeeded succeeded CONDITION", FlowCluster.StatesOf(cluster.End()));
        Assert.Equal("succeeded succeeded succeeded", FlowCluster.StatesOf(cluster.Heal().End()));
    }

    [Fact]
    public void Different_lists_make_different_children_with_one_key_for_an_element_of_both()
    {
        var cluster = Split("[a,b,b]", "[c,b,a,b]", "{id:a, echo(ask)}, {id:t, foreach:`${{ $OUTPUT[a] }}`, after(25000, $ITEM)}");
        var children = cluster.Starts.Select(static start => start.Attempt.Workflow).Distinct().Where(id => id != cluster.Id).ToList();
        var keys = cluster.Starts.Where(static start => start.TaskName != "a").DistinctBy(static start => start.IdempotencyKey);
        Assert.Equal("abbc", string.Concat(keys.Select(static start => Encoding.UTF8.GetString(start.Arguments.Span)[^3]).Order()));
        var followed = cluster.Heal().Child("t").Id;
        var other = cluster.Show(Assert.Single(children, id => id != followed));
        Assert.Equal((WorkflowState.Cancelled, followed), (other.State, other.Merges!.SupersededBy));
        Assert.All(other.Tasks, static task => Assert.Equal("SUPERSEDED", task.Failure!.Code));
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
    }

    [Theory]
    [InlineData("accept", "[null]")]
    [InlineData("rerun", "[2]")]
    public void A_change_inside_a_child_reaches_those_who_used_its_results(string policy, string used)
    {
        var end = Split(null, "2", "{id:t, foreach:[1], echo(ask), complete:{tolerate:1}}, {id:u, echo($OUTPUT[t])}", policy).Heal().End();
        Loose.Equal("[2]", end.Tasks[0].Output);
        Loose.Equal(used, end.Tasks[1].Output);
        Assert.Equal(policy == "accept" ? ["t"] : [], end.Tasks[1].StaleInputs);
    }

    [Fact]
    public void A_loop_that_failed_on_each_side_succeeds_with_the_elements_of_both()
    {
        var answers = new Queue<string?>(["1", null, null, "2"]);
        var cluster = new FlowCluster { Ask = _ => answers.Dequeue() }
            .SubmitToBothSides("{tasks:[{id:t, foreach:[1,2], max_concurrency:1, echo(ask)}, {id:u, echo($OUTPUT[t])}]}");
        Assert.Equal(WorkflowState.Failed, cluster.End().State);
        Loose.Equal("[1,2]", cluster.Heal().End().Tasks[1].Output);
    }

    [Fact]
    public void An_event_in_time_wins_over_the_timeout_of_the_other_side()
    {
        // The side that gets the event never reaches the wait.
        var cluster = Split(null, "1", """
            {id:a, echo(ask), retry:{max_attempts:2, backoff_ms:1h}}, {id:w, depends_on:[a], foreach:[1], wait_for:{event:e, timeout:9s}}
            """);
        Assert.IsType<Submitted>(cluster.Signal("e", "7", door: 1));
        Assert.Equal("succeeded CHILD_FAILED", FlowCluster.StatesOf(cluster.End()));
        Loose.Equal("[7]", cluster.Pass(5_000).Heal().End().Tasks[1].Output);
    }

    [Theory]
    [InlineData("1", "2")]
    [InlineData("2", "1")]
    public void Of_two_payloads_under_one_id_the_lower_hash_counts(string first, string second)
    {
        var cluster = Split("1", "1", "{id:w, wait_for:{event:e}}");
        cluster.Signal("e", first, "id", door: 1);
        cluster.Signal("e", second, "id", door: 2);
        Loose.Equal(StableHash.Of("1") < StableHash.Of("2") ? "1" : "2", cluster.Heal().End().Tasks[0].Output);
    }

    [Fact]
    public void The_end_of_a_loop_stands_against_later_rounds_of_the_other_side()
    {
        var cluster = Split("true", "false", "{id:p, echo(ask), until:$OUTPUT[p], max_rounds:3}");
        Assert.Equal("TOO_MANY_ROUNDS", FlowCluster.StatesOf(cluster.End()));
        Loose.Equal("true", cluster.Heal().End().Tasks[0].Output);
    }

    [Theory]
    [InlineData("wait_for:{event:e}, until:$OUTPUT[w].approved", "succeeded", "{approved:true}")]
    [InlineData("foreach:[1], wait_for:{event:e}", "CHILD_FAILED", "")]
    [InlineData("foreach:[1,2], max_concurrency:1, complete:first, wait_for:{event:e}", "CHILD_FAILED", "")]
    public void An_earlier_rejection_fails_a_loop_and_does_not_replace_what_met_until(string wait, string state, string output)
    {
        var cluster = RejectedElsewhere(wait);
        cluster.Signal("e", "{approved:true}");
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        var end = cluster.Heal().End();
        Assert.Equal($"succeeded {state}", FlowCluster.StatesOf(end));
        Loose.Equal(output, end.Tasks[1].Output);
    }

    [Fact]
    public void A_rejection_in_time_wins_over_the_timeout_of_the_other_side()
    {
        var cluster = RejectedElsewhere("wait_for:{event:e, timeout:9s}");
        Assert.Equal("succeeded TIMEOUT", FlowCluster.StatesOf(cluster.End()));
        Assert.Equal("succeeded REJECTED", FlowCluster.StatesOf(cluster.Heal().End()));
    }

    private static FlowCluster RejectedElsewhere(string wait)
    {
        var cluster = Split(null, "1", $"{{id:a, echo(ask), retry:{{max_attempts:2, backoff_ms:1h}}}}, {{id:w, depends_on:[a], {wait}}}");
        Assert.IsType<Submitted>(cluster.Signal("e", "{approved:false}", door: 1));
        return cluster.Pass(100);
    }

    private static FlowCluster Split(string? first, string? second, string tasks, string policy = "accept") =>
        new FlowCluster(decidesAlone: true) { Ask = node => node == 1 ? first : second }
            .SubmitToBothSides($"{{on_winner_change:{policy}, tasks:[{tasks}]}}").Pass(1_000);
}
