using Hangfire.States;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>Filters that replace Processing for a job that waits for its <c>[DisableConcurrentExecution]</c> lock.</summary>
public abstract class LockElectionTests(Engine engine) : Suite(engine)
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_duplicate_of_the_holder_is_deleted_long_before_its_timeout()
    {
        OnProcessing(context =>
        {
            if (context.Storage.GetMonitoringApi().ProcessingJobs(0, 100).Exists(job => job.Value.Job.Args.Contains(Tag)))
                context.CandidateState = new DeletedState { Reason = "Duplicate" };
        });
        var holder = await HoldAsync();
        await WaitForReasonAsync(Jobs.Enqueue(() => LockTimeoutTests.Patient(Tag)), Deleted, "Duplicate");
        Probe.Open();
        await ReachAsync(holder, Succeeded);
        await RunAsync(() => LockTimeoutTests.Patient(Tag));
        Assert.Equal(["started", "finished", "patient"], Events);
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task A_filter_can_postpone_a_waiting_job_and_then_delete_it(bool timesOutAtOnce)
    {
        OnProcessing(context =>
        {
            var tries = context.GetJobParameter<int>("Tries") + 1;
            context.SetJobParameter("Tries", tries);
            Count(context);
            context.CandidateState = tries == 1 ? new ScheduledState(TimeSpan.Zero) : new DeletedState { Reason = $"Try {tries}" };
        });
        await HoldAsync();
        var id = timesOutAtOnce ? Jobs.Enqueue(() => LockTimeoutTests.Skip(Tag)) : Jobs.Enqueue(() => LockTimeoutTests.Patient(Tag));
        await WaitForReasonAsync(id, Deleted, "Try 2");
        Assert.Equal(2, ReadExtended(connection => connection.GetCounter(Tag)));
        Assert.Equal(["started"], Events);
    }

    [Fact]
    public async Task The_data_of_a_filter_that_lets_a_waiting_job_start_is_written_once()
    {
        OnProcessing(context =>
        {
            Count(context);
            Probe.Add("elected");
        });
        await HoldAsync();
        var id = Jobs.Enqueue(() => LockTimeoutTests.Patient(Tag));
        await SeeAsync("elected");
        Probe.Open();
        await ReachAsync(id, Succeeded);
        Assert.Equal(1, ReadExtended(connection => connection.GetCounter(Tag)));
        Assert.Single(Events, "elected");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_that_times_out_is_elected_once_and_fails()
    {
        OnProcessing(_ => Probe.Add("elected"));
        await HoldAsync();
        await ReachAsync(Jobs.Enqueue(() => Impatient(Tag)), Failed);
        Assert.Equal(["started", "elected"], Events);
    }

    [DisableConcurrentExecution("{0}", 1), AutomaticRetry(Attempts = 0)]
    public static void Impatient(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 600)]
    public static Task HolderAsync(string tag) => Work.HoldAsync(tag, CancellationToken.None);

    private void Count(ElectStateContext context)
    {
        using var transaction = context.Connection.CreateWriteTransaction();
        transaction.IncrementCounter(Tag);
        transaction.Commit();
    }

    // The holder has the filter too, but isn't affected by it.
    private void OnProcessing(Action<ElectStateContext> elect) => new Hooks(Tag)
    {
        Electing = context =>
        {
            if (context.CandidateState is ProcessingState && context.BackgroundJob.Job.Method.Name != nameof(HolderAsync)) elect(context);
        },
    }.Install();

    private async Task<string> HoldAsync()
    {
        var id = Jobs.Enqueue(() => HolderAsync(Tag));
        await SeeAsync("started");
        return id;
    }

    public sealed class OnHangfire(HangfireEngine engine) : LockElectionTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimWithStorageEngine engine) : LockElectionTests(engine), IClassFixture<SwimWithStorageEngine>;
}
