using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// What the outbox knows about one database transaction, which several contexts may share: whether it has changes, and how it ended.
/// </summary>
internal sealed class TransactionState
{
    private static readonly ConditionalWeakTable<object, TransactionState> OpenTransactions = [];

    // EF Core gives the transaction a different ID in each context that uses it.
    private readonly HashSet<Guid> _ids = [];
    private volatile bool _isRolledBack;

    public event Action? Committed;

    /// <summary>True once the transaction has changed rows in the database.</summary>
    public bool HasChanges { get; set; }

    /// <summary>
    /// True once a context has marked entities as saved in this transaction, so it won't save them again after a rollback.
    /// </summary>
    public bool HasAcceptedChanges { get; set; }

    public bool IsRolledBack => _isRolledBack;

    /// <summary>The first change that was saved in the transaction. It is cleared after <c>Verify</c> has checked it.</summary>
    public SavedChange? FirstChange { get; set; }

    /// <summary>True once a save has failed in the transaction.</summary>
    public bool HasFailed { get; set; }

    /// <summary>True if the transaction appears to be rolled back, but may have been committed directly through ADO.NET.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>
    /// True if the end of the transaction will be observed. EF Core doesn't report the end of a transaction that was started through
    /// ADO.NET.
    /// </summary>
    public bool IsObserved { get; private init; }

    /// <summary>Returns the state of the context's current transaction, or null if there is none.</summary>
    public static TransactionState? Of(DbContext db)
    {
        if (!db.Database.IsRelational()) return null;
        if (db.Database.CurrentTransaction is IInfrastructure<DbTransaction> current)
        {
            if (!OpenTransactions.TryGetValue(current.Instance, out var state)) return new TransactionState();
            lock (state._ids) state._ids.Add(db.Database.CurrentTransaction.TransactionId);
            return state;
        }

        return AmbientOf(db) is { } ambient ? OpenTransactions.GetValue(ambient, _ => Observe(ambient)) : null;
    }

    public static void Begin(DbTransaction transaction, Guid id) =>
        OpenTransactions.AddOrUpdate(transaction, new TransactionState { IsObserved = true, _ids = { id } });

    /// <summary>
    /// Records the end of a transaction. <c>isCommitted</c> is null if the transaction was only disposed, which leaves its outcome unknown.
    /// </summary>
    public static void End(DbTransaction transaction, Guid id, bool? isCommitted)
    {
        if (!OpenTransactions.TryGetValue(transaction, out var state)) return;
        lock (state._ids)
        {
            // Npgsql reuses one object for all transactions of a connection, so a late disposal may refer to an earlier transaction.
            if (!state._ids.Contains(id)) return;
        }

        OpenTransactions.Remove(transaction);
        state.IsInDoubt = isCommitted is null;
        state.End(isCommitted == true);
    }

    /// <summary>
    /// Checks, at most once, whether a transaction that appears to be rolled back was actually committed through ADO.NET.
    /// </summary>
    public void Verify(DbContext db)
    {
        if (!IsInDoubt) return;
        var isStored = HasFailed ? false : FirstChange?.IsStored(db);
        FirstChange = null;
        IsInDoubt = isStored is null;
        _isRolledBack = isStored != true;
    }

    private static Transaction? AmbientOf(DbContext db)
    {
        try
        {
            return db.Database.GetEnlistedTransaction() ?? (Transaction.Current is { } transaction && Enlists(db) ? transaction : null);
        }
        catch (InvalidOperationException)
        {
            // The scope has been completed, so nothing more can be saved in it.
            return null;
        }
    }

    // Returns false if the context's connection doesn't join a TransactionScope. Its changes then persist even if the scope is aborted.
    public static bool Enlists(DbContext db) => db.Database.ProviderName != "Microsoft.EntityFrameworkCore.Sqlite"
        && db.Database.GetConnectionString()?.Replace(" ", "").Contains("Enlist=false", StringComparison.OrdinalIgnoreCase) != true;

    private static TransactionState Observe(Transaction ambient)
    {
        var state = new TransactionState { IsObserved = true };
        ambient.TransactionCompleted += (_, end) => state.End(end.Transaction!.TransactionInformation.Status != TransactionStatus.Aborted);
        return state;
    }

    private void End(bool isCommitted)
    {
        _isRolledBack = !isCommitted;
        if (isCommitted) Committed?.Invoke();
    }
}
