using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.Handlers;

/// <summary>A deployment that adds <c>NeedsMajority</c> to a handler, or removes it, doesn't fail accepted jobs.</summary>
[Trait("Speed", "Slow")]
public sealed class MajorityRolloutTests
{
    [Theory, InlineData(true, ""), InlineData(false, "any")]
    public async Task A_waiting_job_runs_after_its_handler_has_begun_to_need_a_majority(bool wasServed, string consistency)
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        if (wasServed)
        {
            await using var old = await ConnectAsync<Lenient>(node, workers: 1);
            await old.Web.StopAsync();
            await UntilWorkersAsync(node, 0);
        }

        var job = await EnqueueByNameAsync(node, consistency);
        await using var next = await ConnectAsync<Strict>(node, workers: 1);

        Assert.Equal("1", (await TestApp.EndOfAsync(job)).OutputJson);
    }

    [Theory, InlineData(""), InlineData("any")]
    public async Task A_new_job_gets_the_majority_that_its_handler_needs(string consistency)
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        await using var worker = await ConnectAsync<Strict>(node, workers: 1);

        var job = await EnqueueByNameAsync(node, consistency);

        Assert.Equal("1", (await TestApp.EndOfAsync(job)).OutputJson);
        Assert.Contains("\"consistency\":\"majority\"", (await node.Client.GetInputAsync(new() { WorkflowId = job.Id })).DocumentJson);
    }

    [Fact]
    public async Task A_job_never_runs_without_a_majority_because_nobody_knew_its_handler()
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        var job = await EnqueueByNameAsync(node, "");
        var schedule = new V1.CreateScheduleRequest { Name = "pay", Cron = "@never", Job = new() { Handler = "bank:pay" } };
        await node.Client.CreateScheduleAsync(schedule);

        await using var worker = await ConnectAsync<Strict>(node, workers: 1);
        var run = await node.Client.TriggerScheduleAsync(new V1.TriggerScheduleRequest { Name = "pay" });

        Assert.Equal("NEEDS_MAJORITY", (await TestApp.EndOfAsync(job)).Error.Code);
        Assert.Equal("NEEDS_MAJORITY", (await TestApp.EndOfAsync(node.Client.Workflow(run.WorkflowId))).Error.Code);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_job_runs_while_its_handler_stops_needing_a_majority(bool overlaps)
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        await using var old = await ConnectAsync<Strict>(node, workers: 1);
        WorkflowHandle? job = null;
        if (!overlaps)
        {
            await old.Web.StopAsync();
            await UntilWorkersAsync(node, 0);
            job = await EnqueueAsync();
        }

        await using var next = await ConnectAsync<Lenient>(node, workers: overlaps ? 2 : 1);

        Assert.Equal("1", (await TestApp.EndOfAsync(job ?? await EnqueueAsync())).OutputJson);

        Task<WorkflowHandle> EnqueueAsync() => node.Client.EnqueueAsync<Lenient>(a => a.Pay());
    }

    private static async Task<WorkflowHandle> EnqueueByNameAsync(TestApp node, string consistency) => node.Client.Workflow(
        (await node.Client.EnqueueByNameAsync(new() { Handler = "bank:pay", Consistency = consistency }, default)).WorkflowId);

    private static async Task<TestApp> ConnectAsync<T>(TestApp node, int workers)
        where T : class
    {
        var address = new ServerAddress("127.0.0.1", node.Web.Services.GetRequiredService<EmbeddedNode>().Started!.GrpcPort);
        var worker = await TestApp.WorkerAsync(static swim => swim.AddTasks<T>(), address);
        await UntilWorkersAsync(node, workers);
        return worker;
    }

    private static Task UntilWorkersAsync(TestApp node, int count) => TestCluster.UntilAsync(
        $"{count} workers are connected",
        async () => (await node.Client.WorkersAsync()).Groups.Sum(static group => group.Workers) == count);

    public sealed class Strict
    {
        [SwimTask("bank:pay", NeedsMajority = true)]
        public int Pay() => 1;
    }

    public sealed class Lenient
    {
        [SwimTask("bank:pay")]
        public int Pay() => 1;
    }
}
