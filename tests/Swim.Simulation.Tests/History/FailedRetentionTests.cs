using Swim.Core.Contract;
using Xunit;

namespace Swim.Simulation.Tests.History;

public sealed class FailedRetentionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failure_outlives_a_success_and_then_expires(bool isArchived)
    {
        var cluster = new SealingCluster(adjust: world =>
        {
            world.Retention = SealingCluster.Keeping(10) with { FailedRetention = TimeSpan.FromSeconds(40) };
            if (!isArchived) world.Archiving = null;
        });
        var (success, failure) = (SealingCluster.Submission("success"), SealingCluster.Submission("failure", SealingCluster.Fails));
        Assert.All([success, failure], submission => Assert.IsType<Submitted>(cluster.Ask(submission)));

        cluster.Run(25);
        cluster.Restart();
        Assert.IsType<Refused>(cluster.Ask(SealingCluster.Get(success.Id)));
        Assert.IsNotType<Refused>(cluster.Ask(SealingCluster.Get(failure.Id)));

        cluster.Run(25);
        Assert.IsType<Refused>(cluster.Ask(SealingCluster.Get(failure.Id)));
    }
}
