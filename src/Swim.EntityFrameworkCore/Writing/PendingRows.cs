using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Tracks the outbox rows that were added to one context and aren't committed yet, and keeps it from saving rows that a rollback has
/// invalidated. EF Core keeps an unsaved row after a rollback. That is correct if the row's entities are unsaved too, but wrong if the row
/// was enqueued after they were saved in that transaction.
/// </summary>
internal sealed class PendingRows(DbContext db)
{
    private const int FullChecksMax = 16;

    private static readonly ConditionalWeakTable<DbContext, PendingRows> ByContext = [];

    private readonly List<PendingRow> _rows = [];
    private readonly Dictionary<string, int> _countsByName = [];
    private readonly RowCoalescer _coalescer = new(db);
    private OutboxWriter _writer = null!;

    public static PendingRows Of(DbContext db, OutboxWriter writer)
    {
        ContextEvents.Listen();
        var rows = ByContext.GetValue(db, static db => new PendingRows(db));
        rows._writer = writer;
        // A pooled context may still have entries for rows that its previous user never saved.
        if (rows._rows is [.., var last] && !rows.IsAdded(last.Row)) rows.Prune();
        return rows;
    }

    public static PendingRows? Find(DbContext? db) => db is not null && ByContext.TryGetValue(db, out var rows) ? rows : null;

    public static IEnumerable<EntityEntry> UnsavedEntities(DbContext db) =>
        db.ChangeTracker.Entries().Where(static entry => entry is { State: not EntityState.Unchanged, Entity: not SwimOutboxRow });

    /// <summary>Returns false once many unsaved rows with this name have passed the expensive checks.</summary>
    public bool NeedsFullChecks(string name) => _countsByName.GetValueOrDefault(name) < FullChecksMax;

    /// <summary>Adds a row to the context, unless an unsaved row with the same key makes it redundant.</summary>
    public void Add(SwimOutboxRow row, V1.SubmitWorkflowRequest request, IReadOnlyList<UsedValue> untracked)
    {
        _countsByName[row.Name] = _countsByName.GetValueOrDefault(row.Name) + 1;
        var transaction = TransactionState.Of(db);
        // A retrying execution strategy repeats the call together with any kind of change, not only with changes that the context has
        // accepted.
        var followsChanges = ExecutionStrategy.Current is null ? transaction?.HasAcceptedChanges : transaction?.HasChanges;
        var dependsOn = followsChanges == true ? transaction : null;
        if (_coalescer.TryAdd(row, request, dependsOn))
            _rows.Add(new PendingRow(db.Add(row).Entity, dependsOn, ExecutionStrategy.Current, untracked));
    }

    /// <exception cref="InvalidOperationException">
    /// An entity that a row uses was added after the call, and gets its generated value only in this save. Or, a row was
    /// enqueued after changes that were rolled back.
    /// </exception>
    public void OnSaving()
    {
        CheckRolledBack();
        Prune();
        GeneratedValues.CheckStillUntracked(db, [.. _rows.SelectMany(static pending => pending.Untracked)]);
    }

    public void OnSaved(TransactionState? transaction)
    {
        if (_rows.Count == 0) return;
        _coalescer.Clear();
        // A save that doesn't accept its changes leaves the rows in the Added state, so they remain tracked.
        Prune();
        var (writer, database, context) = (_writer, DatabaseName.Of(db), db.GetType());
        if (transaction is { IsObserved: true }) transaction.Committed += () => writer.OnCommitted(database, context);
        else writer.OnCommitted(database, context);
    }

    private void CheckRolledBack()
    {
        foreach (var (row, transaction, strategy, _) in _rows)
        {
            if (transaction is not { IsRolledBack: true } || !IsAdded(row)) continue;

            // An execution strategy repeats all code of the transaction, which enqueues the job again.
            if (strategy is not null && strategy == ExecutionStrategy.Current)
            {
                db.Entry(row).State = EntityState.Detached;
                continue;
            }

            transaction.Verify(db);
            if (!transaction.IsRolledBack) continue;
            throw new InvalidOperationException(
                $"{db.GetType().Name} can't save {row.Name}, because it was enqueued after changes that "
                + $"{(transaction.IsInDoubt ? "may have been" : "were")} rolled back. Call SaveChanges between Enqueue and the commit. "
                + "After a rollback, call ChangeTracker.Clear(), and then repeat the changes and the Enqueue call.");
        }
    }

    private void Prune()
    {
        _rows.RemoveAll(pending => !IsAdded(pending.Row));
        _countsByName.Clear();
        if (_rows.Count == 0) _coalescer.Clear();
    }

    private bool IsAdded(SwimOutboxRow row) => db.Entry(row).State == EntityState.Added;

    private sealed record PendingRow(
        SwimOutboxRow Row, TransactionState? DependsOn, ExecutionStrategy? Strategy,
        IReadOnlyList<UsedValue> Untracked);
}
