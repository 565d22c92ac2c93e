using Swim.Node.Api.Local;
using Swim.Node.Embedding;
using Swim.Node.Tests.Security;
using Xunit;

namespace Swim.Node.Tests.Api;

public sealed class DistantDeadlineTests
{
    [Fact]
    public async Task An_in_process_call_accepts_a_deadline_that_is_too_far_away_for_a_timer()
    {
        await using var cluster = await ClosedCluster.StartAsync(1);
        var local = new LocalInvoker(cluster[0].Parts, CancellationToken.None);
        var waiting = new WaitingInvoker(Task.CompletedTask, () => local, "The node is starting.", CancellationToken.None);
        var client = new V1.Cluster.ClusterClient(waiting);

        foreach (var deadline in new[] { DateTime.UtcNow.AddDays(50), DateTime.MaxValue })
            Assert.Equal("n0", (await client.GetStatusAsync(new(), deadline: deadline)).Name);
    }
}
