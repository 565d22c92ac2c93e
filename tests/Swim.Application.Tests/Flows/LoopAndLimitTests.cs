namespace Swim.Application.Tests.Flows;

public sealed class LoopAndLimitTests
{
    private static readonly Flow<int[], int[]> Numbers = Flow.Identity<int[]>();
    private static readonly FlowStep<int, Receipt> Send = Flow.Step((Mailer m, int order) => m.Send(order));
    private static readonly FlowStep<int, string> Large = Flow.Step((Tasks _, int number) => Tasks.Large(number));

    [Theory]
    [InlineData(null, null, false), InlineData(3, null, true), InlineData(2, null, false), InlineData(null, 10, true),
        InlineData(null, 9, false)]
    public async Task A_loop_gives_counts_and_tolerates_as_many_failures_as_it_is_told(int? tolerate, int? percent, bool succeeds)
    {
        await using var cluster = new SwimTestCluster(static swim => swim.AddTasks<Tasks>());

        var run = await cluster.Client.StartAsync(Numbers.ForEach(Large, 5, tolerate, percent), [.. Enumerable.Range(0, 30)]);

        if (succeeds) Assert.Equal(new FlowCounts(30, 27, 3), await run.ResultAsync());
        else await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync());
    }

    [Fact]
    public async Task The_next_step_gets_the_counts_however_large_the_results_are()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Tasks>());
        var flow = Numbers.ForEach(Large, toleratePercent: 10).Select(counts => counts.Succeeded).Then(Send);

        Assert.Equal(90, (await cluster.Client.RunAsync(flow, [.. Enumerable.Range(0, 100)])).Order);
        Assert.Equal(0, (await cluster.Client.RunAsync(flow, [])).Order);
    }

    [Fact]
    public async Task A_rate_spreads_the_starts_for_each_subject()
    {
        await using var cluster = Clusters.Mailing(out var journal);

        await cluster.Client.StartAsync(Numbers.ForEach(Send.WithRate(1, TimeSpan.FromHours(1), by: order => order)), [1, 1, 2, 2, 3]);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(50));
        Assert.Equal(["send 1 en", "send 2 en", "send 3 en"], journal.Lines.Order());
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(20));

        Assert.Equal(5, journal.Lines.Count);
    }

    [Fact]
    public async Task Steps_of_one_tool_share_its_concurrency_and_go_by_priority()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var pause = Flow.Step<Pause, object?>("builtin:delay").WithConcurrency(1);
        var low = pause.WithPriority(SwimPriority.Low).Select(_ => 1).Then(Send);
        var high = pause.WithPriority(SwimPriority.High).Select(_ => 2).Then(Send);

        await cluster.Client.RunAsync(low.Zip(low).Zip(high), new Pause(10_000));

        Assert.Contains("send 2 en", journal.Lines.Take(2));
        Assert.InRange((journal.Times[2] - journal.Times[0]).TotalSeconds, 19.9, 22);
    }

    [Fact]
    public async Task A_flow_as_a_whole_has_a_priority_and_a_limit()
    {
        await using var cluster = Clusters.Mailing(out _);
        var pause = Flow.Step<Pause, object?>("builtin:delay");
        var options = new FlowOptions { Priority = SwimPriority.Background, MaxConcurrency = 1 };

        var ended = await (await cluster.Client.StartAsync(pause.Zip(pause), new Pause(10_000), options)).Workflow.ResultAsync();

        Assert.InRange(ended.FinishedUnixMs - ended.CreatedUnixMs, 20_000, 22_000);
        Assert.Contains("\"priority\":\"background\"", pause.ToDocument(options));
    }

    [Fact]
    public async Task A_clean_up_runs_after_a_success_a_failure_and_a_cancel()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Tasks>());
        var flow = Flow.Identity<int>().Delay(TimeSpan.FromHours(1)).Then(Large).Finally(Send);

        var (good, bad) = (await cluster.Client.StartAsync(flow, 1), await cluster.Client.StartAsync(flow, 10));
        await (await cluster.Client.StartAsync(flow, 2)).Workflow.CancelAsync();
        await cluster.SettleAsync();
        Assert.Equal(["send 2 en"], journal.Lines);
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(["send 1 en", "send 10 en", "send 2 en"], journal.Lines.Order(StringComparer.Ordinal));
        Assert.StartsWith("xxx", await good.ResultAsync());
        await Assert.ThrowsAsync<WorkflowFailedException>(() => bad.ResultAsync());
        Assert.Contains("Call Finally on the whole flow", Assert.Throws<InvalidOperationException>(() => flow.Select(_ => 1)).Message);
    }

    [Fact]
    public async Task A_handler_can_return_a_flow_with_waits()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => swim.AddTasks<Tasks>());

        var run = await cluster.Client.StartAsync(Flow.Bind(Flow.Step((Tasks _, int order) => Tasks.Plan(order))), 7);
        await cluster.AdvanceAsync(TimeSpan.FromDays(1));

        Assert.Equal(new Receipt(7, "en"), await run.ResultAsync());
    }

    private sealed record Pause(int Ms);

    private sealed class Tasks
    {
        [SwimTask("a:large")]
        public static string Large(int number) => number % 10 == 0 ? throw new IOException("Not this one.") : new string('x', 50_000);

        [SwimTask("a:plan")]
        public static TaskResult<Receipt> Plan(int order) =>
            TaskResult.Workflow(Flow.Identity<int>().Delay(TimeSpan.FromDays(1)).Then(Send), order);
    }
}
