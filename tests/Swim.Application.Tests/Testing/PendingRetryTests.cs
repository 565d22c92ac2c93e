using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Testing;

[Trait("Speed", "Slow")]
public sealed class PendingRetryTests
{
    [Theory]
    [InlineData("* * * * *", false, true, WorkflowState.Running, 1)]
    [InlineData("* * * * *", true, true, WorkflowState.Failed, 0)]
    [InlineData("* * * * *", false, false, WorkflowState.Running, 0)]
    [InlineData("0 12 * * *", false, true, WorkflowState.Failed, 0)]
    public async Task Settling_warns_once_if_a_schedule_holds_back_a_retry(
        string cron, bool passesTimers, bool autoAdvance, WorkflowState state, int warnings)
    {
        using var log = new KeptLines();
        await using var cluster = Clusters.Mailing(
            out _,
            swim => swim.AddSchedule<Mailer>("digest", cron, m => m.Send(1)).Services.AddSingleton<ILoggerProvider>(log),
            new() { RetriesPassTimers = passesTimers, AutoAdvance = autoAdvance });
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Attempts = 7 });

        await cluster.SettleAsync();
        await cluster.SettleAsync();

        Assert.Equal(state, await job.StateAsync());
        Assert.Equal(warnings, log.All.Count(static line => line.Event == 2100));
    }
}
