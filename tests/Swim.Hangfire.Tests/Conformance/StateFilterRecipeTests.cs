using Hangfire.Server;
using Hangfire.States;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>Widely copied state filters that need no storage of their own.</summary>
public abstract class StateFilterRecipeTests(Engine engine) : Suite(engine)
{
    [Theory]
    [InlineData(Scheduled)]
    [InlineData(Awaiting)]
    public async Task A_filter_can_preserve_the_original_queue_of_a_requeued_job(string state)
    {
        new Hooks(Tag)
        {
            Electing = static context =>
            {
                if (context.CandidateState is not EnqueuedState enqueued) return;
                if (context.GetJobParameter<string>("OriginalQueue") is { } original) enqueued.Queue = original;
                else context.SetJobParameter("OriginalQueue", enqueued.Queue);
            },
        }.Install();
        var id = await JobInAsync(state);
        Assert.True(Jobs.Requeue(id));
        Assert.Equal("\"default\"", ParameterOf(await ReachAsync(id, Succeeded), "OriginalQueue"));
        Assert.Equal(0, WarningsAbout(2243, "OriginalQueue"));
    }

    [Theory]
    [InlineData(Scheduled)]
    [InlineData(Awaiting)]
    [InlineData(Deleted)]
    public async Task Filters_see_a_requeued_job_enter_its_queue_once(string state)
    {
        var id = await JobInAsync(state);
        new Hooks(Tag) { Applied = context => Probe.Add($"{context.OldStateName} to {context.NewState.Name}") }.Install();
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
        Assert.Equal([$"{state} to Enqueued", "Enqueued to Processing", "ran", "Processing to Succeeded"], Events);
    }

    [Fact]
    public async Task A_job_reads_the_parameter_that_a_filter_set_when_it_was_requeued()
    {
        var id = await RunAsync(() => RecordNote(Tag, null));
        SetNoteOn<EnqueuedState>();
        Assert.True(Jobs.Requeue(id));
        await SeeAsync("changed from Succeeded");
        Assert.Equal("\"changed from Succeeded\"", ParameterOf(await ReachAsync(id, Succeeded), "Note"));
        Assert.Equal(["no note", "changed from Succeeded"], Events);
        if (IsSwim) Assert.Empty((await Host.Swim.ListSchedulesAsync(new())).Schedules);
    }

    [Fact]
    public async Task A_parameter_that_a_filter_sets_when_a_job_is_rescheduled_is_kept()
    {
        var id = Jobs.Schedule(() => RecordNote(Tag, null), Tomorrow);
        SetNoteOn<ScheduledState>();
        Assert.True(Jobs.Reschedule(id, Tomorrow * 2));
        Assert.Equal("\"changed from Scheduled\"", ParameterOf(id, "Note"));
        Jobs.Requeue(id);
        await ReachAsync(id, Succeeded);
        Assert.Equal(["changed from Scheduled"], Events);
    }

    [Fact]
    public async Task A_parameter_that_a_filter_sets_when_a_job_is_deleted_is_kept()
    {
        var id = Jobs.Schedule(() => RecordNote(Tag, null), Tomorrow);
        SetNoteOn<DeletedState>();
        Assert.True(Jobs.Delete(id));
        Assert.Equal("\"changed from Scheduled\"", ParameterOf(id, "Note"));
        Assert.True(Jobs.Requeue(id));
        await ReachAsync(id, Succeeded);
        Assert.Equal(["changed from Scheduled"], Events);
        Assert.Equal(0, WarningsAbout(2243, "'Note'"));
    }

    [Theory]
    [InlineData(Scheduled)]
    [InlineData(Enqueued)]
    public async Task The_parameters_of_a_deleted_job_stay_as_long_as_the_job(string state)
    {
        var id = await JobInAsync(state);
        SetNoteOn<DeletedState>();
        Assert.True(Jobs.Delete(id));
        await Wait.UntilAsync(() => ParameterOf(id, "Note") == $"\"changed from {state}\"");
        if (Host.Storage is not SwimStorage storage) return;
        await Wait.UntilAsync(() => storage.Jobs.Find(id)!.Run!.FinishedUnixMs > 0);

        storage.PendingParameters.RemoveOrphans(storage.Jobs, default);
        Assert.NotNull(storage.PendingParameters.Find(id));
        await Host.Swim.DeleteAsync(new() { WorkflowId = storage.Jobs.Find(id)!.Run!.WorkflowId });
        storage.PendingParameters.RemoveOrphans(storage.Jobs, default);
        Assert.Null(storage.PendingParameters.Find(id));
    }

    [Fact]
    public async Task A_parameter_that_cannot_reach_a_queued_job_makes_Requeue_throw_on_Swim()
    {
        var id = await JobInAsync(Enqueued);
        SetNoteOn<EnqueuedState>();
        var error = Record.Exception(() => Jobs.Requeue(id));
        Assert.Equal((IsSwim, IsSwim), (ParameterOf(id, "Note") is null, error?.InnerException is NotSupportedException));
    }

    [Fact]
    public async Task A_prolonged_expiration_is_ignored_with_one_warning_on_Swim()
    {
        await JobInAsync(Succeeded);
        Assert.Equal(0, WarningsAbout(2242, "expiration"));
        new Hooks(Tag) { Applied = static context => context.JobExpirationTimeout = TimeSpan.FromHours(2) }.Install();
        await JobInAsync(Succeeded);
        var expiry = Host.Monitor.JobDetails(await JobInAsync(Succeeded)).ExpireAt;
        Assert.Equal(IsSwim ? 1 : 0, WarningsAbout(2242, "expiration"));
        if (!IsSwim) Assert.Equal(DateTime.UtcNow.AddHours(2), expiry!.Value, TimeSpan.FromMinutes(5));
    }

    [Fact]
    public async Task A_filter_can_delete_a_job_when_it_succeeds()
    {
        Replace<SucceededState>(static () => new DeletedState { Reason = "Done" });
        await WaitForReasonAsync(Jobs.Enqueue(() => Work.Record(Tag, "ran")), Deleted, "Done");
        Assert.Equal(["ran"], Events);
    }

    public static void RecordNote(string tag, PerformContext? context) =>
        Work.Record(tag, context!.GetJobParameter<string>("Note") ?? "no note");

    private void SetNoteOn<T>() => new Hooks(Tag)
    {
        Electing = static context =>
        {
            if (context.CandidateState is T) context.SetJobParameter("Note", $"changed from {context.CurrentState}");
        },
    }.Install();

    public sealed class OnHangfire(HangfireEngine engine) : StateFilterRecipeTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : StateFilterRecipeTests(engine), IClassFixture<SwimEngine>;
}
