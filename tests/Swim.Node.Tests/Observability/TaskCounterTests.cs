using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Node.Configuration;
using Xunit;

namespace Swim.Node.Tests.Observability;

/// <summary>The metrics of tasks and workflows follow what happens on a real node.</summary>
public sealed class TaskCounterTests
{
    private const string Echo = "tool: 'builtin:echo', arguments: { value: 1 }";
    private const string Fail = "tool: 'builtin:fail', arguments: { message: bad }";
    private const string Ended = "swim_tasks_ended_total", Waiting = "swim_pool_tasks_waiting", Running = "swim_pool_tasks_running";

    [Fact]
    [Trait("Counter", "swim_claims_total"), Trait("Counter", "swim_tasks_started_total"), Trait("Counter", "swim_tasks_ended_total")]
    [Trait("Counter", "swim_task_retries_total"), Trait("Counter", "swim_task_failures_total")]
    [Trait("Counter", "swim_workflows_ended_total")]
    public async Task Every_attempt_of_a_worker_or_a_built_in_task_counts_once_with_its_outcome()
    {
        await using var node = await MeteredNode.StartAsync();
        using var worker = await StartWorkerAsync(node);

        await node.RunAsync($"tasks: [{{ id: a, {Echo} }}, {{ id: b, tool: 'mail:send' }}]");
        await node.RunAsync("tasks: [{ id: a, tool: 'mail:bounce', retry: { max_attempts: 2, backoff_ms: 1 } }]");
        await node.RunAsync("tasks: [{ id: a, tool: 'mail:hang', timeout_ms: 100, retry: { max_attempts: 1 } }]");
        var cancelled = await node.Client.StartAsync("tasks: [{ id: a, tool: 'mail:hang' }]");
        await node.ExpectAsync(1, Running, "mail");
        await cancelled.CancelAsync();

        await node.ExpectAsync(1, "swim_workflows_ended_total", "Cancelled");
        await node.ExpectAsync(1, "swim_workflows_ended_total", "Succeeded");
        await node.ExpectAsync(2, "swim_workflows_ended_total", "Failed");
        foreach (var metric in new[] { Ended, "swim_task_run_seconds_count" })
        {
            await node.ExpectAsync(1, metric, "Succeeded", "builtin:echo");
            await node.ExpectAsync(1, metric, "Succeeded", "other");
            await node.ExpectAsync(3, metric, "Failed", "other");
            await node.ExpectAsync(1, metric, "Stopped", "other");
        }

        foreach (var metric in new[] { "swim_claims_total", "swim_tasks_started_total", Ended }) await node.ExpectAsync(6, metric);
        await node.ExpectAtLeastAsync(0.1, "swim_task_run_seconds_sum", "Failed");
        await node.ExpectAsync(1, "swim_task_retries_total");
        await node.ExpectAsync(2, "swim_task_failures_total", "mail:bounce");
        await node.ExpectAsync(1, "swim_task_failures_total", "mail:hang", "TIMEOUT");
        await worker.StopAsync();
    }

    [Fact]
    public async Task The_decisions_of_a_workflow_method_count_as_attempts()
    {
        await using var node = await MeteredNode.StartAsync();
        using var worker = await Methods.Entities.Tally.StartWorkerAsync(node.Server);

        await Methods.Entities.Tally.StartChainAsync(node.Client, 2).WaitAsync(MeteredNode.Patience);

        await node.ExpectAtLeastAsync(2, Ended, "Succeeded", "other");
        foreach (var metric in new[] { "swim_tasks_started_total", Ended })
        {
            await MeteredNode.ExpectAsync(
                $"The claims beyond {metric}", async () => await node.ReadAsync("swim_claims_total") - await node.ReadAsync(metric), 0, 0);
        }

        await worker.StopAsync();
    }

    [Fact]
    public async Task A_pool_reports_the_tasks_that_more_workers_would_start()
    {
        await using var node = await MeteredNode.StartAsync();
        const string Send = "tasks: [{ id: a, tool: 'mail:send' }]";
        for (var job = 0; job < 3; job++) await node.Client.StartAsync(Send);
        await node.Client.StartAsync(new V1.SubmitWorkflowRequest { Namespace = "shop", Document = Send });
        await node.Client.StartAsync("tasks: [{ id: a, tool: 'video:cut' }, { id: b, tool: 'video:cut', depends_on: [a] }]");
        await node.ExpectAsync(4, Waiting, "mail");
        await node.ExpectAsync(1, Waiting, "video");

        await SetPausedAsync(true);
        await node.ExpectAsync(1, Waiting, "mail");
        await SetPausedAsync(false);
        await node.ExpectAsync(4, Waiting, "mail");

        using var worker = await StartWorkerAsync(node);
        await node.ExpectAsync(4, Ended);
        Assert.Contains($"{Waiting}{{pool=\"mail\"}} 0\n", await node.ScrapeAsync(), StringComparison.Ordinal);

        const string Limited = "tasks: [{ id: a, tool: 'mail:hang', concurrency: one }]";
        WorkflowHandle[] limited = [await node.Client.StartAsync(Limited), await node.Client.StartAsync(Limited)];
        await node.ExpectAsync(1, Running, "mail");
        await node.ExpectAsync(0, Waiting, "mail");
        foreach (var job in limited) await job.CancelAsync();
        await node.ExpectAsync(0, Running, "mail");
        await worker.StopAsync();

        async Task SetPausedAsync(bool isPaused) => Assert.IsType<PoolPausesShown>(
            await node.Host.Parts.State.SendAsync(new PoolPausesCommand("default", new PoolPause("default", "mail", isPaused)), default));
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Jobs_that_keep_failing_are_a_backlog_and_stuck_although_they_wait_for_no_slot()
    {
        await using var node = await MeteredNode.StartAsync();
        using var worker = await StartWorkerAsync(node);

        for (var job = 0; job < 3; job++)
        {
            await node.Client.StartAsync(
                "tasks: [{ id: a, tool: 'mail:bounce', retry: { max_attempts: 50, backoff_ms: 100, max_backoff_ms: 3600000 } }]");
        }

        await node.ExpectAsync(3, "swim_runs_stuck", "keeps_failing");
        await node.ExpectAsync(3, "swim_runs_needing_attention", "stuck");
        await node.ExpectAsync(3, "swim_pool_tasks_backlog", "mail");
        Assert.Contains($"{Waiting}{{pool=\"mail\"}} ", await node.ScrapeAsync(), StringComparison.Ordinal);
        await worker.StopAsync();
    }

    [Fact]
    [Trait("Counter", "swim_undos_total"), Trait("Counter", "swim_breaker_transitions_total")]
    [Trait("Counter", "swim_attempts_preempted_total")]
    public async Task Compensations_breakers_and_preemptions_are_counted()
    {
        await using var node = await MeteredNode.StartAsync(new NodeOptions { Slots = 1 });

        await node.RunAsync($$"""
            tasks:
              - { id: a, {{Echo}}, compensate: { {{Echo}} } }
              - { id: b, {{Fail}}, depends_on: [a], retry: { max_attempts: 1 } }
            """);
        await node.ExpectAsync(1, "swim_undos_total", "Succeeded");
        await node.ExpectAsync(0, "swim_undos_total", "Failed");

        await node.RunAsync("""
            tasks:
              - { id: a, tool: 'builtin:delay', arguments: { ms: 600000 }, timeout_ms: 10, retry: { max_attempts: 1 },
                  circuit_breaker: { category: slow, failures: 1, reset: 1h } }
            """);
        await node.ExpectAsync(1, "swim_breaker_transitions_total", "slow", "Open");

        var slow = await node.Client.StartAsync(
            "tasks: [{ id: a, tool: 'builtin:delay', arguments: { ms: 600000 }, priority: background, preemptible: true }]");
        await node.ExpectAsync(1, "swim_slots_busy");
        await node.RunAsync($"tasks: [{{ id: a, {Echo}, priority: high }}]");
        await node.ExpectAsync(1, "swim_attempts_preempted_total");
        await node.ExpectAsync(1, Ended, "Stopped", "builtin:delay");
        await node.ExpectAsync(0, "swim_attempts_lost_total");
        await slow.CancelAsync();
    }

    [Fact]
    public async Task An_error_code_reaches_the_metrics_without_control_characters()
    {
        await using var node = await MeteredNode.StartAsync();
        using var worker = await StartWorkerAsync(node);

        await node.RunAsync("tasks: [{ id: a, tool: 'mail:reject', retry: { max_attempts: 1 } }]");

        await node.ExpectAsync(1, "swim_task_failures_total", "mail:reject");
        Assert.Contains(@"code=""A\\u001b[2J\\u202eB""", await node.ScrapeAsync(), StringComparison.Ordinal);
        await worker.StopAsync();
    }

    private static async Task<IHost> StartWorkerAsync(MeteredNode node)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([$"ConnectionStrings:swim={node.Server}"]);
        builder.Services.AddSwimWorker().AddTasks<Mailer>();
        var worker = builder.Build();
        await worker.StartAsync();
        await node.ExpectAtLeastAsync(1, "swim_worker_slots");
        return worker;
    }

    public sealed class Mailer
    {
        [SwimTask("mail:send")]
        public static int Send() => 1;

        [SwimTask("mail:bounce")]
        public static int Bounce() => throw new IOException("The mailbox is full.");

        [SwimTask("mail:reject")]
        public static int Reject() => throw new TaskFailedException("A\u001b[2J\u202eB", "No.");

        [SwimTask("mail:hang")]
        public static Task HangAsync(CancellationToken cancellation) => Task.Delay(Timeout.Infinite, cancellation);
    }
}
