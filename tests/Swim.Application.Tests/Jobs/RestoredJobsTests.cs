using Microsoft.Extensions.Diagnostics.HealthChecks;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Hosting;

namespace Swim.Application.Tests.Jobs;

/// <summary>An application that is a node backs itself up, and another one starts from that.</summary>
public sealed class RestoredJobsTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-restored-");

    public void Dispose() => _data.Delete(recursive: true);

    [Fact]
    public async Task The_restored_application_is_degraded_and_calls_no_handler_until_the_resume()
    {
        const string Later = "tasks: [{ id: w, wait_for: { event: go } }, { id: t, depends_on: [w], tool: 'shop:ship', arguments: {} }]";
        var shipped = 0;
        using var file = new MemoryStream();
        string id;
        await using (var old = await TestApp.NodeAsync(AddHandler))
        {
            id = (await old.Client.StartAsync(Later)).Id;
            await old.Client.SignalAsync(new() { WorkflowId = (await old.Client.StartAsync(Later)).Id, Name = "go" });
            await TestCluster.UntilAsync("the other order has ended", async () => (await old.Client.StatusAsync()).WorkflowsRunning == 1);
            Assert.Equal(2, await old.Client.BackupAsync(file));
        }

        file.Position = 0;
        var backup = CheckedBackup.Of(file, static _ => { });
        file.Position = 0;
        new DirectoryRestorer(new NodeOptions { DataDirectory = _data.FullName, Cluster = "new" }).Write(file, backup, static _ => { });
        await using var app = await TestApp.NodeAsync(AddHandler, null, $"Swim:Node:Data={_data.FullName}", "Swim:Node:Cluster=new");
        var health = app.Web.Services.GetRequiredService<HealthCheckService>();
        await app.Client.SignalAsync(new() { WorkflowId = id, Name = "go" });

        Assert.Equal((HealthStatus.Degraded, 1), ((await health.CheckHealthAsync()).Entries["swim"].Status, shipped));
        Assert.True((await app.Client.ResumeClusterAsync()).WasPaused);
        await TestCluster.UntilAsync("the order has shipped", async () => (await app.Client.GetAsync(id)).State == WorkflowState.Succeeded);
        Assert.Equal((HealthStatus.Healthy, 2), ((await health.CheckHealthAsync()).Entries["swim"].Status, shipped));

        void AddHandler(SwimBuilder swim) => swim.AddTask("shop:ship", () => Interlocked.Increment(ref shipped));
    }
}
