using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Operations;
using Xunit;

namespace Swim.Core.Tests.Control;

/// <summary>A loop of ten elements with two places is retried after a task has failed in the child of each element.</summary>
public sealed class RetriedElementTests
{
    private const int WorkMs = 10_000;
    private const string Work = "{id:work, after(10000, $OUTPUT[a])}";
    private const string Steps = "tasks:[{id:a, retry:{max_attempts:1}, echo(ask)}, " + Work + "]";
    private const string Child = "run:{" + Steps + "}";

    [Theory]
    [InlineData(Child)]
    [InlineData("tasks:[{id:g, " + Steps + "}]")]
    [InlineData("tasks:[{id:g, foreach:[1], max_concurrency:1, " + Steps + "}]")]
    [InlineData("tasks:[{id:g, tasks:[{id:h, " + Child + "}]}]")]
    [InlineData("tasks:[{id:a, tasks:[{id:b, retry:{max_attempts:1}, echo(ask)}]}, " + Work + "]")]
    [InlineData("rollback:each, tasks:[{id:g, " + Steps + "}, {id:pay, echo($OUTPUT[g]), compensate:{echo(1)}}]")]
    [Trait("Speed", "Long")]
    public void Retried_elements_take_turns(string body)
    {
        var cluster = Failed(body);
        cluster.Retry();
        AssertTwoAtOnce(cluster);
    }

    [Fact]
    public void A_waiting_task_is_explained_by_the_limit()
    {
        var cluster = Failed(Child);
        cluster.Retry();
        var last = cluster.Pass(500).Child("t").Tasks[^1].Child!.Value;
        var explained = Assert.IsType<Explained>(cluster.Nodes.Ask(1, new ExplainCommand("default", last, "a")));
        Assert.Equal("Waits for other elements: the loop has a max_concurrency.", Assert.Single(explained.Tasks).Text);
    }

    [Fact]
    public void A_later_retry_takes_no_place_from_an_earlier_one()
    {
        var cluster = Failed(Child);
        for (var element = 9; element >= 0; element--) cluster.Pass(300).Retry($"t.{element}");
        AssertTwoAtOnce(cluster);
    }

    [Fact]
    public void A_retry_takes_no_place_from_elements_in_their_first_run()
    {
        var (cluster, asked) = (new FlowCluster(), 0);
        cluster.Ask = _ => ++asked > 4 ? "1" : null;
        cluster.Submit(Loop(Child)).Pass(2_000).Retry();
        AssertTwoAtOnce(cluster);
    }

    [Fact]
    public void Places_that_become_free_in_a_pause_are_taken_after_it()
    {
        var cluster = Failed(Child);
        cluster.Retry();
        cluster.Pass(500).SetPause(true);
        Assert.Equal(2, WorkStarts(cluster.Pass(3 * WorkMs)).Count);
        cluster.SetPause(false);
        AssertTwoAtOnce(cluster);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Waiting_elements_outlast_a_takeover_and_a_restart(int node)
    {
        var cluster = Failed(Child);
        cluster.Retry();
        cluster.Pass(500).Nodes.Kill(node);
        cluster.Pass(3_000).Nodes.Restart(node);
        Assert.Equal(2, cluster.Pass(3_000).KeysOf("work"));
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
    }

    [Fact]
    public void Retries_on_both_sides_of_a_partition_end_after_the_merge()
    {
        var cluster = Failed(Child).Pass(500);
        cluster.Nodes.Cut(1);
        cluster.Retry();
        cluster.Door = 2;
        for (var element = 9; element >= 0; element--) cluster.Pass(300).Retry($"t.{element}");
        Assert.Equal(WorkflowState.Succeeded, cluster.Heal().End().State);
        Assert.Equal(10, cluster.KeysOf("work"));
    }

    [Fact]
    public void A_cancel_ends_waiting_elements_and_lets_them_clean_up()
    {
        var cluster = Failed("run:{" + Steps + ", finally:[{id:f, echo(1)}]}");
        cluster.Retry();
        cluster.Pass(500).Cancel();
        Assert.Equal(WorkflowState.Cancelled, cluster.End().State);
        Assert.Equal((2, 20), (cluster.KeysOf("work"), cluster.KeysOf("f")));
    }

    [Fact]
    public void A_child_does_not_spend_its_timeout_waiting_for_a_place()
    {
        var cluster = Failed("tasks:[{id:g, timeout:25s, " + Steps + "}]");
        cluster.Retry();
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
    }

    private static string Loop(string body) => $"{{tasks:[{{id:t, foreach:[0,1,2,3,4,5,6,7,8,9], max_concurrency:2, {body}}}]}}";

    private static FlowCluster Failed(string body)
    {
        var cluster = new FlowCluster().Submit(Loop(body));
        Assert.Equal(WorkflowState.Failed, cluster.End().State);
        cluster.Ask = static _ => "1";
        return cluster;
    }

    private static bool IsWork(StartTask start) => start.TaskName.Contains("work", StringComparison.Ordinal);

    private static List<long> WorkStarts(FlowCluster cluster) => [.. cluster.Nodes.StartsMs.Where((_, at) => IsWork(cluster.Starts[at]))];

    private static void AssertTwoAtOnce(FlowCluster cluster)
    {
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
        var starts = WorkStarts(cluster);
        Assert.Equal(10, starts.Count);
        Assert.Equal(2, starts.Max(now => starts.Count(start => start <= now && now < start + WorkMs)));
    }
}
