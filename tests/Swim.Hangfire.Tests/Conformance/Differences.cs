using Hangfire.Server;
using Hangfire.States;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>Where the adapter deliberately differs. Each case states what both engines do.</summary>
public abstract class Differences(Engine engine) : Suite(engine)
{
    [Theory]
    [InlineData(Succeeded)]
    [InlineData(Failed)]
    public async Task Deleting_a_finished_job_removes_it_on_Swim(string state)
    {
        var id = await JobInAsync(state);
        Assert.True(Jobs.Delete(id));
        Assert.Equal(IsSwim ? null : Deleted, Host.StateOf(id));
        Assert.Equal(!IsSwim, Jobs.Requeue(id));
    }

    [Theory]
    [InlineData(Enqueued)]
    [InlineData(Awaiting)]
    [InlineData(Processing)]
    [InlineData(Succeeded)]
    [InlineData(Failed)]
    [InlineData(Deleted)]
    public async Task Only_a_scheduled_job_can_be_rescheduled_on_Swim(string state)
    {
        var id = await JobInAsync(state);
        OnlyOnHangfire(() => Jobs.Reschedule(id, Tomorrow), "rescheduling a job in the state");
        Assert.Equal(IsSwim ? state : Scheduled, Host.StateOf(id));
    }

    [Fact]
    public async Task A_running_job_cannot_be_requeued_on_Swim()
    {
        var id = await JobInAsync(Processing);
        OnlyOnHangfire(() => Jobs.Requeue(id), "requeuing a job while it runs");
    }

    [Fact]
    public async Task A_job_cannot_change_its_queue_on_Swim()
    {
        var id = await JobInAsync(Scheduled);
        OnlyOnHangfire(() => Jobs.ChangeState(id, new EnqueuedState("alpha")), "moving a job");
    }

    [Fact]
    public async Task A_requeued_job_keeps_the_queue_of_its_first_state_on_Swim()
    {
        var id = Jobs.Create(() => Work.Nothing(), new EnqueuedState("unserved"));
        Assert.True(Jobs.Requeue(id));
        await (IsSwim ? WaitInQueueAsync(id, "unserved") : ReachAsync(id, Succeeded));
    }

    [Fact]
    public async Task A_job_cannot_be_finished_from_outside_on_Swim()
    {
        var id = await ReachAsync(Jobs.Schedule(() => Work.FailFirst(Tag), Tomorrow), Scheduled);
        OnlyOnHangfire(() => Jobs.ChangeState(id, new FailedState(new TimeoutException())), "failing a job from outside");
        OnlyOnHangfire(() => Jobs.ChangeState(id, new SucceededState(null, 0, 0)), "the state 'Succeeded'");
    }

    [Fact]
    public async Task A_parameter_cannot_be_set_from_outside_on_Swim()
    {
        var id = await JobInAsync(Scheduled);
        using var connection = Host.Storage.GetConnection();
        OnlyOnHangfire(() => connection.SetJobParameter(id, "Note", "1"), "setting the parameter 'Note'");
    }

    [Fact]
    public void A_job_cannot_start_in_a_custom_state_on_Swim() =>
        OnlyOnHangfire(() => Jobs.Create(() => Work.Nothing(), new ParkedState()), "the state 'Parked'");

    [Fact]
    public async Task A_custom_state_after_the_method_fails_the_job_without_a_retry_on_Swim()
    {
        Replace<SucceededState>(static () => new ParkedState());
        await FailsOnlyOnSwimAsync(Jobs.Enqueue(() => Work.Record(Tag, "ran")), "the state 'Parked'", "Parked");
        Assert.Equal(["ran"], Events);
    }

    [Theory]
    [InlineData("distributed locks")]
    [InlineData("custom sets")]
    [InlineData("custom hash tables")]
    [InlineData("custom lists")]
    [InlineData("custom counters")]
    public async Task A_server_filter_that_keeps_data_fails_the_job_without_a_retry_on_Swim(string feature)
    {
        new Hooks(Tag) { Performed = context => Use(context, feature) }.Install();
        await FailsOnlyOnSwimAsync(Jobs.Enqueue(() => Work.Record(Tag, "ran")), feature);
        Assert.Equal(["ran"], Events);
    }

    [Fact]
    public async Task An_apply_filter_that_keeps_data_fails_the_job_without_a_retry_on_Swim()
    {
        new Hooks(Tag)
        {
            Applied = static context =>
            {
                if (context.NewState is SucceededState) context.Transaction.AddToSet("done", context.BackgroundJob.Id);
            },
        }.Install();
        await FailsOnlyOnSwimAsync(Jobs.Enqueue(() => Work.Record(Tag, "ran")), "custom sets");
        Assert.Equal(["ran"], Events);
    }

    [Fact]
    public async Task A_job_that_a_filter_deletes_on_creation_is_not_stored_on_Swim()
    {
        Replace<EnqueuedState>(static () => new DeletedState());
        var id = Jobs.Enqueue(() => Work.Record(Tag, "ran"));
        await SettleAsync();
        Assert.Equal(IsSwim ? null : Deleted, Host.StateOf(id));
        Assert.Empty(Events);
    }

    [Fact]
    public async Task Election_filters_are_asked_early_for_the_queue_of_a_delayed_job_on_Swim()
    {
        new Hooks(Tag) { Electing = context => Probe.Add(context.CandidateState.Name) }.Install();
        await JobInAsync(Scheduled);
        Assert.Equal(IsSwim ? [Scheduled, Enqueued] : [Scheduled], Events);
    }

    [Fact]
    public void A_method_outside_the_allowed_assemblies_is_rejected_on_Swim() =>
        OnlyOnHangfire(() => Jobs.Schedule(() => Console.WriteLine(), Tomorrow), "aren't allowed to use System.Console");

    [Fact]
    public void Arguments_are_limited_to_2_MB_on_Swim() =>
        OnlyOnHangfire(() => Jobs.Schedule(() => Work.Echo(Tag, Work.Repeat(2_100_000)), Tomorrow), "more than 2 MB");

    [Fact]
    public void Queue_names_are_limited_to_55_characters_on_Swim()
    {
        OnlyOnHangfire(() => Jobs.Enqueue(Work.Repeat(56), () => Work.Nothing()), "can't be a queue name");
        OnlyOnHangfire(() => Host.Recurring.AddOrUpdate(Tag, Work.Repeat(56), () => Work.Nothing(), Cron.Never()), "can't be a queue name");
    }

    [Fact]
    public async Task A_huge_result_cannot_be_read_on_Swim()
    {
        var id = await RunAsync(() => Work.Repeat(300_000));
        Assert.Equal(IsSwim, StateOf(id).Data["Result"].Contains("too large", StringComparison.Ordinal));
        OnlyOnHangfire(() => ResultOf<string>(id), "JsonReaderException");
    }

    [Fact]
    public async Task Expiry_and_statistics_cannot_be_written_directly_on_Swim()
    {
        var id = await JobInAsync(Succeeded);
        OnlyOnHangfire(() => Write(transaction => transaction.PersistJob(id)), "outside a state change");
        OnlyOnHangfire(() => Write(static transaction => transaction.DecrementCounter("stats:succeeded")), "direct writes");
        OnlyOnHangfire(() => Write(static transaction => transaction.IncrementCounter("stats:mine")), "custom counters");
    }

    [Fact]
    public async Task A_continuation_that_needs_a_huge_result_fails_on_Swim()
    {
        GlobalConfiguration.Configuration.UseResultsInContinuations();
        var parent = Jobs.Schedule(() => Work.Repeat(300_000), Tomorrow);
        var child = Jobs.ContinueJobWith(parent, () => Work.RecordResult(Tag, null));
        Jobs.Requeue(parent);
        await FailsOnlyOnSwimAsync(child, "[FromResult]");
        await ReachAsync(parent, Succeeded);
        OnlyOnHangfire(() => Jobs.ContinueJobWith(parent, () => Work.RecordResult(Tag, null)), "[FromResult]");
        Assert.DoesNotContain("no result", Events);
    }

    [Fact]
    public async Task A_continuation_that_needs_the_result_of_a_removed_parent_fails_on_Swim()
    {
        GlobalConfiguration.Configuration.UseResultsInContinuations();
        var parent = Jobs.Schedule(() => Work.Repeat(3), Tomorrow);
        var child = Jobs.ContinueJobWith(parent, () => Work.RecordResult(Tag, null), new ScheduledState(Tomorrow));
        Jobs.Requeue(parent);
        await ReachAsync(child, Scheduled);
        Jobs.Delete(await ReachAsync(parent, Succeeded));
        Jobs.Requeue(child);
        await FailsOnlyOnSwimAsync(child, "[FromResult]");
        Assert.DoesNotContain("no result", Events);
    }

    [Fact]
    public async Task A_filter_cannot_move_a_retry_to_another_queue_on_Swim()
    {
        var id = await RunAsync(() => RetryTests.RetryTomorrow(Tag), Scheduled);
        new Hooks(Tag) { Electing = static context => (context.CandidateState as EnqueuedState)?.Queue = "slow" }.Install();
        Jobs.Reschedule(id, TimeSpan.Zero);
        await (IsSwim ? ReachAsync(id, Succeeded) : WaitInQueueAsync(id, "slow"));
    }

    [Fact]
    public async Task A_requeued_continuation_still_waits_for_its_scheduled_time_on_Swim()
    {
        var child = Jobs.ContinueJobWith(await JobInAsync(Scheduled), () => Work.Nothing(), new ScheduledState(Tomorrow));
        Assert.True(Jobs.Requeue(child));
        await ReachAsync(child, IsSwim ? Scheduled : Succeeded);
    }

    [Fact]
    public async Task A_job_that_is_due_before_1970_runs_only_on_Swim()
    {
        var id = Jobs.Schedule(() => Work.Nothing(), DateTimeOffset.MinValue);
        await SettleAsync();
        await ReachAsync(id, IsSwim ? Succeeded : Scheduled);
    }

    [Fact]
    public void The_whitespace_in_a_cron_expression_is_normalized_on_Swim()
    {
        const string Spaced = "0  0\t29 2 *";
        Host.Recurring.AddOrUpdate(Tag, () => Work.Nothing(), Spaced);
        Assert.Equal(IsSwim ? "0 0 29 2 *" : Spaced, Read(connection => connection.GetAllEntriesFromHash($"recurring-job:{Tag}"))["Cron"]);
    }

    [Fact]
    public async Task The_history_has_only_the_first_and_the_current_state_on_Swim()
    {
        var history = Host.Monitor.JobDetails(await JobInAsync(Succeeded)).History.Select(static entry => entry.StateName);
        Assert.Equal(IsSwim ? [Succeeded, Enqueued] : [Succeeded, Processing, Enqueued], history);
    }

    [Fact]
    public Task The_servers_of_a_node_are_listed_as_one_on_Swim() =>
        Wait.UntilAsync(() => Host.Monitor.Servers().Count == (IsSwim ? 1 : 3));

    private static void Use(PerformContext context, string feature)
    {
        using var transaction = context.Connection.CreateWriteTransaction();
        Action use = feature switch
        {
            "distributed locks" => () => context.Connection.AcquireDistributedLock("mine", Tomorrow).Dispose(),
            "custom sets" => () => transaction.AddToSet("mine", "value"),
            "custom hash tables" => () => transaction.SetRangeInHash("mine", [new("name", "value")]),
            "custom lists" => () => transaction.InsertToList("mine", "value"),
            _ => () => transaction.IncrementCounter("mine"),
        };
        use();
        transaction.Commit();
    }

    private void OnlyOnHangfire(Action call, string explanation)
    {
        if (IsSwim) Assert.Contains(explanation, Assert.ThrowsAny<Exception>(call).ToString(), StringComparison.Ordinal);
        else call();
    }

    private async Task FailsOnlyOnSwimAsync(string id, string explanation, string stateOnHangfire = Succeeded)
    {
        await ReachAsync(id, IsSwim ? Failed : stateOnHangfire);
        if (IsSwim) Assert.Contains(explanation, StateOf(id).Data["ExceptionMessage"], StringComparison.Ordinal);
    }

    private sealed class ParkedState : IState
    {
        public string Name => "Parked";

        public string? Reason => null;

        public bool IsFinal => false;

        public bool IgnoreJobLoadException => false;

        public Dictionary<string, string> SerializeData() => [];
    }

    public sealed class OnHangfire(HangfireEngine engine) : Differences(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : Differences(engine), IClassFixture<SwimEngine>;
}
