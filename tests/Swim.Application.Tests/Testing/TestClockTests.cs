using static System.TimeSpan;

namespace Swim.Application.Tests.Testing;

[Trait("Speed", "Slow")]
public sealed class TestClockTests
{
    private const string Wait = "tasks: [{ id: w, wait_for: ";

    [Theory]
    [InlineData(1, Wait + "{ delay: 5m } }]"), InlineData(3, Wait + "{ delay: 5m } }]")]
    [InlineData(1, Wait + "{ time: '2026-01-01T00:05:00Z' } }]")]
    [InlineData(1, Wait + "{ event: e, timeout: 5m } }]")]
    [InlineData(1, "timeout: 5m\n" + Wait + "{ event: e } }]")]
    [InlineData(1, "tasks: [{ id: g, timeout: 5m, " + Wait + "{ event: e } }] }]")]
    public async Task Retries_do_not_carry_the_clock_over_a_timer(int nodes, string document)
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = nodes });
        var run = await cluster.Client.StartAsync(document);
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce());

        await cluster.SettleAsync();
        await cluster.AdvanceAsync(FromSeconds(1));
        Assert.Equal((WorkflowState.Running, 8), (await run.StateAsync(), journal.Lines.Count));
        await cluster.AdvanceAsync(FromMinutes(1));

        Clusters.AssertSoonAfter(Clusters.Start.AddMinutes(5), await EndOfAsync(run));
    }

    [Fact]
    public async Task An_advance_stops_before_a_later_tick_and_awaiting_a_job_passes_it()
    {
        await using var cluster = Clusters.Mailing(
            out var journal, static swim => swim.AddSchedule<Mailer>("digest", "* * * * *", m => m.Send(1)));
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Attempts = 6 });

        await cluster.AdvanceAsync(Zero);
        Assert.Equal(Enumerable.Repeat("bounce", 5), journal.Lines);
        await Assert.ThrowsAsync<WorkflowFailedException>(() => job.ResultAsync());

        Assert.Equal(["send 1 en", "bounce"], journal.Lines.Skip(5));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Settling_before_an_advance_brings_no_further_timer_into_its_reach(bool isTick)
    {
        await using var cluster = Clusters.Mailing(
            out var journal, swim => swim.AddSchedule<Mailer>("digest", isTick ? "*/5 * * * *" : "@yearly", m => m.Send(1)));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = FromMinutes(isTick ? 99 : 5) });
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Delay = FromSeconds(10) });
        await cluster.AdvanceExactlyAsync(FromSeconds(11));

        await cluster.AdvanceAsync(FromMinutes(4));

        Assert.Equal(Enumerable.Repeat("bounce", 8), journal.Lines);
    }

    [Fact]
    public async Task An_advance_covers_a_delay_that_begins_after_retries()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim
            .AddSchedule<Mailer>("digest", "*/5 * * * *", m => m.Send(1))
            .AddTask("a:flaky", static (TaskContext task) => task.Attempt < 3 ? throw new IOException() : 1));
        var run = await cluster.Client.StartAsync(
            Wait + "{ delay: 1h }, depends_on: [f] }, { id: f, tool: 'a:flaky', retry: { max_attempts: 3, backoff_ms: 10s } }]");

        await cluster.AdvanceAsync(FromHours(1));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
    }

    [Fact]
    public async Task A_task_without_a_worker_does_not_move_the_clock()
    {
        await using var cluster = Clusters.Mailing(out _);
        await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'absent:task' }]");

        await cluster.SettleAsync();

        Clusters.AssertSoonAfter(Clusters.Start, cluster.Time.GetUtcNow());
    }

    [Theory]
    [InlineData("{ id: t, tool: 'builtin:delay', arguments: { ms: 3600000 }, timeout_ms: 2h }")]
    [InlineData("{ id: t, tool: 'builtin:delay', arguments: { ms: 7200000 }, timeout_ms: 1h }")]
    [InlineData("{ id: t, tool: 'absent:task', placement: { wait_ms: 1h, fallback: reject } }")]
    [InlineData("{ id: t, tool: 'mail:bounce', retry: { max_attempts: 2 }, circuit_breaker: { failures: 1, reset: 1h } }")]
    public async Task A_jump_stops_at_every_kind_of_deadline(string task)
    {
        await using var cluster = Clusters.Mailing(out _);
        var run = await cluster.Client.StartAsync($"tasks: [{task}]");

        await cluster.AdvanceAsync(FromDays(1));

        Clusters.AssertSoonAfter(Clusters.Start.AddHours(1), await EndOfAsync(run));
    }

    [Fact]
    public async Task A_jump_stops_when_a_rate_has_room()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var send = Flow.Step((Mailer m, int order) => m.Send(order)).WithRate(1, FromHours(1));
        await cluster.Client.StartAsync(Flow.Identity<int[]>().ForEach(send), [1, 2]);

        await cluster.AdvanceAsync(FromDays(1));

        Clusters.AssertSoonAfter(Clusters.Start.AddHours(1), journal.Times[1]);
    }

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public async Task An_exact_advance_moves_the_clock_by_the_time_given(int nodes)
    {
        await using var cluster = Clusters.Mailing(
            out var journal, static swim => swim.AddSchedule<Mailer>("digest", "@yearly", m => m.Send(1)),
            new() { Nodes = nodes, AutoAdvance = false });
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce());
        await cluster.SettleAsync();
        var expected = cluster.Time.GetUtcNow();

        foreach (var (ms, attempts) in new[] { (0, 1), (1, 1), (1_000, 1), (1_000, 2), (5_000, 3), (60_000, 6), (86_400_000, 15) })
        {
            await cluster.AdvanceExactlyAsync(FromMilliseconds(ms));
            await job.StatusAsync();
            expected += FromMilliseconds(ms);
            Assert.Equal((expected, attempts), (cluster.Time.GetUtcNow(), journal.Lines.Count));
        }
    }

    [Fact]
    public async Task Awaiting_a_result_ends_the_standstill_after_an_exact_advance()
    {
        await using var cluster = Clusters.Mailing(out _);
        var job = await cluster.Client.EnqueueAsync((Mailer m) => m.Send(7), new() { Delay = FromHours(1) });

        await cluster.AdvanceExactlyAsync(FromHours(1));

        Assert.Equal(7, (await job.ResultAsync()).Order);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task After_days_of_frequent_ticks_each_has_run_on_time_and_old_runs_have_expired()
    {
        const int TicksPerDay = 288;
        await using var cluster = Clusters.Mailing(
            out var journal, static swim => swim.AddSchedule<Mailer>("digest", "*/5 * * * *", m => m.Send(1)));

        await cluster.AdvanceAsync(FromDays(8.4));

        Assert.Equal((int)(8.4 * TicksPerDay), journal.Times.Count);
        Assert.All(journal.Times, static (time, at) => Clusters.AssertSoonAfter(Clusters.Start.AddMinutes(5 * (at + 1)), time));
        var (kept, request) = (0, new V1.ListWorkflowsRequest { PageSize = 1_000 });
        do
        {
            var page = await cluster.Client.ListAsync(request);
            kept += page.Workflows.Count;
            request.PageToken = page.NextPageToken;
        }
        while (request.PageToken.Length > 0);
        // A node takes ten minutes, or two ticks, to go round its buckets.
        Assert.InRange(kept, 7 * TicksPerDay, (7 * TicksPerDay) + 2);
    }

    [Fact]
    public async Task A_handler_that_blocks_its_thread_for_a_job_lets_that_job_run()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTask("a:outer", Block));

        await (await cluster.Client.StartAsync("tasks: [{ id: t, tool: 'a:outer' }]")).ResultAsync();

        Assert.Equal(["send 7 en"], journal.Lines);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public Task A_tick_does_not_cut_the_recovery_from_a_fault_short() => SwimTestCluster.ExploreAsync(10, static async options =>
    {
        await using var cluster = Clusters.Mailing(
            out _, static swim => swim.AddSchedule<Mailer>("digest", "@every 10s", m => m.Send(1)), options);
        var step = Flow.Step((Mailer m, Letter letter) => m.Write(letter));
        var run = await cluster.Client.StartAsync(step.Then(step).Then(step), new Letter("ada", "hello"));

        await cluster.SettleAsync();

        Assert.Equal(WorkflowState.Succeeded, await run.Workflow.StateAsync());
    });

    private static Task<Receipt> Block(TaskContext task) =>
        Task.FromResult(task.Services.GetRequiredService<SwimClient>().EnqueueAsync((Mailer m) => m.Send(7)).Result.ResultAsync().Result);

    private static async Task<DateTimeOffset> EndOfAsync(WorkflowHandle run) =>
        DateTimeOffset.FromUnixTimeMilliseconds((await run.StatusAsync()).FinishedUnixMs);
}
