using System.Transactions;
using Microsoft.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>A call inside a <c>TransactionScope</c> either commits and rolls back with it, or throws.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class TransactionScopeTests(Databases databases)
{
    private const string Document = """tasks: [{ id: a, tool: "mail:send", arguments: { orderId: 7 } }]""";

    private static readonly Flow<int, int> Sending = Flow.Identity<int>().Delay(TimeSpan.FromSeconds(1));

    [Fact]
    public async Task Without_an_outbox_every_change_is_rejected()
    {
        await using var cluster = Clusters.Mailing(out var journal);
        await using var scope = cluster.Services.CreateAsyncScope();
        var (client, jobs) = (cluster.Client, scope.ServiceProvider.GetRequiredService<ISwimJobs>());
        await jobs.SetScheduleAsync<Mailer>("s", SwimCron.Never, m => m.Send(1));
        var job = await client.EnqueueAsync<Mailer>(m => m.Send(2), new() { Key = "k", Delay = TimeSpan.FromHours(1) });
        Func<Task>[] changes =
        [
            () => jobs.EnqueueAsync<Mailer>(m => m.Send(7)), () => client.EnqueueAsync<Mailer>(m => m.Send(7)),
            () => BatchOf(client).SubmitAsync(), () => client.StartAsync(Sending, 7), () => client.RunAsync(Sending, 7),
            () => client.StartAsync(Document), () => client.SubmitAsync(new() { Document = Document }),
            () => client.RunAsync(new() { Document = Document }), () => job.SignalAsync("go"),
            () => client.SignalAsync(new() { WorkflowId = job.Id }), () => client.DiscardSignalAsync(new() { WorkflowId = job.Id }),
            () => jobs.CancelAsync(job.Id), () => jobs.CancelByKeyAsync("k"), () => job.ForceCancelAsync(),
            () => job.CancelKeepingEffectsAsync(), () => job.RollbackAsync(), () => job.WaiveAsync("a"), () => jobs.RunNowAsync(job.Id),
            () => jobs.RetryAsync(job.Id), () => client.RetryAsync(new() { WorkflowId = job.Id }),
            () => client.PauseAsync(new() { WorkflowId = job.Id }), () => client.ResumeAsync(new() { WorkflowId = job.Id }),
            () => client.DeleteAsync(new() { WorkflowId = job.Id }), () => jobs.PauseAsync("mail"), () => jobs.ResumeAsync("mail"),
            () => client.CloseBreakerAsync("mail"), () => jobs.SetScheduleAsync<Mailer>("t", "@hourly", m => m.Send(7)),
            () => client.CreateScheduleAsync(new() { Name = "t", Cron = "@hourly", Document = Document }),
            () => jobs.SetScheduleCronAsync("s", "@hourly"), () => jobs.TriggerScheduleAsync("s"), () => jobs.PauseScheduleAsync("s"),
            () => jobs.ResumeScheduleAsync("s"), () => client.BackfillScheduleAsync(new() { Name = "s" }),
            () => jobs.RemoveScheduleIfExistsAsync("s"), () => client.DeleteScheduleAsync(new() { Name = "s" }),
        ];

        using (var transaction = NewScope())
        {
            foreach (var change in changes)
                Assert.Contains("TransactionScopeOption.Suppress", (await Assert.ThrowsAsync<InvalidOperationException>(change)).Message);
            Assert.NotNull(await jobs.FindAsync("k"));
            transaction.Complete();
            Assert.Contains("AddOutbox", (await Assert.ThrowsAsync<InvalidOperationException>(changes[0])).Message);
        }

        await cluster.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Equal(["send 2 en"], journal.Lines);
    }

    [Fact]
    public async Task A_scope_that_does_not_flow_is_honored_too()
    {
        await using var cluster = Clusters.Mailing(out _);
        Task[] calls;

        using (new TransactionScope())
            calls = [cluster.Client.EnqueueAsync<Mailer>(m => m.Send(7)), cluster.Client.RemoveScheduleIfExistsAsync("s")];

        foreach (var call in calls) await Assert.ThrowsAsync<InvalidOperationException>(() => call);
    }

    [Fact]
    public async Task Suppressed_calls_and_background_work_are_unaffected()
    {
        using var transaction = NewScope();
        await using var cluster = Clusters.Mailing(out var journal, static swim =>
            swim.AddTasks<Forwarder>().AddSchedule<Forwarder>("s", "1 0 * * *", f => f.ForwardAsync()));

        using (new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled))
            await cluster.Client.EnqueueAsync<Mailer>(m => m.Send(1));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(["send 1 en", "send 2 en"], journal.Lines);
    }

    [Theory, PostgreSqlData, MariaDbData]
    [Trait("Speed", "Long")]
    public async Task With_an_outbox_work_starts_only_if_the_scope_commits(string kind)
    {
        await using var shop = Shops.Start(await databases.NewAsync(kind), more: static swim =>
            swim.AddTasks<Mailer>().Services.AddSingleton<Journal>());
        await using var scope = shop.Services.CreateAsyncScope();
        var (client, jobs) = (shop.Client, scope.ServiceProvider.GetRequiredService<ISwimJobs>());

        foreach (var commits in new[] { false, true })
        {
            var calls = new Dictionary<string, Func<Task>>
            {
                ["jobs"] = () => jobs.EnqueueAsync<Mailer>(m => m.Send(1), new() { Key = "k", IfKeyExists = KeyRule.Replace }),
                ["client"] = () => client.EnqueueAsync<Mailer>(m => m.Send(2), new() { Delay = TimeSpan.FromSeconds(5) }),
                ["batch"] = () => BatchOf(client).SubmitAsync(),
                ["flow"] = () => client.StartAsync(Sending, 3),
            };
            using (var transaction = NewScope())
            {
                shop.Db().Add(new Order());
                await shop.Db().SaveChangesAsync();
                foreach (var call in calls.Values) await call();
                if (commits) transaction.Complete();
            }

            await shop.AdvanceAsync(TimeSpan.FromMinutes(1));
            var runs = (await client.ListAsync(new())).Workflows;
            Assert.Equal(commits ? (1, calls.Count) : (0, 0), (await shop.Db().Orders.CountAsync(), runs.Count));
            Assert.All(runs, static run => Assert.Equal(V1.WorkflowState.Succeeded, run.State));
        }

        using var last = NewScope();
        var job = await jobs.EnqueueAsync<Mailer>(m => m.Send(4));
        Assert.Contains("FindAsync", Assert.Throws<InvalidOperationException>(() => job.Id).Message);
        Assert.Contains("in the outbox", job.ToString());
    }

    [Fact]
    public async Task An_outbox_that_cannot_join_the_scope_is_not_used()
    {
        await using var shop = Shops.Start(await databases.NewAsync(Databases.Sqlite));
        using var transaction = NewScope();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => shop.Client.EnqueueAsync<Shipping>(s => s.ShipAsync(1, default!)));

        Assert.Contains("SQLite", error.Message);
    }

    private static TransactionScope NewScope() => new(TransactionScopeAsyncFlowOption.Enabled);

    private static SwimBatch BatchOf(SwimClient client)
    {
        var batch = client.NewBatch();
        batch.Enqueue<Mailer>(m => m.Send(7));
        return batch;
    }

    public sealed class Forwarder(ISwimJobs jobs)
    {
        [SwimTask("mail:forward")]
        public async Task ForwardAsync()
        {
            using (NewScope()) await Assert.ThrowsAsync<InvalidOperationException>(() => jobs.EnqueueAsync<Mailer>(m => m.Send(3)));
            await jobs.EnqueueAsync<Mailer>(m => m.Send(2));
        }
    }
}
