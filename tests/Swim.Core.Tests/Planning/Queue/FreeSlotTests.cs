using Swim.Core.Contract;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Planning.Queue;

/// <summary>Ready tasks find the free slots of a cluster, wherever they are.</summary>
[Trait("Speed", "Slow")]
public sealed class FreeSlotTests
{
    private const int TaskMs = 5_000;

    [Theory]
    [InlineData(1, 16)]
    [InlineData(3, 1)]
    [InlineData(12, 2)]
    [InlineData(50, 1)]
    [Trait("Speed", "Long")]
    public void One_workflow_uses_every_slot_of_the_cluster_at_once(int nodes, int slots)
    {
        var cluster = new KernelCluster(nodes, slots);
        cluster.RunFor(1_000);
        Submit(cluster, 1, "k", nodes * slots);
        cluster.RunFor(100);
        Assert.Equal(nodes * slots, cluster.Started);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    [InlineData("c")]
    public void A_node_that_joins_while_tasks_wait_is_asked_for_its_slots(string key)
    {
        var cluster = new KernelCluster(12, slots: 1, absent: 1);
        cluster.RunFor(1_000);
        Submit(cluster, 1, key, 40);
        cluster.RunFor(1_000);
        Assert.Equal(11, cluster.Started);
        cluster.Join(12);
        cluster.RunFor(1_000);
        Assert.Equal(12, cluster.Started);
    }

    [Fact]
    public void Planners_share_the_slots_and_none_stays_free_between_two_tasks()
    {
        var cluster = new KernelCluster(6, slots: 2);
        cluster.RunFor(1_000);
        for (var key = 0; key < 12; key++) Submit(cluster, 1 + (key % 6), $"k{key}", 3);
        cluster.RunFor(100);
        Assert.Equal(12, cluster.Started);
        cluster.RunFor(TaskMs);
        Assert.Equal(24, cluster.Started);
        cluster.RunFor(TaskMs);
        Assert.Equal(36, cluster.Started);
    }

    [Fact]
    public void Tasks_that_are_few_are_spread_over_the_nodes()
    {
        var ranOn = new SortedDictionary<int, int>();
        var cluster = new KernelCluster(3)
        {
            Tool = (node, _) =>
            {
                ranOn[node] = ranOn.GetValueOrDefault(node) + 1;
                return null;
            },
        };
        cluster.RunFor(1_000);
        for (var key = 0; key < 20; key++)
        {
            Submit(cluster, 1, $"k{key}", 3, taskMs: 10);
            cluster.RunFor(200);
        }

        Assert.Equal(60, ranOn.Values.Sum());
        Assert.All(Enumerable.Range(1, 3), node => Assert.InRange(ranOn.GetValueOrDefault(node), 8, 32));
    }

    private static void Submit(KernelCluster cluster, int node, string key, int tasks, int taskMs = TaskMs)
    {
        var all = Enumerable.Range(0, tasks)
            .Select(task => $$"""{"id":"t{{task}}","tool":"builtin:delay","arguments":{"ms":{{taskMs}} } }""");
        var document = $$"""{"tasks":[{{string.Join(',', all)}}]}""";
        Assert.IsType<Submitted>(cluster.Ask(node, KernelCluster.Submission(document, key)));
    }
}
