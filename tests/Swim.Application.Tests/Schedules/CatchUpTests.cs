using System.Globalization;

namespace Swim.Application.Tests.Schedules;

[Trait("Speed", "Slow")]
public sealed class CatchUpTests
{
    [Theory]
    [InlineData(1, 5, 15, ScheduleOverlap.Skip), InlineData(1, 5, 15, ScheduleOverlap.CancelRunning)]
    [InlineData(1, 1, 5, ScheduleOverlap.Skip), InlineData(1, 1, 100, ScheduleOverlap.Skip), InlineData(3, 2, 1, ScheduleOverlap.Skip)]
    [Trait("Speed", "Long")]
    public async Task Each_tick_of_a_stop_runs_and_the_schedule_is_on_time_again(int nodes, int period, int stop, ScheduleOverlap overlap)
    {
        var options = new ScheduleOptions { CatchUp = ScheduleCatchUp.All, Overlap = overlap };
        await using var cluster = Clusters.Mailing(
            out var journal, swim => swim.AddSchedule<Mailer>("meter", $"@every {period}s", m => m.Digest(SwimJob.Tick), options),
            new() { Nodes = nodes });
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(11));

        for (var node = 0; node < nodes; node++)
        {
            await cluster.KillAsync(node);
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(stop));
            await cluster.RestartAsync(node);
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(90));
        }

        var ticks = journal.Lines.Distinct().Select(static line => DateTimeOffset.Parse(line[7..], CultureInfo.InvariantCulture)).ToList();
        Assert.Equal(ticks.Select((_, at) => Clusters.Start.AddSeconds(period * (at + 1))), ticks);
        Assert.InRange((cluster.Time.GetUtcNow() - ticks[^1]).TotalSeconds, 0, period + 1);
    }

    [Theory, InlineData(55, 10), InlineData(115, 10), InlineData(55, 45)]
    [Trait("Speed", "Long")]
    public async Task A_run_that_hangs_is_still_cancelled_by_each_tick_after_a_stop(int stopAt, int stop)
    {
        var hanging = Flow.Step((Mailer m, int order) => m.Send(order)).Delay(TimeSpan.FromDays(1));
        var options = new ScheduleOptions { CatchUp = ScheduleCatchUp.All, Overlap = ScheduleOverlap.CancelRunning };
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.AddSchedule("hanging", "* * * * *", hanging, 1, options));
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(stopAt));
        await cluster.KillAsync();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(stop));
        await cluster.RestartAsync();

        await cluster.AdvanceAsync(Clusters.Start.AddMinutes(5.5) - cluster.Time.GetUtcNow());

        Assert.Equal(5, journal.Lines.Count);
    }

    [Theory]
    [InlineData(ScheduleCatchUp.Latest, 3, 0, "02"), InlineData(ScheduleCatchUp.Latest, 40, 0, "03")]
    [InlineData(ScheduleCatchUp.All, 3, 0, "02"), InlineData(ScheduleCatchUp.None, 3, 0, ""), InlineData(ScheduleCatchUp.Latest, 3, 12, "")]
    public async Task The_newest_missed_occurrence_runs_once_after_any_outage(ScheduleCatchUp catchUp, int days, int window, string month)
    {
        var options = new ScheduleOptions { CatchUp = catchUp, CatchUpWindow = window > 0 ? TimeSpan.FromHours(window) : null };
        await using var cluster = Clusters.Mailing(
            out var journal, swim => swim.AddSchedule<Mailer>("monthly", "0 2 1 * *", m => m.Digest(SwimJob.Tick), options),
            new() { Start = Clusters.Start.AddDays(30) });

        // The second outage outlasts the run's retention.
        foreach (var outage in new[] { days, 10, 2 })
        {
            await cluster.KillAsync();
            await cluster.AdvanceAsync(TimeSpan.FromDays(outage));
            await cluster.RestartAsync();
            await cluster.AdvanceAsync(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(month.Length > 0 ? [$"digest 2026-{month}-01 02:00:00Z"] : [], journal.Lines);
    }

    [Theory, InlineData(5, 0, 5, 0), InlineData(5, 2, 2, 3), InlineData(93, 0, 90, 3)]
    public async Task All_missed_occurrences_run_within_the_window_and_the_others_are_counted(int days, int window, int runs, int skipped)
    {
        var options = new ScheduleOptions { CatchUp = ScheduleCatchUp.All, CatchUpWindow = window > 0 ? TimeSpan.FromDays(window) : null };
        await using var cluster = Clusters.Mailing(
            out var journal, swim => swim.AddSchedule<Mailer>("daily", "0 12 * * *", m => m.Digest(SwimJob.Tick), options));

        await cluster.KillAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(days));
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        Assert.Equal((runs, skipped), (journal.Lines.Count, (await cluster.Client.GetScheduleAsync(new() { Name = "daily" })).Skipped));
    }

    [Fact]
    public async Task A_skipped_occurrence_does_not_run_when_the_policy_changes()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        await SaveAsync(ScheduleCatchUp.None);
        await cluster.KillAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(3));
        await cluster.RestartAsync();

        await SaveAsync(ScheduleCatchUp.Latest);
        await cluster.AdvanceAsync(TimeSpan.FromDays(5));

        Assert.Equal(["digest 2026-01-08 02:00:00Z"], journal.Lines);

        Task SaveAsync(ScheduleCatchUp catchUp) =>
            cluster.Client.SetScheduleAsync<Mailer>("weekly", "0 2 * * THU", m => m.Digest(SwimJob.Tick), new() { CatchUp = catchUp });
    }

    [Fact]
    public async Task That_also_holds_where_the_stop_covers_several_ticks()
    {
        var hanging = Flow.Step((Mailer m, int order) => m.Send(order)).Delay(TimeSpan.FromDays(1));
        var options = new ScheduleOptions { CatchUp = ScheduleCatchUp.All, Overlap = ScheduleOverlap.CancelRunning };
        await using var cluster = Clusters.Mailing(out var journal, swim => swim.AddSchedule("hanging", "@every 10s", hanging, 1, options));

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(18));
        await cluster.KillAsync();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(12));
        await cluster.RestartAsync();
        await cluster.AdvanceAsync(Clusters.Start.AddSeconds(605) - cluster.Time.GetUtcNow());

        Assert.Equal(60, journal.Lines.Count);
    }

    [Fact]
    public async Task A_job_that_is_slower_than_its_period_skips_ticks_again_after_a_short_stop()
    {
        var slow = Flow.Identity<int>().Delay(TimeSpan.FromSeconds(12));
        await using var cluster = Clusters.Mailing(
            out _, swim => swim.AddSchedule("slow", "@every 10s", slow, 1, new() { CatchUp = ScheduleCatchUp.All }));
        await cluster.KillAsync();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(22));
        await cluster.RestartAsync();

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        var stored = await cluster.Client.GetScheduleAsync(new() { Name = "slow" });
        Assert.Equal((31, Clusters.Start.AddSeconds(620).ToUnixTimeMilliseconds()), (stored.Skipped, stored.LastTickUnixMs));
    }
}
