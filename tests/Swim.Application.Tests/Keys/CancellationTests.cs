using Swim.Application.Tests.Outbox;
using Swim.Client.Flows;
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

    [Theory, InlineData(KeyRule.Once), InlineData(KeyRule.SkipWhileOpen)]
    public async Task A_row_does_not_overtake_a_cancellation_that_is_postponed(KeyRule rule)
    {
        await using var shop = await StartAsync();
        var options = new JobOptions { Key = "order", IfKeyExists = rule, Delay = 5 * Minute };
        await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), options);
        await shop.AdvanceAsync(Minute);
        var db = shop.Db();
        db.Cancel("order");
        var cancellation = db.Outbox.Local.Single();
        cancellation.DueUnixMs = cancellation.CreatedUnixMs + 60_000;
        db.Enqueue<Feeds>(f => f.Read(2), options);
        await db.SaveChangesAsync();
        await shop.AdvanceAsync(7 * Minute);
        Assert.Equal([2], _runs);
    }

    [Fact]
    public async Task Cancelling_a_key_reaches_the_continuations_of_every_parent_and_frees_the_key()
    {
        await using var shop = await StartAsync(nodes: 5);
        var continuations = new List<(JobOptions Options, string Id)>();
        for (var parents = 0; parents < 4; parents++)
        {
            var parent = await shop.Client.EnqueueAsync<Feeds>(f => f.Read(0), new() { Delay = Minute });
            var options = new JobOptions { After = parent.Id, Key = "next" };
            continuations.Add((options, (await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), options)).Id));
        }

        Assert.Empty(await shop.Client.CancelByKeyAsync("other"));
        Assert.Equal(continuations.Select(static next => next.Id).Order(), (await shop.Client.CancelByKeyAsync("next")).Order());
        Assert.False((await shop.Client.EnqueueAsync<Feeds>(f => f.Read(2), continuations[0].Options)).IsExisting);
        Assert.True((await shop.Client.EnqueueAsync<Feeds>(f => f.Read(3), continuations[0].Options)).IsExisting);
        await shop.AdvanceAsync(2 * Minute);
        Assert.Equal([0, 0, 0, 0, 2], _runs.Order());
    }

    [Fact]
    public async Task A_cancellation_applies_to_the_continuations_in_the_outbox_that_precede_it()
    {
        await using var shop = await StartAsync();
        var parents = new List<JobOptions>();
        for (var count = 0; count < 3; count++)
        {
            var parent = await shop.Client.EnqueueAsync<Feeds>(f => f.Read(0), new() { Delay = count * Minute });
            parents.Add(new JobOptions { After = parent.Id, Key = "next" });
        }

        await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), parents[1]);
        await shop.AdvanceAsync(Minute / 10);
        await using var slow = shop.Services.CreateAsyncScope();
        var late = slow.ServiceProvider.GetRequiredService<ShopDb>();
        late.Enqueue<Feeds>(f => f.Read(2), parents[0]);
        shop.Db().Cancel("next");
        shop.Db().Enqueue<Feeds>(f => f.Read(3), parents[1]);
        shop.Db().Enqueue<Feeds>(f => f.Read(4), parents[2]);
        await shop.Db().SaveChangesAsync();
        await shop.AdvanceAsync(Minute / 10);
        await late.SaveChangesAsync();
        await shop.AdvanceAsync(3 * Minute);
        Assert.Equal([0, 0, 0, 3, 4], _runs.Order());
    }

    [Fact]
    public async Task A_reused_key_stays_taken_after_a_job_that_was_open_beyond_the_retention_period()
    {
        await using var shop = new SwimTestCluster(swim => swim.AddTasks<Feeds>().Services.AddSingleton(_runs));
        var options = new JobOptions { Key = "order", Delay = TimeSpan.FromDays(10) };
        await shop.Client.EnqueueAsync<Feeds>(f => f.Read(1), options);
        await shop.Client.CancelByKeyAsync("order");
        var job = await shop.Client.EnqueueAsync<Feeds>(f => f.Read(2), options);
        await shop.AdvanceAsync(TimeSpan.FromDays(16));
        Assert.Equal([2], _runs);
        Assert.Equal(job.Id, (await shop.Client.EnqueueAsync<Feeds>(f => f.Read(3), options)).Id);
        await shop.AdvanceAsync(TimeSpan.FromDays(4));
        Assert.False((await shop.Client.EnqueueAsync<Feeds>(f => f.Read(3), options)).IsExisting);
    }

    [Fact]
    public async Task A_cancelled_entity_rejects_signals_until_its_key_has_a_new_run()
    {
        await using var shop = new SwimTestCluster(swim => swim.AddTasks<Feeds>().AddWorkflows<Cart>().Services.AddSingleton(_runs));
        var cart = shop.Client.Entity("cart", (Cart c) => c.RunAsync());
        await cart.SignalAsync(Cart.Added, 1);
        await shop.SettleAsync();
        await shop.Client.CancelByKeyAsync("cart");
        foreach (var state in new[] { WorkflowState.Cancelling, WorkflowState.Cancelled })
        {
            Assert.Equal(state, (await (await cart.StartAsync()).StatusAsync()).State);
            Assert.Equal("WORKFLOW_ENDED", (await Assert.ThrowsAsync<SwimException>(() => cart.SignalAsync(Cart.Added, 2))).Code);
            await shop.AdvanceAsync(2 * Minute);
        }

        await shop.Client.EnqueueAsync<Cart>(c => c.RunAsync(), new() { Key = "cart" });
        await cart.SignalAsync(Cart.Added, 3);
        await shop.SettleAsync();
        await shop.Client.CancelByKeyAsync("cart");
        await shop.AdvanceAsync(2 * Minute);
        await shop.Client.EnqueueAsync<Cart>(c => c.RunAsync(), new() { Key = "cart" });
        await cart.SignalAsync(Cart.Added, 4);
        await shop.SettleAsync();
        Assert.Equal([1, 3, 4], _runs);
    }

    private async Task<SwimTestCluster> StartAsync(int nodes = 1) =>
        Shops.Start(
            await databases.NewAsync(Databases.Sqlite), nodes: nodes,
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

    internal sealed class Cart(WorkflowContext wf)
    {
        public static readonly SwimEvent<int> Added = new("added");

        [SwimWorkflow("cart")]
        public async Task RunAsync()
        {
            wf.On(Added, async item => await wf.CallAsync((Feeds f) => f.Read(item)));
            try
            {
                await wf.WaitUntilAsync(() => false);
            }
            finally
            {
                await wf.CleanupDelayAsync(Minute);
            }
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
