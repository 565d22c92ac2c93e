using Swim.Application.Tests.Outbox;
using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Keys;

/// <summary>Cancelling or replacing by key ends the earlier work, or the log says what happened instead.</summary>
[Collection(nameof(Databases))]
public sealed class CancellationTests(Databases databases)
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly JobOptions NextRound = new() { Key = "feed", IfKeyExists = KeyRule.SkipUntilStarted, Delay = Minute };

    private readonly List<int> _runs = [];

    [Fact]
    public async Task Jobs_that_their_own_save_cancels_are_not_saved()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        foreach (var order in Enumerable.Range(0, 150)) db.Enqueue<Feeds>(f => f.Read(order), new() { Key = $"order-{order}" });
        foreach (var order in Enumerable.Range(1, 149)) db.Cancel($"order-{order}");
        Assert.Equal(150, await db.SaveChangesAsync());
        await shop.SettleAsync();
        Assert.Equal([0], _runs);
    }

    [Fact]
    public async Task A_call_is_not_merged_with_a_row_that_a_rollback_invalidated()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Add(new Order());
            await db.SaveChangesAsync();
            db.Enqueue<Feeds>(f => f.Read(1), new() { Key = "order" });
            await transaction.RollbackAsync();
        }

        db.Enqueue<Feeds>(f => f.Read(2), new() { Key = "order" });
        await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
        db.ChangeTracker.Clear();
        db.Enqueue<Feeds>(f => f.Read(2), new() { Key = "order" });
        await db.SaveChangesAsync();
        await shop.SettleAsync();
        Assert.Equal([2], _runs);
    }

    [Fact]
    public async Task A_row_that_gets_the_arguments_of_a_newer_call_is_logged()
    {
        await using var shop = await StartAsync();
        var options = new JobOptions { Key = "order", IfKeyExists = KeyRule.Replace };
        shop.Db().Enqueue<Feeds>(f => f.Read(1), options);
        await (await shop.Client.EnqueueAsync<Feeds>(f => f.Read(2), options)).EndAsync();
        await shop.Db().SaveChangesAsync();
        await shop.SettleAsync();
        Assert.Equal([2, 2], _runs);
        Assert.Equal([2067], shop.OutboxEvents());
    }

    [Fact]
    public async Task A_later_save_of_the_same_transaction_cancels_a_job()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Enqueue<Feeds>(f => f.Read(1), new() { Key = "order" });
            await db.SaveChangesAsync();
            db.Cancel("order");
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        }

        await shop.SettleAsync();
        var job = await (await shop.Client.FindAsync("order"))!.StatusAsync();
        Assert.Equal((WorkflowState.Cancelled, 0), (job.State, job.Tasks[0].Attempt));
    }

    [Fact]
    public async Task A_cancellation_that_commits_rounds_later_still_stops_a_job_that_enqueues_itself()
    {
        await using var shop = await StartAsync();
        await shop.Client.EnqueueAsync<Feeds>(f => f.PollAsync(1, false), NextRound);
        shop.Db().Cancel("feed");
        await shop.AdvanceAsync(2.5 * Minute);
        await shop.Db().SaveChangesAsync();
        await shop.AdvanceAsync(3 * Minute);
        Assert.Equal([1, 2], _runs);
    }

    [Fact]
    public async Task A_handler_that_cancels_its_own_key_can_use_it_again()
    {
        await using var shop = await StartAsync();
        await shop.Client.EnqueueAsync<Feeds>(f => f.PollAsync(1, true), NextRound);
        await shop.AdvanceAsync(3.5 * Minute);
        Assert.Equal([1, 2, 3], _runs);
    }

    [Fact]
    public async Task A_row_that_follows_a_cancellation_gets_the_key()
    {
        await using var shop = await StartAsync();
        var options = new JobOptions { Key = "order", Delay = Minute };
        await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), options);
        await shop.AdvanceAsync(Minute / 2);
        shop.Db().Cancel("order");
        shop.Db().Enqueue<Feeds>(f => f.Read(2), options);
        await shop.Db().SaveChangesAsync();
        await shop.AdvanceAsync(2 * Minute);
        Assert.Equal([2], _runs);
        Assert.Empty(shop.OutboxEvents());
    }

    [Theory, InlineData(true, 0), InlineData(false, 0), InlineData(true, 180), InlineData(false, 180)]
    public async Task A_cancellation_frees_the_key_for_one_more_job(bool isByKey, int pauseMinutes)
    {
        await using var shop = await StartAsync();
        var ids = new List<string>();
        foreach (var order in new[] { 1, 1, 2, 3 })
        {
            if (isByKey) await shop.Client.CancelByKeyAsync("order");
            else if (ids is [.., var last]) await shop.Client.Workflow(last).CancelAsync();
            await shop.AdvanceAsync(pauseMinutes * Minute);
            var job = await BookAsync(order);
            Assert.False(job.IsExisting);
            ids.Add(job.Id);
        }

        Assert.Equal(4, ids.Distinct().Count());
        foreach (var order in new[] { 3, 4, 3, 4 })
        {
            var duplicate = await BookAsync(order);
            Assert.Equal((ids[^1], true, ids[^1]), (duplicate.Id, duplicate.IsExisting, (await shop.Client.FindAsync("order"))!.Id));
            await shop.AdvanceAsync(180 * Minute);
        }

        Assert.Equal([3], _runs);

        Task<WorkflowHandle> BookAsync(int order) =>
            shop.Client.EnqueueAsync<Feeds>(f => f.Read(order), new() { Key = "order", Delay = 200 * Minute });
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_repeated_call_still_finds_its_cancelled_job(bool isDirect)
    {
        await using var shop = await StartAsync();
        var calls = new List<(V1.SubmitWorkflowRequest Request, string Id)>();
        for (var round = 0; round < 2; round++)
        {
            await shop.AdvanceAsync(Minute);
            var request = new V1.SubmitWorkflowRequest
            {
                Document = "tasks: [{ id: a, wait_for: { event: go } }]",
                IdempotencyKey = "order",
                CallId = Swim.Client.Keys.CallIds.Generate(shop.Client.Environment),
                CallIsNew = isDirect,
            };
            calls.Add((request, (await shop.Client.SubmitAsync(request)).WorkflowId));
            await shop.AdvanceAsync(Minute);
            await shop.Client.CancelByKeyAsync("order");
            foreach (var (earlier, id) in calls) Assert.Equal(id, (await shop.Client.SubmitAsync(earlier)).WorkflowId);
        }

        Assert.NotEqual(calls[0].Id, calls[1].Id);
    }

    [Fact]
    public async Task A_workflow_method_enqueues_a_job_with_the_key_of_a_cancelled_one()
    {
        await using var shop = await StartAsync();
        await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), new() { Key = "order", Delay = Minute });
        await shop.Client.CancelByKeyAsync("order");
        await shop.AdvanceAsync(Minute);
        await shop.Client.EnqueueAsync<Booking>(b => b.RunAsync());
        await shop.AdvanceAsync(Minute);
        Assert.Equal([2], _runs);
    }

    [Fact]
    public async Task Cancelling_the_key_of_a_continuation_is_logged()
    {
        await using var shop = await StartAsync();
        var parent = await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), new() { Delay = Minute });
        await shop.Client.EnqueueAsync<Feeds>(f => f.Read(2), new() { After = parent.Id, Key = "next" });
        await shop.Client.CancelByKeyAsync("other");
        await shop.Client.CancelByKeyAsync("next");
        Assert.Single(shop.Services.GetRequiredService<KeptLines>().All, static line => line.Event == 2066);
    }

    private async Task<SwimTestCluster> StartAsync() =>
        Shops.Start(
            await databases.NewAsync(Databases.Sqlite),
            more: swim => swim.AddTasks<Feeds>().AddWorkflows<Booking>().Services.AddSingleton(_runs));

    internal sealed class Booking(WorkflowContext wf)
    {
        [SwimWorkflow("booking")]
        public async Task RunAsync()
        {
            await wf.EnqueueAsync<Feeds>(f => f.Read(2), new() { Key = "order" });
            await wf.EnqueueAsync<Feeds>(f => f.Read(3), new() { Key = "order" });
        }
    }

    internal sealed class Feeds(List<int> runs, ISwimJobs jobs)
    {
        [SwimTask("feeds:read")]
        public void Read(int order) => runs.Add(order);

        [SwimTask("feeds:poll")]
        public async Task PollAsync(int round, bool cancelsFirst)
        {
            runs.Add(round);
            if (cancelsFirst) await jobs.CancelByKeyAsync("feed");
            await jobs.EnqueueAsync<Feeds>(f => f.PollAsync(round + 1, cancelsFirst), NextRound);
        }
    }
}
