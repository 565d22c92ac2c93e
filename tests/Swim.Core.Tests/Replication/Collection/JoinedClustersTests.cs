using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Replication.Collection;

/// <summary>Two clusters that have both raised their low-water marks become one.</summary>
[Trait("Speed", "Slow")]
public sealed class JoinedClustersTests
{
    private const int Jobs = 12;
    private const string Short = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const string Reminder = """
        {"retention":"1h",
         "tasks":[{"id":"w","wait_for":{"delay":"150s"}},{"id":"a","depends_on":["w"],"tool":"builtin:echo","arguments":{"value":1}}]}
        """;

    private static readonly ForgettingOptions Forgetting = new()
    {
        Retention = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(20),
        HintTtl = TimeSpan.FromSeconds(5),
    };

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 3)]
    [Trait("Speed", "Long")]
    public void They_merge_whole(int first, int second)
    {
        var (cluster, reminders) = Join(first, second);
        Assert.All(reminders, id => Assert.Equal(WorkflowState.Succeeded, StateOf(cluster, id)));
        var copies = Math.Min(3, first + second);
        Assert.All(reminders, id => Assert.Equal(copies, cluster.Replicas.Values.Count(replica => replica.Find(id) is not null)));
        Assert.Equal(0, cluster.Replicas.Values.Sum(static replica => replica.SetAsideCount));
        Assert.Contains(cluster.Notices, static notice => notice is ClustersJoined);
    }

    [Fact]
    [Trait("Counter", "swim_workflows_below_floor_total")]
    public void The_marks_count_again_after_a_grace_period()
    {
        var (cluster, reminders) = Join(1, 1);
        var deleted = KernelCluster.Submission(Short, "job-1").Id;
        var definition = cluster.Replicas.Values.First().Find(reminders[1])!.Find(CellKind.Definition, default)!;
        var old = new Cell(definition.Key with { Workflow = deleted }, definition.Timestamp, new NodeId(2), new(77, 1), definition.Payload);
        cluster.Notices.Clear();
        var rejected = cluster.Replicas[new NodeId(1)].BelowFloorCount;
        cluster.Give(2, 1, new PushCells([DeltaFrame.Repair(Buckets.BucketOf(deleted.Place), [old], null)]));
        cluster.RunFor(100);
        Assert.Contains(new WorkflowRefused(deleted, new NodeId(2)), cluster.Notices);
        Assert.Equal(rejected + 1, cluster.Replicas[new NodeId(1)].BelowFloorCount);
    }

    [Fact]
    public void A_node_that_was_alone_for_a_moment_is_no_second_cluster()
    {
        var cluster = new KernelCluster(3, absent: 3, forgetting: Forgetting);
        cluster.StartApart(2, 3);
        Submit(cluster, 2, Reminder, "old");
        cluster.RunFor(30_000);
        cluster.StartApart(1);
        Submit(cluster, 1, Reminder, "new");
        cluster.RunFor(2_000);
        cluster.JoinAll();
        cluster.RunFor(30_000);
        Assert.DoesNotContain(cluster.Notices, static notice => notice is ClustersJoined);
    }

    // Each cluster deletes a job in every bucket in which the other has a reminder.
    private static (KernelCluster Cluster, List<WorkflowId> Reminders) Join(int first, int second)
    {
        var cluster = new KernelCluster(first + second, absent: first + second, forgetting: Forgetting);
        cluster.StartApart([.. Enumerable.Range(1, first)]);
        cluster.StartApart([.. Enumerable.Range(first + 1, second)]);
        cluster.RunFor(2_000);
        var reminders = new List<WorkflowId>();
        for (var job = 0; job < Jobs; job++)
        {
            var (here, there) = job % 2 == 0 ? (1, first + 1) : (first + 1, 1);
            reminders.Add(Submit(cluster, here, Reminder, $"job-{job}"));
            Submit(cluster, there, Short, $"job-{job}");
        }

        cluster.RunFor(120_000);
        Assert.Equal(0, cluster.Replicas.Values.Sum(static replica => replica.TombstoneCount));
        Assert.Equal(Jobs, cluster.Replicas.Values.Sum(static replica => replica.CollectedCount));
        cluster.JoinAll();
        cluster.RunFor(90_000);
        return (cluster, reminders);
    }

    private static WorkflowId Submit(KernelCluster cluster, int node, string json, string key) =>
        Assert.IsType<Submitted>(cluster.Ask(node, KernelCluster.Submission(json, key))).Id;

    private static WorkflowState? StateOf(KernelCluster cluster, WorkflowId id) =>
        (cluster.Ask(1, new GetCommand("default", id, TimeSpan.Zero)) as Shown)?.View.State;
}
