using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client.Workflows;
using static System.TimeSpan;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>Tests that a chain of runs counts as one piece of work.</summary>
public sealed class FollowChainTests
{
    private readonly Shelf _shelf = new();

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_continuation_and_a_wait_follow_the_chain_to_its_result(int nodes)
    {
        await using var cluster = Start(nodes);
        var import = await ImportAsync(cluster, pages: 3);
        await PublishAfterAsync(cluster, import.Id);
        var result = import.ResultAsync<int>();

        await cluster.AdvanceAsync(FromMinutes(25));
        Assert.Equal(["page 1", "page 2", "page 3"], _shelf.Seen);
        var open = (await JobsOf(cluster).GetAsync(import.Id))!;
        Assert.Equal((import.Id, JobState.Scheduled), (open.Id, open.State));
        Assert.Equal((import.Id, 3, null), (open.Chain!.FirstRunId, open.Chain.RunNumber, open.Chain.NextRunId));

        await cluster.AdvanceAsync(FromMinutes(10));
        Assert.Equal(6, await result);
        Assert.Equal(["page 1", "page 2", "page 3", "published"], _shelf.Seen);
        Assert.Equal(JobState.Succeeded, (await JobsOf(cluster).GetAsync(import.Id))!.State);

        // The old run itself can still be read.
        var first = await cluster.Client.GetAsync(import.Id);
        Assert.Equal((import.Id, WorkflowState.Succeeded, true), (first.WorkflowId, first.State, first.Chain.Followed));
    }

    [Fact]
    public async Task A_failure_in_a_later_run_holds_a_continuation_until_that_run_is_retried()
    {
        await using var cluster = Start();
        _shelf.DamagedPage = 3;
        var import = await ImportAsync(cluster, pages: 4);
        await PublishAfterAsync(cluster, import.Id);
        await cluster.Client.EnqueueAsync((Catalog c) => c.Note("reported"), new JobOptions { After = import.Id, EvenIfFailed = true });

        await cluster.AdvanceAsync(FromHours(1));
        await Assert.ThrowsAsync<WorkflowFailedException>(() => import.ResultAsync<int>());
        Assert.Equal(["page 1", "page 2", "reported"], _shelf.Seen);
        Assert.Equal(JobState.Failed, (await JobsOf(cluster).GetAsync(import.Id))!.State);

        _shelf.DamagedPage = 0;
        Assert.True(await JobsOf(cluster).RetryAsync(import.Id));
        await cluster.AdvanceAsync(FromHours(1));
        Assert.Equal(["page 1", "page 2", "reported", "page 3", "page 4", "published"], _shelf.Seen);
    }

    [Fact]
    public async Task Cancelling_a_later_run_cancels_a_continuation_unless_it_runs_even_then()
    {
        await using var cluster = Start();
        var import = await ImportAsync(cluster, pages: 4);
        var publish = await PublishAfterAsync(cluster, import.Id);
        await cluster.Client.EnqueueAsync((Catalog c) => c.Note("cleaned"), new JobOptions { After = import.Id, EvenIfCancelled = true });
        await cluster.AdvanceAsync(FromMinutes(15));

        await import.CancelAsync();
        await cluster.AdvanceAsync(FromHours(1));

        Assert.Equal(["page 1", "page 2", "cleaned"], _shelf.Seen);
        Assert.Equal((WorkflowState.Cancelled, WorkflowState.Cancelled), (await import.StateAsync(), await publish.StateAsync()));
    }

    [Theory, InlineData(0), InlineData(4)]
    public async Task A_deleted_run_still_leads_to_the_outcome_of_its_chain(int damagedPage)
    {
        await using var cluster = Start();
        _shelf.DamagedPage = damagedPage;
        var import = await ImportAsync(cluster, pages: 4);
        await cluster.AdvanceAsync(FromHours(1));
        var second = (await cluster.Client.GetAsync(import.Id)).Chain.NextId;
        var third = (await cluster.Client.GetAsync(second)).Chain.NextId;
        await cluster.Client.DeleteAsync(new() { WorkflowId = second });
        await cluster.Client.DeleteAsync(new() { WorkflowId = third });

        await PublishAfterAsync(cluster, second);
        await cluster.SettleAsync();

        var job = (await JobsOf(cluster).GetAsync(second))!;
        Assert.Equal((damagedPage == 0 ? JobState.Succeeded : JobState.Failed, 4), (job.State, job.Chain!.RunNumber));
        Assert.Equal(damagedPage == 0, _shelf.Seen.Contains("published"));
    }

    [Fact]
    public async Task A_failed_chain_does_not_look_succeeded_once_its_first_and_last_runs_are_deleted()
    {
        await using var cluster = Start();
        _shelf.DamagedPage = 3;
        var import = await ImportAsync(cluster, pages: 3);
        await cluster.AdvanceAsync(FromHours(1));
        await cluster.Client.DeleteAsync(new() { WorkflowId = (await import.EndAsync()).WorkflowId });
        await cluster.Client.DeleteAsync(new() { WorkflowId = import.Id });

        var publish = await PublishAfterAsync(cluster, import.Id);

        Assert.Equal(WorkflowState.Failed, (await publish.EndAsync()).State);
        Assert.Null(await JobsOf(cluster).GetAsync(import.Id));
    }

    [Fact]
    public async Task The_status_is_the_latest_of_the_chain_through_any_run()
    {
        await using var cluster = Start();
        var import = await ImportAsync(cluster, pages: 5);

        // Only odd pages publish a status.
        await cluster.AdvanceAsync(FromMinutes(15));
        var second = cluster.Client.Workflow((await import.StatusAsync()).WorkflowId);
        Assert.NotEqual(import.Id, second.Id);
        Assert.Equal((1, 1), (await import.StatusAsync<int>(), await second.StatusAsync<int>()));

        await cluster.AdvanceAsync(FromMinutes(20));
        Assert.Equal((3, 3), (await import.StatusAsync<int>(), await second.StatusAsync<int>()));
    }

    [Fact]
    public async Task Later_runs_are_followed_even_if_their_method_lacks_the_option()
    {
        await using var cluster = Start();

        var import = await cluster.Client.EnqueueAsync((Import i) => i.PrepareAsync());
        await cluster.AdvanceAsync(FromHours(1));

        Assert.Equal(6, await import.Workflow.ResultAsync<int>());
    }

    [Theory]
    [InlineData(ScheduleOverlap.Skip, "1 2 3 4 5 6 7 8")]
    [InlineData(ScheduleOverlap.Queue, "1 2 3 4 5 6 7 8 1 2")]
    [InlineData(ScheduleOverlap.CancelRunning, "1 2 3 4 5 6 1 2 3 4")]
    [Trait("Speed", "Long")]
    public async Task An_overlap_policy_applies_to_the_whole_chain(ScheduleOverlap overlap, string pages)
    {
        await using var cluster = Start();

        // The occurrences are at minutes 1 and 56, and a chain takes 80 minutes.
        var options = new ScheduleOptions { Overlap = overlap };
        await JobsOf(cluster).SetScheduleAsync("import", "1,56 0 * * *", (Import i) => i.RunAsync(1, 8, 0), options);
        await cluster.AdvanceAsync(FromMinutes(95));

        Assert.Equal(pages, string.Join(' ', _shelf.Seen.Select(static page => page["page ".Length..])));
    }

    private static ISwimJobs JobsOf(SwimTestCluster cluster) => cluster.Services.GetRequiredService<ISwimJobs>();

    private static async Task<WorkflowHandle> ImportAsync(SwimTestCluster cluster, int pages) =>
        (await cluster.Client.EnqueueAsync((Import i) => i.RunAsync(1, pages, 0))).Workflow;

    private static Task<WorkflowHandle> PublishAfterAsync(SwimTestCluster cluster, string id) =>
        cluster.Client.EnqueueAsync((Catalog c) => c.Note("published"), new JobOptions { After = id });

    private SwimTestCluster Start(int nodes = 1) => new(new() { Nodes = nodes }, swim =>
        swim.AddTasks<Catalog>().AddWorkflows<Import>().Services.AddSingleton(_shelf));

    public sealed class Shelf
    {
        public ConcurrentQueue<string> Seen { get; } = new();

        public int DamagedPage { get; set; }
    }

    public sealed class Catalog(Shelf shelf)
    {
        [SwimTask("catalog:load", Attempts = 1)]
        public void Load(int page) => Note(page == shelf.DamagedPage ? throw new IOException("The page is damaged.") : $"page {page}");

        [SwimTask("catalog:note")]
        public void Note(string text) => shelf.Seen.Enqueue(text);
    }

    /// <summary>Loads one page per run, in ten minutes, and returns the sum of the page numbers so far.</summary>
    public sealed class Import(WorkflowContext wf)
    {
        [SwimWorkflow("import")]
        public async Task<int> RunAsync(int page, int pages, int sum)
        {
            await LoadAsync(page);
            if (page < pages) wf.ContinueAs((Import i) => i.RunAsync(page + 1, pages, sum + page));
            return sum + page;
        }

        [SwimWorkflow("import-prepare")]
        public Task<int> PrepareAsync()
        {
            wf.ContinueAs((Import i) => i.RunAsync(1, 3, 0));
            return Task.FromResult(0);
        }

        private async Task LoadAsync(int page)
        {
            await wf.CallAsync((Catalog c) => c.Load(page));
            if (page % 2 == 1) wf.SetStatus(page);
            await wf.DelayAsync(FromMinutes(10));
        }
    }
}
