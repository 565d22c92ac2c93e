using Swim.Node.Tests.Security;
using Xunit;

namespace Swim.Node.Tests.Hosting;

public sealed class StoppingTests
{
    [Fact]
    public async Task A_step_that_throws_is_logged_and_the_directory_and_ports_are_still_given_up()
    {
        await using var cluster = await ClosedCluster.StartAsync(1);
        var node = cluster[0];
        node.Parts.Stopping.Register(static () => throw new InvalidOperationException("out of order"));

        await cluster.StopNodeAsync(0);

        Assert.True(node.Completion.IsCompletedSuccessfully);
        Assert.Contains(cluster.Lines, static line => line.StartsWith("Error: Ending the open calls") && line.Contains("out of order"));
        await cluster.StartNodeAsync(0, options => options with { GrpcPort = node.GrpcPort, UdpPort = node.UdpPort });
        Assert.Equal(node.Id, cluster[0].Id);
    }
}
