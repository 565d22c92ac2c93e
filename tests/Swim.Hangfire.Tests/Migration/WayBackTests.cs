using Hangfire.Common;
using Hangfire.Storage;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Tests.Migration;

[Collection(nameof(OldStorages))]
public sealed class WayBackTests(OldStorages storages) : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("swim-back-");

    private string DataSetting => $"Swim:Node:Data={_data.FullName}";

    public void Dispose() => _data.Delete(recursive: true);

    [Theory, OnPostgreSql, OnRedis, OnSqlite, Trait("Speed", "Long")]
    public async Task Recurring_and_new_jobs_return_to_Hangfire_while_Swim_finishes_its_own(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var imported = move.OldJobs.Schedule(() => Work.Run("imported", null), TimeSpan.FromDays(1));
        await move.StartAsync(move.Old, static swim => swim.ImportFromHangfire(), DataSetting);
        await move.UntilLoggedAsync(Deployment.Finished);
        move.New.Jobs.ContinueJobWith(imported, () => Work.Run("child", null));
        var options = new RecurringJobOptions
        {
            TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"),
            MisfireHandling = MisfireHandlingMode.Ignorable,
        };
        move.New.Recurring.AddOrUpdate("report", "mail", () => Work.Run("report", null), Cron.Never(), options);

        await ReturnAsync(move);
        await move.UntilAsync(() => move.Logged(Deployment.Remaining).Exists(static line => line.Contains("2 unfinished and 0 recurring")));

        using var old = move.Old.GetConnection();
        var report = Assert.Single(old.GetRecurringJobs());
        Assert.Equal(("report", Cron.Never(), "Europe/Berlin", "mail"), (report.Id, report.Cron, report.TimeZoneId, report.Job.Queue));
        Assert.Equal(MisfireHandlingMode.Ignorable.ToString("D"), move.OldRecurringJob("report")!["Misfire"]);
        Assert.Equal("Enqueued", move.OldState(move.New.Jobs.Enqueue(() => Work.Run("new", null))).Name);

        new BackgroundJobClient(move.New.Get<SwimStorage>()).Requeue(imported);
        await move.UntilAsync(() => move.Logged(Deployment.Remaining).Exists(static line => line.Contains(" 0 unfinished")));
        Assert.Equal([("imported", true), ("child", true)], Work.Runs.Select(static run => (run.Name, run.IsOnSwim)));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite, Trait("Speed", "Long")]
    public async Task No_occurrence_runs_on_both_engines(string kind)
    {
        await using var move = new Deployment(storages, kind);
        await move.StartAsync(move.Old, static swim => swim.ImportFromHangfire(), DataSetting);
        move.New.Recurring.AddOrUpdate("tick", () => Work.Run("tick", null), "* * * * * *");
        await move.UntilAsync(static () => !Work.Runs.IsEmpty);

        await ReturnAsync(move);
        await move.UntilAsync(() => move.OldRecurringJob("tick")?.ContainsKey("NextExecution") == true);
        var first = JobHelper.ToTimestamp(JobHelper.DeserializeDateTime(move.OldRecurringJob("tick")!["NextExecution"]));
        using var server = move.StartOldServer();
        await move.UntilAsync(static () => Work.Runs.Count(static run => !run.IsOnSwim) >= 2);

        Assert.All(Work.Runs.Where(static run => run.IsOnSwim), run => Assert.True(run.Occurrence < first, $"Hangfire has {run} too."));
    }

    [Theory, OnSqlite]
    public async Task A_recurring_job_that_cannot_return_does_not_hold_up_the_others(string kind)
    {
        await using var move = new Deployment(storages, kind);
        await move.StartAsync(move.Old, static swim => swim.ImportFromHangfire(), DataSetting);
        foreach (var id in new[] { "a", "broken", "z" }) move.New.Recurring.AddOrUpdate(id, () => Work.Run(id, null), Cron.Never());

        await ReturnAsync(move, new WatchedStorage(move.Old, static (_, resource) =>
        {
            if (resource.EndsWith(":broken", StringComparison.Ordinal)) throw new IOException("The row is damaged.");
        }));

        await move.UntilAsync(() => move.New.Get<SwimStorage>().Recurring.ListIds() is ["broken"]);
        move.InOld(static old => Assert.Equal(["a", "z"], old.GetAllItemsFromSet("recurring-jobs").Order()));
        await move.UntilLoggedAsync(Deployment.RoundFailed);
    }

    private async Task ReturnAsync(Deployment move, JobStorage? storage = null)
    {
        await move.StopAsync();
        await move.StartAsync(
            storage ?? move.Old,
            static swim =>
            {
                // The way back has no options, and would wait a minute before it removes a schedule.
                var instances = swim.ReturnToHangfire().Services.Select(static service => service.ImplementationInstance);
                instances.OfType<MigrationPlan>().Single().Import.Interval = TimeSpan.FromMilliseconds(300);
            },
            DataSetting);
    }
}
