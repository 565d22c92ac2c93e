using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>A backlog that is many steps long: no turn takes all of it, and nothing of it is overlooked.</summary>
public sealed class BacklogStepTests
{
    private const int Jobs = 600;
    private const long DueMs = 1_700_000_100_000;

    private readonly List<WorkflowId> _started = [];

    [Fact]
    public void Waiting_jobs_rest_on_every_owner_and_count_for_little()
    {
        var (cluster, ids) = Filled(nodes: 3);

        foreach (var replica in cluster.Replicas.Values)
        {
            Assert.Equal(Jobs, replica.RunningCount);
            Assert.All(ids, id => Assert.False(DerivedRun.Of(replica.Find(id)!).HasTaskStates));
            Assert.InRange(ids.Average(id => replica.Find(id)!.MemoryBytes), 900, 1_200);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_change_of_members_plans_only_the_jobs_that_change_hands_and_a_few_in_each_turn()
    {
        var (cluster, ids) = Filled(nodes: 2);
        var survivor = cluster.Replicas[new NodeId(1)];
        var gained = ids.Count(id => !survivor.Placement!.Plans(Buckets.BucketOf(id.Place)));
        var before = survivor.InHand.Passed;

        cluster.Kill(2);

        Assert.InRange(survivor.InHand.Passed - before, 0, 10);
        cluster.RunFor(5_000);
        Assert.Equal(gained, survivor.InHand.Passed - before);
        AssertAllRunOnce(cluster, ids);
    }

    [Theory]
    [InlineData(20)]
    [InlineData(300)]
    [InlineData(6_000)]
    [Trait("Speed", "Long")]
    public void Members_that_come_and_go_during_a_pass_strand_no_job(int pauseMs)
    {
        var (cluster, ids) = Filled(nodes: 3);

        foreach (var node in new[] { 2, 3, 2, 1 })
        {
            cluster.Kill(node);
            cluster.RunFor(pauseMs);
            cluster.Restart(node);
            cluster.RunFor(pauseMs);
        }

        AssertAllRunOnce(cluster, ids);
    }

    [Fact]
    public void Jobs_that_fall_due_while_the_only_node_is_down_run_after_its_start()
    {
        var (cluster, ids) = Filled(nodes: 1);
        cluster.Kill(1);
        cluster.RunFor((int)(DueMs - cluster.NowMs) + 1_000);

        cluster.Restart(1);

        AssertAllRunOnce(cluster, ids);
    }

    [Theory]
    [InlineData("")]
    [InlineData(""","concurrency":"k" """)]
    [Trait("Speed", "Long")]
    public void A_critical_job_does_not_wait_for_a_burst_of_timers(string limit)
    {
        var (cluster, ids) = Filled(nodes: 1);
        var critical = KernelCluster.Submission(Delayed("00.002", ""","priority":"critical" """ + limit), "critical");
        cluster.Ask(1, critical);

        cluster.RunUntil(() => _started.Contains(critical.Id), 200_000);

        var replica = cluster.Replicas[new NodeId(1)];
        Assert.InRange(ids.Count(id => replica.Find(id)!.Run![0] == TaskState.Succeeded), 1, Jobs / 2);
        AssertAllRunOnce(cluster, [.. ids, critical.Id]);
        Assert.All(ids.Select(replica.Find), cells => Assert.Equal(DueMs, cells!.ReadySinceMs(cells.Definition!.Tasks[1])));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Timers_keep_up_with_a_stream_of_short_delays()
    {
        const string Job = """{"tasks":[{"id":"a","wait_for":{"delay":"50ms"}}]}""";
        var cluster = new KernelCluster(1, adjust: static (_, usual) => usual with { WorkflowsPerStep = 2 });

        for (var job = 0; job < 3_000; job++)
        {
            cluster.Begin(1, KernelCluster.Submission(Job, $"job-{job}"));
            if (job % 3 == 2) cluster.RunFor(1);
        }

        Assert.InRange(cluster.Replicas[new NodeId(1)].RunningCount, 100, 200);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_pass_takes_one_step_in_a_millisecond_however_many_inputs_come()
    {
        var (cluster, _) = Filled(nodes: 2);
        var survivor = cluster.Replicas[new NodeId(1)];
        cluster.Kill(2);
        for (var input = 0; input < 20; input++) cluster.Begin(1, new GetCommand("default", default, TimeSpan.Zero));
        var before = survivor.InHand.Passed;

        cluster.RunFor(20);

        Assert.InRange(survivor.InHand.Passed - before, 1, 50);
    }

    [Fact]
    public void Jobs_under_one_concurrency_key_keep_their_order_through_a_restart()
    {
        const string Job = """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":2000},"concurrency":"k"}]}""";
        var (cluster, _) = Filled(nodes: 1);
        var jobs = Enumerable.Range(0, 20).Select(static at => KernelCluster.Submission(Job, $"keyed-{at}")).ToList();
        foreach (var job in jobs) cluster.Ask(1, job);
        cluster.Kill(1);
        var waiting = jobs.Select(static job => job.Id).Except(_started).ToList();

        cluster.Restart(1);
        cluster.RunFor(80_000);

        Assert.Equal(waiting, _started.Where(waiting.Contains));
    }

    [Fact]
    public void Lists_and_counts_of_many_steps_are_whole_and_wake_no_job()
    {
        var (cluster, ids) = Filled(nodes: 1);
        var all = new ListCommand("default", ListPlace.Start, 1_000, 0, "", "", BucketSet.All());

        var overview = Assert.IsType<Overview>(cluster.Ask(1, new OverviewCommand("default", BucketSet.All())));
        var listed = Assert.IsType<Listed>(cluster.Ask(1, all));

        Assert.Equal(Jobs, overview.Parts.Sum(static part => part.Activities[(int)RunActivity.Scheduled]));
        Assert.Equal(ids.AsEnumerable().Reverse(), listed.Workflows.Select(static one => one.Place.Id));
        Assert.All(listed.Workflows, static one => Assert.Equal(RunActivity.Scheduled, one.Brief!.Activity));
        Assert.All(ids, id => Assert.False(DerivedRun.Of(cluster.Replicas[new NodeId(1)].Find(id)!).HasTaskStates));
    }

    private static string Delayed(string second = "00", string more = "") => $$$"""
        {"tasks":[{"id":"delay","wait_for":{"time":"2023-11-14T22:15:{{{second}}}Z"}},
        {"id":"swim-job","depends_on":["delay"],"tool":"builtin:delay","arguments":{"ms":1}{{{more}}} }]}
        """;

    private (KernelCluster Cluster, List<WorkflowId> Ids) Filled(int nodes)
    {
        var cluster = new KernelCluster(nodes, adjust: static (_, usual) => usual with { WorkflowsPerStep = 2 })
        {
            OnStart = task => _started.Add(task.Attempt.Workflow),
        };
        var jobs = Enumerable.Range(0, Jobs).Select(static at => KernelCluster.Submission(Delayed(), $"job-{at}")).ToList();
        foreach (var job in jobs) Assert.IsType<Submitted>(cluster.Ask(1, job));
        cluster.RunFor(2_000);
        return (cluster, jobs.ConvertAll(static job => job.Id));
    }

    private void AssertAllRunOnce(KernelCluster cluster, List<WorkflowId> ids)
    {
        cluster.RunFor((int)(DueMs + 10_000 - cluster.NowMs));
        Assert.Equal(ids.Order(), _started.Order());
        Assert.True(cluster.StartsMs.Min() >= DueMs);
        Assert.Equal((0, 0L), (cluster.Replicas[new NodeId(1)].RunningCount, cluster.Replicas[new NodeId(1)].BacklogCount));
    }
}
