namespace Swim.Application.Tests.Schedules;

public sealed class RunTimeScheduleTests
{
    private const string Name = "report:7";

    private static readonly V1.ScheduleRequest Report = new() { Name = Name };

    [Theory, InlineData(1), InlineData(3)]
    [Trait("Speed", "Long")]
    public async Task A_schedule_is_set_changed_and_removed(int nodes)
    {
        await using var cluster = Clusters.Mailing(out var journal, options: new() { Nodes = nodes });

        await cluster.Client.SetScheduleAsync<Mailer>(Name, "1 0 * * *", m => m.Digest(SwimJob.Tick));
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(90));
        await cluster.Client.SetScheduleAsync(Name, "* * * * *", Flow.Step((Mailer m, int order) => m.Send(order)), 7);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.True(await cluster.Client.RemoveScheduleIfExistsAsync(Name));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(["digest 2026-01-01 00:01:00Z", "send 7 en"], journal.Lines);
        Assert.False(await cluster.Client.RemoveScheduleIfExistsAsync(Name));
        Assert.False(await cluster.Client.RemoveScheduleIfExistsAsync("report:8"));
    }

    [Fact]
    public async Task The_recipe_of_the_guide_gives_each_tenant_a_schedule()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Reports>());
        var (swim, cron) = (cluster.Client, "1 0 * * *");

        foreach (var tenant in new[] { "acme", "globex" })
        {
            await swim.SetScheduleAsync<Reports>($"report:{tenant}", cron, r => r.Send(tenant));
            if (tenant == "acme") continue;
            await swim.RemoveScheduleIfExistsAsync($"report:{tenant}");
        }

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(["acme"], journal.Lines);
    }

    [Fact]
    public async Task A_pause_stays_and_the_job_has_eight_attempts()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        await cluster.Client.SetScheduleAsync<Mailer>(Name, "@daily", m => m.Send(1));
        await cluster.Client.PauseScheduleAsync(Report);

        var saved = await cluster.Client.SetScheduleAsync<Mailer>(Name, "* * * * *", m => m.Bounce());
        await cluster.Client.TriggerScheduleAsync(new() { Name = Name });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        Assert.Equal((true, "mail:bounce", 8), (saved.Paused, saved.WorkflowName, journal.Lines.Count));
        Assert.DoesNotContain("declared-by", saved.Labels.Keys);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_schedule_without_ticks_runs_only_by_hand()
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => Declare(swim));

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Empty(journal.Lines);
        await cluster.Client.TriggerScheduleAsync(new() { Name = Name });
        await cluster.SettleAsync();

        var stored = await cluster.Client.GetScheduleAsync(Report);
        Assert.Equal(("only when it is triggered", "", 0), (stored.Description, stored.Problem, stored.NextTicks.Count));
        Assert.Equal(["send 1 en"], journal.Lines);
    }

    [Fact]
    public async Task A_declared_name_is_refused_whether_or_not_its_schedule_is_stored()
    {
        await using var cluster = Clusters.Mailing(out _, static swim => Declare(swim).RemoveSchedule("old"));
        await cluster.SettleAsync();
        var client = cluster.Client;

        Assert.Equal("SCHEDULE_DECLARED", await CodeOfAsync(client.SetScheduleAsync<Mailer>(Name, "@daily", m => m.Send(2))));
        Assert.Equal("SCHEDULE_DECLARED", await CodeOfAsync(client.SetScheduleAsync<Mailer>("old", "@daily", m => m.Send(2))));
        Assert.Equal("SCHEDULE_DECLARED", await CodeOfAsync(client.RemoveScheduleIfExistsAsync(Name)));
        Assert.Equal(SwimCron.Never, (await client.GetScheduleAsync(Report)).Cron);

        static async Task<string> CodeOfAsync(Task call) => (await Assert.ThrowsAsync<SwimException>(() => call)).Code;
    }

    [Fact]
    public async Task Wrong_names_and_expressions_get_their_remedy()
    {
        await using var cluster = Clusters.Mailing(out _);

        var name = await Assert.ThrowsAsync<ArgumentException>(() => SetAsync("report/7", "@daily"));
        var cron = await Assert.ThrowsAsync<SwimException>(() => SetAsync(Name, "0 0 31 2 *"));

        Assert.Contains("'.' and ':'", name.Message);
        Assert.Contains("SwimCron.Never", cron.Message);

        Task SetAsync(string name, string cron) => cluster.Client.SetScheduleAsync<Mailer>(name, cron, m => m.Send(1));
    }

    private static SwimBuilder Declare(SwimBuilder swim) => swim.AddSchedule<Mailer>(Name, SwimCron.Never, m => m.Send(1));

    private sealed class Reports(Journal journal)
    {
        [SwimTask("report:send")]
        public void Send(string tenant) => journal.Add(tenant);
    }
}
