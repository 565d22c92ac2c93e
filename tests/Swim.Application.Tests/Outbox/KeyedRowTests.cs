using Google.Protobuf;
using Microsoft.EntityFrameworkCore;
using Swim.Application.Tests.Jobs;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>Rows with key rules, parents and headers, and the rows of cancels.</summary>
[Collection(nameof(Databases))]
public sealed class KeyedRowTests(Databases databases)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly JobOptions Reminder = new() { Key = "remind-7", IfKeyExists = KeyRule.Replace, Delay = Hour };

    private readonly Journal _journal = new();

    [Theory, InlineData(KeyRule.SkipWhileOpen, 3), InlineData(KeyRule.Replace, 4)]
    public async Task The_rows_of_one_key_count_in_the_order_of_their_calls(KeyRule rule, int sent)
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        var options = Reminder with { IfKeyExists = rule };

        db.Enqueue<Mailer>(m => m.Send(1), options);
        db.Enqueue<Mailer>(m => m.Send(2), options);
        db.Cancel("remind-7");
        db.Enqueue<Mailer>(m => m.Send(3), options);
        db.Enqueue<Mailer>(m => m.Send(4), options);
        await db.SaveChangesAsync();
        await shop.AdvanceAsync(2 * Hour);

        Assert.Equal([$"send {sent} en"], _journal.Lines);
        Assert.Empty(db.Rows());
    }

    [Theory, InlineData(KeyRule.Once), InlineData(KeyRule.Replace)]
    public async Task A_cancel_that_overtakes_its_job_still_stops_it(KeyRule rule)
    {
        await using var shop = await StartAsync();
        await using var slow = shop.Services.CreateAsyncScope();
        var late = slow.ServiceProvider.GetRequiredService<ShopDb>();

        late.Enqueue<Mailer>(m => m.Send(1), Reminder with { IfKeyExists = rule, Delay = null });
        shop.Db().Cancel("remind-7");
        await shop.Db().SaveChangesAsync();
        await shop.SettleAsync();
        late.Enqueue<Mailer>(m => m.Send(2), new() { Key = "other" });
        await late.SaveChangesAsync();
        await shop.SettleAsync();

        Assert.Equal(["send 2 en"], _journal.Lines);
        Assert.Empty(late.Rows());
    }

    [Fact]
    public async Task A_cancel_is_rolled_back_with_its_transaction()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        await shop.Client.EnqueueAsync<Mailer>(m => m.Send(1), Reminder);
        await shop.SettleAsync();

        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Add(new Order());
            db.Cancel("remind-7");
            await db.SaveChangesAsync();
            db.Cancel("remind-7");
            await transaction.RollbackAsync();
        }

        await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
        await shop.AdvanceAsync(2 * Hour);

        Assert.Equal(["send 1 en"], _journal.Lines);
    }

    [Fact]
    public async Task A_cancellation_keeps_the_stored_format_by_which_relays_recognize_it()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        db.Cancel("remind-7");
        db.Enqueue<Mailer>(m => m.Send(1), new() { Key = "plain" });
        db.Enqueue<Mailer>(m => m.Send(2));
        var rows = db.Outbox.Local.OrderBy(static row => RequestOf(row).IdempotencyKey, StringComparer.Ordinal).ToList();

        Assert.Equal(("", false), (RequestOf(rows[2]).Document, rows[2].HasBusinessKey));
        Assert.Equal(
            [("json", 0), ("json", 32), ("json4", 32)], rows.Select(RequestOf).Select(static one => (one.Format, one.CallId.Length)));
    }

    [Fact]
    public async Task Rows_from_a_clock_that_is_ahead_wait_without_a_failure()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        await shop.Client.EnqueueAsync<Mailer>(m => m.Send(1), Reminder);
        db.Cancel("remind-7");
        db.Enqueue<Mailer>(m => m.Send(2), Reminder with { Key = "remind-8", Delay = null });
        foreach (var row in db.Outbox.Local)
            row.Request = new V1.SubmitWorkflowRequest(RequestOf(row)) { CallId = CallAt(Clusters.Start.AddMinutes(3)) }.ToByteArray();

        await db.SaveChangesAsync();
        await shop.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal([(0, "CALL_AHEAD"), (0, "CALL_AHEAD")], db.Rows().Select(static row => (row.Failures, row.Error![..10])));
        await shop.AdvanceAsync(2 * Hour);

        Assert.Equal(["send 2 en"], _journal.Lines);
        Assert.Empty(db.Rows());
        Assert.Equal([2031, 2031], shop.OutboxEvents());
    }

    [Fact]
    public async Task A_cancel_stops_a_row_that_an_older_version_has_written_without_a_call()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        db.Enqueue<Mailer>(m => m.Send(1), Reminder with { IfKeyExists = KeyRule.Once });
        var row = db.Outbox.Local.Single();
        row.Request = new V1.SubmitWorkflowRequest(RequestOf(row)) { CallId = "" }.ToByteArray();
        await shop.AdvanceAsync(TimeSpan.FromSeconds(1));
        await shop.Client.CancelByKeyAsync("remind-7");

        await db.SaveChangesAsync();
        await shop.AdvanceAsync(2 * Hour);

        Assert.Empty(_journal.Lines);
        Assert.Empty(db.Rows());
    }

    [Fact]
    public async Task The_key_of_other_open_work_keeps_a_row_until_that_work_has_ended()
    {
        await using var shop = await StartAsync();
        var db = shop.Db();
        await shop.Client.EnqueueAsync<Mailer>(m => m.Once(), Reminder with { Delay = TimeSpan.FromMinutes(1) });

        db.Enqueue<Mailer>(m => m.Send(1), Reminder with { Delay = null });
        await db.SaveChangesAsync();
        await shop.SettleAsync();
        Assert.StartsWith(SwimErrorCodes.KeyTaken, Assert.Single(db.Rows()).Error);
        await shop.AdvanceAsync(Hour);

        Assert.Equal(["bounce", "send 1 en"], _journal.Lines);
    }

    [Fact]
    public async Task A_row_has_the_headers_of_its_context_and_counts_a_delay_from_its_parent()
    {
        var calls = 0;
        await using var shop = await StartAsync(more: swim => swim.AddTenants().OnEnqueue((_, _) => calls++));
        var parent = await shop.Client.EnqueueAsync<Mailer>(m => m.Once(), new() { Delay = Hour });
        await using var scope = shop.Services.ScopeOf("acme");
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();

        db.Enqueue<Mailer>(m => m.Send(1), new() { After = parent.Id, EvenIfFailed = true, Delay = Hour });
        db.Cancel("other");
        await db.SaveChangesAsync();
        await shop.AdvanceAsync(3 * Hour);

        Assert.Equal(["mail:once for nobody", "mail:send for acme"], _journal.Attempts());
        Clusters.AssertSoonAfter(_journal.Times[0] + Hour, _journal.Times[^1]);
        Assert.Equal(2, calls);
    }

    [Fact, Trait("Speed", "Slow")]
    public async Task A_held_cancel_goes_to_the_node_that_is_up()
    {
        await using var shop = await StartAsync(nodes: 2);
        var db = shop.Db();
        var job = await shop.Client.EnqueueAsync<Mailer>(m => m.Send(1), Reminder with { Delay = TimeSpan.FromMinutes(10) });
        await shop.KillAsync(1);
        db.Cancel("remind-7");
        await db.SaveChangesAsync();
        await shop.SettleAsync();

        await shop.KillAsync(0);
        await shop.RestartAsync(1);
        await shop.AdvanceAsync(TimeSpan.FromMinutes(11));
        Assert.Equal(WorkflowState.Cancelled, await job.StateAsync());
        Assert.Equal(0, Assert.Single(db.Rows()).Failures);
        await shop.HealAsync();
        await shop.AdvanceAsync(TimeSpan.FromMinutes(3));

        Assert.Empty(_journal.Lines);
        Assert.False(await db.Outbox.AnyAsync());
    }

    private static V1.SubmitWorkflowRequest RequestOf(SwimOutboxRow row) => V1.SubmitWorkflowRequest.Parser.ParseFrom(row.Request);

    private static string CallAt(DateTimeOffset time) => $"{time.ToUnixTimeMilliseconds() * 1_000:x16}{1:x16}";

    private async Task<SwimTestCluster> StartAsync(int nodes = 1, Action<SwimBuilder>? more = null)
    {
        var shop = Shops.Start(await databases.NewAsync(Databases.Sqlite), nodes: nodes, more: swim =>
        {
            swim.AddTasks<Mailer>().Services.AddSingleton(_journal);
            more?.Invoke(swim);
        });
        _journal.Time = shop.Time;
        return shop;
    }
}
