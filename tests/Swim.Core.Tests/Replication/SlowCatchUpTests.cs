using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

public sealed class SlowCatchUpTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public void A_planner_that_returns_runs_nothing_again_while_the_others_are_slow(bool evenToBegin) => Assert.All([1, 2, 3], node =>
    {
        var cluster = new FlowCluster { Door = (node % 3) + 1 }
            .Submit("{tasks:[{id:a, wait_for:{delay:2s}}, {id:b, depends_on:[a], echo(1)}]}").Pass(500);
        cluster.Nodes.Kill(node);
        cluster.Pass(5_000).Nodes.IsLost = (_, _, message) =>
            PeerBatch.PartsOf(message).Any(part => part is RepairCells || (evenToBegin && part is RepairDigests or RepairGroups));
        cluster.Nodes.Restart(node);
        cluster.Pass(4_000).Nodes.IsLost = static (_, _, _) => false;
        Assert.Equal(["b"], cluster.Pass(10_000).Started);
    });

    [Fact]
    public void One_that_starts_alone_waits_for_the_slow_ones_that_it_finds_later() => Assert.All([1, 2, 3], node =>
    {
        var cluster = new FlowCluster { Door = (node % 3) + 1 }
            .Submit("{tasks:[{id:a, wait_for:{delay:2s}}, {id:b, depends_on:[a], echo(1)}]}").Pass(500);
        cluster.Nodes.Kill(node);
        cluster.Pass(5_000).Nodes.Cut(node);
        cluster.Nodes.Restart(node);
        // As when its worker has not connected yet.
        cluster.Nodes.SetDraining(node, true);
        cluster.Pass(2_000).Nodes.IsLost = static (_, _, message) =>
            PeerBatch.PartsOf(message).Any(static part => part is RepairCells or RepairDigests or RepairGroups);
        cluster.Nodes.Heal();
        cluster.Nodes.SetDraining(node, false);
        cluster.Pass(20_000).Nodes.IsLost = static (_, _, _) => false;
        Assert.Equal(["b"], cluster.Pass(20_000).Started);
    });

    [Fact]
    public void A_node_that_lacked_a_majority_plans_only_after_it_has_repaired() => Assert.All([1, 2, 3], node =>
    {
        var cluster = new FlowCluster { Door = (node % 3) + 1 }
            .Submit("{tasks:[{id:a, wait_for:{delay:2s}}, {id:b, depends_on:[a], echo(1)}]}").Pass(500);
        // The node stays up, but can't run the task itself.
        cluster.Nodes.SetDraining(node, true);
        cluster.Nodes.Cut(node);
        Assert.Equal(["b"], cluster.Pass(5_000).Started);
        cluster.Nodes.IsLost = static (_, _, message) => IsRepair(message);
        cluster.Nodes.Heal();
        cluster.Nodes.SetDraining(node, false);
        cluster.Pass(20_000).Nodes.IsLost = static (_, _, _) => false;
        Assert.Equal(["b"], cluster.Pass(20_000).Started);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_partition_a_node_accepts_jobs_before_it_has_repaired_only_if_it_decides_alone(bool decidesAlone)
    {
        var cluster = new KernelCluster(2, adjust: decidesAlone ? KernelCluster.DecidingAlone : null);
        cluster.RunFor(3_000);
        cluster.Cut(2);
        cluster.RunFor(5_000);
        cluster.IsLost = static (_, _, _) => true;
        cluster.Heal();
        cluster.RunFor(2_000);

        var job = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""");
        Assert.Equal(decidesAlone, cluster.Ask(1, job) is Submitted);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void A_slow_member_that_returns_stalls_neither_a_majority_nor_the_survivor_of_its_restart(int nodes, bool restarts)
    {
        var cluster = new KernelCluster(nodes);
        cluster.RunFor(3_000);
        cluster.Kill(nodes);
        cluster.RunFor(3_000);
        cluster.IsLost = (from, to, _) => (int)from.Value == nodes || (int)to.Value == nodes;
        if (restarts) cluster.Reboot(nodes);
        else cluster.Revive(nodes);
        cluster.RunFor(2_000);

        var job = KernelCluster.Submission("""{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""");
        Assert.IsType<Submitted>(cluster.Ask(1, job));
    }

    [Fact]
    public void A_member_that_does_not_answer_is_asked_ever_less_often_and_soon_again_once_it_does()
    {
        var nodes = new KernelCluster(2);
        var (opened, isSilent) = (0, true);
        nodes.RunFor(3_000);
        nodes.IsLost = (from, _, message) =>
        {
            if (from.Value == 1) opened += PeerBatch.PartsOf(message).Count(static part => part is RepairOpen);
            return isSilent;
        };
        nodes.RunFor(60_000);
        Assert.InRange(opened, 5, 8);
        isSilent = false;
        nodes.RunFor(20_000);
        opened = 0;
        nodes.RunFor(15_000);
        Assert.InRange(opened, 7, 15);
    }

    private static bool IsRepair(PeerMessage message) =>
        PeerBatch.PartsOf(message).Any(static part => part is RepairCells or RepairDigests or RepairGroups);
}
