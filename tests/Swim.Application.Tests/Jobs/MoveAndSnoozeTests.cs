using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Jobs;

public sealed class MoveAndSnoozeTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task A_delay_is_moved_in_both_directions_and_an_ended_job_is_not()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var sooner = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1), new() { Delay = Day });
        var later = await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(2), new() { Delay = Day });

        Assert.True(await later.RescheduleAsync(Clusters.Start + (3 * Day)));
        Assert.True(await sooner.RunNowAsync());
        await cluster.SettleAsync();
        Assert.Equal(["send 1 en"], journal.Lines);
        await cluster.AdvanceAsync(4 * Day);

        Clusters.AssertSoonAfter(Clusters.Start + (3 * Day), journal.Times[1]);
        Assert.False(await sooner.RunNowAsync());
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => later.RescheduleAsync(DateTimeOffset.MaxValue));
    }

    [Fact]
    public async Task Running_a_retry_now_keeps_its_count_of_failures()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        var job = await cluster.Client.EnqueueAsync<Mailer>(m => m.Bounce(), new() { Attempts = 2, Backoff = Day });
        await cluster.SettleAsync();

        Assert.True(await job.RunNowAsync());
        await cluster.SettleAsync();

        Assert.Equal((WorkflowState.Failed, 2), (await job.StateAsync(), journal.Lines.Count));
    }

    [Fact]
    public async Task A_snooze_uses_no_attempt_and_waits_for_the_clock()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Poller>());

        var job = await cluster.Client.EnqueueAsync<Poller>(p => p.Poll(Day, default!), new() { Attempts = 1 });
        await cluster.SettleAsync();
        Assert.Single(journal.Lines);
        await cluster.AdvanceAsync(3 * Day);

        Assert.Equal(WorkflowState.Succeeded, await job.StateAsync());
        Assert.Equal(["poll 1", "poll 2", "poll 3"], journal.Lines);
        Clusters.AssertSoonAfter(journal.Times[1] + Day, journal.Times[2]);
    }

    [Fact]
    public async Task A_short_snooze_passes_while_settling_and_is_no_failure_in_logs_metrics_or_spans()
    {
        using var log = new KeptLines();
        await using var cluster = Clusters.Mailing(out _, swim => swim.AddTasks<Poller>().Services.AddSingleton<ILoggerProvider>(log));
        var outcomes = new ConcurrentQueue<object?>();
        var spans = new ConcurrentQueue<Activity>();
        using var meters = ListenToOutcomes(cluster, outcomes);
        using var tracer = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Swim",
            Sample = static (ref span) => span.Name == "export:poll" ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(tracer);

        var job = await cluster.Client.EnqueueAsync<Poller>(p => p.Poll(TimeSpan.FromMinutes(1), default!));
        await cluster.SettleAsync();

        Assert.Equal(["snoozed", "snoozed", "succeeded"], outcomes);
        var own = spans.Where(span => span.OperationName == "export:poll" && job.Id.Equals(span.GetTagItem("swim.workflow.id")));
        Assert.Equal(Enumerable.Repeat((ActivityStatusCode.Unset, 0), 3), own.Select(static span => (span.Status, span.Events.Count())));
        Assert.DoesNotContain(log.All, static line => line.Category == "Swim.Tasks");
    }

    [Fact]
    public void A_unit_test_sees_the_delay_of_a_snooze()
    {
        var snooze = Assert.Throws<TaskSnoozedException>(() => new Poller(new Journal()).Poll(Day, new TaskContext()));

        Assert.Equal(Day, snooze.Delay);
        Assert.Equal(TimeSpan.Zero, new TaskContext().Snooze(-Day).Delay);
        Assert.Throws<ArgumentOutOfRangeException>(() => new TaskContext().Snooze(367 * Day));
    }

    private static MeterListener ListenToOutcomes(SwimTestCluster cluster, ConcurrentQueue<object?> outcomes)
    {
        var own = cluster.Services.GetRequiredService<IMeterFactory>();
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Meter.Scope == own && instrument.Name == "swim.handler.duration") self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) => outcomes.Enqueue(tags[1].Value));
        listener.Start();
        return listener;
    }

    public sealed class Poller(Journal journal)
    {
        [SwimTask("export:poll")]
        public void Poll(TimeSpan pause, TaskContext task)
        {
            journal.Add($"poll {task.Attempt}");
            if (task.Attempt < 3) throw task.Snooze(pause);
        }
    }
}
