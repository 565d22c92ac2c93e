namespace Swim.Application.Tests.Testing;

[Trait("Speed", "Slow")]
public sealed class PendingRetryTests
{
    [Theory]
    [InlineData("* * * * *", true, WorkflowState.Failed, true)]
    [InlineData("* * * * *", false, WorkflowState.Running, false)]
    [InlineData("0 12 * * *", true, WorkflowState.Failed, false)]
    public async Task A_schedule_does_not_keep_settling_from_running_retries(
        string cron, bool autoAdvance, WorkflowState state, bool hasOccurred)
    {
        await using var cluster = Clusters.Mailing(
            out var journal, swim => swim.AddSchedule<Mailer>("digest", cron, m => m.Send(1)), new() { AutoAdvance = autoAdvance });
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Attempts = 7 });

        await cluster.SettleAsync();

        Assert.Equal((state, hasOccurred), (await job.StateAsync(), journal.Lines.Contains("send 1 en")));
    }

    [Fact]
    public async Task Settling_passes_no_occurrence_after_the_last_retry()
    {
        await using var cluster = Clusters.Mailing(
            out var journal, static swim => swim.AddSchedule<Mailer>("digest", "* * * * *", m => m.Send(1)));
        await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Attempts = 6 });

        await cluster.SettleAsync();
        await cluster.SettleAsync();

        Assert.Equal([.. Enumerable.Repeat("bounce", 5), "send 1 en", "bounce"], journal.Lines);
    }
}
