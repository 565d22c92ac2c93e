using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Limits;

public sealed class OverloadHealthTests
{
    [Fact]
    public async Task The_health_check_is_degraded_while_new_work_is_rejected()
    {
        await using var app = await TestApp.NodeAsync(static _ => { }, null, "Swim:Node:MaxQueued=1");
        var health = app.Web.Services.GetRequiredService<HealthCheckService>();

        var waiting = await app.Client.StartAsync(TestApp.One("no:worker"));
        await UntilAsync(HealthStatus.Degraded);

        Assert.Matches(@"^New work is rejected\. .*\(Swim:Node:MaxQueued\)", (await health.CheckHealthAsync()).Entries["swim"].Description);
        await waiting.CancelAsync();
        await UntilAsync(HealthStatus.Healthy);

        Task UntilAsync(HealthStatus status) => TestCluster.UntilAsync(
            $"the node is {status}", async () => (await health.CheckHealthAsync()).Entries["swim"].Status == status);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_rejection_degrades_the_node_and_an_application_without_a_node(bool isBatch)
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        var port = node.Web.Services.GetRequiredService<EmbeddedNode>().Started!.GrpcPort;
        await using var app = await TestApp.WorkerAsync(static _ => { }, new ServerAddress("127.0.0.1", port));
        await app.Client.SetNamespaceAsync(new() { Name = "default", Rate = "1/1h" });
        await app.Client.StartAsync(TestApp.One("no:worker"));
        await TestCluster.UntilAsync("both are healthy", async () =>
            (await CheckAsync(node)).Status == HealthStatus.Healthy && (await CheckAsync(app)).Status == HealthStatus.Healthy);

        var batch = app.Client.NewBatch();
        batch.Enqueue(new V1.SubmitWorkflowRequest { Document = TestApp.One("no:worker") });
        await Assert.ThrowsAnyAsync<SwimException>(
            () => isBatch ? (Task)batch.SubmitAsync() : app.Client.StartAsync(TestApp.One("no:worker")));

        Assert.All([await CheckAsync(node), await CheckAsync(app)], static check =>
        {
            Assert.Equal(HealthStatus.Degraded, check.Status);
            Assert.StartsWith("New work was rejected with NAMESPACE_LIMIT", check.Description, StringComparison.Ordinal);
        });

        static async Task<HealthReportEntry> CheckAsync(TestApp app) =>
            (await app.Web.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim"];
    }
}
