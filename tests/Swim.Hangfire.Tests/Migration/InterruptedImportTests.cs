using System.Collections.Concurrent;
using Hangfire.Common;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Tests.Migration;

[Collection(nameof(OldStorages))]
public sealed class InterruptedImportTests(OldStorages storages)
{
    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_failure_at_each_write_loses_nothing_and_duplicates_nothing(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var ids = new List<string> { move.Interrupted("interrupted", "mail"), move.OldJobs.Enqueue(() => Work.Run("queued", null)) };
        ids.Add(move.OldJobs.Schedule(() => Work.Run("delayed", null), TimeSpan.Zero));
        ids.Add(move.OldJobs.ContinueJobWith(ids[^1], () => Work.Run("child", null)));
        ids.Add(move.OldJobs.ContinueJobWith(ids[^1], () => Work.Run("grandchild", null)));
        move.OldRecurring.AddOrUpdate("report", () => Work.Run("report", null), Cron.Never());
        move.MakeOverdue("report", DateTime.UtcNow.Date);
        var failures = new ConcurrentDictionary<(WriteStep, string), bool>();

        await move.StartAsync(new WatchedStorage(move.Old, (step, resource) =>
        {
            if (failures.TryAdd((step, resource), true)) throw new IOException($"The storage failed at {step} of {resource}.");
        }));
        await move.UntilLoggedAsync(Deployment.Finished);

        await move.AssertRanAsync("interrupted", "queued", "delayed", "child", "grandchild", "report");
        Assert.All(ids, id => Assert.True(move.HasMoved(id)));
        Assert.Null(move.OldRecurringJob("report"));
        Assert.Equal((ids.Count + 1) * Enum.GetValues<WriteStep>().Length, failures.Count);
        Assert.Empty(move.Logged(Deployment.Stays));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    public async Task A_job_that_is_deleted_while_it_is_in_both_places_does_not_return(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var waiting = move.OldJobs.Schedule(() => Work.Run("waiting", null), TimeSpan.FromDays(1));
        var finished = move.OldJobs.Enqueue(() => Work.Run("finished", null));
        using var repaired = new ManualResetEventSlim();
        await move.StartAsync(new WatchedStorage(move.Old, (step, _) =>
        {
            if (step == WriteStep.BeforeCommit && !repaired.IsSet) throw new IOException("The storage is read-only.");
        }));
        var jobs = move.New.Get<SwimStorage>().Jobs;
        await move.UntilAsync(() => jobs.Find(waiting) is not null && jobs.Find(finished)?.StateName == "Succeeded");

        Assert.True(move.New.Jobs.Delete(waiting));
        Assert.True(move.New.Jobs.Delete(finished));
        repaired.Set();

        await move.UntilLoggedAsync(Deployment.Finished);
        await move.AssertRanAsync("finished");
        Assert.Equal("Deleted", move.New.StateOf(waiting));
        Assert.True(move.HasMoved(waiting));
        Assert.True(move.HasMoved(finished), string.Join('\n', move.Logged(Deployment.Stays)));
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_job_that_is_locked_or_keeps_failing_does_not_hold_up_the_others(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var locked = move.OldJobs.Enqueue(() => Work.Run("locked", null));
        var broken = move.OldJobs.Enqueue(() => Work.Run("broken", null));
        move.OldJobs.ContinueJobWith(move.OldJobs.Enqueue(() => Work.Run("parent", null)), () => Work.Run("child", null));
        move.OldRecurring.AddOrUpdate("broken", () => Work.Run("report", null), Cron.Never());
        using var repaired = new ManualResetEventSlim();

        // Redis ties a lock to its thread.
        using var isLocked = new ManualResetEventSlim();
        var holder = Task.Factory.StartNew(
            () => move.InOld(old =>
            {
                using var _ = old.AcquireDistributedJobLock(locked, Wait.Timeout);
                isLocked.Set();
                Work.Gate.Wait(2 * Wait.Timeout);
            }),
            TaskCreationOptions.LongRunning);
        await Wait.UntilAsync(() => isLocked.IsSet);
        await move.StartAsync(new WatchedStorage(move.Old, (_, resource) =>
        {
            if (!repaired.IsSet && (resource == $"job:{broken}:state-lock" || resource.EndsWith(":broken", StringComparison.Ordinal)))
                throw new IOException("The row is damaged.");
        }));

        await move.AssertRanAsync("parent", "child");
        await move.UntilLoggedAsync(Deployment.RoundFailed);
        Assert.All(move.Logged(Deployment.RoundFailed), static line => Assert.Contains("The row is damaged.", line));
        Assert.Empty(move.Logged(Deployment.Finished));
        repaired.Set();
        Work.Gate.Set();
        await holder;
        await move.AssertRanAsync("parent", "child", "locked", "broken");
    }

    [Theory, OnPostgreSql, OnRedis, OnSqlite]
    [Trait("Speed", "Long")]
    public async Task A_job_whose_ID_belongs_to_a_different_job_in_Swim_stays_and_leaves_that_job_alone(string kind)
    {
        await using var move = new Deployment(storages, kind);
        var queued = move.OldJobs.Enqueue(() => Work.Run("queued", null));
        var child = move.OldJobs.ContinueJobWith(move.OldJobs.Enqueue(() => Work.Run("parent", null)), () => Work.Run("child", null));
        move.HoldImport();
        await move.StartAsync();
        var (storage, other) = (move.New.Get<SwimStorage>(), Job.FromExpression(() => Work.Run("other", null)));
        var blocker = move.New.Jobs.Schedule(() => Work.Run("blocker", null), TimeSpan.FromDays(1));
        foreach (var id in new[] { queued, child })
        {
            var payload = new JobPayload(id, MethodCall.Of(other), DateTime.UtcNow, []) { Parent = new(blocker, true, false) };
            NewJobs.Store(storage, payload, other);
        }

        move.ReleaseImport();
        await move.UntilLoggedAsync(Deployment.Finished);

        await move.AssertRanAsync("parent");
        Assert.Equal(("Enqueued", "Awaiting"), (move.OldState(queued).Name, move.OldState(child).Name));
        Assert.Equal(("Awaiting", "Awaiting"), (move.New.StateOf(queued), move.New.StateOf(child)));
        Assert.Equal(2, move.Logged(Deployment.Stays).Count);
    }
}
