using Swim.Hangfire.Jobs;
using Swim.Hangfire.Running;
using Swim.Hangfire.Tests.Conformance;
using Swim.Node;

namespace Swim.Hangfire.Tests.Hosting;

/// <summary>How many rows the monitoring API and the lock timeouts read from the cluster.</summary>
public sealed class ListCostTests
{
    private const int Count = 60;

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Counts_read_no_jobs_and_lists_only_their_own_and_paging_reads_them_once()
    {
        // Without Serve, nothing lists jobs in the background.
        await using var host = await TestHost.Build(static services =>
            services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<ListCostTests>())).StartAsync();
        var delayed = Enumerable.Range(0, Count).Select(at => host.Jobs.Schedule(() => Work.Nothing(), TimeSpan.FromDays(Count - at)))
            .Reverse().ToList();
        host.Jobs.ContinueJobWith(delayed[0], () => Work.Nothing());
        host.Jobs.Enqueue("other", () => Work.Nothing());
        await Wait.UntilAsync(() => host.Monitor.ScheduledCount() == Count);

        Assert.Equal((0, 0), Measure(() => host.Monitor.EnqueuedCount("default")));
        Assert.Equal((1, 1), Measure(() => host.Monitor.EnqueuedJobs("other", 0, 10).Count));
        Assert.Equal((0, 0), Measure(() => host.Monitor.ProcessingCount()));
        Assert.Equal((1, 0), Measure(() => ((global::Hangfire.Storage.JobStorageMonitor)host.Monitor).AwaitingCount()));
        var paged = new List<string>();
        Assert.Equal((Count, Count), Measure(() =>
        {
            for (var from = 0; from <= Count; from += 5) paged.AddRange(host.Monitor.ScheduledJobs(from, 5).Select(static job => job.Key));
            return paged.Count;
        }));
        Assert.Equal(delayed, paged);

        (long Result, long Rows) Measure(Func<long> call)
        {
            var before = host.Get<ClusterJobs>().RowsListed;
            return (call(), host.Get<ClusterJobs>().RowsListed - before);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_first_page_reads_only_the_earliest_jobs_and_later_pages_continue_it()
    {
        const int Backlog = 250;
        await using var host = await TestHost.Build(static services =>
            services.AddHangfire(static _ => { }).AddSwimNode().AddHangfireJobs(static o => o.Allow<ListCostTests>())).StartAsync();
        var start = DateTimeOffset.UtcNow.AddDays(1);
        var delayed = Enumerable.Range(0, Backlog).Select(at => start.AddHours(at * 3 % 7))
            .Select(due => (Due: due, Id: host.Jobs.Schedule(() => Work.Nothing(), due))).ToList()
            .OrderBy(static job => job.Due).Select(static job => job.Id).ToList();
        var queued = Enumerable.Range(0, Backlog).Select(_ => host.Jobs.Enqueue("other", () => Work.Nothing())).ToList();
        var jobs = host.Get<ClusterJobs>();
        await Wait.UntilAsync(() => jobs.ListEarliest(null, [V1.WorkflowActivity.Queued], count: 1).UntilMs is not null);

        var before = jobs.RowsListed;
        var queue = Assert.Single(host.Monitor.Queues());
        Assert.Equal(("other", Backlog), (queue.Name, queue.Length));
        Assert.Equal(queued.Take(5), queue.FirstJobs.Select(static job => job.Key));
        Assert.Equal(delayed.Take(20), host.Monitor.ScheduledJobs(0, 20).Select(static job => job.Key));
        Assert.InRange(jobs.RowsListed - before, 25, 200);
        Assert.Equal(delayed.Skip(20), host.Monitor.ScheduledJobs(20, Backlog).Select(static job => job.Key));
        Assert.Equal(queued.Skip(95).Take(10), host.Monitor.EnqueuedJobs("other", 95, 10).Select(static job => job.Key));
    }

    [Fact]
    public async Task A_paused_job_is_counted_in_its_queue()
    {
        await using var host = await TestHost.NodeAsync();
        var id = host.Jobs.Enqueue("other", () => Work.Nothing());
        await host.Swim.PauseAsync(new V1.PauseWorkflowRequest { WorkflowId = host.Get<ClusterJobs>().Find(id)!.Run!.WorkflowId });
        Assert.Equal(id, Assert.Single(host.Monitor.EnqueuedJobs("other", 0, 10)).Key);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_long_backlog_makes_the_checks_for_lock_timeouts_rarer()
    {
        var tag = Guid.NewGuid().ToString("N");
        await using var host = await TestHost.NodeAsync();
        Parallel.For(0, 1_500, _ => host.Jobs.Enqueue("unserved", () => LockTimeoutTests.Patient("backlog")));
        var (jobs, timeouts) = (host.Get<ClusterJobs>(), host.Get<LockTimeouts>());
        host.Jobs.Enqueue(() => LockTimeoutTests.HolderAsync(tag));
        var (rowsBefore, clock) = (jobs.RowsListed, System.Diagnostics.Stopwatch.StartNew());
        await Wait.UntilAsync(() => timeouts.Checks >= 2);
        var (rows, seconds) = (jobs.RowsListed - rowsBefore, clock.Elapsed.TotalSeconds);
        Probe.Of(tag).Open();

        // The last check hasn't had its pause yet. A slower machine only lowers the rate.
        Assert.InRange((rows - 1_500) / seconds, 1, 500);
    }
}
