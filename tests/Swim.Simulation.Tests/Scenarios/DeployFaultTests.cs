using Swim.Core.Primitives;
using Swim.Simulation.Faults;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>The simulated operator raises the level after a rollout, so a rollout must reach every process.</summary>
public sealed class DeployFaultTests
{
    [Fact]
    public void An_upgrade_replaces_a_process_that_has_not_joined_yet()
    {
        var cluster = new Simulator(seed: 1, nodes: 3);
        var late = cluster.Nodes[2];
        late.Start();
        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(late.IsReady);

        cluster.Inflict(new UpgradeFault(late.Index, ClusterVersion.Trial));
        cluster.Inflict(new DeployFault(late.Index, TimeSpan.FromSeconds(1)));
        cluster.RunFor(TimeSpan.FromSeconds(2));

        Assert.Equal(ClusterVersion.Trial, late.Process?.Level);
    }
}
