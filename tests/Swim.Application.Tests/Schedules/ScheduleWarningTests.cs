using Microsoft.Extensions.Logging;
using Swim.Application.Tests.Jobs;
using Swim.Cluster.Tests;

namespace Swim.Application.Tests.Schedules;

/// <summary>A schedule runs at the intended times and for the intended tenant, or the log says why not.</summary>
[Trait("Speed", "Slow")]
public sealed class ScheduleWarningTests : IDisposable
{
    private static readonly V1.ScheduleRequest Report = new() { Name = "report" };
    private static readonly ScheduleOptions ForAcme = new() { Headers = new Dictionary<string, string> { ["tenant"] = "acme" } };
    private static readonly Flow<int, int> Endless = Flow.Identity<int>().Delay(TimeSpan.FromDays(99));

    private readonly KeptLines _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Declared_and_run_time_schedules_follow_their_dialect()
    {
        var hangfire = new ScheduleOptions { Dialect = CronDialect.Hangfire };
        await using var cluster = Start(out var journal, swim => swim
            .AddSchedule<Mailer>("thursday", "0 1 0 ? * 5 2026", m => m.Send(1), new() { Dialect = CronDialect.Quartz })
            .AddSchedule<Mailer>("never", "0 0 31 2 *", m => m.Send(2), hangfire));
        await using var scope = cluster.Services.ScopeOf("acme");
        await scope.Jobs().SetScheduleAsync<Mailer>("first-monday", "2 0 1-7 * MON", m => m.Send(3), hangfire);
        await scope.Jobs().SetScheduleAsync<Mailer>("first-thursday", "2 0 1-7 * THU", m => m.Send(4), hangfire);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(3));

        Assert.Equal(["send 1 en", "send 4 en"], journal.Lines.Except(journal.Attempts()));
        Assert.Empty(Logged(2360));
    }

    [Fact]
    public async Task Every_way_to_save_a_schedule_rejects_an_ambiguous_expression()
    {
        const string Cron = "0 0 9 ? * 2-6", Advice = "0 0 9 ? * MON-FRI";
        await using var cluster = Start(out _);
        await using var scope = cluster.Services.ScopeOf("acme");
        using var explicitScope = EnqueueScope.Begin(scope.ServiceProvider);
        await scope.Jobs().SetScheduleAsync<Mailer>("job", "@yearly", m => m.Send(1));
        Func<Task>[] saves =
        [
            () => scope.Jobs().SetScheduleAsync<Mailer>("job", Cron, m => m.Send(1)),
            () => scope.Jobs().SetScheduleCronAsync("job", Cron),
            () => cluster.Client.SetScheduleAsync("flow", Cron, Endless, 1),
            () => cluster.Client.CreateScheduleAsync(new() { Name = "raw", Cron = Cron, Document = "tasks: [{ id: a, tool: 'x:y' }]" }),
        ];

        foreach (var save in saves) Assert.Contains(Advice, (await Assert.ThrowsAsync<SwimException>(save)).Message);
        Assert.Contains(Advice, Assert.Throws<InvalidOperationException>(
            () => Start(out _, static swim => swim.AddSchedule<Mailer>("declared", Cron, m => m.Send(1)))).Message);
    }

    [Fact]
    public async Task An_expression_whose_year_has_passed_is_logged_once()
    {
        await using var cluster = Start(out _, static swim => swim.AddSchedule<Mailer>("old", "quartz: 0 0 9 * * ? 2020", m => m.Send(1)));

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(3));

        Assert.Equal("old", Assert.Single(Logged(2360))["Schedule"]);
    }

    [Fact]
    public async Task An_occurrence_is_skipped_while_a_triggered_run_is_open()
    {
        await using var cluster = Start(out _);
        await cluster.Client.SetScheduleAsync("report", "*/10 * * * *", Endless, 1);
        await using var scope = cluster.Services.ScopeOf("acme");

        await scope.Jobs().TriggerScheduleAsync("report");
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(15));

        Assert.Single((await cluster.Client.ListAsync(new())).Workflows);
    }

    [Fact]
    public async Task Overlapping_occurrences_are_all_counted_and_logged_once_an_hour()
    {
        await using var cluster = Start(out _);
        await cluster.Client.SetScheduleAsync("report", "*/10 * * * *", Endless, 1);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(85));

        var stored = await cluster.Client.GetScheduleAsync(Report);
        Assert.Equal((7, 2), (stored.Skipped, Logged(1160).Count));
        Assert.All(Logged(1160), line => Assert.Equal(("report", stored.LastWorkflowId), (line["Schedule"], line["Workflow"])));
    }

    [Fact]
    public async Task Queued_occurrences_are_reported_when_they_wait_long_and_counted_when_they_leave_the_window()
    {
        await using var cluster = Start(out _);
        await cluster.Client.SetScheduleAsync(
            "report", "*/20 * * * *", Endless, 1, new() { Overlap = ScheduleOverlap.Queue, CatchUpWindow = TimeSpan.FromHours(1) });

        for (var step = 0; step < 3; step++) await cluster.AdvanceAsync(TimeSpan.FromMinutes(45));
        var waiting = await cluster.Client.GetScheduleAsync(Report);
        await cluster.Client.CancelAsync(waiting.LastWorkflowId);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        var resumed = await cluster.Client.GetScheduleAsync(Report);
        Assert.Equal((2, 2), (waiting.Skipped, resumed.Skipped));
        Assert.NotEqual(waiting.LastWorkflowId, resumed.LastWorkflowId);
        Assert.NotEmpty(Logged(1161));
        Assert.Contains(waiting.LastWorkflowId, Logged(1162)[0].Text);
    }

    [Fact]
    public async Task A_missed_occurrence_is_reported_even_if_no_other_follows()
    {
        await using var cluster = Start(out _);
        await cluster.Client.SetScheduleAsync("report", "quartz: 0 1 0 1 1 ? 2026", Endless, 1, new() { CatchUp = ScheduleCatchUp.None });

        await cluster.KillAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal((1, "1"), ((await cluster.Client.GetScheduleAsync(Report)).Skipped, Assert.Single(Logged(1161))["Count"]));
    }

    [Fact]
    public async Task Explicit_headers_apply_whoever_sets_or_triggers_the_schedule()
    {
        await using var cluster = Start(out var journal, static swim => swim.AddSchedule<Mailer>("d", "1 0 * * *", m => m.Once(), ForAcme));
        await using var admin = cluster.Services.ScopeOf("admin");
        await admin.Jobs().SetScheduleAsync<Mailer>("report", "@yearly", m => m.Send(1));
        await admin.Jobs().SetScheduleAsync<Mailer>("report", "2 0 * * *", m => m.Send(1), ForAcme);

        await admin.Jobs().TriggerScheduleAsync("report");
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(3));

        Assert.Equal(["mail:send for acme", "mail:once for acme", "mail:send for acme"], journal.Attempts());
    }

    [Fact]
    public async Task The_order_of_headers_does_not_make_declarations_differ()
    {
        await using var cluster = Start(out _, static swim => swim
            .AddSchedule("report", "@daily", Endless, 1, WithHeaders("a", "b"))
            .AddSchedule("report", "@daily", Endless, 1, WithHeaders("b", "a")));

        Assert.Single(cluster.Services.GetRequiredService<DeclaredSchedules>().All);

        static ScheduleOptions WithHeaders(params string[] names) => new() { Headers = names.ToDictionary(static name => name) };
    }

    private List<KeptLine> Logged(int id) => [.. _log.All.Where(line => line.Event == id)];

    private SwimTestCluster Start(out Journal journal, Action<SwimBuilder>? declare = null) =>
        Clusters.Mailing(out journal, declare + (swim => swim.AddTenants().Services.AddSingleton<ILoggerProvider>(_log)));
}
