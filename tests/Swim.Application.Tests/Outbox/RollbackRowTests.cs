using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Outbox;

/// <summary>After a failed save and its repetition, there is one row for each committed order.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class RollbackRowTests(Databases databases)
{
    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task A_repeated_transaction_leaves_no_row_for_the_order_that_was_rolled_back(string kind)
    {
        await using var db = await FailingOnceAsync(kind);

        await InTransactionAsync(db, async () =>
        {
            // SQLite gives the same ID again, which the context would refuse.
            foreach (var old in db.Orders.Local.ToList()) db.Entry(old).State = EntityState.Detached;
            await db.OrderAsync();
        });

        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, PostgreSqlData, MariaDbData]
    public async Task The_same_holds_in_a_transaction_scope(string kind)
    {
        await using var db = await FailingOnceAsync(kind);

        await new Retrying(db).ExecuteAsync(async () =>
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            await db.OrderAsync();
            scope.Complete();
        });

        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task The_same_holds_after_an_update_without_a_save(string kind)
    {
        await using var db = await FailingOnceAsync(kind);
        var order = db.Add(new Order()).Entity;
        await db.SaveChangesAsync();

        await InTransactionAsync(db, async () =>
        {
            await db.Orders.ExecuteUpdateAsync(static set => set.SetProperty(one => one.Item, "paid"));
            db.Enqueue<Shipping>(s => s.ShipAsync(order.Id, default!));
            await db.SaveChangesAsync();
        });

        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task A_row_stays_with_an_order_that_is_unsaved_too(string kind)
    {
        await using var db = await FailingOnceAsync(kind);
        db.Add(new Shipment());
        await db.SaveChangesAsync();

        await using (await db.Database.BeginTransactionAsync())
        {
            await db.Shipments.ExecuteDeleteAsync();
            db.Add(new Order { Id = 7 });
            db.Enqueue<Shipping>(s => s.ShipAsync(7, default!));
            await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        }

        await db.SaveChangesAsync();
        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task A_row_stays_whose_order_was_committed(string kind)
    {
        await using var db = await FailingOnceAsync(kind);
        await db.Database.OpenConnectionAsync();
        var earlier = await db.Database.BeginTransactionAsync();
        await earlier.RollbackAsync();
        await earlier.DisposeAsync();

        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            await Assert.ThrowsAsync<DbUpdateException>(() => db.OrderAsync());
            await transaction.CommitAsync();
        }

        await db.SaveChangesAsync();
        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, PostgreSqlData]
    public async Task A_row_stays_if_its_connection_never_joined_the_scope(string kind)
    {
        await using var db = await FailingOnceAsync(kind);
        db.Database.SetConnectionString($"{db.Database.GetConnectionString()};Enlist=False");

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            await Assert.ThrowsAsync<DbUpdateException>(() => db.OrderAsync());

        await db.SaveChangesAsync();
        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_row_that_follows_a_rolled_back_save_is_rejected_until_the_context_is_cleared(bool isAddedFirst)
    {
        await using var db = await OpenAsync(Databases.Sqlite);

        await using (await db.Database.BeginTransactionAsync())
        {
            db.Add(new Shipment());
            await db.SaveChangesAsync();
            if (isAddedFirst) db.Add(new Order { Id = 7 });
            db.Enqueue<Shipping>(s => s.ShipAsync(7, default!));
            if (!isAddedFirst) db.Add(new Order { Id = 7 });
        }

        await AssertSaveIsRejectedAsync(db, "were rolled back");
        await AssertSaveIsRejectedAsync(db, "ChangeTracker.Clear()");
        db.ChangeTracker.Clear();
        await db.OrderAsync();
        await AssertOneOrderWithItsRowAsync(db);
    }

    [Theory, InlineData(Databases.Sqlite), PostgreSqlData, MariaDbData]
    public async Task A_commit_that_bypasses_the_context_is_told_from_a_disposal(string kind)
    {
        await using var db = await OpenAsync(kind);
        Action[] changes = [() => db.Add(new Order()), () => db.Orders.Single().Item = "paid", () => db.Remove(db.Orders.Single())];

        foreach (var (change, commits) in changes.SelectMany(change => new[] { (change, false), (change, true) }))
        {
            await using (var transaction = await db.Database.BeginTransactionAsync())
            {
                change();
                await db.SaveChangesAsync();
                db.Enqueue<Shipping>(s => s.ShipAsync(7, default!));
                if (commits) await transaction.GetDbTransaction().CommitAsync();
            }

            db.Add(new Shipment());
            if (commits) await db.SaveChangesAsync();
            else await AssertSaveIsRejectedAsync(db, "rolled back");
            Assert.Equal(commits ? 1 : 0, await db.Outbox.ExecuteDeleteAsync());
            db.ChangeTracker.Clear();
        }
    }

    [Fact]
    public async Task A_row_is_rejected_if_the_database_cannot_tell_how_its_transaction_ended()
    {
        await using var db = await OpenAsync(Databases.Sqlite);
        var order = db.Add(new Order()).Entity;
        await db.SaveChangesAsync();

        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Update(order);
            await db.SaveChangesAsync();
            db.Enqueue<Shipping>(s => s.ShipAsync(order.Id, default!));
            await transaction.GetDbTransaction().CommitAsync();
        }

        await AssertSaveIsRejectedAsync(db, "may have been rolled back");
    }

    private static async Task AssertSaveIsRejectedAsync(ShopDb db, string words) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync())).Message);

    private static Task InTransactionAsync(ShopDb db, Func<Task> work) => new Retrying(db).ExecuteAsync(async () =>
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await work();
        await transaction.CommitAsync();
    });

    private static async Task AssertOneOrderWithItsRowAsync(ShopDb db)
    {
        var order = await db.Orders.AsNoTracking().SingleAsync();
        var request = V1.SubmitWorkflowRequest.Parser.ParseFrom(Assert.Single(await db.Outbox.AsNoTracking().ToListAsync()).Request);
        Assert.Equal($$"""{"orderId":{{order.Id}}}""", request.InputJson);
    }

    private Task<ShopDb> FailingOnceAsync(string kind) => OpenAsync(kind, new FirstRowFails());

    private async Task<ShopDb> OpenAsync(string kind, params IInterceptor[] interceptors)
    {
        var options = new DbContextOptionsBuilder<ShopDb>().AddInterceptors(interceptors);
        ShopDb.Connect(options, await databases.NewAsync(kind));
        return new ShopDb(options.Options);
    }

    private sealed class Retrying(DbContext db) : ExecutionStrategy(db, 1, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is IOException;
    }

    private sealed class FirstRowFails : DbCommandInterceptor
    {
        private int _rows;

        public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default) =>
            command.CommandText.Contains("SwimOutbox", StringComparison.Ordinal) && _rows++ == 0
                ? throw new IOException("The connection broke.")
                : new(result);
    }
}
