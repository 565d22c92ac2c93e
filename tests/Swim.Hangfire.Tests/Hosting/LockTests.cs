using Hangfire.States;
using Swim.Client.Jobs;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Running;
using Swim.Hangfire.Tests.Conformance;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>The rules for lock timeouts that Hangfire doesn't have, and locks and duplicates across instances.</summary>
public sealed class LockTests : IDisposable
{
    private readonly string _tag = Guid.NewGuid().ToString("N");

    private Probe Probe => Probe.Of(_tag);

    public void Dispose() => Probe.Open();

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_last_attempt_waits_and_timeouts_use_up_no_retries()
    {
        await using var host = await StartAsync();
        await HoldAsync(host);
        var id = host.Jobs.Enqueue(() => FailOnce(_tag));
        await Wait.UntilAsync(() => Timeouts(host) == 1);
        await ChecksAsync(host);
        Assert.Equal((1, "Enqueued"), (Timeouts(host), host.StateOf(id)));
        Probe.Open();
        await host.WaitForStateAsync(id, "Succeeded");
        Assert.Equal(["started", "finished", "ran", "ran"], Probe.Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Timeouts_do_not_end_a_job_with_another_retry_policy()
    {
        await using var host = await StartAsync();
        await HoldAsync(host);
        var id = host.Jobs.Enqueue(() => WithOwnPolicy(_tag));
        await Wait.UntilAsync(() => Timeouts(host) == 1);
        await ChecksAsync(host);
        Probe.Open();
        await host.WaitForStateAsync(id, "Succeeded");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Each_holder_restarts_the_clock()
    {
        await using var host = await StartAsync();
        var ids = Enumerable.Range(0, 4).Select(_ => host.Jobs.Enqueue(() => Slow(_tag))).ToList();
        foreach (var id in ids) await host.WaitForStateAsync(id, "Succeeded");
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_paused_queue_stops_the_clock()
    {
        await using var host = await StartAsync();
        await HoldAsync(host);
        await host.Get<ISwimJobs>().PauseAsync("hangfire.default");
        var id = host.Jobs.Enqueue(() => LockTimeoutTests.Skip(_tag));
        await ChecksAsync(host);
        Assert.Equal("Enqueued", host.StateOf(id));
        await host.Get<ISwimJobs>().ResumeAsync("hangfire.default");
        await host.WaitForStateAsync(id, "Deleted");
        Assert.DoesNotContain(host.Log, static entry => entry.Id == 2232);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_option_turns_timeouts_off()
    {
        await using var host = await StartAsync(ignoreTimeouts: true);
        await HoldAsync(host);
        var id = host.Jobs.Enqueue(() => LockTimeoutTests.Skip(_tag));
        await host.WaitForStateAsync(host.Jobs.Schedule(() => Work.Nothing(), TimeSpan.FromSeconds(2.5)), "Succeeded");
        Probe.Open();
        await host.WaitForStateAsync(id, "Succeeded");
        Assert.Equal(0, host.Get<LockTimeouts>().Checks);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_filter_that_claims_a_key_elsewhere_sees_a_waiting_job_once()
    {
        await using var host = await StartAsync();
        await HoldAsync(host);
        var id = host.Jobs.Enqueue(() => WithClaim(_tag));
        await Wait.UntilAsync(() => Probe.Events.Contains("claimed"));
        await ChecksAsync(host);
        Probe.Open();
        await host.WaitForStateAsync(id, "Succeeded");
        Assert.Equal(["started", "claimed", "finished", "ran"], Probe.Events);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_job_that_was_stored_without_the_label_keeps_its_lock_and_waits()
    {
        await using var host = await StartAsync();
        await HoldAsync(host);
        var call = global::Hangfire.Common.Job.FromExpression(() => LockTimeoutTests.Skip(_tag));
        var payload = new JobPayload(JobIds.New(), MethodCall.Of(call), DateTime.UtcNow, []);
        await JobRequests.ForJob(payload, call, _tag).StartAsync(host.Swim, CancellationToken.None);
        host.Get<ClusterJobs>().Store(payload, call, _tag);
        await ChecksAsync(host);
        Probe.Open();
        await host.WaitForStateAsync(payload.Id, "Succeeded");
        Assert.Equal(["started", "finished", "ran"], Probe.Events);
    }

    [Fact]
    public async Task A_deletion_that_was_recorded_before_a_crash_is_completed_by_the_next_attempt()
    {
        await using var host = await StartAsync(ignoreTimeouts: true);
        await HoldAsync(host);
        var jobs = host.Get<ClusterJobs>();
        var job = jobs.Find(host.Jobs.Enqueue(() => LockTimeoutTests.Skip(_tag)))!;
        var outcome = new TimeoutOutcome(new JobProgress(0, StoredJob.Describe(new DeletedState()), []), IsManual: false);
        Assert.True(jobs.Timeouts.TryAppend(job, outcome));
        Assert.False(jobs.Timeouts.TryAppend(job, outcome));
        Probe.Open();
        await Wait.UntilAsync(() => jobs.Find(job.Payload.Id)!.Run!.State == V1.WorkflowState.Cancelled);
        Assert.Equal(["started", "finished"], Probe.Events);
    }

    [Theory, InlineData("Failed"), InlineData("Succeeded"), InlineData("Scheduled")]
    public async Task An_adoption_whose_outcome_was_lost_is_repeated_without_running_the_method(string state)
    {
        await using var host = await StartAsync(ignoreTimeouts: true);
        var job = await RecordTimeoutAsync(host, state);
        var (attempts, checkpoint) = (host.Get<ClusterJobs>().Attempts, "");

        // As after a crash, only the checkpoint of each attempt survives.
        for (var number = 1; number <= 3; number++)
        {
            var task = new Client.TaskContext { WorkflowId = job.Run!.WorkflowId, Attempt = number, CheckpointJson = checkpoint };
            var active = attempts.Begin(task.WorkflowId);
            active.Run = job.Run;
            using var attempt = new JobAttempt(host.Get<Storage.SwimStorage>(), host.Get<LockTimeouts>(), job.Payload, active, task);
            var ending = Record.Exception(() => attempt.Run());
            attempts.End(active);
            checkpoint = task.CheckpointJson;

            Assert.Equal(["started"], Probe.Events);
            Assert.Equal(state, StoredJson.Read<PublicCheckpoint>(checkpoint).Progress!.State.Name);
            if (state == "Failed") Assert.False(Assert.IsType<Client.TaskFailedException>(ending).Retryable);
            else if (state == "Scheduled") Assert.IsType<Client.TaskSnoozedException>(ending);
            else Assert.Null(ending);
        }

        Probe.Open();
    }

    [Theory, InlineData("Failed"), InlineData("Succeeded"), InlineData("Scheduled")]
    [Trait("Speed", "Long")]
    public async Task Requeue_runs_a_job_that_has_adopted_a_timeout(string state)
    {
        await using var host = await StartAsync(ignoreTimeouts: true);
        var id = (await RecordTimeoutAsync(host, state)).Payload.Id;
        Probe.Open();
        await Wait.UntilAsync(() => host.Get<ClusterJobs>().Find(id) is { ShownState: null } job && job.StateName == state);
        Assert.DoesNotContain("ran", Probe.Events);

        Assert.True(host.Jobs.Requeue(id));

        await Wait.UntilAsync(() => Probe.Events.Contains("ran"));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Timeouts_and_duplicate_filters_work_across_instances()
    {
        await using var first = await StartAsync(settings: TestKeys.Settings);
        await using var second = await StartAsync("other", settings: [.. TestKeys.Settings, $"Swim:Node:Seeds={first.Address()}"]);
        await Wait.UntilAsync(() => new[] { first, second }.All(static host => host.Node().IsReady && host.Node().PlansAmong == 2));

        foreach (var tag in Enumerable.Range(0, 5).Select(round => _tag + round))
        {
            string[] pair = [first.Jobs.Enqueue(() => Unique(tag)), first.Jobs.Enqueue("other", () => Unique(tag))];
            await Wait.UntilAsync(() => pair.All(id => first.StateOf(id) is "Succeeded" or "Deleted"));
            Assert.Contains("Succeeded", pair.Select(first.StateOf));
            await Wait.UntilAsync(() => first.Monitor.ProcessingCount() + second.Monitor.ProcessingCount() == 0);
        }

        await HoldAsync(first);
        await second.WaitForStateAsync(second.Jobs.Enqueue("other", () => LockTimeoutTests.Skip(_tag)), "Deleted");
        var failed = second.Jobs.Enqueue("other", () => LockTimeoutTests.Fail(_tag));
        await second.WaitForStateAsync(failed, "Failed");
        Probe.Open();
        await Wait.UntilAsync(() => second.Get<ClusterJobs>().Find(failed)!.Run!.State == V1.WorkflowState.Failed);
        Assert.DoesNotContain("ran", Probe.Events);
    }

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 1, DelaysInSeconds = [0])]
    public static void FailOnce(string tag) => Work.FailFirst(tag);

    [DisableConcurrentExecution("{0}", 0), AutomaticRetry(Attempts = 0), RetryOnce]
    public static void WithOwnPolicy(string tag) => Work.Record(tag, "ran");

    [DisableConcurrentExecution("{0}", 2), AutomaticRetry(Attempts = 0)]
    public static void Slow(string tag) => Thread.Sleep(1_600);

    [DisableConcurrentExecution("{0}", 600), ClaimElsewhere]
    public static void WithClaim(string tag) => Work.Record(tag, "ran");

    [DeleteDuplicates]
    public static void Unique(string tag) => Work.Record(tag, "unique");

    private static Task<TestHost> StartAsync(string queue = "default", bool ignoreTimeouts = false, params string[] settings) =>
        TestHost.Build(
            services => services.AddHangfire(static _ => { }).AddSwimNode()
                .AddHangfireJobs(options => options.Allow<LockTests>().Serve(5, queue).IgnoreLockTimeouts = ignoreTimeouts),
            settings).StartAsync();

    private static int Timeouts(TestHost host) => host.Log.Count(static entry => entry.Id == 2230);

    private static Task ChecksAsync(TestHost host)
    {
        var before = host.Get<LockTimeouts>().Checks;
        return Wait.UntilAsync(() => host.Get<LockTimeouts>().Checks >= before + 2);
    }

    private async Task<StoredJob> RecordTimeoutAsync(TestHost host, string stateName)
    {
        await HoldAsync(host);
        var jobs = host.Get<ClusterJobs>();
        var job = jobs.Find(host.Jobs.Enqueue(() => WithOwnPolicy(_tag)))!;
        IState state = stateName switch
        {
            "Failed" => new FailedState(new TimeoutException()),
            "Succeeded" => new SucceededState(null, 0, 0),
            _ => new ScheduledState(TimeSpan.FromHours(1)),
        };
        Assert.True(jobs.Timeouts.TryAppend(job, new TimeoutOutcome(new JobProgress(0, StoredJob.Describe(state), []), IsManual: false)));
        return job;
    }

    private Task HoldAsync(TestHost host)
    {
        host.Jobs.Enqueue(() => LockTimeoutTests.HolderAsync(_tag));
        return Wait.UntilAsync(() => Probe.Events.Contains("started"));
    }

    private sealed class RetryOnceAttribute : global::Hangfire.Common.JobFilterAttribute, IElectStateFilter
    {
        public void OnStateElection(ElectStateContext context)
        {
            if (context.CandidateState is not FailedState || context.GetJobParameter<bool>("Retried")) return;
            context.SetJobParameter("Retried", true);
            context.CandidateState = new EnqueuedState();
        }
    }

    // Both jobs look at the list while the other one is being elected.
    private sealed class DeleteDuplicatesAttribute : global::Hangfire.Common.JobFilterAttribute, IElectStateFilter
    {
        public void OnStateElection(ElectStateContext context)
        {
            if (context.CandidateState is not ProcessingState) return;
            Meet("electing");
            if (context.Storage.GetMonitoringApi().ProcessingCount() > 0) context.CandidateState = new DeletedState();
            Meet("elected");

            void Meet(string step)
            {
                var probe = Probe.Of((string)context.BackgroundJob.Job.Args[0]);
                probe.Add(step);
                SpinWait.SpinUntil(() => probe.Events.Count(seen => seen == step) >= 2, Wait.Timeout);
            }
        }
    }

    /// <summary>Claims a key outside Hangfire's storage, and deletes a job whose key is already claimed.</summary>
    private sealed class ClaimElsewhereAttribute : global::Hangfire.Common.JobFilterAttribute, IElectStateFilter
    {
        public void OnStateElection(ElectStateContext context)
        {
            if (context.CandidateState is not ProcessingState) return;
            var probe = Probe.Of((string)context.BackgroundJob.Job.Args[0]);
            if (probe.Events.Contains("claimed")) context.CandidateState = new DeletedState();
            probe.Add("claimed");
        }
    }
}
