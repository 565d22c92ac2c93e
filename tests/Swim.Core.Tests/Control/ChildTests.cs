using System.Text;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

[Trait("Speed", "Slow")]
public sealed class ChildTests
{
    [Theory]
    [InlineData("foreach:[30,1,20], after($ITEM, `$INDEX.$ITEM`)", "[`0.30`,`1.1`,`2.20`]")]
    [InlineData("foreach:$INPUT.list, echo([$ITEM.x, $OUTPUT[o], `$$ITEM`])", "[[1,5,$ITEM],[$INPUT,5,$ITEM]]")]
    [InlineData("foreach:[], echo(1)", "[]")]
    [InlineData("foreach:`${{ range(3) }}`, when:`$ITEM != 1`, echo($ITEM)", "[0,null,2]")]
    [InlineData("foreach:[1,2], tasks:[{id:a, echo($ITEM)}, {id:b, echo(`${{ $OUTPUT[a] * 2 }}`)}]", "[{a:1,b:2},{a:2,b:4}]")]
    [InlineData("foreach:[1,2], tasks:[{id:a, echo($ITEM)}, {id:b, foreach:[7], echo([$OUTPUT[a],$ITEM,$OUTPUT[o]])}], "
        + "output:$OUTPUT[b][0]",
        "[[1,7,5],[2,7,5]]")]
    [InlineData("matrix:{z:[a,b], y:[1,2], exclude:[{z:b, y:`1`}]}, echo(`${{ $ITEM.z }}-${{ $ITEM.y }}.`)", "[`a-1.`,`a-2.`,`b-2.`]")]
    [InlineData("foreach:[1,bad,3], complete:{tolerate:1}, echo($ITEM)", "[1,null,3]")]
    [InlineData("foreach:[1,bad,3], complete:{tolerate:34%}, echo($ITEM), aggregate:`${{ $RESULTS[2] + $GROUP.failed }}`", "4")]
    [InlineData("foreach:[1,bad], echo($ITEM), fallback:{got:$RESULTS, of:$GROUP.total}", "{got:[1,null], of:2}")]
    [InlineData("foreach:[10,9000], after($ITEM, $ITEM), timeout:1s, complete:{tolerate:100%}", "[10,null]")]
    [InlineData("foreach:[9000,10,500], after($ITEM, $ITEM), complete:first", "10")]
    [InlineData("foreach:[9000,10,500], after($ITEM, $ITEM), complete:{at_least:2}", "[null,10,500]")]
    [InlineData("replicas:3, echo(1), complete:majority", "1")]
    [InlineData("tasks:[{id:a, wait_for:{delay:9d}}, {id:b, foreach:[1], after(9000, 1)}, {id:c, after(99, c)}], complete:first", "c")]
    [InlineData("run:{tasks:[{id:o, echo($INPUT)}], finally:[{id:f, echo(1)}], output:[$OUTPUT[o]]}, foreach:[1,2], input:$ITEM",
        "[[1],[2]]")]
    [InlineData("tasks:[{id:a, echo(`${{ $RUN.round }}`)}], until:`$OUTPUT[t].a == 3`, every:0s", "{a:3}")]
    [InlineData("foreach:[1,3], echo(`${{ $RUN.round }}`), until:`$OUTPUT[t] == $ITEM`", "[1,3]")]
    public void A_child_gives_its_results(string fields, string output)
    {
        var end = Submit(fields).End();
        Assert.True(end.State == WorkflowState.Succeeded, end.Tasks[1].Failure?.Message);
        Loose.Equal(output, end.Tasks[1].Output);
    }

    [Theory]
    [InlineData("foreach:[1,bad,3], echo($ITEM)", "CHILD_FAILED", "2 of 3 succeeded, 1 failed. t.1: BAD")]
    [InlineData("foreach:[1,bad,3], echo($ITEM), complete:{tolerate:33%}", "CHILD_FAILED", "1 failed")]
    [InlineData("foreach:[], echo(1), complete:first", "CHILD_FAILED", "0 of 0")]
    [InlineData("foreach:[1], after(9000, 1), timeout:1s", "TIMEOUT", "'timeout' of workflow/t")]
    [InlineData("foreach:$INPUT, echo(1)", "INVALID_ARGUMENT", "this is an object")]
    [InlineData("foreach:`${{ range(99999) }}`, echo(1)", "TREE_TOO_LARGE", "100000 tasks")]
    [InlineData("matrix:{a:`${{ range(999) }}`, b:`${{ range(999) }}`}, echo(1)", "TREE_TOO_LARGE", "combinations")]
    [InlineData("foreach:[1], echo(1), aggregate:`${{ $RESULTS[1] }}`", "EXPRESSION_FAILED", "$RESULTS[1]")]
    [InlineData("foreach:`${{ range(99) }}`, tasks:[{id:a, echo(1)}], output:`${{ size(range(99999)) }}`", "EXPRESSION_FAILED", "in all")]
    [InlineData("echo(1), until:false, max_rounds:3", "TOO_MANY_ROUNDS", "3 rounds")]
    [InlineData("wait_for:{delay:$OUTPUT[o]}", "INVALID_ARGUMENT", "'delay' cannot be '5'")]
    [Trait("Speed", "Long")]
    public void A_control_task_says_why_it_failed(string fields, string code, string words)
    {
        var failure = Submit(fields).End().Tasks[1].Failure!;
        Assert.Equal(code, failure.Code);
        Assert.Contains(words, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_loop_is_bounded_in_its_exclusions_and_its_dependencies()
    {
        static string Many(int count, Func<int, string> write) => string.Join(',', Enumerable.Range(0, count).Select(write));
        var dense = Many(60, static task => $"{{id:t{task}, depends_on:[{Many(task, static before => $"t{before}")}], echo(1)}}");
        var lists = Many(16, static list => $"a{list}:[0,1]");
        var excluded = Many(120, static at => $"{{a{at % 16}:1, a{((at % 16) + 1 + (at / 16)) % 16}:1}}")
            + "," + Many(14, static at => $"{{a{at}:1, a{at + 1}:1, a{at + 2}:1}}");
        A_control_task_says_why_it_failed("foreach:`${{ range(999) }}`, tasks:[" + dense + "]", "TREE_TOO_LARGE", "dependencies");
        A_control_task_says_why_it_failed($"echo(1), matrix:{{{lists}, exclude:[{excluded}]}}", "TREE_TOO_LARGE", "comparisons");
    }

    [Theory]
    [InlineData("1 2 2", "2")]
    [InlineData("1 2 3", "")]
    public void A_majority_is_of_equal_outputs(string answers, string output)
    {
        var left = new Queue<string>(answers.Split(' '));
        var cluster = new FlowCluster { Ask = _ => left.Dequeue() }.Submit("{tasks:[{id:t, replicas:3, complete:majority, echo(ask)}]}");
        Loose.Equal(output, cluster.End().Tasks[0].Output);
        Assert.Equal(3, cluster.Starts.DistinctBy(static start => start.IdempotencyKey).Count());
    }

    [Fact]
    public void A_hundred_runs_four_at_a_time_have_their_own_values_and_the_same_result()
    {
        var end = Submit(
            "replicas:100, max_concurrency:4, input:$OUTPUT[o], run:{tasks:[{id:a, echo(`${{ $INPUT + 1 }}`)}], output:$OUTPUT[a]}").End();
        Loose.Equal($"[{string.Join(',', Enumerable.Repeat(6, 100))}]", end.Tasks[1].Output);
        Assert.InRange(end.FinishedUnixMs - end.CreatedUnixMs, 0, 5_000);
    }

    [Fact]
    public void Elements_that_are_not_needed_are_stopped_and_skipped()
    {
        var cluster = Submit("foreach:[9000,100,5], max_concurrency:2, after($ITEM, 1), complete:first").Pass(1_000);
        Assert.Equal("NOT_NEEDED succeeded NOT_NEEDED", FlowCluster.StatesOf(cluster.Child("t")));
        Assert.Single(cluster.Nodes.StopsMs);
    }

    [Theory]
    [InlineData("max_concurrency:3}]")]
    [InlineData("retry:{max_attempts:2}}], max_concurrency:3")]
    public void The_nearest_limit_holds_and_results_show_while_others_run(string limit)
    {
        var cluster = new FlowCluster().Submit($"{{tasks:[{{id:t, foreach:[1,2,3,4,5,6,7,8], after(1000, $ITEM), {limit}}}").Pass(1_500);
        Assert.Equal((6, "3 of 8 ended"), (cluster.Starts.Count, cluster.Show().Tasks[0].Progress!.Message));
        Loose.Equal("2", cluster.Child("t").Tasks[1].Output);
    }

    [Theory]
    [InlineData("parallelism:sequential", "succeeded BAD DEPENDENCY_FAILED", "")]
    [InlineData("parallelism:limited", "succeeded BAD succeeded", "")]
    [InlineData("parallelism:sequential, on_partial_failure:continue", "succeeded BAD succeeded", "[1,null,FAILED]")]
    [InlineData("on_partial_failure:collect", "succeeded BAD succeeded", "[1,{error:{task:b, code:BAD, message:no}},FAILED]")]
    public void A_stage_answers_a_failure_as_it_says(string fields, string states, string output)
    {
        var cluster = new FlowCluster().Submit($"{{stages:[{{id:a, {fields}, " + """
            tasks:[{id:a, after(99, 1)}, {id:b, echo(bad)}, {id:c, echo(3)}]},
            {id:next, depends_on:[a], tasks:[{id:d, echo([$OUTPUT[a], $OUTPUT[b], `${{ $STATE[b] }}`])}]}], output:$OUTPUT[d]}
            """);
        Loose.Equal(output, cluster.End().Output);
        Assert.Equal(states, FlowCluster.StatesOf(cluster.Child("a")));
    }

    [Fact]
    public void Large_results_stay_in_the_child_and_are_read_by_element()
    {
        var end = new FlowCluster().Submit("""
            {tasks:[{id:a, foreach:[1,2,3], echo(big)}, {id:b, foreach:$OUTPUT[a], echo($ITEM.n)}, {id:whole, echo($OUTPUT[a])}],
             output:[$OUTPUT[b], $OUTPUT[a][2].n, `${{ size($OUTPUT[a]) }}`]}
            """).End();
        Loose.Equal("[[7,7,7],7,3]", end.Output);
        Assert.InRange(end.Tasks[0].OutputBytes, 1, 100);
        Assert.Equal(ArgumentResolver.TooLarge, end.Tasks[2].Failure!.Code);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Many_large_children_are_spread_over_records()
    {
        var cluster = new FlowCluster().Submit(
            "{tasks:[{id:a, echo(big)}, {id:b, foreach:`${{ range(30) }}`, input:$OUTPUT[a], run:{tasks:[{id:c, echo($INPUT.n)}]}}]}");
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        var largest = Enumerable.Range(1, 3).SelectMany(cluster.Nodes.LogOf).Max(static record => record.Length);
        Assert.InRange(largest, 900_000, TurnBudget.BytesMax + 1_000_000);
    }

    [Fact]
    public void A_child_has_its_parents_bucket_and_voters_and_ends_in_the_same_call()
    {
        var cluster = new FlowCluster().Pass(11_000).Submit("{consistency:majority, tasks:[{id:t, foreach:[1], echo(1)}]}");
        var (parent, child) = (cluster.End(), cluster.Child("t"));
        var cells = cluster.Nodes.Replicas[new(1)].Find(child.Id)!;
        Assert.Equal((Buckets.BucketOf(parent.Id.Place), 3, ""), (cells.Bucket, cells.Submission!.Voters.Count, cells.Submission.Key));
        Assert.Equal((WorkflowConsistency.Majority, parent.FinishedUnixMs), (cells.Definition!.Consistency, child.FinishedUnixMs));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_child_is_collected_after_its_parent_and_not_before()
    {
        var grace = TimeSpan.FromSeconds(5);
        var cluster = new FlowCluster(new() { Grace = grace, HintTtl = grace / 2, Retention = 3 * grace })
            .Submit("{tasks:[{id:t, foreach:[1], echo(1)}, {id:w, wait_for:{delay:400s}}]}").Pass(395_000);
        var child = cluster.Child("t").Id;
        cluster.Pass(400_000);
        Assert.All(cluster.Nodes.Replicas.Values, replica => Assert.Null(replica.Find(child)));
    }

    [Fact]
    public void Only_a_secret_that_the_document_names_is_marked()
    {
        var cluster = new FlowCluster()
            .Submit("{tasks:[{id:t, foreach:$INPUT, echo([$SECRET[a], $ITEM, `$$SECRET[c]`])}]}", "[$SECRET[b]]");
        var start = Assert.Single(cluster.Pass(500).Starts);
        Assert.Equal(
            $$"""{"value":["{{start.Call!.SecretMark}}[a]","$SECRET[b]","$SECRET[c]"]}""", Encoding.UTF8.GetString(start.Arguments.Span));
    }

    private static FlowCluster Submit(string fields) =>
        new FlowCluster().Submit($"{{tasks:[{{id:o, echo(5)}}, {{id:t, {fields}}}]}}", "{list:[{x:1}, {x:$INPUT}]}");
}
