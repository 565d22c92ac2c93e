using Hangfire.Server;
using Hangfire.States;

namespace Swim.Hangfire.Tests.Conformance;

public abstract class StateChangeTests(Engine engine) : Suite(engine)
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_delayed_job_does_not_start_before_it_is_due()
    {
        var due = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 1);
        var id = await ReachAsync(Jobs.Schedule(() => Now(), due.ToOffset(TimeSpan.FromHours(5))), Succeeded);
        Assert.True(ResultOf<long>(id) >= due.ToUnixTimeMilliseconds());
    }

    [Fact]
    public Task A_job_that_is_scheduled_in_the_past_runs() =>
        ReachAsync(Jobs.Schedule(() => Work.Nothing(), DateTimeOffset.UtcNow.AddYears(-20)), Succeeded);

    [Theory]
    [InlineData(700_000_000_000_000_000)]
    [InlineData(3_155_378_975_999_999_999)]
    public async Task A_job_can_wait_until_the_far_future_or_DateTime_MaxValue(long ticks)
    {
        var id = Jobs.Create(() => Work.Record(Tag, "ran"), new ScheduledState(new DateTime(ticks, DateTimeKind.Utc)));
        await SettleAsync();
        Assert.Equal(Scheduled, Host.StateOf(id));
        AssertNear(new DateTime(ticks), DueTimeOf(id));
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
    }

    [Theory]
    [InlineData(Enqueued)]
    [InlineData(Scheduled)]
    [InlineData(Awaiting)]
    [InlineData(Deleted)]
    public async Task A_deleted_job_does_not_run(string state)
    {
        var id = await JobInAsync(state);
        Assert.True(Jobs.Delete(id, state));
        Assert.Equal(Deleted, Host.StateOf(id));
        await SettleAsync();
        Assert.Empty(Events);
    }

    [Theory]
    [InlineData(Enqueued)]
    [InlineData(Scheduled)]
    [InlineData(Awaiting)]
    public void A_new_job_is_in_its_first_state_at_once(string state)
    {
        var id = state switch
        {
            Enqueued => Jobs.Enqueue("unserved", () => Work.Nothing()),
            Scheduled => Jobs.Schedule(() => Work.Nothing(), Tomorrow),
            _ => Jobs.ContinueJobWith(Jobs.Schedule(() => Work.Nothing(), Tomorrow), () => Work.Nothing()),
        };
        Assert.Equal(state, Host.StateOf(id));
    }

    [Fact]
    public async Task Deleting_a_running_job_cancels_its_token()
    {
        var id = await JobInAsync(Processing);
        Assert.True(Jobs.Delete(id));
        await SeeAsync("cancelled");
        await SettleAsync();
        Assert.Equal(Deleted, Host.StateOf(id));
        Assert.Equal(["started", "cancelled"], Events);
    }

    [Fact]
    public async Task Deleting_a_running_job_aborts_its_IJobCancellationToken()
    {
        var id = Jobs.Enqueue(() => Poll(Tag, JobCancellationToken.Null));
        await SeeAsync("started");
        Assert.True(Jobs.Delete(id));
        await SeeAsync(nameof(JobAbortedException));
        Assert.Equal(Deleted, Host.StateOf(id));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_that_deletes_itself_stays_deleted_however_it_ends(bool throws)
    {
        var id = await RunAsync(() => DeleteSelf(Tag, throws, null!), Deleted);
        await ReachAsync(Jobs.ContinueJobWith(id, () => Work.Nothing(), JobContinuationOptions.OnlyOnDeletedState), Succeeded);
        await SettleAsync();
        Assert.Equal(Deleted, Host.StateOf(id));
        Assert.Equal(["ran"], Events);
    }

    // Under load, a method often returns before the cancellation has reached its token.
    [Fact]
    [Trait("Speed", "Long")]
    public async Task Filters_never_see_a_job_succeed_that_has_deleted_itself()
    {
        new Hooks(Tag) { Applied = context => Probe.Add(context.NewState.Name) }.Install();
        var ids = await Task.WhenAll(
            Enumerable.Range(0, 300).Select(_ => Task.Run(() => Jobs.Enqueue(() => DeleteSelf(Tag, false, null!)))));
        await SeeAsync("ran", ids.Length);
        await SettleAsync();
        foreach (var id in ids) await ReachAsync(id, Deleted);
        Assert.DoesNotContain(Succeeded, Events);
    }

    [Theory]
    [InlineData(Scheduled, 1)]
    [InlineData(Awaiting, 1)]
    [InlineData(Deleted, 1)]
    [InlineData(Failed, 2)]
    [InlineData(Succeeded, 2)]
    public async Task Requeue_runs_a_job(string state, int runs)
    {
        var id = await JobInAsync(state);
        Assert.True(Jobs.Requeue(id, state));
        await SeeAsync("ran", runs);
        await ReachAsync(id, Succeeded);
        Assert.Equal(runs, Events.Length);
    }

    [Fact]
    public async Task Requeue_leaves_an_enqueued_job_in_its_queue()
    {
        var id = await JobInAsync(Enqueued);
        Assert.True(Jobs.Requeue(id));
        await WaitInQueueAsync(id, "unserved");
    }

    [Fact]
    public async Task Requeue_restarts_a_job_that_was_deleted_while_it_ran()
    {
        var id = await JobInAsync(Processing);
        Jobs.Delete(id);
        await SeeAsync("cancelled");
        Assert.True(Jobs.Requeue(id));
        await SeeAsync("started", 2);
        Probe.Open();
        await ReachAsync(id, Succeeded);
    }

    [Fact]
    public async Task Requeue_runs_a_deleted_continuation()
    {
        var id = await JobInAsync(Awaiting);
        Jobs.Delete(id);
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
    }

    [Fact]
    public async Task Reschedule_postpones_and_advances_a_delayed_job()
    {
        var (id, later) = (await JobInAsync(Scheduled), DateTimeOffset.UtcNow.AddYears(3));
        Assert.True(Jobs.Reschedule(id, later));
        AssertNear(later.UtcDateTime, DueTimeOf(id));
        Assert.True(Jobs.Reschedule(id, TimeSpan.FromHours(-1), Scheduled));
        await ReachAsync(id, Succeeded);
    }

    [Theory]
    [InlineData(Enqueued)]
    [InlineData(Scheduled)]
    [InlineData(Awaiting)]
    [InlineData(Processing)]
    [InlineData(Succeeded)]
    [InlineData(Failed)]
    [InlineData(Deleted)]
    public async Task A_change_from_another_state_returns_false(string state)
    {
        var (id, other) = (await JobInAsync(state), state == Failed ? Scheduled : Failed);
        Assert.False(Jobs.Delete(id, other));
        Assert.False(Jobs.Requeue(id, other));
        Assert.False(Jobs.Reschedule(id, Tomorrow, other));
        Assert.Equal(state, Host.StateOf(id));
    }

    [Theory]
    [InlineData("12345")]
    [InlineData("7f0c5a52-11aa-8bbb-9ccc-0123456789ab")]
    [InlineData("")]
    [InlineData(" not/an id\né ")]
    public void An_unknown_or_malformed_ID_is_not_found(string id)
    {
        Assert.False(Jobs.Delete(id));
        Assert.False(Jobs.Requeue(id));
        Assert.False(Jobs.Reschedule(id, Tomorrow));
        Assert.Null(Read(connection => connection.GetJobData(id)));
        Assert.Null(Host.Monitor.JobDetails(id));
    }

    public static long Now() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public static void Poll(string tag, IJobCancellationToken token)
    {
        Work.Record(tag, "started");
        try
        {
            while (!Probe.Of(tag).Opened.Wait(10)) token.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException error)
        {
            Work.Record(tag, error.GetType().Name);
            throw;
        }
    }

    [AutomaticRetry(DelaysInSeconds = [0])]
    public static void DeleteSelf(string tag, bool throws, PerformContext context)
    {
        Work.Record(tag, "ran");
        BackgroundJob.Delete(context.BackgroundJob.Id);
        if (throws) throw new InvalidOperationException();
    }

    public sealed class OnHangfire(HangfireEngine engine) : StateChangeTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : StateChangeTests(engine), IClassFixture<SwimEngine>
    {
        // Hangfire holds the job's lock while filters run, so only Swim can accept a deletion at this point.
        [Theory]
        [InlineData(Succeeded)]
        [InlineData(Failed)]
        public async Task A_job_that_is_deleted_just_before_its_outcome_is_stored_stays_deleted(string outcome)
        {
            var workflowId = "";
            new Hooks(Tag)
            {
                Electing = context =>
                {
                    if (outcome == Failed && context.CandidateState is SucceededState)
                        context.CandidateState = new FailedState(new InvalidOperationException());
                },
                Applied = context =>
                {
                    if (context.NewState is ProcessingState processing) workflowId = processing.WorkerId;
                    if (context.NewState.Name == outcome) Probe.Add($"deleted: {Jobs.Delete(context.BackgroundJob.Id)}");
                },
            }.Install(order: 100);
            var id = Jobs.Enqueue(() => Work.Record(Tag, "ran"));
            await SeeAsync("deleted: True");

            // A job also shows as deleted while its cancellation is still in progress.
            await Host.Swim.WaitAsync(workflowId).WaitAsync(Wait.Timeout);
            Assert.Equal(Deleted, Host.StateOf(id));
        }
    }
}
