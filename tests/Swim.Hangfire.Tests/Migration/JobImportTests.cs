using System.Collections.Concurrent;
using Hangfire.Common;
using Hangfire.States;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Storage;
using static Hangfire.JobContinuationOptions;

namespace Swim.Hangfire.Tests.Migration;

[Collection(nameof(OldStorages))]
public sealed class JobImportTests(OldStorages storages)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Unfinished_jobs_move_with_their_IDs_queues_due_times_and_parameters_and_run_once(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var due = DateTime.UtcNow.Date.AddDays(3);
        var ids = new Dictionary<string, string> { ["interrupted"] = move.Interrupted("interrupted", "mail") };
        ids["queued"] = move.OldJobs.Enqueue(() => Work.Run("queued", null));
        ids["attribute"] = move.OldJobs.Enqueue(() => Work.Mail("attribute", null));
        ids["explicit"] = move.OldJobs.Enqueue("mail", () => Work.Run("explicit", null));
        ids["overdue"] = move.OldJobs.Schedule("mail", () => Work.Run("overdue", null), DateTimeOffset.UtcNow.AddHours(-1));
        ids["child"] = move.OldJobs.ContinueJobWith(ids["queued"], () => Work.Mail("child", null));
        ids["grandchild"] = move.OldJobs.ContinueJobWith(ids["child"], () => Work.Run("grandchild", null));
        var delayed = move.OldJobs.Schedule(() => Work.Mail("delayed", null), new DateTimeOffset(due));
        move.OldJobs.Delete(move.OldJobs.Enqueue(() => Work.Run("deleted", null)));
        move.InOld(old => old.SetJobParameter(delayed, "Tenant", "\"contoso\""));
        move.OldRecurring.AddOrUpdate("report", () => Work.Run("report", null), Cron.Never());

        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);

        Assert.All(ids.Values.Append(delayed), id => Assert.True(move.HasMoved(id), $"{id} is {move.OldState(id).Name}."));
        await move.AssertRanAsync([.. ids.Keys]);
        Assert.All(Work.Runs, run => Assert.Equal(ids[run.Name], run.Id));
        var jobs = move.New.Get<SwimStorage>().Jobs;
        Assert.Equal(
            ["attribute", "child", "explicit", "interrupted", "overdue"],
            ids.Keys.Where(name => jobs.Find(ids[name])!.Payload.Queue == "mail").Order());
        string[] chain = ["queued", "child", "grandchild"];
        Assert.Equal(chain, Work.Runs.Select(static run => run.Name).Intersect(chain));
        var waiting = jobs.Find(delayed)!;
        Assert.Equal(("Scheduled", "mail"), (waiting.StateName, waiting.Payload.Queue));
        Assert.Equal(due, JobHelper.DeserializeDateTime(waiting.State.Data["EnqueueAt"]));
        Assert.Equal("\"contoso\"", waiting.Parameters["Tenant"]);
        Assert.DoesNotContain("Queue", jobs.Find(ids["explicit"])!.Parameters.Keys);
        Assert.Null(move.OldRecurringJob("report"));
        Assert.NotNull(move.New.Get<SwimStorage>().Recurring.Find("report"));
        Assert.Empty(move.Logged(Deployment.RoundFailed));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_retrying_job_has_only_its_remaining_attempts(string kind)
    {
        await using var move = new Deployment(storages, kind, CompatibilityLevel.Version_110);
        var id = move.OldJobs.Enqueue(() => Work.Fail("flaky", null));
        move.OldJobs.ChangeState(id, new FailedState(new InvalidOperationException("The first attempt failed.")));
        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);
        Assert.Equal("Scheduled", move.New.StateOf(id));
        move.InOld(static old => Assert.Empty(old.GetAllItemsFromSet("retries")));

        move.New.Jobs.Requeue(id);
        await move.UntilAsync(() => Work.Runs.Count == 1 && move.New.StateOf(id) == "Scheduled");
        move.New.Jobs.Requeue(id);

        await move.New.WaitForStateAsync(id, "Failed");
        Assert.Equal([1, 2], Work.Runs.Select(static run => run.RetryCount));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Jobs_move_when_the_application_serializes_everything_with_type_names_and_in_camel_case(string kind)
    {
        await using var move = new Deployment(storages, kind, CompatibilityLevel.Version_110);
        GlobalConfiguration.Configuration.UseSerializerSettings(
            new() { TypeNameHandling = TypeNameHandling.All, ContractResolver = new CamelCasePropertyNamesContractResolver() });
        var parent = move.OldJobs.Schedule(() => Work.Run("parent", null), Day);
        move.OldJobs.ContinueJobWith(parent, () => Work.Run("old child", null));
        move.OldRecurring.AddOrUpdate("report", () => Work.Run("report", null), Cron.Never());
        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);

        move.New.Jobs.ContinueJobWith(parent, () => Work.Run("new child", null));
        move.New.Jobs.Requeue(parent);
        move.New.Recurring.Trigger("report");

        await move.AssertRanAsync(["parent", "old child", "new child", "report"]);
        Assert.Empty(move.Logged(Deployment.RoundFailed));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Continuations_keep_their_options(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var (parents, children) = (new Dictionary<string, string>(), new List<string>());
        foreach (var parent in new[] { "succeeds", "deleted" })
        {
            parents[parent] = move.OldJobs.Schedule(() => Work.Run(parent, null), Day);
            foreach (var options in new[] { OnAnyFinishedState, OnlyOnSucceededState, OnlyOnDeletedState })
                children.Add(move.OldJobs.ContinueJobWith(parents[parent], () => Work.Run($"{parent} {options}", null), options));
        }

        var later = move.OldJobs.ContinueJobWith(parents["succeeds"], () => Work.Run("later", null), new ScheduledState(Day));
        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);
        Assert.All(children, id => Assert.Equal((true, "Awaiting"), (move.HasMoved(id), move.New.StateOf(id))));

        move.New.Jobs.Requeue(parents["succeeds"]);
        move.New.Jobs.Delete(parents["deleted"]);

        await move.UntilAsync(() => children.All(id => move.New.StateOf(id) is "Succeeded" or "Deleted"));
        await move.New.WaitForStateAsync(later, "Scheduled");
        await move.AssertRanAsync(
            "succeeds", "succeeds OnAnyFinishedState", "succeeds OnlyOnSucceededState", "deleted OnAnyFinishedState",
            "deleted OnlyOnDeletedState");
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Failed_and_disallowed_jobs_stay_with_their_children_and_are_reported(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var failed = move.Failed("failed");
        var child = move.OldJobs.ContinueJobWith(failed, () => Work.Run("child", null));
        var grandchild = move.OldJobs.ContinueJobWith(child, () => Work.Run("grandchild", null));
        var disallowed = move.OldJobs.Enqueue(() => Console.WriteLine("not allowed"));
        var itsChild = move.OldJobs.ContinueJobWith(disallowed, () => Work.Run("its child", null));
        move.OldRecurring.AddOrUpdate("console", () => Console.WriteLine("not allowed"), Cron.Daily());
        move.OldJobs.Enqueue(() => Work.Run("fine", null));

        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);

        await move.AssertRanAsync("fine");
        string[] staying = [child, grandchild, disallowed, itsChild];
        Assert.All(staying, id => Assert.Single(move.Logged(Deployment.Stays), line => line.Contains($"Job {id} stays")));
        Assert.Single(move.Logged(Deployment.Stays), static line => line.Contains("Recurring job 'console' stays"));
        Assert.Contains("1 failed jobs and 5 others", move.Logged(Deployment.Finished)[^1]);
        Assert.Equal(["Awaiting", "Awaiting", "Enqueued", "Awaiting"], staying.Select(id => move.OldState(id).Name));
        Assert.Contains("can't import this recurring job", move.OldRecurringJob("console")!["Error"]);

        Assert.True(move.New.Jobs.Requeue(failed));
        await move.AssertRanAsync("fine", "failed", "child", "grandchild");
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_job_whose_class_is_gone_stays_and_can_be_deleted(string kind)
    {
        await using var move = new Deployment(storages, kind);
        string id;
        try
        {
            GlobalConfiguration.Configuration.UseTypeSerializer(
                static type => type == typeof(Work) ? "Gone, Gone" : type.AssemblyQualifiedName);
            id = move.OldJobs.Enqueue(() => Work.Run("gone", null));
        }
        finally
        {
            GlobalConfiguration.Configuration.UseTypeSerializer(null);
        }

        await move.StartAsync();
        await move.UntilLoggedAsync(Deployment.Finished);

        Assert.Contains($"Job {id} stays in Hangfire's storage. It can't be loaded", Assert.Single(move.Logged(Deployment.Stays)));
        Assert.True(move.New.Jobs.Delete(id));
        Assert.Equal(("Deleted", false), (move.OldState(id).Name, move.HasMoved(id)));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_dry_run_reports_what_would_move_and_changes_nothing(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var queued = move.OldJobs.Enqueue(() => Work.Run("queued", null));
        move.OldJobs.Schedule(() => Work.Run("delayed", null), Day);
        move.OldJobs.Schedule(() => Work.Run("delayed", null), Day);
        var parent = queued;
        for (var depth = 0; depth < 3; depth++) parent = move.OldJobs.ContinueJobWith(parent, () => Work.Run("child", null));
        move.OldJobs.ContinueJobWith(move.Failed("failed"), () => Work.Run("stays", null));
        move.OldJobs.Enqueue(() => Console.WriteLine("not allowed"));
        move.OldRecurring.AddOrUpdate("report", () => Work.Run("report", null), Cron.Yearly());
        move.MakeOverdue("report", DateTime.UtcNow.Date);
        move.HoldImport();
        var writes = new ConcurrentQueue<string>();

        await move.StartAsync(new WatchedStorage(move.Old, (_, resource) => writes.Enqueue(resource)), static o => o.DryRun = true);
        await move.UntilLoggedAsync(Deployment.WouldImport);

        Assert.Contains(
            "1 queued, 2 delayed, 3 awaiting and 1 recurring jobs. 1 failed jobs and 2 others",
            Assert.Single(move.Logged(Deployment.WouldImport)));
        Assert.Empty(writes);
        Assert.Empty(move.New.Get<SwimStorage>().Jobs.List(null));
        Assert.Empty(move.New.Get<SwimStorage>().Recurring.ListIds());
        Assert.Equal("Enqueued", move.OldState(move.New.Jobs.Enqueue(() => Work.Run("new", null))).Name);
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task Later_passes_import_new_jobs_and_leave_moved_jobs_alone(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var first = move.OldJobs.Enqueue(() => Work.Run("first", null));
        var locks = new ConcurrentQueue<string>();
        await move.StartAsync(new WatchedStorage(move.Old, (_, resource) => locks.Enqueue(resource)));
        await move.UntilLoggedAsync(Deployment.Finished);
        locks.Clear();

        move.OldJobs.Enqueue(() => Work.Run("second", null));

        await move.AssertRanAsync("first", "second");
        Assert.DoesNotContain($"job:{first}:state-lock", locks);
        move.InOld(old => Assert.DoesNotContain(first, OldJobList.Independent(move.Old, old, new()).Select(static job => job.Id)));
    }

    [Theory, OnRedis]
    public async Task A_job_that_has_expired_in_its_queue_is_skipped(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var expired = move.OldJobs.Enqueue(() => Work.Run("expired", null));
        move.OldJobs.Enqueue(() => Work.Run("queued", null));
        move.InOld(old =>
        {
            using var transaction = old.CreateWriteTransaction();
            transaction.ExpireJob(expired, TimeSpan.FromMilliseconds(1));
            transaction.Commit();
        });
        await Wait.UntilAsync(() => move.OldState(expired) is null);

        await move.StartAsync();

        await move.UntilLoggedAsync(Deployment.Finished);
        await move.AssertRanAsync("queued");
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    public async Task A_queue_is_imported_from_its_oldest_job(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var ids = new List<string>();
        for (var count = 0; count < 5; count++)
        {
            ids.Add(move.OldJobs.Enqueue(() => Work.Run("queued", null)));
            // Storages keep times in milliseconds.
            await Task.Delay(5);
        }

        move.InOld(old => Assert.Equal(ids, OldJobList.Independent(move.Old, old, new()).Select(static job => job.Id)));
    }
}
