namespace Swim.Hangfire.Tests.Migration;

[Collection(nameof(OldStorages))]
public sealed class SideBySideTests(OldStorages storages)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory, OnPostgreSql, OnRedis, OnSqlite, Trait("Speed", "Long")]
    public async Task The_import_waits_for_a_live_server_and_an_exclusive_method_runs_on_one_engine_at_a_time(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var delayed = move.OldJobs.Schedule(() => Work.Run("delayed", null), Day);
        move.OldJobs.Enqueue(() => Work.Exclusive("old", null));
        using var isAsking = new ManualResetEventSlim();
        using (move.StartOldServer())
        {
            await Wait.UntilAsync(static () => Work.Runs.Count == 1);
            await move.StartAsync(new WatchedStorage(move.Old, (_, resource) =>
            {
                if (resource == Work.Resource) isAsking.Set();
            }));
            await move.UntilLoggedAsync(Deployment.Waiting);
            move.New.Jobs.Enqueue(() => Work.Exclusive("new", null));
            await move.UntilAsync(() => isAsking.IsSet);
            await move.New.WaitForStateAsync(move.New.Jobs.Enqueue(() => Work.Run("other", null)), "Succeeded");

            Work.Gate.Set();
            await move.AssertRanAsync("old", "other", "old ends", "new", "new ends");
            Assert.Equal(
                [("old", false), ("other", true), ("old ends", false), ("new", true), ("new ends", true)],
                Work.Runs.Select(static run => (run.Name, run.IsOnSwim)));
            Assert.Equal("Scheduled", move.OldState(delayed).Name);
        }

        await move.UntilAsync(() => move.HasMoved(delayed));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_server_that_crashed_holds_the_import_only_until_its_timeout(string kind)
    {
        await using var move = new Deployment(storages, kind);
        move.OldJobs.Enqueue(() => Work.Run("queued", null));
        var announced = DateTime.UtcNow;
        move.HoldImport();

        await move.StartAsync(configure: static options => options.ServerTimeout = TimeSpan.FromSeconds(1));

        await move.AssertRanAsync("queued");
        Assert.True(Work.Runs.Single().At > announced.AddSeconds(0.9));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Calls_for_jobs_that_have_not_moved_reach_the_old_storage(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var deleted = move.OldJobs.Enqueue(() => Work.Run("deleted", null));
        var unwanted = move.OldJobs.ContinueJobWith(deleted, () => Work.Run("unwanted", null));
        move.OldJobs.ContinueJobWith(deleted, () => Work.Run("cleanup", null), JobContinuationOptions.OnlyOnDeletedState);
        var requeued = move.OldJobs.Schedule(() => Work.Mail("requeued", null), Day);
        var parent = move.OldJobs.Enqueue(() => Work.Run("parent", null));
        move.HoldImport();
        await move.StartAsync();

        Assert.True(move.New.Jobs.Delete(deleted));
        Assert.True(move.New.Jobs.Requeue(requeued));
        var child = move.New.Jobs.ContinueJobWith(parent, () => Work.Run("child", null));

        Assert.Equal(["Deleted", "Deleted", "Enqueued"], new[] { deleted, unwanted, requeued }.Select(id => move.OldState(id).Name));
        Assert.Equal("mail", move.OldState(requeued).Data["Queue"]);
        Assert.Equal(("Enqueued", "Awaiting"), (move.New.StateOf(parent), move.New.StateOf(child)));
        Assert.Equal("parent", move.New.Monitor.JobDetails(parent).Job.Args[0]);
        foreach (var unknown in new[] { "987654", "not-a-number", "99999999999999999999" })
        {
            Assert.Null(move.New.Monitor.JobDetails(unknown));
            Assert.False(move.New.Jobs.Delete(unknown));
        }

        move.ReleaseImport();
        await move.UntilLoggedAsync(Deployment.Finished);
        await move.AssertRanAsync("cleanup", "requeued", "parent", "child");
        Assert.Equal("Deleted", move.New.StateOf(deleted));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite, Trait("Speed", "Long")]
    public async Task A_continuation_in_Swim_follows_a_parent_that_runs_on_Hangfire(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var parent = move.OldJobs.Enqueue(() => Work.Exclusive("parent", null));
        using var server = move.StartOldServer();
        await Wait.UntilAsync(static () => Work.Runs.Count == 1);
        await move.StartAsync();

        move.New.Jobs.ContinueJobWith(parent, () => Work.Run("child", null));
        Work.Gate.Set();

        await move.AssertRanAsync("parent", "parent ends", "child");
        Assert.Equal([false, false, true], Work.Runs.Select(static run => run.IsOnSwim));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task Jobs_that_are_deleted_during_the_import_stay_deleted(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var ids = Enumerable.Range(0, 30).Select(_ => move.OldJobs.Schedule(() => Work.Run("deleted", null), Day)).ToList();
        move.HoldImport();
        await move.StartAsync();

        move.ReleaseImport();
        await move.UntilAsync(() => ids.Exists(move.HasMoved));
        Assert.All(ids, id => Assert.True(move.New.Jobs.Delete(id)));

        await move.UntilLoggedAsync(Deployment.Finished);
        Assert.All(ids, id => Assert.Equal("Deleted", move.New.StateOf(id)));
    }
}
