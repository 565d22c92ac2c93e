namespace Swim.Application.Tests.Failures;

public sealed class RetryAndBreakerTests
{
    private static readonly TimeSpan Ten = TimeSpan.FromSeconds(10);
    private static readonly FlowStep<int, int> Guarded =
        Billing.Shipping.WithRetry(20, TimeSpan.FromSeconds(1)).WithCircuitBreaker(failures: 3, reset: TimeSpan.FromHours(1));

    [Theory]
    [InlineData(FlowBackoff.Fixed, 10, 10, 10, 10), InlineData(FlowBackoff.Linear, 10, 20, 30, 40)]
    [InlineData(FlowBackoff.Exponential, 10, 20, 40, 60)]
    public async Task The_wait_grows_as_the_policy_says(FlowBackoff policy, params int[] seconds) =>
        Assert.Equal(seconds, (await WaitsAsync(new(5) { Backoff = Ten, MaxBackoff = 6 * Ten, Policy = policy })).Select(Whole));

    [Fact]
    public async Task Jitter_shortens_each_wait_by_another_part()
    {
        var waits = await WaitsAsync(new(20) { Backoff = Ten, Policy = FlowBackoff.Fixed, JitterPercent = 50 });

        Assert.All(waits, static wait => Assert.InRange(wait.TotalSeconds, 5, 10.5));
        Assert.InRange(waits.DistinctBy(Whole).Count(), 4, 6);
    }

    [Theory, InlineData("busy", 0), InlineData("OTHER", 2)]
    public async Task A_code_that_is_listed_is_not_retried(string code, int waits) =>
        Assert.Equal(waits, (await WaitsAsync(new(3) { NonRetryable = [code] })).Length);

    [Fact]
    public async Task An_open_breaker_keeps_tasks_and_their_attempts_until_probes_succeed()
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages);
        outages["ship 1"] = "BUSY";
        var first = await cluster.Client.StartAsync(Guarded, 1);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(10));
        var second = await cluster.Client.StartAsync(Guarded, 2);
        Assert.Equal(3, await cluster.Client.RunAsync(Billing.Shipping, 3));

        Assert.Equal(["ship 1", "ship 1", "ship 1", "ship 3"], journal.Lines);
        var why = Assert.Single((await cluster.Client.ExplainAsync(second.Workflow.Id)).Tasks);
        Assert.Equal(V1.WaitReason.Breaker, why.Reason);
        Assert.Contains("the circuit breaker 'shop', which is open", why.Text);
        outages.Clear();
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal((1, 2, 6), (await first.ResultAsync(), await second.ResultAsync(), journal.Lines.Count));
    }

    [Fact]
    public async Task Permanent_errors_open_no_breaker()
    {
        await using var cluster = Billing.Cluster(out _, out var outages);
        outages["ship 1"] = "DECLINED";

        for (var run = 0; run < 5; run++) await Assert.ThrowsAsync<WorkflowFailedException>(() => cluster.Client.RunAsync(Guarded, 1));

        Assert.Equal(2, await cluster.Client.RunAsync(Guarded, 2));
        Assert.InRange(cluster.Time.GetUtcNow(), Clusters.Start, Clusters.Start.AddMinutes(1));
    }

    [Fact]
    public async Task Attempts_that_hang_for_longer_than_a_breaker_is_remembered_open_it()
    {
        await using var cluster = Billing.Cluster(out _, out _);
        var hanging = Flow.Step<Pause, object?>("builtin:delay").WithTimeout(TimeSpan.FromMinutes(11)).WithRetry(2)
            .WithCircuitBreaker(failures: 1, reset: TimeSpan.FromHours(1));

        var run = await cluster.Client.StartAsync(hanging, new Pause(3_600_000));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(12));

        Assert.Equal(V1.WaitReason.Breaker, Assert.Single((await cluster.Client.ExplainAsync(run.Workflow.Id)).Tasks).Reason);
    }

    [Fact]
    public async Task An_adaptive_limit_begins_low_and_grows_to_its_most()
    {
        await using var cluster = Billing.Cluster(out _, out _);
        var pause = Flow.Step<Pause, object?>("builtin:delay").WithAdaptiveConcurrency(6);

        var run = await cluster.Client.StartAsync(Flow.Identity<Pause[]>().Map(pause), [.. Enumerable.Repeat(new Pause(10_000), 17)]);

        // 4, 6, 6 and 1.
        var ended = await run.Workflow.ResultAsync();
        Assert.InRange(ended.FinishedUnixMs - ended.CreatedUnixMs, 40_000, 43_000);
    }

    private static int Whole(TimeSpan wait) => (int)Math.Round(wait.TotalSeconds);

    private static async Task<TimeSpan[]> WaitsAsync(FlowRetry retry)
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages);
        outages["ship 1"] = "BUSY";
        await Assert.ThrowsAsync<WorkflowFailedException>(() => cluster.Client.RunAsync(Billing.Shipping.WithRetryPolicy(retry), 1));
        return [.. journal.Times.Zip(journal.Times.Skip(1), static (before, after) => after - before)];
    }

    private sealed record Pause(int Ms);
}
