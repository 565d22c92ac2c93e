using System.Collections.Concurrent;
using Swim.Client.Security;
using Swim.Client.Workflows;
using static System.TimeSpan;

namespace Swim.Application.Tests.Handlers;

/// <summary>The outcome of a handler that returns after its token was cancelled.</summary>
public sealed class LateReturnTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly SwimTestCluster _cluster;

    public LateReturnTests() => _cluster = new(swim => swim.AddTasks<Mailing>().AddWorkflows<Campaign>()
        .Use(static (task, next) => task.CancellationToken.IsCancellationRequested ? Task.CompletedTask : next())
        .Services.AddSingleton(_calls));

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory, InlineData("mailing:parameter", "TIMEOUT"), InlineData("mailing:context", "TIMEOUT")]
    [InlineData("mailing:silent", "HEARTBEAT_TIMEOUT")]
    public async Task After_a_timeout_it_fails_without_a_retry(string tool, string code)
    {
        var run = await _cluster.Client.StartAsync($"tasks: [{{ id: t, tool: '{tool}', retry: {{ max_attempts: 3 }} }}]");

        var task = Assert.Single((await run.EndAsync()).Tasks);

        Assert.Equal((V1.TaskState.Failed, 1, code), (task.State, task.Attempt, task.Error.Code));
        Assert.EndsWith("so it isn't retried.", task.Error.Message);
    }

    [Theory, InlineData(7, WorkflowState.Succeeded), InlineData(20, WorkflowState.Failed)]
    public async Task After_a_timeout_it_is_retried_while_its_checkpoint_advances(int count, WorkflowState expected)
    {
        var job = await _cluster.Client.EnqueueAsync<Mailing>(m => m.ResumeAsync(count, 7, default!));

        var end = await job.EndAsync();

        Assert.Equal(expected, end.State);
        Assert.InRange(end.Tasks[0].Attempt, 2, 6);
        Assert.Equal(Enumerable.Range(0, 7).Select(static reader => $"sent {reader}"), _calls);
    }

    [Fact]
    public async Task It_succeeds_if_only_middleware_has_read_the_token()
    {
        var job = await _cluster.Client.EnqueueAsync<Mailing>(m => m.IgnoreAsync(default!));

        Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync()).State);
    }

    [Fact]
    public async Task It_succeeds_in_a_pool_of_the_Hangfire_adapter()
    {
        await using var cluster = new SwimTestCluster(swim =>
            swim.AddTasks<Mailing>().Services.AddSingleton(_calls).AddSingleton(new ReservedPools("mailing", "AddHangfireJobs")));

        var job = await cluster.Client.EnqueueAsync<Mailing>(m => m.TakeTokenAsync(default));

        Assert.Equal(WorkflowState.Succeeded, (await job.EndAsync()).State);
    }

    [Fact]
    public async Task After_a_cancellation_its_job_is_cancelled()
    {
        var job = await _cluster.Client.EnqueueAsync<Mailing>(m => m.TakeTokenAsync(default), new() { Timeout = FromHours(1) });
        await _cluster.AdvanceExactlyAsync(FromSeconds(2));

        await job.CancelAsync();

        Assert.Equal(WorkflowState.Cancelled, (await job.EndAsync()).State);
        Assert.Equal(["returned"], _calls);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Its_result_is_compensated_before_earlier_steps(bool isCancelled)
    {
        var run = await _cluster.Client.EnqueueAsync<Campaign>(c => c.RunAsync(isCancelled ? 3_600 : 3));
        await _cluster.AdvanceExactlyAsync(FromSeconds(2));
        if (isCancelled) await run.CancelAsync();

        Assert.Equal(isCancelled ? WorkflowState.Cancelled : WorkflowState.Failed, (await run.EndAsync()).State);
        Assert.Equal(["booked", "returned", "recalled partial", "recalled booking"], _calls);
    }

    [Theory, InlineData(7), InlineData(20)]
    public async Task A_compensation_gets_the_result_of_the_last_attempt(int count)
    {
        var run = await _cluster.Client.StartAsync($$"""
            tasks:
              - id: send
                tool: 'mailing:resume'
                arguments: { count: {{count}}, stuckAt: 7 }
                retry: { max_attempts: 9 }
                compensate: { tool: 'mailing:recall', arguments: { what: 'up to $OUTPUT[send]' } }
              - { id: fail, tool: 'mailing:context', depends_on: [send] }
            """);

        await run.EndAsync();

        Assert.Equal("recalled up to 7", Assert.Single(_calls, static call => call.StartsWith("recalled", StringComparison.Ordinal)));
    }

    public sealed record Receipt(string Text);

    public sealed class Mailing(SwimClient client, ConcurrentQueue<string> calls)
    {
        [SwimTask("mailing:parameter", Timeout = "3s")]
        public async Task<Receipt> TakeTokenAsync(CancellationToken cancel)
        {
            while (!cancel.IsCancellationRequested) await PauseAsync();
            calls.Enqueue("returned");
            return new Receipt("partial");
        }

        [SwimTask("mailing:context", Timeout = "3s")]
        public Task ReadTokenAsync(TaskContext task) => TakeTokenAsync(task.CancellationToken);

        [SwimTask("mailing:silent", Timeout = "1h", HeartbeatTimeout = "3s")]
        public Task StaySilentAsync(CancellationToken cancel) => TakeTokenAsync(cancel);

        [SwimTask("mailing:ignore", Timeout = "3s", Attempts = 1)]
        public Task IgnoreAsync(TaskContext task) => TakeTokenAsync(task.Stopping);

        [SwimTask("mailing:resume", Timeout = "3s")]
        public async Task<int> ResumeAsync(int count, int stuckAt, TaskContext task)
        {
            var next = task.LastCheckpoint<int>();
            while (next < count && !task.CancellationToken.IsCancellationRequested)
            {
                await PauseAsync();
                if (next == stuckAt) continue;
                calls.Enqueue($"sent {next}");
                task.Checkpoint(++next);
            }

            return next;
        }

        [SwimTask("mailing:book")]
        public void Book() => calls.Enqueue("booked");

        [SwimTask("mailing:recall")]
        public void Recall(string what) => calls.Enqueue($"recalled {what}");

        // Virtual time passes while a handler waits for the cluster.
        private async Task PauseAsync() =>
            await (await client.StartAsync("tasks: [{ id: a, tool: 'builtin:delay', arguments: { ms: 700 } }]")).EndAsync();
    }

    public sealed class Campaign(WorkflowContext wf)
    {
        [SwimWorkflow("campaign")]
        public async Task RunAsync(int seconds)
        {
            await wf.CallAsync((Mailing m) => m.Book(), undo: m => m.Recall("booking"));
            await wf.CallAsync(
                (Mailing m) => m.TakeTokenAsync(default), undo: (m, receipt) => m.Recall(receipt.Text),
                options: new StepOptions { Timeout = FromSeconds(seconds) });
        }
    }
}
