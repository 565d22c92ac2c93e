using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>What damage leaves behind must not keep a bucket or a node from going on.</summary>
public sealed class DamageRemnantTests
{
    [Fact]
    public void Cells_whose_definition_is_nowhere_are_quarantined()
    {
        var cluster = new SealingCluster(2, adjust: static world => world.Retention = Keeping(60));
        var remnant = cluster.LateCell(Submission("lost").Id);
        cluster.Push(remnant);
        cluster.Run(0.25);
        Assert.True(cluster.Has(remnant));

        cluster.Run(20);

        Assert.False(cluster.Has(remnant, 0) || cluster.Has(remnant, 1));
        Assert.Equal(remnant.Key, Assert.Single(cluster.OwnBucket(remnant.Key.Workflow).Tombstones.QuarantinedCells).Key);
    }

    [Fact]
    public void Writes_that_no_context_has_are_handed_over()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => (world.Replicas, world.Archiving) = (2, null));
        var jobs = Enumerable.Range(0, 12).Select(static key => Submission($"k{key}")).ToList();
        foreach (var job in jobs) Assert.IsType<Submitted>(cluster.Ask(job));
        cluster.Run(2);
        foreach (var job in jobs)
        {
            cluster.OwnBucket(job.Id, 0).ResetAfterDataLoss();
            cluster.OwnBucket(job.Id, 1).ResetAfterDataLoss();
        }

        cluster.Join();
        cluster.Run(10);

        Assert.NotEqual(0, cluster[2].WorkflowCount);
        Assert.All(jobs, job => Assert.Equal(2, cluster.Nodes.Count(node => node.Replica!.Find(job.Id) is not null)));
    }

    [Fact]
    public void A_node_whose_stamps_are_refused_gives_up_unreadable_packs()
    {
        var cluster = new SealingCluster(2);
        RestartWithClocks(cluster, TimeSpan.FromHours(1));
        var id = cluster.SealOne();
        cluster.Checkpoint();
        RestartWithClocks(cluster, TimeSpan.Zero);
        Assert.False(cluster[0].IsReady);

        cluster.DamagePacks();
        var read = new Forward(1, Get(id));
        cluster.Nodes[0].Process!.State.OnFrame(cluster.Nodes[1].Id, PeerCodec.Encode(read));

        Assert.True(cluster.RunUntil(() => cluster[0].History.PacksLost > 0, 120));
    }

    private static void RestartWithClocks(SealingCluster cluster, TimeSpan ahead)
    {
        foreach (var node in cluster.Nodes) node.Crash(losesPower: false);
        foreach (var node in cluster.Nodes) node.ClockAhead = ahead;
        foreach (var node in cluster.Nodes) node.Start();
        cluster.Run(5);
    }
}
