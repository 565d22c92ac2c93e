using System.Text.Json;

namespace Swim.Application.Tests.Jobs;

public sealed class FailureHandlerTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly Reports _reports = new();

    private IEnumerable<JobFailure> Failures => _reports.Select(static report => report.Failure);

    [Theory, InlineData(false), InlineData(true)]
    public async Task It_is_told_once_of_each_final_failure_under_any_naming_policy(bool isUpperCase)
    {
        await using var cluster = Start(swim => swim.Configure(options =>
        {
            options.Json.PropertyNamingPolicy = isUpperCase ? JsonNamingPolicy.SnakeCaseUpper : null;
            options.Json.PropertyNameCaseInsensitive = false;
        }));
        var options = new JobOptions { Key = "k", Attempts = 3, Headers = new Dictionary<string, string> { ["tenant"] = "acme" } };

        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), options);
        await cluster.SettleAsync();
        var expected = new JobFailure(job.Id, "mail:bounce", "k", "IOException", "The server is away.", 3);
        Assert.Equal((expected, "acme"), Assert.Single(_reports));
        await cluster.RestartAsync();
        await cluster.Client.RetryAsync(new() { WorkflowId = job.Id });
        await cluster.AdvanceAsync(Day);

        Assert.Equal([job.Id, job.Id], Failures.Select(static failure => failure.Id));
    }

    [Fact]
    public async Task It_is_not_told_of_jobs_that_succeed_or_are_cancelled_or_replaced()
    {
        await using var cluster = Start();
        var retrying = new JobOptions { Key = "k", IfKeyExists = KeyRule.Replace, Attempts = 2, Backoff = Day };
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7));
        var replaced = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), retrying);
        await cluster.SettleAsync();
        var cancelled = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), retrying);
        await cluster.SettleAsync();

        await cluster.Client.CancelByKeyAsync("k");
        await cluster.AdvanceAsync(2 * Day);

        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Cancelled), (await replaced.StateAsync(), await cancelled.StateAsync()));
        Assert.Empty(_reports);
    }

    [Fact]
    public async Task It_is_told_of_flows_batches_and_both_kinds_of_schedules()
    {
        await using var cluster = Start(static swim => swim.AddSchedule<Mailer>("declared", "0 2 * * *", m => m.Once()));
        var flow = Flow.Step((Mailer m, int _) => m.Once());
        var batch = cluster.Client.NewBatch();
        batch.Enqueue(flow, 7, new() { Name = "batched" });

        await batch.SubmitAsync();
        await cluster.Client.StartAsync(flow, 7, new() { Name = "flow" });
        await cluster.Client.SetScheduleAsync<Mailer>("set", "0 3 * * *", m => m.Bounce(), new() { Attempts = 1 });
        await cluster.AdvanceAsync(Day);

        Assert.Equal(["batched", "flow", "mail:bounce", "mail:once"], Failures.Select(static failure => failure.Name).Order());
    }

    [Fact]
    public async Task A_job_that_the_failure_handler_enqueues_is_not_reported()
    {
        await using var cluster = Clusters.Mailing(
            out var journal, static swim => swim.OnFailedForGood<Forwarding>((alerts, failure) => alerts.Send(failure)));

        await cluster.Client.EnqueueAsync<Mailer>(m => m.Once());
        await cluster.SettleAsync();

        Assert.Equal(["bounce", "bounce"], journal.Lines);
    }

    [Fact]
    public void A_wrong_lambda_and_a_second_handler_are_refused()
    {
        var services = new ServiceCollection().OnFailedForGood<Alerts>((alerts, failure) => alerts.Send(failure, default!));

        var wrong = Assert.Throws<ArgumentException>(() => services.OnFailedForGood<Mailer>((m, failure) => m.Send(failure.Attempts)));
        var second = Assert.Throws<InvalidOperationException>(() => services.OnFailedForGood<Forwarding>((f, failure) => f.Send(failure)));

        Assert.Contains("whose only argument is the JobFailure", wrong.Message);
        Assert.Contains("Alerts.Send is that already", second.Message);
    }

    [Fact]
    public void Settings_that_a_report_would_ignore_are_rejected_at_startup()
    {
        var error = Assert.Throws<InvalidOperationException>(
            static () => new SwimTestCluster(static swim => swim.OnFailedForGood<Impatient>((alerts, failure) => alerts.Send(failure))));

        Assert.Contains("Impatient.Send: a failure handler can't have Attempts or Timeout", error.Message);
    }

    private SwimTestCluster Start(Action<SwimBuilder>? more = null) => Clusters.Mailing(out _, swim =>
    {
        swim.OnFailedForGood<Alerts>((alerts, failure) => alerts.Send(failure, default!)).Services.AddSingleton(_reports);
        more?.Invoke(swim);
    });

    public sealed class Impatient(ISwimJobs jobs)
    {
        [SwimTask("impatient:send", Attempts = 1)]
        public Task Send(JobFailure failure) => jobs.EnqueueAsync<Mailer>(m => m.Send(failure.Attempts));
    }

    public sealed class Forwarding(ISwimJobs jobs)
    {
        [SwimTask("alerts:forward")]
        public async Task Send(JobFailure failure) => await jobs.EnqueueAsync<Mailer>(m => m.Once(), new() { Key = failure.Id });
    }
}
