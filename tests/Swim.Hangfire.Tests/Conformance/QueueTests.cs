using Hangfire.States;

namespace Swim.Hangfire.Tests.Conformance;

public abstract class QueueTests(Engine engine) : Suite(engine)
{
    [Fact]
    public Task The_attribute_chooses_the_queue() => WaitInQueueAsync(Jobs.Enqueue(() => InFixedQueue()), "fixed");

    [Fact]
    public Task The_attribute_formats_the_queue_from_arguments() => WaitInQueueAsync(Jobs.Enqueue(() => ForTenant(7)), "tenant-7");

    [Fact]
    public Task The_attribute_overrides_the_queue_of_the_call() => WaitInQueueAsync(Jobs.Enqueue("alpha", () => InFixedQueue()), "fixed");

    [Fact]
    public Task The_state_chooses_the_queue() => WaitInQueueAsync(Jobs.Create(() => Work.Nothing(), new EnqueuedState("other")), "other");

    [Fact]
    public async Task A_delayed_job_enters_the_queue_of_its_call_or_attribute()
    {
        await WaitInQueueAsync(Jobs.Schedule("later", () => Work.Nothing(), TimeSpan.Zero), "later");
        await WaitInQueueAsync(Jobs.Schedule(() => ForTenant(8), TimeSpan.Zero), "tenant-8");
    }

    [Fact]
    public async Task A_continuation_enters_the_queue_of_its_attribute()
    {
        var parent = await JobInAsync(Scheduled);
        var child = Jobs.ContinueJobWith(parent, () => ForTenant(9));
        Jobs.Requeue(parent);
        await WaitInQueueAsync(child, "tenant-9");
    }

    [Fact]
    public Task A_filter_elects_the_queue_of_a_delayed_job()
    {
        new Hooks(Tag) { Electing = static context => (context.CandidateState as EnqueuedState)?.Queue = "elected" }.Install();
        return WaitInQueueAsync(Jobs.Schedule(() => Work.Record(Tag, "ran"), TimeSpan.Zero), "elected");
    }

    [Fact]
    public async Task A_job_in_an_unserved_queue_waits()
    {
        var id = await JobInAsync(Enqueued);
        await SettleAsync();
        Assert.Equal(Enqueued, Host.StateOf(id));
        Assert.Empty(Events);
    }

    [Fact]
    public async Task The_queues_of_a_server_share_its_workers_and_leave_other_servers_free()
    {
        string[] queues = ["alpha", "beta", "alpha", "beta"];
        var ids = queues.Select(queue => Jobs.Enqueue(queue, () => Work.HoldAsync(Tag, CancellationToken.None))).ToList();
        await SeeAsync("started", 2);
        await ReachAsync(Jobs.Enqueue("solo", () => Work.Nothing()), Succeeded);
        await SettleAsync();
        Assert.Equal(["started", "started"], Events);
        Probe.Open();
        foreach (var id in ids) await ReachAsync(id, Succeeded);
    }

    [Fact]
    public async Task A_single_worker_takes_jobs_in_order()
    {
        string[] steps = ["1", "2", "3", "4", "5"];
        Jobs.Enqueue("solo", () => Work.HoldAsync(Tag, CancellationToken.None));
        await SeeAsync("started");
        var ids = steps.Select(step => Jobs.Enqueue("solo", () => Work.Record(Tag, step))).ToList();
        Probe.Open();
        foreach (var id in ids) await ReachAsync(id, Succeeded);
        Assert.Equal(steps, Events[2..]);
    }

    [Fact]
    public async Task DisableConcurrentExecution_runs_a_method_one_at_a_time()
    {
        string[] ids = [Jobs.Enqueue(() => AloneAsync(Tag)), Jobs.Enqueue("alpha", () => AloneAsync(Tag))];
        await SeeAsync("started");
        await SettleAsync();
        Probe.Open();
        foreach (var id in ids) await ReachAsync(id, Succeeded);
        Assert.Equal(["started", "finished", "started", "finished"], Events);
    }

    [Fact]
    public async Task DisableConcurrentExecution_separates_only_jobs_with_the_same_resource()
    {
        string[] accounts = ["Zoë $1", "zoë $1", "other"];
        var ids = accounts.Select(account => Jobs.Enqueue(() => ForAccountAsync(Tag, account))).ToList();
        await SeeAsync("started", 2);
        await SettleAsync();
        Assert.Equal(2, Events.Length);
        Probe.Open();
        foreach (var id in ids) await ReachAsync(id, Succeeded);
    }

    [Fact]
    public async Task A_job_that_waits_for_a_retry_does_not_hold_its_lock()
    {
        await RunAsync(() => FailAlone(Tag), Scheduled);
        await RunAsync(() => FailAlone(Tag));
    }

    [Queue("fixed")]
    public static void InFixedQueue() => Work.Nothing();

    [Queue("tenant-{0}")]
    public static int ForTenant(int tenant) => tenant;

    [DisableConcurrentExecution(600)]
    public static Task AloneAsync(string tag) => Work.HoldAsync(tag, CancellationToken.None);

    [DisableConcurrentExecution("account:{1}", 600)]
    public static Task ForAccountAsync(string tag, string account) => Work.HoldAsync(tag, CancellationToken.None);

    [DisableConcurrentExecution(600)]
    [AutomaticRetry(DelaysInSeconds = [86_400])]
    public static void FailAlone(string tag) => Work.FailFirst(tag);

    public sealed class OnHangfire(HangfireEngine engine) : QueueTests(engine), IClassFixture<HangfireEngine>;

    public sealed class OnSwim(SwimEngine engine) : QueueTests(engine), IClassFixture<SwimEngine>;
}
