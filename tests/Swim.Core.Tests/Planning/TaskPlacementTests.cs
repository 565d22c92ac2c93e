using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>Where tasks run, on eight nodes of two slots: two to a zone, four to a region. Nodes 3 and 7 have a GPU.</summary>
[Trait("Speed", "Slow")]
public sealed class TaskPlacementTests
{
    private readonly ScheduledCluster _cluster = new(8, 2, static (node, meta) => meta with
    {
        Zone = $"z{(node - 1) / 2 % 2}",
        Tags = $"region=r{(node - 1) / 4}",
        Capabilities = node % 4 == 3 ? "gpu" : "",
    });

    private List<int> Used => [.. _cluster.Starts.Select(static start => start.Node).Distinct().Order()];

    [Theory]
    [InlineData("any", 2, 1)]
    [InlineData("any", 4, 2)]
    [InlineData("any", 8, 4)]
    [InlineData("any", 40, 8)]
    [InlineData("region", 40, 4)]
    [InlineData("zone", 40, 2)]
    [InlineData("node", 40, 1)]
    [Trait("Speed", "Long")]
    public void Tasks_go_only_as_far_from_home_as_they_must_and_may(string locality, int tasks, int nodes)
    {
        for (var planner = 1; planner <= 8; planner++)
        {
            _cluster.Submit("a", tasks, 100, $"'placement':{{'affinity':'k','locality':'{locality}'}}", planner: planner);
            _cluster.Pass(2_500);
        }

        Assert.Equal(8 * tasks, _cluster.Starts.Count);
        Assert.Equal(Enumerable.Range(((Used[0] - 1) / nodes * nodes) + 1, nodes), Used);
    }

    [Fact]
    [Trait("Counter", "swim_tasks_stolen_total")]
    public void Explain_and_the_merge_report_say_who_took_a_task_from_whom()
    {
        var cluster = new ScheduledCluster(3, 1);
        var id = cluster.Submit("a", 3, 5_000, "'placement':{'affinity':'k'}");
        cluster.Pass(2_000);
        var stolen = cluster.Nodes.Notices.OfType<TaskStolen>().ToList();
        Assert.Equal(2, stolen.Count);
        var (_, task, _, thief, home) = stolen[0];
        Assert.EndsWith($"n{thief.Value} took it from its home n{home.Value}.", cluster.Explain(id, task).Text, StringComparison.Ordinal);
        cluster.Nodes.Cut((int)thief.Value);
        cluster.Pass(20_000);
        cluster.Nodes.Heal();
        cluster.Pass(10_000);
        var list = new ListCommand("default", ListPlace.Start, 10, 0, "", "", BucketSet.All()) { MergedSinceUnixMs = 0 };
        for (cluster.Door = 1; cluster.Door <= 3; cluster.Door++)
        {
            var listed = Assert.IsType<Listed>(cluster.Nodes.Ask(cluster.Door, list)).Workflows.Single();
            Assert.Equal((home, home), (HomeIn(cluster.Show(id).Merges!), HomeIn(listed.Merges!)));
        }

        NodeId HomeIn(MergeReport told) => told.Tasks.Single(one => one.Task == task).Runs.Single(run => run.Executor == thief).StolenFrom;
    }

    [Fact]
    public void Waiting_tasks_get_another_home_when_theirs_dies()
    {
        var id = _cluster.Submit("a", 20, 1_000, "'capabilities':['gpu'],'placement':{'affinity':'k','locality':'node'}", planner: 1);
        _cluster.Pass(1_500);
        _cluster.Nodes.Kill(Assert.Single(Used));
        _cluster.Pass(12_000);
        Assert.Equal([3, 7], Used);
        Assert.Equal(WorkflowState.Succeeded, _cluster.Show(id).State);
    }

    [Theory]
    [InlineData("'capabilities':['gpu']", 16, 2)]
    [InlineData("'placement':{'prefer':['gpu']}", 4, 2)]
    [InlineData("'placement':{'prefer':['gpu']}", 16, 8)]
    public void A_capability_is_needed_or_only_preferred(string each, int tasks, int nodes)
    {
        _cluster.Submit("a", tasks, 1_000, each, planner: 1);
        _cluster.Pass(5_000);
        Assert.Equal((tasks, nodes), (_cluster.Starts.Count, Used.Union([3, 7]).Count()));
    }

    [Theory]
    [InlineData("queue", TaskState.Pending, 0)]
    [InlineData("reject", TaskState.Failed, 1)]
    [InlineData("retry", TaskState.Failed, 3)]
    [Trait("Speed", "Long")]
    internal void The_fallback_decides_for_a_task_that_gets_no_slot(string fallback, TaskState state, int attempts)
    {
        var id = _cluster.Submit(
            "a", 1, 0, $"'capabilities':['tpu'],'retry':{{'max_attempts':3}},'placement':{{'fallback':'{fallback}'}}");
        Assert.EndsWith("has the capability tpu.", _cluster.Explain(id).Text, StringComparison.Ordinal);
        _cluster.Pass(20_000);
        var task = _cluster.Show(id).Tasks[0];
        Assert.Equal((state, attempts), (task.State, task.Attempts.Count(static attempt => attempt.Failure.Code == "NO_SLOT")));
    }

    [Theory]
    [InlineData("round_robin", 100, 100)]
    [InlineData("random", 75, 125)]
    [InlineData("weighted", 180, 220)]
    [InlineData("least_busy", 0, 0)]
    [Trait("Speed", "Long")]
    public void The_strategy_decides_how_much_a_large_and_busy_node_gets(string strategy, int least, int most)
    {
        var cluster = new ScheduledCluster(3, 8, static (node, meta) => node == 3 ? meta with { Slots = 32, Capabilities = "big" } : meta);
        cluster.Submit("load", 8, 600_000, "'capabilities':['big']", planner: 3);
        cluster.Submit("a", 300, 10, $"'placement':{{'strategy':'{strategy}'}}", "'max_concurrency':1", planner: 1);
        cluster.Pass(10_000);
        Assert.Equal(308, cluster.Starts.Count);
        Assert.InRange(cluster.Starts.Count(static start => start is { Label: "a", Node: 3 }), least, most);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Of_equally_good_nodes_those_with_the_shortest_round_trip_are_asked_first()
    {
        var cluster = new ScheduledCluster(12, 1, static (node, meta) => meta with { Capabilities = node > 5 ? "gpu" : "" });
        for (var node = 6UL; node <= 7; node++) cluster.Nodes.Replicas[new(1)].OnRoundTrip(new(node), TimeSpan.FromMilliseconds(40));
        cluster.Submit("a", 5, 1_000, "'capabilities':['gpu']", planner: 1);
        cluster.Pass(500);
        Assert.Equal([8, 9, 10, 11, 12], cluster.Starts.Select(static start => start.Node).Order());
    }
}
