using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>One change that was saved in a transaction. Where EF Core saw neither a commit nor a rollback, it tells which it was.</summary>
internal sealed class SavedChange(EntityEntry entry)
{
    private readonly EntityState _kind = entry.State;

    private readonly (IProperty Property, object? Value)[] _replaced =
        [.. entry.Properties.Where(ReplacesKnownValue).Select(static one => (one.Metadata, one.OriginalValue))];

    /// <summary>Picks one of the changes that a context is about to save.</summary>
    public static SavedChange? Next(DbContext db) =>
        PendingRows.UnsavedEntities(db).FirstOrDefault(static one => !one.Metadata.IsOwned()) is { } first ? new SavedChange(first) : null;

    /// <summary>Asks the database. Null where that cannot tell, or the change is of another context, which may be in use.</summary>
    public bool? IsStored(DbContext db)
    {
        if (entry.Context != db || (_kind == EntityState.Modified && _replaced.Length == 0)) return null;
        try
        {
            if (entry.GetDatabaseValues() is not { } stored) return _kind == EntityState.Deleted;
            return _kind == EntityState.Added
                || _replaced.Any(old => !old.Property.GetValueComparer().Equals(old.Value, stored[old.Property]));
        }
        catch (Exception failure) when (failure is DbException or InvalidOperationException)
        {
            // The application has not asked for this query, so its save must not fail for it.
            return null;
        }
    }

    // Entities that announce their changes keep no original values, and EF Core throws if asked. Update() takes the new ones for them.
    private static bool ReplacesKnownValue(PropertyEntry property) => property.IsModified
        && property.EntityEntry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications
        && !property.Metadata.GetValueComparer().Equals(property.OriginalValue, property.CurrentValue);
}
