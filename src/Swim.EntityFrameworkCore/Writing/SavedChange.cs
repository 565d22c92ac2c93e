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

    /// <summary>Asks the database. A change of another context is not looked for, since that context may be in use or disposed.</summary>
    public bool IsStored(DbContext db)
    {
        if (entry.Context != db) return false;
        if (entry.GetDatabaseValues() is not { } stored) return _kind == EntityState.Deleted;
        return _kind == EntityState.Added || _replaced.Any(old => !old.Property.GetValueComparer().Equals(old.Value, stored[old.Property]));
    }

    // Entities that announce their changes keep no original values, and EF Core throws if asked. Update() takes the new ones for them.
    private static bool ReplacesKnownValue(PropertyEntry property) => property.IsModified
        && property.EntityEntry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications
        && !property.Metadata.GetValueComparer().Equals(property.OriginalValue, property.CurrentValue);
}
