using System.Linq.Expressions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Schedules;

[Trait("Speed", "Slow")]
public sealed class StalledScheduleTests : IDisposable
{
    private const string Gone = "{ id: g, tool: 'gone:count' }";
    private const string Send = "{ id: s, tool: 'mail:send', arguments: { orderId: 1 } }";

    private static readonly V1.ScheduleRequest Stock = new() { Name = "stock" };
    private static readonly Flow<int, int> Endless = Flow.Identity<int>().Delay(TimeSpan.FromDays(99));

    private readonly KeptLines _log = new();

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(1, "skip", Gone), InlineData(3, "skip", Gone), InlineData(1, "queue", Gone)]
    [InlineData(1, "skip", Gone + ", { id: later, tool: 'mail:once', depends_on: [g] }")]
    [InlineData(1, "skip", "{ id: group, tasks: [" + Gone + "] }")]
    public async Task A_run_whose_handler_went_with_an_earlier_version_stays_and_holds_no_tick(int nodes, string overlap, string tasks)
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = nodes });
        var old = await SaveAndAdvanceAsync(cluster, tasks, overlap, 1);

        await SaveAndAdvanceAsync(cluster, Send, overlap, 3);

        Assert.Equal((3, WorkflowState.Running), (journal.Lines.Count, await cluster.Client.Workflow(old.LastWorkflowId).StateAsync()));
    }

    [Theory]
    [InlineData(Gone, Gone), InlineData(Gone, "{ id: g, tool: 'gone:too' }")]
    [InlineData(Gone + ", { id: w, wait_for: { delay: 1h } }", Send)]
    [InlineData(Gone + ", { id: d, tool: 'builtin:delay', arguments: { ms: 3600000 }, timeout_ms: 2h }", Send)]
    public async Task Ticks_are_skipped_while_the_old_run_goes_on_or_a_new_one_could_not(string before, string after)
    {
        await using var cluster = Clusters.Mailing(out _, options: new() { AutoAdvance = false });
        var old = await SaveAndAdvanceAsync(cluster, before, "skip", 1);

        var stored = await SaveAndAdvanceAsync(cluster, after, "skip", 3);

        Assert.Equal((old.LastWorkflowId, 3), (stored.LastWorkflowId, stored.Skipped));
    }

    [Theory, InlineData(ScheduleOverlap.Skip), InlineData(ScheduleOverlap.Queue)]
    [Trait("Speed", "Long")]
    public async Task Ticks_that_have_no_run_for_an_hour_are_reported_until_the_run_is_out_of_the_way(ScheduleOverlap overlap)
    {
        await using var cluster = Logging(swim => swim.AddSchedule("stock", "0 */3 * * *", Endless, 1, new() { Overlap = overlap }));
        await cluster.AdvanceAsync(TimeSpan.FromHours(6.5));
        Assert.Null(await ProblemAsync(cluster));

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(61));
        var run = (await cluster.Client.GetScheduleAsync(Stock)).LastWorkflowId;
        Assert.Contains(run, await ProblemAsync(cluster));
        Assert.Contains("swim cancel", Assert.Single(_log.All, static line => line.Event == 2025).Text);
        await cluster.Client.CancelAsync(run);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Null(await ProblemAsync(cluster));
    }

    [Theory, InlineData(false, "No worker serves the pool 'gone'"), InlineData(true, "triggered by hand")]
    public async Task The_report_names_the_cause_and_ends_with_a_pause(bool isTriggered, string cause)
    {
        var count = Flow.Step<Letter, int>("gone:count");
        await using var cluster = Logging(swim => swim.AddSchedule("stock", "@hourly", count, new Letter("", "")));
        if (isTriggered) await cluster.Client.TriggerScheduleAsync(new() { Name = "stock" });

        await cluster.AdvanceAsync(TimeSpan.FromHours(5));
        Assert.Contains(cause, await ProblemAsync(cluster));
        await cluster.Client.PauseScheduleAsync(Stock);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Null(await ProblemAsync(cluster));
    }

    [Fact]
    public async Task The_suggested_command_has_the_namespace()
    {
        await using var cluster = Logging(static swim => swim.AddSchedule("stock", "@hourly", Endless, 1, new() { Namespace = "shop" }));

        await cluster.AdvanceAsync(TimeSpan.FromHours(5));

        Assert.Matches("'swim cancel [0-9a-f]{32} --namespace shop'", await ProblemAsync(cluster));
    }

    [Fact]
    public async Task A_schedule_that_skips_some_ticks_is_not_reported()
    {
        var slow = Flow.Identity<int>().Delay(TimeSpan.FromMinutes(25));
        await using var cluster = Logging(swim => swim.AddSchedule("stock", "*/10 * * * *", slow, 1));

        await cluster.AdvanceAsync(TimeSpan.FromHours(6));

        Assert.DoesNotContain(_log.All, static line => line.Event == 2025);
    }

    [Fact]
    public async Task A_tick_that_was_skipped_for_a_triggered_run_is_not_reported_once_that_has_ended()
    {
        var slow = Flow.Identity<int>().Delay(TimeSpan.FromMinutes(25));
        await using var cluster = Logging(swim => swim.AddSchedule("stock", "10 0 * * *", slow, 1));

        await cluster.Client.TriggerScheduleAsync(new() { Name = "stock" });
        await cluster.AdvanceAsync(TimeSpan.FromHours(6));

        Assert.Equal((1, null), ((await cluster.Client.GetScheduleAsync(Stock)).Skipped, await ProblemAsync(cluster)));
    }

    [Fact]
    public async Task A_change_that_cannot_be_made_for_an_hour_is_reported()
    {
        await using var cluster = Logging(static swim => swim.AddSchedule("stock", "@yearly", Endless, 1), nodes: 3);
        await cluster.Client.CreateScheduleAsync(
            new() { Name = "stock", Cron = "@monthly", Document = $"tasks: [{Send}]", Replace = true });
        await cluster.PartitionAsync(0);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Null(await ProblemAsync(cluster));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(61));
        Assert.Contains("'stock' could not be changed", await ProblemAsync(cluster));
        await cluster.HealAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Null(await ProblemAsync(cluster));
    }

    [Fact]
    public async Task Arguments_that_would_be_frozen_are_rejected()
    {
        var read = Clusters.Start.AddTicks(1_234_567);
        Expression<Action<Mailer>>[] varying =
        [
            m => m.Any(1, DateTime.UtcNow.AddDays(-30)), m => m.Any(DateTime.Today.Day, ""), m => m.Write(new($"{Guid.NewGuid()}", "")),
            m => m.Any(Random.Shared.Next(), ""), m => m.Any(TimeProvider.System.GetUtcNow().Hour, ""),
        ];
        await using var cluster = Logging(swim =>
        {
            foreach (var call in varying) Assert.Throws<ArgumentException>(() => swim.AddSchedule("varying", "@daily", call));
            swim.AddSchedule<Mailer>("tick", "@daily", m => m.Digest(SwimJob.Tick));
            swim.AddSchedule<Mailer>("fixed", "@daily", m => m.Any(1, new object[] { Clusters.Start, DateTime.MaxValue, Guid.Empty }));
        });

        foreach (var call in varying)
            await Assert.ThrowsAsync<ArgumentException>(() => cluster.Client.SetScheduleAsync("a", "@daily", call));
        await cluster.Client.SetScheduleAsync<Mailer>("from-data", "@daily", m => m.Digest(read));
        var declared = Assert.Throws<InvalidOperationException>(
            () => Logging(swim => swim.AddSchedule<Mailer>("reading", "@daily", m => m.Digest(read))));

        Assert.Contains("SwimJob.Tick", declared.Message);
        Assert.Equal(3, (await cluster.Client.ListSchedulesAsync(new())).Schedules.Count);
    }

    private static async Task<V1.Schedule> SaveAndAdvanceAsync(SwimTestCluster cluster, string tasks, string overlap, int minutes)
    {
        await cluster.Client.CreateScheduleAsync(
            new() { Name = "stock", Cron = "* * * * *", Overlap = overlap, Document = $"tasks: [{tasks}]", Replace = true });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(minutes));
        return await cluster.Client.GetScheduleAsync(Stock);
    }

    private static async Task<string?> ProblemAsync(SwimTestCluster cluster)
    {
        var health = (await cluster.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim-schedules"];
        return health.Status == HealthStatus.Healthy ? null : health.Description;
    }

    private SwimTestCluster Logging(Action<SwimBuilder> declare, int nodes = 1) =>
        Clusters.Mailing(out _, declare + (swim => swim.Services.AddSingleton<ILoggerProvider>(_log)), new() { Nodes = nodes });
}
