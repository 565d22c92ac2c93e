using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Operations;

[Trait("Speed", "Slow")]
public sealed class RetryTests
{
    private const string Page = "echo(`${{ $RUN.round == 2 ? 'ask' : $RUN.round }}`)";
    private const string Chain = "{tasks:[{id:a, echo(1)}, {id:b, depends_on:[a], echo(ask)}, {id:c, echo($OUTPUT[b])}]}";

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 3)]
    public void A_retry_keeps_the_key_unless_a_new_one_is_wanted(bool newKey, int keys)
    {
        var cluster = new FlowCluster().Submit(Chain).Pass(500);
        Assert.Equal(["b"], cluster.Retry(newKey: newKey).Tasks);
        cluster.Pass(500).Ask = static _ => "7";
        cluster.Retry(newKey: newKey);
        Loose.Equal("7", cluster.End().Tasks[2].Output);
        Assert.Equal(["a", "b", "b", "b", "c"], cluster.Started);
        Assert.Equal(keys, cluster.KeysOf("b"));
    }

    [Fact]
    public void A_dry_run_and_a_repeated_request_change_nothing()
    {
        var cluster = new FlowCluster().Submit(Chain).Pass(500);
        var retry = new RetryCommand("default", cluster.Id) { RequestId = "r" };
        foreach (var command in new[] { retry with { IsDryRun = true }, retry, retry })
            Assert.Equal(1, Assert.IsType<Operated>(cluster.Pass(500).Nodes.Ask(2, command)).Count);
        Assert.Equal(["a", "b", "b"], cluster.Pass(500).Started);
    }

    [Theory]
    [InlineData(Page)]
    [InlineData($"tasks:[{{id:p, {Page}}}]")]
    public void A_retry_repeats_its_round(string action)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:t, until:`$RUN.round >= 3`, max_rounds:3, {action}}}]}}");
        cluster.Pass(3_000).Ask = static _ => "2";
        cluster.Retry();
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        Assert.Equal(["1", "ask", "ask", "3"], cluster.Values);
        Assert.Equal(3, cluster.KeysOf(cluster.Started.First()));
    }

    [Theory]
    [InlineData("b", false, "a b c b", "1")]
    [InlineData("a", true, "a b c a b c", "2")]
    public void A_task_that_succeeded_runs_again_alone_or_with_its_dependents(string task, bool from, string started, string last)
    {
        var cluster = new FlowCluster { Ask = static _ => "1" }.Submit(Chain).Pass(500);
        cluster.Ask = static _ => "2";
        cluster.Retry(task, from);
        Loose.Equal(last, cluster.End().Tasks[2].Output);
        Assert.Equal(started, string.Join(' ', cluster.Started));
    }

    [Theory]
    [InlineData("all", "")]
    [InlineData("{tolerate:1}", "t.1")]
    [InlineData("{tolerate:1}", "t")]
    public void Only_the_failed_element_runs_again_and_then_finally(string complete, string task)
    {
        var cluster = new FlowCluster().Submit($"{{stages:[{{id:s, tasks:[{{id:t, complete:{complete}, "
            + "foreach:[1,ask], echo($ITEM)}]}], finally:[{id:f, echo([$ERROR, $OUTPUT[t]])}]}").Pass(500);
        cluster.Ask = static _ => "2";
        Assert.Equal(["s/t/t.1", "f"], cluster.Retry(task).Tasks);
        Loose.Equal("[null,[1,2]]", cluster.End().Tasks[1].Output);
        Assert.Equal((5, 1, 2), (cluster.Starts.Count, cluster.KeysOf("t.1"), cluster.KeysOf("f")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("foreach:[1],")]
    public void A_cancelled_workflow_can_be_retried_and_cancelled_again(string loop)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:a, {loop} after(9000, 1)}}]}}");
        for (var round = 0; round < 2; round++)
        {
            cluster.Pass(500).Cancel();
            Assert.Equal(WorkflowState.Cancelled, cluster.End().State);
            cluster.Retry();
        }

        Assert.Equal((WorkflowState.Succeeded, 3), (cluster.End().State, cluster.Starts.Count));
    }

    [Fact]
    public void A_rejected_approval_needs_a_new_answer()
    {
        var cluster = new FlowCluster().Submit("{timeout:9s, tasks:[{id:w, wait_for:{event:e}}]}");
        cluster.Signal("e", "{approved:false}");
        cluster.Pass(20_000).Retry();
        cluster.Pass(5_000).Signal("e", "1");
        Loose.Equal("1", cluster.End().Tasks[0].Output);
    }

    [Theory]
    [InlineData(false, "succeeded succeeded succeeded")]
    [InlineData(true, "succeeded BAD DEPENDENCY_FAILED")]
    public void A_late_success_ends_the_task_only_under_the_same_key(bool newKey, string states)
    {
        var cluster = new FlowCluster().Submit(Chain).Pass(500);
        cluster.Retry(newKey: newKey);
        var late = new AttemptOutcome(AttemptOutcomeKind.Succeeded, Loose.Bytes("7"), TaskFailure.None, 1, 2);
        cluster.Pass(500).Nodes.Give(3, 1, new AttemptEnded(cluster.Starts[1].Attempt, late));
        Assert.Equal(states, FlowCluster.StatesOf(cluster.Pass(500).End()));
        Assert.Contains(cluster.End().Merges!.Tasks, static merge => merge.Task == "b");
    }

    [Fact]
    public void A_success_of_the_other_side_stands_against_a_retry_that_failed()
    {
        var cluster = new FlowCluster { Ask = static node => node == 1 ? "7" : null }.SubmitToBothSides(Chain).Pass(1_000);
        cluster.Retry();
        Assert.Equal(WorkflowState.Succeeded, cluster.Pass(5_000).Heal().End().State);
        Assert.Equal(1, cluster.KeysOf("b"));
    }

    [Theory]
    [InlineData("", "NOTHING_TO_RETRY")]
    [InlineData("slow", "TASK_RUNNING")]
    [InlineData("slwo", "TASK_NOT_FOUND")]
    public void A_retry_that_cannot_be_is_refused(string task, string code)
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:slow, after(9000, 1)}]}").Pass(500);
        Assert.Equal(code, Assert.IsType<Refused>(cluster.Operate(new RetryCommand("default", cluster.Id, task))).Code);
    }
}
