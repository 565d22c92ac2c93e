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
    private const int SearchesMax = 16;

    private static readonly ConditionalWeakTable<DbContext, PendingRows> ByContext = [];

    private readonly List<Pending> _rows = [];
    private readonly Dictionary<string, int> _counts = [];
    private readonly NetEffect _netEffect = new(db);

    // The entities that were unsaved together with a row that depends on a transaction, before that transaction ended. The row may be meant
    // for one of these entities, so it is kept if they are saved after a rollback.
    private readonly HashSet<object> _companions = new(ReferenceEqualityComparer.Instance);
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
    public bool IsWorthSearching(string name) => _counts.GetValueOrDefault(name) < SearchesMax;

    /// <summary>Adds a row to the context, unless an unsaved row with the same key makes it redundant.</summary>
    public void Add(SwimOutboxRow row, V1.SubmitWorkflowRequest request, IReadOnlyList<UsedValue> untracked)
    {
        _counts[row.Name] = _counts.GetValueOrDefault(row.Name) + 1;
        var transaction = TransactionState.Of(db);
        // A retrying execution strategy repeats the call together with any kind of change, not only with changes that the context has
        // accepted.
        var followsChanges = ExecutionStrategy.Current is null ? transaction?.HasAcceptedChanges : transaction?.HasChanges;
        var restsOn = followsChanges == true ? transaction : null;
        if (_netEffect.TryAdd(row, request, restsOn))
            _rows.Add(new Pending(db.Add(row).Entity, restsOn, ExecutionStrategy.Current, untracked));
        if (followsChanges != true || !IsWorthSearching(row.Name)) return;
        NoteCompanions();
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
        if (_rows.Exists(static pending => pending.RestsOn is { IsRolledBack: false })) NoteCompanions();
        GeneratedValues.CheckStillUntracked(db, [.. _rows.SelectMany(static pending => pending.Untracked)]);
    }

    public void OnSaved(TransactionState? transaction)
    {
        if (_rows.Count == 0) return;
        _netEffect.Clear();
        // A save that doesn't accept its changes leaves the rows in the Added state, so they remain tracked.
        Prune();
        var (writer, database, context) = (_writer, DatabaseName.Of(db), db.GetType());
        if (transaction is { IsFollowed: true }) transaction.Committed += () => writer.OnCommitted(database, context);
        else writer.OnCommitted(database, context);
    }

    private void DropRolledBack()
    {
        if (!_rows.Exists(static pending => pending.RestsOn is { IsRolledBack: true })) return;
        var savesCompanions = UnsavedEntities(db).Any(entry => _companions.Contains(entry.Entity));
        foreach (var pending in _rows.Where(pending => IsAdded(pending.Row)))
        {
            var isRepeated = pending.Strategy is not null && pending.Strategy == ExecutionStrategy.Current;
            if (!isRepeated) pending.RestsOn?.Verify(db);
            if (pending.RestsOn is not { IsRolledBack: true }) continue;
            if ((savesCompanions || pending.RestsOn.IsInDoubt) && !isRepeated)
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
        if (!tracked.FromQuery && _rows is [.., { RestsOn.IsRolledBack: false }]) _companions.Add(tracked.Entry.Entity);
    }

    private void NoteCompanions() => _companions.UnionWith(UnsavedEntities(db).Select(static entry => entry.Entity));

    private void Prune()
    {
        _rows.RemoveAll(pending => !IsAdded(pending.Row));
        _counts.Clear();
        if (_rows.Count > 0) return;
        _companions.Clear();
        _netEffect.Clear();
    }

    private bool IsAdded(SwimOutboxRow row) => db.Entry(row).State == EntityState.Added;

    private sealed record Pending(
        SwimOutboxRow Row, TransactionState? RestsOn, ExecutionStrategy? Strategy,
        IReadOnlyList<UsedValue> Untracked);
}
