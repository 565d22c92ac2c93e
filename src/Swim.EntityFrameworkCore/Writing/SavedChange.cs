using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// A sample change that was saved in a transaction. If EF Core saw neither a commit nor a rollback, checking whether this change is in the
/// database reveals the transaction's outcome.
/// </summary>
internal sealed class SavedChange(EntityEntry entry)
{
    private readonly EntityState _state = entry.State;

    private readonly (IProperty Property, object? Value)[] _originalValues =
        [.. entry.Properties.Where(ReplacesKnownValue).Select(static property => (property.Metadata, property.OriginalValue))];

    /// <summary>Picks one of the changes that a context is about to save.</summary>
    public static SavedChange? Sample(DbContext db) =>
        PendingRows.UnsavedEntities(db).FirstOrDefault(static entry => !entry.Metadata.IsOwned()) is { } first
            ? new SavedChange(first)
            : null;

    /// <summary>
    /// Queries the database. Returns null if the answer is inconclusive, or if the change belongs to another context, which may be in use.
    /// </summary>
    public bool? IsStored(DbContext db)
    {
        if (entry.Context != db || (_state == EntityState.Modified && _originalValues.Length == 0)) return null;
        try
        {
            if (entry.GetDatabaseValues() is not { } stored) return _state == EntityState.Deleted;
            return _state == EntityState.Added
                || _originalValues.Any(old => !old.Property.GetValueComparer().Equals(old.Value, stored[old.Property]));
        }
        catch (Exception failure) when (failure is DbException or InvalidOperationException)
        {
            // The application didn't request this query, so its failure must not fail the application's save.
            return null;
        }
    }

    // Entities that raise change notifications keep no original values, and EF Core throws if they are requested. After Update(), the
    // original values equal the new values, so they prove nothing.
    private static bool ReplacesKnownValue(PropertyEntry property) => property.IsModified
        && property.EntityEntry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications
        && !property.Metadata.GetValueComparer().Equals(property.OriginalValue, property.CurrentValue);
}
