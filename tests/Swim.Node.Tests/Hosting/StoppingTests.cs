using Grpc.Core;
using Swim.Node.Api.Local;
using Swim.Node.Configuration;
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

    [Fact]
    public async Task In_process_calls_that_read_a_stopped_node_fail_as_unavailable()
    {
        await using var cluster = await ClosedCluster.StartAsync(1, static options => options with { Tls = TlsMode.Off });
        var invoker = new LocalInvoker(cluster[0].Parts, CancellationToken.None);
        var client = new V1.Cluster.ClusterClient(invoker);

        await cluster.StopNodeAsync(0);

        Task[] calls =
        [
            client.GetStatusAsync(new()).ResponseAsync,
            client.GetRingAsync(new()).ResponseAsync,
            client.DrainAsync(new()).ResponseAsync,
            new V1.Workers.WorkersClient(invoker).ListWorkersAsync(new()).ResponseAsync,
        ];
        foreach (var call in calls)
        {
            var failure = await Assert.ThrowsAsync<RpcException>(() => call.WaitAsync(ClosedCluster.AtMost));
            Assert.Equal((StatusCode.Unavailable, "This node is stopping. Use another node."), (failure.StatusCode, failure.Status.Detail));
        }
    }
}
