namespace Swim.Application.Tests.Schedules;

/// <summary>The call <c>CreateSchedule</c> takes a job instead of a document.</summary>
public sealed class ScheduledJobTests
{
    [Theory]
    [InlineData("mail:bounce", 0, 8)]
    [InlineData("mail:bounce", 2, 2)]
    [InlineData("mail:once", 0, 1)]
    public async Task Attempts_come_from_the_request_then_the_handler_then_the_default(string handler, int requested, int expected)
    {
        await using var cluster = Clusters.Mailing(out var journal);

        await cluster.Client.CreateScheduleAsync(ScheduleOf(new() { Handler = handler, Attempts = requested, BackoffMs = 0 }));
        await cluster.Client.TriggerScheduleAsync(new V1.TriggerScheduleRequest { Name = "digest" });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(expected, journal.Lines.Count);
    }

    [Fact]
    public async Task Fields_that_would_be_ignored_are_rejected()
    {
        await using var cluster = Clusters.Mailing(out _);
        (V1.CreateScheduleRequest Request, string Message)[] cases =
        [
            (ScheduleOf(new() { Handler = "mail:once", DelayMs = 1 }), "job.delay_ms doesn't apply"),
            (ScheduleOf(new() { Handler = "mail:once", Headers = { ["tenant"] = "a" } }), "Set headers on the schedule"),
            (new(ScheduleOf(new() { Handler = "mail:once" })) { InputJson = "{}" }, "cannot also have"),
        ];

        foreach (var (request, message) in cases)
        {
            var rejection = await Assert.ThrowsAsync<SwimException>(() => cluster.Client.CreateScheduleAsync(request));
            Assert.Contains(message, rejection.Message, StringComparison.Ordinal);
        }
    }

    private static V1.CreateScheduleRequest ScheduleOf(V1.EnqueueJobRequest job) => new() { Name = "digest", Cron = "@never", Job = job };
}
