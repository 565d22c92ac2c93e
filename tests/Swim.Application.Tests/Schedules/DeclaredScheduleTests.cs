using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Application.Tests.Schedules;

/// <summary>One version of an application, on a virtual clock.</summary>
[Trait("Speed", "Slow")]
public sealed class DeclaredScheduleTests
{
    private static readonly V1.ScheduleRequest Digest = new() { Name = "digest" };

    [Theory, InlineData(1), InlineData(3)]
    public async Task Each_tick_runs_once_and_knows_its_time(int nodes)
    {
        await using var cluster = Clusters.Mailing(out var journal, Declare, new() { Nodes = nodes });

        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.Equal(["digest 2026-01-01 01:00:00Z", "digest 2026-01-02 01:00:00Z", "digest 2026-01-03 01:00:00Z"], journal.Lines);
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(cluster)).Status);
    }

    [Fact]
    public async Task A_flow_can_be_scheduled_and_a_job_has_eight_attempts()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim
            .AddSchedule("flow", "0 12 * * *", Flow.Step((Mailer m, int order) => m.Send(order)), 7,
                new() { Overlap = ScheduleOverlap.CancelRunning })
            .AddSchedule<Mailer>(
                "failing", "0 6 * * *", m => m.Bounce(), new() { Jitter = TimeSpan.FromMinutes(5), CatchUp = ScheduleCatchUp.None }));

        await cluster.AdvanceAsync(TimeSpan.FromHours(13));

        Assert.Equal([.. Enumerable.Repeat("bounce", 8), "send 7 en"], journal.Lines);
        var failing = await cluster.Client.GetScheduleAsync(new() { Name = "failing" });
        Assert.Equal((300_000, "none"), (failing.JitterMs, failing.CatchUp));
    }

    [Fact]
    public async Task An_edit_or_a_deletion_by_hand_is_undone_and_a_pause_is_not()
    {
        await using var cluster = Clusters.Mailing(out var journal, Declare);

        await cluster.Client.DeleteScheduleAsync(Digest);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        await cluster.Client.PauseScheduleAsync(Digest);
        await cluster.Client.CreateScheduleAsync(ByHand("digest", null));
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(2));

        var stored = await cluster.Client.GetScheduleAsync(Digest);
        Assert.Equal(
            ("0 2 * * *", "mail:digest", true, "shop"), (stored.Cron, stored.WorkflowName, stored.Paused, stored.Labels["declared-by"]));
        Assert.Empty(journal.Lines);
    }

    [Fact]
    public async Task The_schedule_of_another_application_is_left_alone_and_reported()
    {
        await using var cluster = Clusters.Mailing(out _, Declare);

        await cluster.Client.CreateScheduleAsync(ByHand("digest", "billing"));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal("@yearly", (await cluster.Client.GetScheduleAsync(Digest)).Cron);
        var health = await HealthAsync(cluster);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("belongs to the application 'billing'", health.Description);
    }

    [Fact]
    public async Task Removing_deletes_only_the_applications_own_schedules_that_are_not_paused()
    {
        await using var cluster = Clusters.Mailing(out _, static swim =>
            Named(swim).RemoveSchedule("own").RemoveSchedule("paused").RemoveSchedule("foreign").RemoveSchedule("absent"));

        foreach (var (name, owner) in new[] { ("paused", "shop"), ("own", "shop"), ("foreign", "billing") })
            await cluster.Client.CreateScheduleAsync(ByHand(name, owner));
        await cluster.Client.PauseScheduleAsync(new() { Name = "paused" });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(
            ["foreign", "paused"], (await cluster.Client.ListSchedulesAsync(new())).Schedules.Select(static one => one.Name).Order());
    }

    [Fact]
    public async Task An_instance_that_is_cut_off_changes_nothing()
    {
        await using var cluster = Clusters.Mailing(out _, Declare, new() { Nodes = 3 });
        await cluster.Client.CreateScheduleAsync(ByHand("digest", null));

        await cluster.PartitionAsync(0);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Equal("@yearly", (await cluster.ClientOf(0).GetScheduleAsync(Digest)).Cron);
        await cluster.HealAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal("0 2 * * *", (await cluster.ClientOf(2).GetScheduleAsync(Digest)).Cron);
    }

    [Fact]
    public async Task A_node_that_is_cut_off_gets_no_answer_from_members_that_it_only_suspects()
    {
        await using var cluster = Clusters.Mailing(out _, Declare, new() { Nodes = 3 });

        await cluster.PartitionAsync(0);

        var declarations = await cluster.ClientOf(0).ListDeclarationsAsync("default", CancellationToken.None);
        Assert.Equal("Member node-1 did not answer.", declarations.Incomplete);
    }

    [Fact]
    public void All_that_is_wrong_with_schedules_stops_the_start_and_is_named()
    {
        var refusal = Assert.Throws<InvalidOperationException>(() => Clusters.Mailing(out _, static swim => swim
            .AddSchedule<Mailer>("cron", "0 25 * * *", m => m.Once())
            .AddSchedule<Mailer>("zone", "@daily", m => m.Once(), new() { Zone = "Europe/Berln" })
            .AddSchedule<Mailer>("two words", "@daily", m => m.Once())
            .AddSchedule<Mailer>("value", "@daily", m => m.Any(1, typeof(int)))
            .AddSchedule<Mailer>("twice", "@daily", m => m.Once()).RemoveSchedule("twice")));

        string[] named = ["'cron': cron '0 25 * * *'", "Did you mean 'Europe/Berlin'?", "'two words' cannot", "'value' of mail:any",
            "'twice' is declared in 2"];
        Assert.All(named, text => Assert.Contains(text, refusal.Message));
        Assert.Contains("whole argument", Assert.Throws<InvalidOperationException>(() => Clusters.Mailing(out _, static swim =>
            swim.AddSchedule<Mailer>("digest", "@daily", m => m.Digest(SwimJob.Tick.AddDays(-1))))).Message);
    }

    private static SwimBuilder Named(SwimBuilder swim) => swim.Configure(static options => options.Application = "shop");

    private static void Declare(SwimBuilder swim) =>
        Named(swim).AddSchedule<Mailer>("digest", "0 2 * * *", m => m.Digest(SwimJob.Tick), new() { Zone = "Europe/Berlin" });

    private static V1.CreateScheduleRequest ByHand(string name, string? owner)
    {
        var request = new V1.CreateScheduleRequest
        {
            Name = name,
            Cron = "@yearly",
            Document = "tasks: [{ id: t, tool: 'mail:once' }]",
            Replace = true
        };
        if (owner is not null) request.Labels["declared-by"] = owner;
        return request;
    }

    private static async Task<HealthReportEntry> HealthAsync(SwimTestCluster cluster) =>
        (await cluster.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["swim-schedules"];
}
