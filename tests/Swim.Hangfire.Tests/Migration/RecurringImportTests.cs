using Hangfire.Common;
using Hangfire.Storage;

namespace Swim.Hangfire.Tests.Migration;

[Collection(nameof(OldStorages))]
public sealed class RecurringImportTests(OldStorages storages)
{
    private const string EverySecond = "* * * * * *";

    // The next occurrence is months away, whenever the test runs.
    private static readonly string Distant = Cron.Yearly(DateTime.UtcNow.AddMonths(6).Month);

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Changes_before_a_recurring_job_moves_are_kept(string kind)
    {
        await using var move = new Deployment(storages, kind);
        foreach (var id in new[] { "changed", "triggered", "removed" })
            move.OldRecurring.AddOrUpdate(id, () => Work.Run(id, null), Cron.Never());
        move.HoldImport();
        await move.StartAsync();

        var options = new RecurringJobOptions { TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin") };
        move.New.Recurring.AddOrUpdate("changed", "mail", () => Work.Run("new version", null), Distant, options);
        move.New.Recurring.Trigger("triggered");
        move.New.Recurring.RemoveIfExists("removed");
        Assert.Equal(Distant, move.OldRecurringJob("changed")!["Cron"]);
        Assert.Null(move.OldRecurringJob("removed"));
        var next = JobHelper.DeserializeDateTime(move.OldRecurringJob("changed")!["NextExecution"]);
        await move.AssertRanAsync("triggered");

        move.ReleaseImport();
        await move.UntilLoggedAsync(Deployment.Finished);

        move.InOld(static old => Assert.Empty(old.GetRecurringJobs()));
        using var connection = move.New.Storage.GetConnection();
        var moved = connection.GetRecurringJobs().ToDictionary(static job => job.Id);
        Assert.Equal(["changed", "triggered"], moved.Keys.Order());
        var changed = moved["changed"];
        Assert.Equal((Distant, "Europe/Berlin", "mail"), (changed.Cron, changed.TimeZoneId, changed.Job.Queue));
        Assert.Equal(next, changed.NextExecution);
        Assert.Equal(Work.Runs.Single().Id, moved["triggered"].LastJobId);
        move.New.Recurring.Trigger("changed");
        await move.AssertRanAsync("triggered", "new version");
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    public async Task An_overdue_occurrence_runs_once_unless_its_misfire_mode_ignores_it(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var due = DateTime.UtcNow.Date.AddDays(-1);
        foreach (var mode in Enum.GetValues<MisfireHandlingMode>())
        {
            move.OldRecurring.AddOrUpdate($"{mode}", () => Work.Run($"{mode}", null), Distant, new() { MisfireHandling = mode });
            move.MakeOverdue($"{mode}", due);
        }

        move.OldRecurring.AddOrUpdate("not due", () => Work.Run("not due", null), Distant);

        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);

        await move.AssertRanAsync("Relaxed", "Strict");
        Assert.All(Work.Runs, run => Assert.Equal(JobHelper.ToTimestamp(due), run.Occurrence));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite, Trait("Speed", "Long")]
    public async Task No_occurrence_runs_on_both_engines(string kind)
    {
        await using var move = new Deployment(storages, kind);
        move.OldRecurring.AddOrUpdate("tick", () => Work.Run("tick", null), EverySecond);
        using (move.StartOldServer())
        {
            await Wait.UntilAsync(static () => !Work.Runs.IsEmpty);
            await move.StartAsync();
            move.New.Recurring.AddOrUpdate("tick", () => Work.Run("tick", null), EverySecond);
            var before = Work.Runs.Count;
            await move.UntilAsync(() => Work.Runs.Count > before);
            Assert.DoesNotContain(Work.Runs, static run => run.IsOnSwim);
        }

        await move.UntilAsync(static () => Work.Runs.Count(static run => run.IsOnSwim) >= 2);

        // Stopping the server can interrupt a job, which then runs again under the same ID.
        Assert.Distinct(Work.Runs.DistinctBy(static run => run.Id).Select(static run => run.Occurrence));
    }
}
