using Swim.Core.Replication;
using Swim.Core.Replication.Repair;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Replication;

public sealed class SlowCatchUpTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_planner_that_returns_runs_nothing_again_while_the_others_are_slow(bool evenToBegin) => Assert.All([1, 2, 3], node =>
    {
        var cluster = new FlowCluster { Door = (node % 3) + 1 }
            .Submit("{tasks:[{id:a, wait_for:{delay:2s}}, {id:b, depends_on:[a], echo(1)}]}").Pass(500);
        cluster.Nodes.Kill(node);
        cluster.Pass(5_000).Nodes.IsLost = (_, _, message) =>
            PeerBatch.PartsOf(message).Any(part => part is RepairCells || (evenToBegin && part is RepairDigests or RepairGroups));
        cluster.Nodes.Restart(node);
        cluster.Pass(4_000).Nodes.IsLost = static (_, _, _) => false;
        Assert.Equal(["b"], cluster.Pass(4_000).Started);
    });
}
