using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Observes saves and transactions for the outbox through EF Core's diagnostic events. An interceptor isn't used, because it would miss
/// contexts that the application configures itself, and isn't notified when a transaction is disposed without a commit.
/// </summary>
internal sealed class ContextEvents : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private static readonly Dictionary<string, Action<object>> HandlersByEvent = new()
    {
        [CoreEventId.SaveChangesStarting.Name!] = static data => OnSaving(((DbContextEventData)data).Context!),
        [CoreEventId.SaveChangesFailed.Name!] = static data => TransactionState.Of(((DbContextEventData)data).Context!)?.HasFailed = true,
        [CoreEventId.SaveChangesCompleted.Name!] = static data => OnSaved((SaveChangesCompletedEventData)data),
        [RelationalEventId.CommandExecuted.Name!] = static data => OnExecuted((CommandExecutedEventData)data),
        [RelationalEventId.TransactionStarted.Name!] = static data => OnTransactionStarted((TransactionEventData)data),
        [RelationalEventId.TransactionCommitted.Name!] = static data => OnTransactionEnded((TransactionEventData)data, isCommitted: true),
        [RelationalEventId.TransactionRolledBack.Name!] = static data => OnTransactionEnded((TransactionEventData)data, isCommitted: false),
        [RelationalEventId.TransactionDisposed.Name!] = static data => OnTransactionEnded((TransactionEventData)data, isCommitted: null),
    };

    private static readonly Lazy<IDisposable> Subscription =
        new(static () => DiagnosticListener.AllListeners.Subscribe(new ContextEvents()));

    /// <summary>Subscribes once, for the life of the process.</summary>
    public static void Listen() => _ = Subscription.Value;

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == DbLoggerCategory.Name) value.Subscribe(this, HandlersByEvent.ContainsKey);
    }

    // Events that other subscribers have enabled also arrive here, and are ignored.
    public void OnNext(KeyValuePair<string, object?> value) => HandlersByEvent.GetValueOrDefault(value.Key)?.Invoke(value.Value!);

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static void OnSaving(DbContext db)
    {
        PendingRows.Find(db)?.OnSaving();
        if (db.Model.FindEntityType(typeof(SwimOutboxRow)) is null) return;
        if (TransactionState.Of(db) is { IsObserved: true, HasAcceptedChanges: false } transaction
            && db.Database.CurrentTransaction is not null)
            transaction.FirstChange = SavedChange.Sample(db);
    }

    private static void OnSaved(SaveChangesCompletedEventData saved)
    {
        if (saved is not { Context: { } db, EntitiesSavedCount: > 0 }) return;
        var transaction = TransactionState.Of(db);
        using var pause = new ChangeDetectionPause(db);
        transaction?.HasChanges = true;
        transaction?.HasAcceptedChanges |= !db.ChangeTracker.HasChanges();
        PendingRows.Find(db)?.OnSaved(transaction);
    }

    // ExecuteUpdate, ExecuteDelete and ExecuteSql change rows without a save.
    private static void OnExecuted(CommandExecutedEventData command)
    {
        var isChange = command is { ExecuteMethod: DbCommandMethod.ExecuteNonQuery, Result: int and > 0 }
            && command.CommandSource is not (CommandSource.SaveChanges or CommandSource.Migrations);
        // SQL Server reports -1 under NOCOUNT. For raw SQL, that can also mean that the statement wasn't a write.
        isChange |= command is { Result: -1, CommandSource: CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete };
        if (isChange && command.Context is { } db) TransactionState.Of(db)?.HasChanges = true;
    }

    private static void OnTransactionStarted(TransactionEventData started) =>
        TransactionState.Begin(started.Transaction, started.TransactionId);

    private static void OnTransactionEnded(TransactionEventData ended, bool? isCommitted) =>
        TransactionState.End(ended.Transaction, ended.TransactionId, isCommitted);
}
