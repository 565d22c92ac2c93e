using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Handlers;

/// <summary>A deployment that removes <c>NeedsMajority</c> from a handler doesn't fail the jobs of the new version.</summary>
[Trait("Speed", "Slow")]
public sealed class MajorityRolloutTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_job_fails_only_if_every_connected_worker_needs_a_majority(bool overlaps)
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        var address = new ServerAddress("127.0.0.1", node.Web.Services.GetRequiredService<EmbeddedNode>().Started!.GrpcPort);
        await using var old = await TestApp.WorkerAsync(static swim => swim.AddTasks<Before>(), address);
        await UntilWorkersAsync(1);
        Assert.Equal("NEEDS_MAJORITY", (await TestApp.EndOfAsync(await EnqueueAsync())).Error.Code);

        WorkflowHandle? job = null;
        if (!overlaps)
        {
            await old.Web.StopAsync();
            await UntilWorkersAsync(0);
            job = await EnqueueAsync();
        }

        await using var next = await TestApp.WorkerAsync(static swim => swim.AddTasks<After>(), address);
        await UntilWorkersAsync(overlaps ? 2 : 1);

        Assert.Equal("1", (await TestApp.EndOfAsync(job ?? await EnqueueAsync())).OutputJson);

        Task<WorkflowHandle> EnqueueAsync() => node.Client.EnqueueAsync<After>(a => a.Pay());

        Task UntilWorkersAsync(int count) => TestCluster.UntilAsync(
            $"{count} workers are connected",
            async () => (await node.Client.WorkersAsync()).Groups.Sum(static group => group.Workers) == count);
    }

    public sealed class Before
    {
        [SwimTask("bank:pay", NeedsMajority = true)]
        public int Pay() => 1;
    }

    public sealed class After
    {
        [SwimTask("bank:pay")]
        public int Pay() => 1;
    }
}
