using Swim.Core.Api;
using Swim.Core.Contract;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

public sealed class FullDiskReadTests
{
    [Fact]
    public void A_node_that_is_cut_off_with_a_full_disk_does_not_deny_a_workflow() =>
        Assert.Equal(RefusalReason.Unavailable, ReasonOfRead());

    private static RefusalReason ReasonOfRead()
    {
        var cluster = new SealingCluster(3);
        cluster.Nodes[0].Fill(0);
        foreach (var key in KeysOf(static bucket => bucket == 0).Take(60)) cluster.Nodes[1].Ask(Submission(key), static _ => { });
        cluster.Run(3);
        Assert.Equal(DiskFullRejections.WritesRejected, cluster.Ask(Submission("refused")));
        cluster.Simulator.Network.Cuts.Cut([0], [1, 2]);
        cluster.Simulator.Network.Cuts.Cut([1, 2], [0]);
        Assert.True(cluster.RunUntil(() => !cluster[0].Placement!.LivePeers.Any(), 120));
        var job = Assert.IsType<Submitted>(cluster.Ask(Submission("k"), 1));
        return Assert.IsType<Refused>(cluster.Ask(Get(job.Id))).Reason;
    }
}
