using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Backups;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Backups;

/// <summary>Resuming a cluster while some of its members are joining or unhealthy.</summary>
public sealed class ResumeTests
{
    private const int RestoredNode = 0;

    private bool _isCopyStalled = true;
    private int _forwardsToLose;

    public enum Fault
    {
        Hangs,
        Crashes,
        DiskIsFull,
        ClockIsWrong,
    }

    public static IEnumerable<object[]> FaultsOnEachNode =>
        from fault in Enum.GetValues<Fault>() from node in Enumerable.Range(0, 3) select new object[] { fault, node };

    private static RepairCells EmptyMessage => new RepairCells(0, DeltaFrame.Repair(0, [], null), 0, false);

    [Theory]
    [InlineData(3, 0, false)]
    [InlineData(3, 1, false)]
    [InlineData(3, 2, false)]
    [InlineData(8, 0, false)]
    [InlineData(8, 5, false)]
    [InlineData(8, 0, true)]
    [Trait("Speed", "Long")]
    public void A_resume_takes_effect_while_the_joining_nodes_have_copied_nothing(int nodes, int askedNode, bool mostNodesHang)
    {
        var (restored, id) = RestoreWithStalledCopy(nodes);
        var members = restored.Simulator.Nodes;
        var owners = members[askedNode].Replica!.Placement!.ActingOwners(Buckets.System);
        Assert.NotEqual(members[RestoredNode].Id, owners[0]);
        Assert.Equal(nodes == 3, owners.Contains(members[RestoredNode].Id));
        if (mostNodesHang)
        {
            foreach (var node in members.Skip(1).Where(node => node.Id != owners[0])) node.Pause(TimeSpan.FromSeconds(6));
        }

        var reply = restored.Ask(new ResumeClusterCommand(), askedNode);
        _isCopyStalled = false;
        restored.Run(60);

        Assert.True(Assert.IsType<ClusterResumed>(reply).WasPaused);
        Assert.DoesNotContain(members, static node => node.Replica!.IsClusterPaused);
        Assert.Equal(WorkflowState.Succeeded, restored.Show(id).State);
        Assert.False(Assert.IsType<ClusterResumed>(restored.Ask(new ResumeClusterCommand(), askedNode)).WasPaused);
    }

    [Fact]
    public void A_resume_takes_effect_if_the_first_message_to_the_restored_node_is_lost()
    {
        var (restored, _) = RestoreWithStalledCopy(nodes: 3);
        var members = restored.Simulator.Nodes;
        var firstOwner = members.Single(node => node.Id == node.Replica!.Placement!.ActingOwners(Buckets.System)[0]);
        _forwardsToLose = members.Count - 1;

        var reply = restored.Ask(new ResumeClusterCommand(), firstOwner.Index);

        Assert.Equal(0, _forwardsToLose);
        Assert.True(Assert.IsType<ClusterResumed>(reply).WasPaused);
        Assert.False(members[RestoredNode].Replica!.IsClusterPaused);
    }

    [Fact]
    public void A_resume_takes_effect_if_it_never_reaches_the_only_paused_node()
    {
        var (restored, id) = RestoreWithStalledCopy(nodes: 3);
        var members = restored.Simulator.Nodes;
        var firstOwner = members.Single(node => node.Id == node.Replica!.Placement!.ActingOwners(Buckets.System)[0]);
        _forwardsToLose = int.MaxValue;

        Assert.IsType<ClusterResumed>(restored.Ask(new ResumeClusterCommand(), firstOwner.Index));
        _isCopyStalled = false;
        restored.Run(60);

        Assert.DoesNotContain(members, static node => node.Replica!.IsClusterPaused);
        Assert.Equal(WorkflowState.Succeeded, restored.Show(id).State);
    }

    [Fact]
    public void A_cluster_that_is_not_paused_says_so_while_all_nodes_are_catching_up()
    {
        var cluster = new SealingCluster(3);
        cluster.Simulator.World.RewriteMessage = (_, message) => Disrupt(message);
        // Each node stores jobs that the others lack.
        for (var key = 0; key < 12; key++) cluster.Ask(SealingCluster.Submission($"{key}"));
        foreach (var node in cluster.Nodes)
        {
            node.Crash(losesPower: false);
            node.Start();
        }

        cluster.Run(70);

        Assert.False(Assert.IsType<ClusterResumed>(cluster.Ask(new ResumeClusterCommand())).WasPaused);
    }

    [Theory]
    [MemberData(nameof(FaultsOnEachNode))]
    [Trait("Speed", "Long")]
    public void A_cluster_that_is_not_paused_says_so_while_one_node_is_unhealthy(Fault fault, int unhealthyNode)
    {
        var cluster = new SealingCluster(3);
        var (node, askedNode) = (cluster.Nodes[unhealthyNode], (unhealthyNode + 1) % 3);
        switch (fault)
        {
            case Fault.Hangs: node.Pause(TimeSpan.FromMinutes(1)); break;
            case Fault.Crashes: node.Crash(losesPower: false); break;
            case Fault.DiskIsFull:
                node.Fill(room: 0);
                for (var key = 0; key < 60; key++) cluster.Ask(SealingCluster.Submission($"{key}"), askedNode);
                Assert.True(cluster.RunUntil(() => node.Replica!.StandsStill));
                break;
            case Fault.ClockIsWrong:
                node.ClockAhead = TimeSpan.FromHours(1);
                cluster.Run(10);
                break;
        }

        var startTicks = cluster.Simulator.Timeline.Ticks;
        var reply = cluster.Ask(new ResumeClusterCommand(), askedNode);

        Assert.False(Assert.IsType<ClusterResumed>(reply).WasPaused);
        // A client gives up on a server after five seconds.
        Assert.InRange(TimeSpan.FromTicks(cluster.Simulator.Timeline.Ticks - startTicks), TimeSpan.Zero, TimeSpan.FromSeconds(4.5));
    }

    private (RestoredCluster Cluster, WorkflowId OpenWorkflow) RestoreWithStalledCopy(int nodes)
    {
        var cluster = new SealingCluster();
        var id = cluster.Submit("slow", """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":30000,"value":1}}]}""");
        var restored = new RestoredCluster(cluster.Simulator, cluster.BackUp(), nodes, batchBytes: 64 << 20);
        restored.Simulator.World.RewriteMessage = (_, message) => Disrupt(message);
        foreach (var node in restored.Simulator.Nodes) node.Start();
        restored.Run(8);
        Assert.Equal(RestoredNode, Assert.Single(restored.Simulator.Nodes, static node => node.Replica!.IsClusterPaused).Index);
        return (restored, id);
    }

    private PeerMessage Disrupt(PeerMessage message)
    {
        if (message is PeerBatch batch) return new PeerBatch([.. batch.Messages.Select(Disrupt)]);
        if (message is RepairCells or GossipCells or PushCells && _isCopyStalled) return EmptyMessage;
        if (message is not Forward { Command: ResumeClusterCommand } || _forwardsToLose == 0) return message;
        _forwardsToLose--;
        return EmptyMessage;
    }
}
