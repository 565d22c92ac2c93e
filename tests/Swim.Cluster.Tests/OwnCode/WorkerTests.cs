using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

public sealed class WorkerTests
{
    [Theory]
    [InlineData("any")]
    [InlineData("majority")]
    [Trait("Speed", "Long")]
    public async Task A_worker_that_loses_its_node_continues_the_same_attempt_at_another(string consistency)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.UntilPlannersAreStableAsync();
        var (go, starts) = (new TaskCompletionSource(), 0);
        await using var worker = await TestApp.WorkerAsync(swim => swim.AddTask("a:b", async (TaskContext task) =>
        {
            task.ReportProgress(0.25, $"start {Interlocked.Increment(ref starts)}");
            await go.Task.WaitAsync(task.CancellationToken);
        }, timeout: "5m"), cluster.Address(0), cluster.Address(1), cluster.Address(2));
        var run = await worker.Client.StartAsync($"consistency: {consistency}\n" + TestApp.One("a:b"));
        var before = await UntilAsync(run, static task => task.Progress is not null);
        await UntilClaimIsReplicatedAsync(cluster, run);

        await cluster.StopNodeAsync(Enumerable.Range(0, 3).Single(node => cluster[node].Id.ToString() == before.Executor));

        var moved = await UntilAsync(run, task => task.Executor != before.Executor && task.Progress is not null);
        go.SetResult();
        var end = await TestApp.EndOfAsync(run);
        Assert.Equal(new TaskProgress { Fraction = 0.25, Message = "start 1" }, moved.Progress);
        Assert.Equal((TaskState.Succeeded, 1, moved.Executor, 1), (end.State, end.Attempt, end.Executor, starts));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_application_that_stops_hands_its_task_over_with_checkpoint_and_log()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var client = cluster.Client(0);
        var run = await client.StartAsync(TestApp.One("a:import"));
        await using (await TestApp.NodeAsync(AddImport, null, $"ConnectionStrings:swim={cluster.Address(0)}"))
            await UntilAsync(run, static task => task.Progress is not null);

        await using var next = await TestApp.WorkerAsync(AddImport, cluster.Address(1));

        Assert.Equal("1000", (await TestApp.EndOfAsync(run)).OutputJson);
        var log = await client.LogsAsync(new GetLogsRequest { WorkflowId = run.Id, TaskId = "t", Attempt = 1 });
        Assert.Equal(Enumerable.Range(1, 1_000).Select(static line => $"line {line}"), log.Entries.Select(static entry => entry.Text));
        Assert.Equal((true, "STOPPED", 2), (log.Ended, log.Error.Code, log.LatestAttempt));
    }

    [Fact]
    public async Task A_worker_that_stops_finishes_what_it_runs_and_a_cancel_reaches_its_token()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var client = cluster.Client(0);
        var go = new TaskCompletionSource();
        var worker = await TestApp.WorkerAsync(swim => swim.Configure(static options => options.DrainTimeout = TestApp.Patience)
            .AddTask("a:b", (CancellationToken stop) => go.Task.WaitAsync(stop), timeout: "5m"), cluster.Address(0));
        var (kept, cancelled) = (await client.StartAsync(TestApp.One("a:b")), await client.StartAsync(TestApp.One("a:b")));
        foreach (var run in new[] { kept, cancelled }) await UntilAsync(run, static task => task.State == TaskState.Running);

        var stopping = worker.DisposeAsync();
        await TestCluster.UntilAsync("it drains", async () => (await client.WorkersAsync()).Groups is [{ Workers: 1, Slots: 0 }]);
        await cancelled.CancelAsync();
        Assert.Equal(TaskState.Cancelled, (await TestApp.EndOfAsync(cancelled)).State);
        go.SetResult();
        await stopping;

        Assert.Equal(TaskState.Succeeded, (await TestApp.EndOfAsync(kept)).State);
    }

    [Fact]
    public async Task What_is_missing_is_named_and_each_version_of_a_pool_gets_its_own_tasks()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var client = cluster.Client(0);
        var submitted =
            await client.SubmitAsync(new SubmitWorkflowRequest { Document = TestApp.One("billing:charge", "capabilities: [gpu]") });
        Assert.Equal(["No worker serves the pool 'billing'. A task will wait."], submitted.Warnings);
        await UntilExplainedAsync("No worker serves the pool 'billing'");

        await using var older =
            await TestApp.WorkerAsync(static swim => swim.AddTask("billing:charge", static () => 1), cluster.Address(0));
        await UntilExplainedAsync("has the capability 'gpu'");
        var refusal = await Assert.ThrowsAsync<SwimException>(() => client.StartAsync(TestApp.One("billing:charge2")));
        Assert.Contains("Did you mean 'billing:charge'?", refusal.Message);

        await using var newer = await TestApp.WorkerAsync(static swim => swim.Configure(static options => options.Capabilities = ["gpu"])
            .AddTask("billing:charge", static () => 2).AddTask("billing:charge2", static () => 3), cluster.Address(1));
        Assert.Equal("2", (await TestApp.EndOfAsync(client.Workflow(submitted.WorkflowId))).OutputJson);
        Assert.Equal("3", (await older.RunAsync("billing:charge2")).OutputJson);
        Assert.Equal(["n0 1", "n1 2"],
            (await client.WorkersAsync("billing")).Groups.Select(static group => $"{group.NodeName} {group.Tasks.Count}"));

        Task UntilExplainedAsync(string text) => TestCluster.UntilAsync(
            text, async () => (await client.ExplainAsync(submitted.WorkflowId)).Tasks[0].Text.Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task What_a_program_prints_is_its_log_while_it_runs_and_afterwards()
    {
        await using var cluster = await TestCluster.StartAsync(1, static (_, options) => options with { AllowShell = true });
        using var client = cluster.Client(0);
        var brief = await client.StartAsync(TestApp.One("shell:exec", "arguments: { argv: [echo, größe] }"));
        var lasting =
            await client.StartAsync(TestApp.One("shell:exec", "arguments: { argv: [sh, -c, 'printf \"a\\nb\" >&2; sleep 300'] }"));

        await TestCluster.UntilAsync("the first line is there", async () => await LogOfAsync(lasting) == "stderr a");
        await lasting.CancelAsync();
        await Task.WhenAll(TestApp.EndOfAsync(lasting), TestApp.EndOfAsync(brief));

        Assert.Equal(("stdout größe", "stderr a, stderr b"), (await LogOfAsync(brief), await LogOfAsync(lasting)));

        async Task<string> LogOfAsync(WorkflowHandle run) => string.Join(
            ", ", (await client.LogsAsync(new() { WorkflowId = run.Id, TaskId = "t" }))
                .Entries.Select(static entry => $"{entry.Level} {entry.Text}"));
    }

    private static void AddImport(SwimBuilder swim) => swim.Configure(static options => options.DrainTimeout = TimeSpan.Zero)
        .AddTask("a:import", static async (TaskContext task) =>
        {
            if (task.Attempt > 1) return task.LastCheckpoint<int>();
            for (var line = 1; line <= 1_000; line++)
            {
                task.Logger.LogInformation("line {Line}", line);
                task.Checkpoint(line);
            }

            task.ReportProgress(1);
            await Task.Delay(Timeout.Infinite, task.CancellationToken);
            return 0;
        }, timeout: "5m");

    // A claim reaches the other owners shortly after its attempt has started. If the planner crashes before that, its successor knows of no
    // attempt, and starts the task again. `StopNodeAsync` can have the same effect, because it doesn't drain the node.
    private static Task UntilClaimIsReplicatedAsync(TestCluster cluster, WorkflowHandle run)
    {
        Assert.True(Core.Primitives.WorkflowId.TryParse(run.Id, out var id));
        return Task.WhenAll(cluster.RunningNodes.Select(node => TestCluster.UntilAsync($"{node.Name} has the claim", async () =>
            await node.Parts.State.InspectRingAsync((_, replica) => Tuple.Create(replica.Find(id)?.StatusOf(0))) is { Item1: not null })));
    }

    private static Task<V1.Task> UntilAsync(WorkflowHandle run, Func<V1.Task, bool> holds) =>
        run.WatchAsync().Select(static workflow => workflow.Tasks[0]).FirstAsync(holds).AsTask().WaitAsync(TestApp.Patience);
}
