using Microsoft.Extensions.Logging;

namespace Swim.Application.Tests.Jobs;

/// <summary>What users see of the attempts between a job's first and its latest few.</summary>
public sealed class OldAttemptsTests
{
    [Fact]
    public async Task Their_logs_are_reported_as_dropped_and_their_failures_and_snoozes_still_count()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Hooks>());

        var job = await cluster.Client.EnqueueAsync<Hooks>(
            h => h.Deliver(default!), new() { Attempts = 10, MaxBackoff = TimeSpan.FromSeconds(2) });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(["last 20"], journal.Lines);
        var task = Assert.Single((await cluster.Client.GetAsync(job.Id)).Tasks);
        Assert.Equal((V1.TaskState.Failed, 20, 15), (task.State, task.Attempt, task.DroppedAttempts));
        Assert.Equal([20, 19, 18, 17, 1], task.Attempts.Select(static attempt => attempt.Attempt));
        foreach (var attempt in Enumerable.Range(1, 20))
        {
            var logs = await cluster.Client.LogsAsync(new() { WorkflowId = job.Id, TaskId = task.Id, Attempt = attempt });
            var isDropped = attempt is > 1 and < 17;
            Assert.Equal((isDropped, isDropped, true), (logs.AttemptDropped, logs.Entries.Count == 0, logs.Ended));
        }

        var history = await cluster.Client.HistoryAsync(new() { WorkflowId = job.Id });
        Assert.Equal(
            "the errors and logs of attempts 2 to 16 (8 failed, 7 snoozed)",
            Assert.Single(history.Entries, static entry => entry.Kind == V1.HistoryKind.Dropped).Text);
    }

    public sealed class Hooks(Journal journal)
    {
        [SwimTask("hooks:deliver")]
        public void Deliver(TaskContext task)
        {
            task.Logger.Log(LogLevel.Warning, default, "The endpoint is down", null, static (text, _) => text);
            if (task.Attempt % 2 == 1) throw task.Snooze(TimeSpan.FromSeconds(1));
            if (task.IsLastAttempt) journal.Add($"last {task.Attempt}");
            throw new IOException("The endpoint is down.");
        }
    }
}
