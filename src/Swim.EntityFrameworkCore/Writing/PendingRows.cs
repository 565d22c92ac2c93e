using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Tracks the outbox rows that were added to one context and aren't committed yet, and drops rows that a rollback has invalidated. EF Core
/// keeps an unsaved row after a rollback. That is correct if the row's entities are unsaved too, but wrong if the row was enqueued after
/// they were saved in that transaction.
/// </summary>
internal sealed class PendingRows(DbContext db)
{
    private const int FullChecksMax = 16;

    private static readonly ConditionalWeakTable<DbContext, PendingRows> ByContext = [];

    private readonly List<PendingRow> _rows = [];
    private readonly Dictionary<string, int> _countsByName = [];
    private readonly RowCoalescer _coalescer = new(db);

    // The entities that were unsaved together with a row that depends on a transaction, before that transaction ended. The row may be meant
    // for one of these entities, so it is kept if they are saved after a rollback.
    private readonly HashSet<object> _unsavedCompanions = new(ReferenceEqualityComparer.Instance);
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
        if (followsChanges != true || !NeedsFullChecks(row.Name)) return;
        RecordCompanions();
        // A pooled context drops its event subscribers when it is returned, so the subscription is renewed.
        db.ChangeTracker.Tracked -= OnTracked;
        db.ChangeTracker.Tracked += OnTracked;
    }

    /// <exception cref="InvalidOperationException">
    /// An entity that a row uses was added after the call, and gets its generated value only in this save.
    /// </exception>
    public void OnSaving()
    {
        DropRolledBack();
        Prune();
        if (_rows.Exists(static pending => pending.DependsOn is { IsRolledBack: false })) RecordCompanions();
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

    private void DropRolledBack()
    {
        if (!_rows.Exists(static pending => pending.DependsOn is { IsRolledBack: true })) return;
        var savesCompanions = UnsavedEntities(db).Any(entry => _unsavedCompanions.Contains(entry.Entity));
        foreach (var pending in _rows.Where(pending => IsAdded(pending.Row)))
        {
            var isRetry = pending.Strategy is not null && pending.Strategy == ExecutionStrategy.Current;
            if (!isRetry) pending.DependsOn?.Verify(db);
            if (pending.DependsOn is not { IsRolledBack: true }) continue;
            if ((savesCompanions || pending.DependsOn.IsInDoubt) && !isRetry)
            {
                OutboxLog.PartlyRolledBack(_writer.Log, pending.Row.Name, db.GetType().Name);
                continue;
            }

            db.Entry(pending.Row).State = EntityState.Detached;
            OutboxLog.RolledBack(_writer.Log, pending.Row.Name, db.GetType().Name);
        }
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        if (!tracked.FromQuery && _rows is [.., { DependsOn.IsRolledBack: false }]) _unsavedCompanions.Add(tracked.Entry.Entity);
    }

    private void RecordCompanions() => _unsavedCompanions.UnionWith(UnsavedEntities(db).Select(static entry => entry.Entity));

    private void Prune()
    {
        _rows.RemoveAll(pending => !IsAdded(pending.Row));
        _countsByName.Clear();
        if (_rows.Count > 0) return;
        _unsavedCompanions.Clear();
        _coalescer.Clear();
    }

    private bool IsAdded(SwimOutboxRow row) => db.Entry(row).State == EntityState.Added;

    private sealed record PendingRow(
        SwimOutboxRow Row, TransactionState? DependsOn, ExecutionStrategy? Strategy,
        IReadOnlyList<UsedValue> Untracked);
}
