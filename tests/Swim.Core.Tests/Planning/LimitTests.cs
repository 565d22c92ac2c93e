using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>Concurrency keys, rates and max_concurrency, on three nodes with slots to spare.</summary>
[Trait("Speed", "Slow")]
public sealed class LimitTests
{
    private const string Db = "'concurrency':'db'";
    private readonly ScheduledCluster _cluster = new(3, 16);

    [Theory]
    [InlineData("'concurrency':{'key':'db','max':4}", "", 4)]
    [InlineData("'concurrency':[{'key':'db','max':4},{'key':'db','max':2},{'key':'api','max':3}]", "", 2)]
    [InlineData("'concurrency':{'key':'db','max':4}", "'consistency':'majority'", 4)]
    [InlineData("", "'max_concurrency':2", 6)]
    [Trait("Speed", "Long")]
    public void As_many_run_as_the_limit_allows(string each, string whole, int most)
    {
        for (var planner = 1; planner <= 3; planner++) _cluster.Submit("a", 40, 200, each, whole, planner);
        _cluster.Pass(120 * 220 / most);
        Assert.Equal((120, most), (_cluster.Starts.Count, _cluster.MostWithin(200)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_rate_holds_in_every_window_also_for_tasks_that_waited_for_slots()
    {
        _cluster.Submit("blocker", 48, 150_000);
        _cluster.Pass(100);
        _cluster.Starts.Clear();
        for (var planner = 1; planner <= 3; planner++) _cluster.Submit("a", 100, 10, "'rate':'100/min'", planner: planner);
        _cluster.Pass(150_000 + 121_000);
        Assert.Equal((300, 100), (_cluster.Starts.Count, _cluster.MostWithin(60_000)));
    }

    [Fact]
    public void The_key_goes_to_the_highest_priority_and_explain_names_its_holder()
    {
        var bulk = _cluster.Submit("bulk", 500, 3_000, Db, planner: 1);
        _cluster.Pass(100);
        var urgent = _cluster.Submit("urgent", 1, 1_000, Db + ",'priority':'critical'", planner: 1);
        _cluster.Pass(100);
        var expected = (WaitReason.Limit, $"Ready; waits for the concurrency key 'db' (max 1). Held by t0 of workflow {bulk}.");
        Assert.All([_cluster.Explain(urgent), _cluster.Explain(bulk, "t499")], why => Assert.Equal(expected, (why.Reason, why.Text)));
        _cluster.Pass(3_000);
        Assert.Equal(["bulk", "urgent"], _cluster.Labels);
    }

    [Fact]
    public void Keys_differ_by_input_and_by_namespace_and_one_without_a_value_fails_its_task()
    {
        SubmitCommand Document(string label) => _cluster.Document(label, 1, 5_000, "'concurrency':'user-$INPUT.id'");
        _cluster.Submit(Document("first"), "{'id':1}");
        _cluster.Submit(Document("other"), "{'id':2}");
        _cluster.Submit(Document("same"), "{'id':'1'}");
        _cluster.Submit(Document("elsewhere") with { Namespace = "team" }, "{'id':1}");
        var broken = _cluster.Submit(Document("broken"), "{}");
        _cluster.Pass(1_000);
        Assert.Equal(["elsewhere", "first", "other"], _cluster.Labels.Order());
        Assert.Equal("OUTPUT_PATH_NOT_FOUND", _cluster.Show(broken).Tasks[0].Failure!.Code);
    }

    [Theory]
    [InlineData("'concurrency':{'key':'db','on_limit':'cancel_new'}", 0, "LIMIT_REACHED")]
    [InlineData("'rate':{'max':'1/h','on_limit':'cancel_new'}", 0, "LIMIT_REACHED")]
    [InlineData("'concurrency':{'key':'db','on_limit':'cancel_running'}", 2, "SUPERSEDED")]
    public void At_the_limit_the_newer_or_the_older_are_cancelled(string each, int survivor, string code)
    {
        var ids = Enumerable.Range(1, 3).Select(planner => _cluster.Submit("a", 1, 5_000, each, planner: planner)).ToList();
        _cluster.Pass(5_500);
        var ends = ids.Select(id => _cluster.Show(id).Tasks[0]).Select(static task => (task.State, task.Failure?.Code));
        Assert.Equal(ids.Select((_, at) => at == survivor ? (TaskState.Succeeded, null) : (TaskState.Cancelled, (string?)code)), ends);
    }

    [Fact]
    public void A_cancelled_workflow_and_a_task_between_its_attempts_hold_nothing()
    {
        var cancelled = _cluster.Submit("cancelled", 100, 60_000, Db);
        _cluster.Submit("unplaced", 1, 0, Db
            + ",'capabilities':'gpu','placement':{'fallback':'retry'},'retry':{'max_attempts':2,'backoff_ms':'1m'}");
        _cluster.Submit("next", 1, 0, Db);
        _cluster.Nodes.Ask(1, new CancelCommand("default", cancelled));
        _cluster.Pass(1_500);
        Assert.Equal("next", _cluster.Labels.Last());
    }

    [Theory]
    [InlineData(Db, true)]
    [InlineData(Db, false)]
    [InlineData("'rate':{'key':'db','max':'1/min'}", true)]
    [InlineData("'rate':{'key':'db','max':'1/min'}", false)]
    public void A_limit_holds_when_its_owner_or_the_planner_of_its_holder_dies(string each, bool killsOwner)
    {
        var owner = _cluster.OwnerOf("db");
        var (planner, executor) = (1 + (owner % 3), 1 + ((owner + 1) % 3));
        var cluster = new ScheduledCluster(3, 0, (node, meta) => meta with { Slots = node == executor ? 4 : 0 }) { Door = executor };
        cluster.Submit("a", 2, 60_000, each, planner: planner);
        cluster.Pass(2_000);
        cluster.Nodes.Kill(killsOwner ? owner : planner);
        cluster.Pass(59_000);
        Assert.Equal((2, 1), (cluster.Starts.Count, cluster.MostWithin(60_000)));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void During_a_partition_only_the_larger_side_has_the_limit()
    {
        for (var planner = 1; planner <= 3; planner++) _cluster.Submit("a", 100, 1_000, Db, planner: planner);
        _cluster.Nodes.Cut(3);
        _cluster.Pass(30_000);
        _cluster.Nodes.Heal();
        _cluster.Pass(15_000);
        Assert.Equal(1, _cluster.MostWithin(1_000));
        _cluster.Starts.Clear();
        _cluster.Pass(20_000);
        Assert.Equal(1, _cluster.MostWithin(1_000));
        Assert.InRange(_cluster.Starts.Count, 19, 20);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Many_tasks_between_their_two_limits_hold_up_neither_that_limit_nor_another()
    {
        const string Api = "'rate':{'key':'api','max':'50/s'}";
        _cluster.Submit("one limit", 200, 0, Api, planner: 1);
        _cluster.Submit("two limits", 1_300, 0, Api + ",'concurrency':{'key':'wide','max':2000}", planner: 1);
        _cluster.Pass(1_000);
        _cluster.Submit("unrelated", 1, 0, Db, planner: 1);
        _cluster.Pass(100);
        Assert.Contains("unrelated", _cluster.Labels);
        _cluster.Pass(35_000);
        Assert.Equal(1_501, _cluster.Starts.Count);
    }

    [Fact]
    public void A_task_that_cancels_the_holder_leaves_those_that_queue_alone()
    {
        var queued = _cluster.Submit("queued", 10, 1_000, Db);
        _cluster.Pass(100);
        _cluster.Submit("new", 1, 1_000, "'concurrency':{'key':'db','on_limit':'cancel_running'}");
        _cluster.Pass(12_000);
        Assert.Equal(("new", 9), (_cluster.Starts[1].Label, _cluster.Show(queued).Tasks.Count(task => task.State == TaskState.Succeeded)));
    }

    [Fact]
    public void A_task_is_not_cancelled_for_its_own_lost_attempt()
    {
        var doomed = 1 + (_cluster.OwnerOf("db") % 3);
        var cluster = new ScheduledCluster(3, 1, (node, meta) => meta with { Capabilities = node == doomed ? "x" : "" });
        cluster.Door = _cluster.OwnerOf("db");
        var id = cluster.Submit("a", 1, 5_000, "'concurrency':{'on_limit':'cancel_new','key':'db'}", "'placement':{'prefer':'x'}", doomed);
        cluster.Pass(2_000);
        cluster.Nodes.Kill(doomed);
        cluster.Pass(20_000);
        Assert.Equal((WorkflowState.Succeeded, 2), (cluster.Show(id).State, cluster.Starts.Count));
    }

    [Fact]
    public void The_key_is_free_when_its_workflow_has_ended_on_the_other_side_of_a_partition()
    {
        var cluster = new ScheduledCluster(3, 1, static (node, meta) => meta with { Slots = node == 3 ? 0 : 1 });
        cluster.Submit("a", 3, 1_000, Db, planner: 3);
        cluster.Pass(1_500);
        cluster.Nodes.Cut(3);
        cluster.Pass(40_000);
        cluster.Nodes.Heal();
        cluster.Pass(20_000);
        cluster.Submit("next", 1, 0, Db);
        cluster.Pass(100);
        Assert.Equal(("next", 0), (cluster.Labels.Last(), cluster.Nodes.Replicas[new(3)].BacklogCount));
    }
}
