using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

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
}
