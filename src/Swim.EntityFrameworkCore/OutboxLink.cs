using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Swim.EntityFrameworkCore;

/// <summary>Tells a relay when rows were committed. That only saves time: the relay also asks each second.</summary>
internal abstract class OutboxLink : DbTransactionInterceptor, ISaveChangesInterceptor
{
    private readonly ConditionalWeakTable<DbContext, OutboxLink> _withRows = [];

    public event Action? Committed;

    /// <summary>The services with which the relay makes its context right now.</summary>
    public IServiceProvider? RelayScope { get; set; }

    /// <summary>The context has a new row.</summary>
    public void Expect(DbContext db) => _withRows.AddOrUpdate(db, this);

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        if (eventData.Context?.Database.CurrentTransaction is null) OnCommitted(eventData.Context);
        return result;
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public override void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) =>
        OnCommitted(eventData.Context);

    public override Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        OnCommitted(eventData.Context);
        return Task.CompletedTask;
    }

    private void OnCommitted(DbContext? db)
    {
        if (db is not null && _withRows.Remove(db)) Committed?.Invoke();
    }
}

/// <summary>That of one kind of context.</summary>
internal sealed class OutboxLink<TContext> : OutboxLink
    where TContext : DbContext;
