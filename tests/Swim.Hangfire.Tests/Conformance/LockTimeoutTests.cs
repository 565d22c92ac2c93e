using Hangfire.States;
using Hangfire.Storage;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>The timeout of <c>[DisableConcurrentExecution]</c>. Each test has its own lock, which is named after its tag.</summary>
public abstract class LockTimeoutTests(Engine engine) : Suite(engine)
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task Jobs_without_retries_are_skipped_while_the_lock_is_held()
    {
        var holder = await HoldAsync();
        var ids = Enumerable.Range(0, 8).Select(_ => Jobs.Enqueue(() => Skip(Tag))).ToList();
        foreach (var id in ids) await WaitForReasonAsync(id, Deleted, "Retries were disabled");
        await ReachAsync(Jobs.ContinueJobWith(ids[0], () => Work.Nothing(), JobContinuationOptions.OnlyOnDeletedState), Succeeded);
        await ReleaseAsync(holder);
        await RunAsync(() => Skip(Tag));
        Assert.Equal(["started", "finished", "ran"], Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task An_occurrence_is_skipped_while_the_lock_is_held()
    {
        await HoldAsync();
        Host.Recurring.AddOrUpdate(Tag, () => Skip(Tag), Cron.Never());
        await ReachAsync(Host.Get<IRecurringJobManagerV2>().TriggerJob(Tag), Deleted);
        Assert.Equal(["started"], Events);
    }

    [Fact]
    public async Task Filters_see_the_exception()
    {
        await HoldAsync();
        new Hooks(Tag)
        {
            Performing = context => Probe.Add($"performing in {StateOf(context.BackgroundJob.Id).Name}"),
            ServerException = context => Probe.Add(context.Exception.GetBaseException().GetType().Name),
            Electing = context => Probe.Add($"electing {context.CandidateState.Name}"),
            Applied = context => Probe.Add($"{context.OldStateName}>{context.NewState.Name}"),
        }.Install(order: -5);
        await RunAsync(() => Skip(Tag), Deleted);
        string[] expected =
        [
            "started", "electing Enqueued", ">Enqueued", "electing Processing", "Enqueued>Processing", "performing in Processing",
            nameof(DistributedLockTimeoutException), "electing Failed", "Processing>Deleted",
        ];
        Assert.Equal(expected, Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_that_has_failed_stays_failed_until_it_is_requeued()
    {
        var holder = await HoldAsync();
        var id = await RunAsync(() => Fail(Tag), Failed);
        AssertListedAsFailed();
        await ReleaseAsync(holder);
        await RunAsync(() => Patient(Tag));
        await ReachAsync(id, Failed);
        AssertListedAsFailed();
        Assert.Equal(["started", "finished", "patient"], Events);

        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);

        void AssertListedAsFailed()
        {
            var listed = Assert.Single(Host.Monitor.FailedJobs(0, 100), job => job.Key == id).Value;
            Assert.Equal(typeof(DistributedLockTimeoutException).FullName, listed.ExceptionType);
            Assert.Equal(0, Host.Monitor.EnqueuedCount("default"));
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_that_has_failed_can_be_requeued_and_deleted_while_the_lock_is_held()
    {
        var holder = await HoldAsync();
        new Hooks(Tag) { Applied = context => Probe.Add(context.NewState.Name) }.Install();
        var id = await RunAsync(() => Fail(Tag), Failed);
        Assert.True(Jobs.Requeue(id));
        await SeeAsync(Failed, 2);
        await ReachAsync(id, Failed);
        Assert.True(Jobs.Delete(id));
        await ReleaseAsync(holder);
        Assert.Equal(Deleted, Host.StateOf(id));
        Assert.DoesNotContain("ran", Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_retry_filter_schedules_the_job()
    {
        var holder = await HoldAsync();
        var id = Jobs.Enqueue(() => RetryTomorrow(Tag));
        await WaitForReasonAsync(id, Scheduled, "Retry attempt 1 of 3: Timeout expired");
        Assert.Equal("1", ParameterOf(id, "RetryCount"));
        Assert.Contains(Host.Monitor.ScheduledJobs(0, 100), job => job.Key == id);
        Assert.Contains(id, Read(static connection => connection.GetAllItemsFromSet("retries")));
        Assert.True(Jobs.Reschedule(id, 2 * Tomorrow));
        var due = DueTimeOf(id);
        Assert.InRange(due - DateTime.UtcNow, 1.5 * Tomorrow, 2 * Tomorrow);

        await ReleaseAsync(holder);
        await RunAsync(() => Patient(Tag));
        await ReachAsync(id, Scheduled);
        Assert.Equal(due, DueTimeOf(id), TimeSpan.FromMinutes(1));
        Assert.DoesNotContain("ran", Events);
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_in_a_queue_without_an_idle_worker_does_not_time_out()
    {
        var holder = await HoldAsync("solo");
        string[] waiting = [Jobs.Enqueue("solo", () => Skip(Tag)), Jobs.Schedule("solo", () => Skip(Tag), TimeSpan.Zero)];
        var unserved = Jobs.Enqueue("unserved", () => Skip(Tag));
        await RunAsync(() => Skip(Tag), Deleted);
        await ReleaseAsync(holder);
        foreach (var id in waiting) await ReachAsync(id, Succeeded);
        Assert.Equal(Enqueued, Host.StateOf(unserved));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_behind_one_that_blocks_the_last_worker_does_not_time_out()
    {
        await HoldAsync("alpha");
        var first = Jobs.Enqueue("alpha", () => Patient(Tag));
        await SettleAsync();
        var second = Jobs.Enqueue("beta", () => Skip(Tag));
        await RunAsync(() => Skip(Tag), Deleted);
        Assert.Equal(Enqueued, Host.StateOf(second));
        Jobs.Delete(second);
        Probe.Open();
        await ReachAsync(first, Succeeded);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_backlog_drains_although_it_takes_longer_than_the_timeout()
    {
        var ids = Enumerable.Range(0, 3).Select(_ => Jobs.Enqueue("solo", () => Slow(Tag))).ToList();
        foreach (var id in ids) await ReachAsync(id, Succeeded);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_backlog_with_retries_drains_one_job_at_a_time()
    {
        var holder = await HoldAsync();
        var ids = Enumerable.Range(0, 3).Select(_ => Jobs.Enqueue(() => RetrySoon(Tag))).ToList();
        await Wait.UntilAsync(() => ids.TrueForAll(id => ParameterOf(id, "RetryCount") is not null));
        await ReleaseAsync(holder);
        foreach (var id in ids) await ReachAsync(id, Succeeded);
        Assert.Equal(["started", "finished", "in", "out", "in", "out", "in", "out"], Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_fails_if_its_retry_policy_excludes_the_timeout()
    {
        await HoldAsync();
        string[] ids = [Jobs.Enqueue(() => RetryOnlyIoErrors(Tag)), Jobs.Enqueue(() => RetryExceptTimeouts(Tag))];
        foreach (var id in ids) await ReachAsync(id, Failed);
        Assert.Equal(["started"], Events);
    }

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(OnlyOn = [typeof(IOException)])]
    public static void RetryOnlyIoErrors(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(ExceptOn = [typeof(DistributedLockTimeoutException)])]
    public static void RetryExceptTimeouts(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 100, DelaysInSeconds = [1])]
    public static void RetrySoon(string tag)
    {
        Work.Record(tag, "in");
        Thread.Sleep(20);
        Work.Record(tag, "out");
    }

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 0)]
    public static Task HolderAsync(string tag) => Work.HoldAsync(tag, CancellationToken.None);

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 0, OnAttemptsExceeded = AttemptsExceededAction.Delete)]
    public static void Skip(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 1), AutomaticRetry(Attempts = 0)]
    public static void Fail(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 3, DelaysInSeconds = [86_400])]
    public static void RetryTomorrow(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 600)]
    public static void Patient(string tag) => Work.Record(tag, "patient");

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 0)]
    public static void Slow(string tag) => Thread.Sleep(1_600);

    private async Task<string> HoldAsync(string queue = EnqueuedState.DefaultQueue)
    {
        var id = Jobs.Enqueue(queue, () => HolderAsync(Tag));
        await SeeAsync("started");
        return id;
    }

    private Task<string> ReleaseAsync(string holder)
    {
        Probe.Open();
        return ReachAsync(holder, Succeeded);
    }

    public sealed class OnHangfire(HangfireEngine engine) : LockTimeoutTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : LockTimeoutTests(engine), IClassFixture<SwimEngine>;
}
