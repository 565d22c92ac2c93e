using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <summary>The counts behind the metrics of stuck work add up to those of the dashboard.</summary>
[Trait("Speed", "Slow")]
public sealed class AttentionTests
{
    private const string Unserved = """{"tasks":[{"id":"a","tool":"pdf:render"}]}""";
    private const string Fails = """{"tasks":[{"id":"a","tool":"builtin:fail","arguments":{"message":"no"},"retry":{"max_attempts":1}}]}""";

    [Theory]
    [InlineData("{tasks:[{id:a, after(20000, 1)}]}", Concerns.None, StuckReason.None)]
    [InlineData("{tasks:[{id:g, tasks:[{id:a, wait_for:{event:ManagerApproved}}]}]}", Concerns.Approval, StuckReason.None)]
    [InlineData("{tasks:[{id:g, foreach:[1,2], tool:`pdf:render`}]}", Concerns.Unserved, StuckReason.None)]
    [InlineData("{tasks:[{id:a, echo(bad), retry:{max_attempts:9, backoff_ms:500}}]}", Concerns.Stuck, StuckReason.KeepsFailing)]
    [InlineData(
        "{tasks:[{id:a, echo(1), compensate:{echo(bad), retry:{max_attempts:1}}}, {id:b, depends_on:[a], echo(bad)}]}",
        Concerns.Failed | Concerns.RollbackFailed, StuckReason.None)]
    internal void Three_nodes_count_a_run_once_and_like_the_dashboard(string document, Concerns concerns, StuckReason reason)
    {
        var nodes = new FlowCluster().Submit(document).Pass(6_000).Nodes;

        var overview = Assert.IsType<Overview>(nodes.Ask(1, new OverviewCommand("default", BucketSet.All())));
        for (var bit = 0; bit < overview.Parts[0].Concerned.Count; bit++)
        {
            var concern = (Concerns)(1 << bit);
            Assert.Equal(concerns.HasFlag(concern) ? 1 : 0, CountsOf(nodes).Sum(counts => counts.CountOf(concern)));
            Assert.Equal(overview.Parts.Sum(part => part.Concerned[bit]), CountsOf(nodes).Sum(counts => counts.CountOf(concern)));
        }

        Assert.Equal(reason == StuckReason.None ? [] : [reason], ReasonsOf(nodes));
    }

    [Fact]
    public void A_task_behind_a_limit_ages_and_becomes_stuck_unless_its_run_is_paused()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:g, foreach:[1,2,3], echo(1), rate:`1/h`}]}").Pass(60_000);
        var backlog = Assert.Single(BacklogsOf(cluster.Nodes));
        Assert.Equal(2, backlog.Tasks);
        Assert.InRange(backlog.OldestDueSeconds, 40, 60);
        Assert.Empty(ReasonsOf(cluster.Nodes));

        Assert.Equal([StuckReason.NoProgress], ReasonsOf(cluster.Pass(260_000).Nodes));
        Assert.InRange(Assert.Single(BacklogsOf(cluster.Nodes)).OldestDueSeconds, 300, 320);

        cluster.SetPause(true);
        Assert.Empty(ReasonsOf(cluster.Pass(2_000).Nodes));
        Assert.Empty(BacklogsOf(cluster.Nodes));
    }

    [Fact]
    public void A_retry_is_part_of_the_backlog_but_not_due_before_its_time()
    {
        var cluster = new FlowCluster().Submit("{tasks:[{id:a, echo(bad), retry:{max_attempts:2, backoff_ms:60000}}]}").Pass(5_000);

        Assert.Equal([new PoolBacklog(1, 0, false)], BacklogsOf(cluster.Nodes));
    }

    [Fact]
    public void A_continuation_is_stuck_behind_a_failed_parent_and_is_due_only_from_its_release()
    {
        var nodes = new KernelCluster(3);
        nodes.CatchUp();
        var failed = Submit(nodes, Fails, 1);
        var delayed = Submit(nodes, """{"tasks":[{"id":"w","wait_for":{"delay":"60s"}}]}""", 2);
        Submit(nodes, Unserved, 3, after: failed);
        Submit(nodes, Unserved, 4, after: delayed);

        nodes.RunFor(80_000);

        Assert.Equal([StuckReason.ParentFailed], ReasonsOf(nodes));
        Assert.InRange(Assert.Single(BacklogsOf(nodes)).OldestDueSeconds, 1, 20);
    }

    [Fact]
    public void A_failure_that_waits_for_a_quorum_is_stuck()
    {
        var cluster = new FlowCluster();
        cluster.Nodes.CatchUp();
        cluster.Nodes.Cut(1);

        cluster.Submit("{tasks:[{id:a, echo(bad), retry:{max_attempts:1}}]}").Pass(15_000);

        Assert.Equal([StuckReason.NoQuorum], ReasonsOf(cluster.Nodes));
    }

    [Fact]
    public void The_survivors_take_over_the_counts_of_a_dead_node()
    {
        var nodes = new KernelCluster(3);
        nodes.CatchUp();
        for (var job = 0; job < 30; job++) Submit(nodes, Unserved, job);
        Assert.Equal(30, BacklogsOf(nodes).Sum(static pool => pool.Tasks));

        nodes.Kill(3);
        nodes.RunFor(3_000);

        Assert.Equal(30, CountsOf(nodes).Take(2).Sum(static counts => counts.CountOf(Concerns.Unserved)));
    }

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public void A_large_backlog_is_counted_in_steps_and_a_read_returns_the_last_complete_count()
    {
        var nodes = new KernelCluster(1);
        nodes.RunFor(1_000);
        for (var job = 0; job < AttentionMonitor.WorkPerStep; job++) Submit(nodes, Unserved, job);
        var node = nodes.Replicas.Values.Single();

        Assert.Null(node.ReadAttention());
        nodes.RunFor(500);
        var counts = node.ReadAttention()!;

        Assert.Equal(AttentionMonitor.WorkPerStep, counts.Pools["pdf"].Tasks);
        Assert.Same(counts, node.ReadAttention());
    }

    private static WorkflowId Submit(KernelCluster nodes, string json, int number, WorkflowId? after = null)
    {
        var submit = KernelCluster.Submission(json, KernelCluster.GeneratedKey(number));
        if (after is not null && new SubmissionOptions { After = after } is var options)
            submit = submit with { Id = options.AdjustId(submit.Id), Options = options };
        return Assert.IsType<Submitted>(nodes.Ask(1, submit)).Id;
    }

    private static IEnumerable<AttentionCounts> CountsOf(KernelCluster nodes) =>
        nodes.Replicas.Values.Select(static node => node.ReadAttention()!);

    private static IEnumerable<PoolBacklog> BacklogsOf(KernelCluster nodes) =>
        CountsOf(nodes).SelectMany(static counts => counts.Pools.Values);

    private static IEnumerable<StuckReason> ReasonsOf(KernelCluster nodes) =>
        from counts in CountsOf(nodes)
        from reason in Enum.GetValues<StuckReason>()
        where reason != StuckReason.None
        from run in Enumerable.Range(0, counts.CountOf(reason))
        select reason;
}
