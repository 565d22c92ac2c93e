using System.Collections.Concurrent;
using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Handlers;

[Trait("Speed", "Long")]
public sealed class TotalSlotsTests
{
    private static readonly string[] Pools = ["video", "audio", "text"];

    private readonly ConcurrentQueue<TaskContext> _started = new();

    [Theory, InlineData(1, 1), InlineData(1, 4), InlineData(3, 1), InlineData(3, 2)]
    [Trait("Runs", "Always")]
    public async Task Each_instance_fills_its_limit_and_waiting_uses_neither_timeouts_nor_attempts(int nodes, int total)
    {
        await using var cluster = Start(nodes, o => o.TotalSlots = total);
        List<WorkflowHandle> runs = [];

        for (var task = 0; task < 9; task++) runs.Add(await HoldAsync(cluster, Pools[task % 3]));

        Assert.Equal((9, nodes * total), await Overlaps.OfAsync(cluster));
        Assert.All(_started, static task => Assert.Equal(1, task.Attempt));
        foreach (var run in runs) Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
    }

    [Fact]
    public async Task A_backlog_does_not_starve_other_pools()
    {
        await using var cluster = Start(1, static o => o.TotalSlots = 1);

        for (var task = 0; task < 9; task++) await HoldAsync(cluster, Pools[task / 3]);
        await Overlaps.OfAsync(cluster);

        Assert.Equal([3, 3, 3], _started.Chunk(3).Select(static round => round.DistinctBy(static task => task.HandlerName).Count()));
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task An_idle_pool_keeps_no_slot_and_each_pool_keeps_its_own_limit(int nodes)
    {
        await using var cluster = Start(nodes, static o => (o.TotalSlots, o.Pools["text"].Slots) = (3, 1));

        foreach (var (pool, slots) in new[] { ("video", 3), ("audio", 3), ("text", 1) })
        {
            _started.Clear();
            for (var task = 0; task <= nodes * slots; task++) await HoldAsync(cluster, pool);
            await cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(1));
            Assert.Equal(nodes * slots, _started.Count);
            await cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(11));
        }
    }

    [Fact]
    public async Task A_workflow_method_runs_while_all_slots_are_taken()
    {
        await using var cluster = Start(1, static o => o.TotalSlots = 1);
        var holder = await HoldAsync(cluster, "video");

        var withoutSteps = await cluster.Client.EnqueueAsync<Campaign>(c => c.RunAsync(0));
        var withSteps = await cluster.Client.EnqueueAsync<Campaign>(c => c.RunAsync(3));
        await cluster.AdvanceExactlyAsync(TimeSpan.FromSeconds(2));

        Assert.Equal(WorkflowState.Succeeded, await withoutSteps.StateAsync());
        Assert.Equal((WorkflowState.Running, WorkflowState.Running), (await holder.StateAsync(), await withSteps.StateAsync()));
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(WorkflowState.Succeeded, await withSteps.StateAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_other_instances_finish_the_backlog_of_one_that_crashes_or_is_cut_off(bool crashes)
    {
        await using var cluster = Start(3, static o => o.TotalSlots = 1);
        List<WorkflowHandle> runs = [];
        for (var task = 0; task < 6; task++)
        {
            var document = TestApp.One($"{Pools[task % 3]}:hold", "timeout_ms: 600000");
            runs.Add(await cluster.Client.StartAsync(document));
        }

        runs.Add(await cluster.Client.EnqueueAsync<Campaign>(c => c.RunAsync(3)));
        await (crashes ? cluster.KillAsync(2) : cluster.PartitionAsync(2));

        foreach (var run in runs) Assert.Equal(WorkflowState.Succeeded, (await run.EndAsync()).State);
    }

    [Fact]
    public async Task Separate_workers_on_one_node_each_keep_their_limit()
    {
        await using var node = await TestApp.NodeAsync(static _ => { });
        var address = new ServerAddress("127.0.0.1", node.Web.Services.GetRequiredService<Node.Embedding.EmbeddedNode>().Started!.GrpcPort);
        TaskCompletionSource[] busy = [new(), new()];
        var running = new int[2];
        await using var first = await TestApp.WorkerAsync(swim => Add(swim, 0), address);
        await using var second = await TestApp.WorkerAsync(swim => Add(swim, 1), address);

        var tasks = await Task.WhenAll(Enumerable.Range(0, 60).Select(task => node.RunAsync($"{Pools[task % 3]}:count")));

        Assert.All(tasks, static task => Assert.Equal("1", task.OutputJson));

        void Add(SwimBuilder swim, int worker)
        {
            swim.Configure(static o => o.TotalSlots = 1);
            foreach (var pool in Pools) swim.AddTask($"{pool}:count", () => CountAsync(worker), timeout: "90s");
        }

        async Task<int> CountAsync(int worker)
        {
            var count = Interlocked.Increment(ref running[worker]);
            busy[worker].TrySetResult();
            await Task.WhenAll(busy[1 - worker].Task, Task.Delay(2));
            Interlocked.Decrement(ref running[worker]);
            return count;
        }
    }

    [Theory, InlineData(0), InlineData(10_001)]
    public void An_invalid_limit_fails_at_startup(int total) => Assert.Contains(
        $"TotalSlots ({total}) must be", Assert.Throws<InvalidOperationException>(() => Start(1, o => o.TotalSlots = total)).Message);

    private static Task<WorkflowHandle> HoldAsync(SwimTestCluster cluster, string pool) =>
        cluster.Client.StartAsync(TestApp.One($"{pool}:hold"));

    private SwimTestCluster Start(int nodes, Action<SwimWorkerOptions> configure)
    {
        return Clusters.Mailing(out _, Add, new() { Nodes = nodes });

        void Add(SwimBuilder swim)
        {
            swim.Configure(configure).AddWorkflows<Campaign>().Services.AddSingleton<Overlaps>();
            foreach (var pool in Pools) swim.AddTask($"{pool}:hold", RunAsync, timeout: "7s");
        }

        Task RunAsync(TaskContext task)
        {
            _started.Enqueue(task);
            return task.Services.GetRequiredService<Overlaps>().HoldAsync();
        }
    }

    public sealed class Campaign(WorkflowContext wf)
    {
        [SwimWorkflow("campaign")]
        public async Task RunAsync(int mails) =>
            await Task.WhenAll(Enumerable.Range(0, mails).Select(order => wf.CallAsync((Mailer m) => m.Send(order))));
    }
}
