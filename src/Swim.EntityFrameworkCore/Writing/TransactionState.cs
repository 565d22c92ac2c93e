using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>What has happened in one transaction, which several contexts may share.</summary>
internal sealed class TransactionState
{
    private static readonly ConditionalWeakTable<object, TransactionState> Open = [];

    // EF Core gives the transaction another ID in each context that uses it.
    private readonly HashSet<Guid> _ids = [];
    private volatile bool _isRolledBack;

    public event Action? Committed;

    /// <summary>True once rows of the database were changed in it.</summary>
    public bool HasChanges { get; set; }

    /// <summary>True once a context has taken entities for saved in it, and so will not save them again.</summary>
    public bool HasAcceptedChanges { get; set; }

    public bool IsRolledBack => _isRolledBack;

    /// <summary>The first change that was saved in it, until the database has been asked about that.</summary>
    public SavedChange? FirstChange { get; set; }

    /// <summary>True once a save has failed in it.</summary>
    public bool HasFailed { get; set; }

    /// <summary>True where it looks rolled back, but may have been committed through ADO.NET.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>True where EF Core will tell how it ends. It does not for a transaction that ADO.NET has begun.</summary>
    public bool IsFollowed { get; private init; }

    /// <summary>Gives the transaction that a context is in, or null.</summary>
    public static TransactionState? Of(DbContext db)
    {
        if (!db.Database.IsRelational()) return null;
        if (db.Database.CurrentTransaction is IInfrastructure<DbTransaction> own)
        {
            if (!Open.TryGetValue(own.Instance, out var state)) return new TransactionState();
            lock (state._ids) state._ids.Add(db.Database.CurrentTransaction.TransactionId);
            return state;
        }

        return AmbientOf(db) is { } ambient ? Open.GetValue(ambient, _ => Follow(ambient)) : null;
    }

    public static void Begin(DbTransaction transaction, Guid id) =>
        Open.AddOrUpdate(transaction, new TransactionState { IsFollowed = true, _ids = { id } });

    /// <summary>Ends a transaction. Whether it was committed is unknown if it was only disposed.</summary>
    public static void End(DbTransaction transaction, Guid id, bool? isCommitted)
    {
        if (!Open.TryGetValue(transaction, out var state)) return;
        lock (state._ids)
        {
            // Npgsql uses one object for all transactions of a connection, so a late disposal may meet the next one.
            if (!state._ids.Contains(id)) return;
        }

        Open.Remove(transaction);
        state.IsInDoubt = isCommitted is null;
        state.End(isCommitted == true);
    }

    /// <summary>Finds out, once, whether a transaction that looks rolled back was committed through ADO.NET.</summary>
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
            return db.Database.GetEnlistedTransaction() ?? (Transaction.Current is { } current && Enlists(db) ? current : null);
        }
        catch (InvalidOperationException)
        {
            // The scope is complete, so nothing more is saved in it.
            return null;
        }
    }

    // What a connection saves outside of the scope stays when that is aborted.
    public static bool Enlists(DbContext db) => db.Database.ProviderName != "Microsoft.EntityFrameworkCore.Sqlite"
        && db.Database.GetConnectionString()?.Replace(" ", "").Contains("Enlist=false", StringComparison.OrdinalIgnoreCase) != true;

    private static TransactionState Follow(Transaction ambient)
    {
        var state = new TransactionState { IsFollowed = true };
        ambient.TransactionCompleted += (_, end) => state.End(end.Transaction!.TransactionInformation.Status != TransactionStatus.Aborted);
        return state;
    }

    private void End(bool isCommitted)
    {
        _isRolledBack = !isCommitted;
        if (isCommitted) Committed?.Invoke();
    }
}
