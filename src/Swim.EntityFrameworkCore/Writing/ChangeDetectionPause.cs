using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Turns off a context's automatic change detection until it is disposed. With detection on, looking up the entry of one child entity would
/// scan all children of its parent.
/// </summary>
internal readonly struct ChangeDetectionPause : IDisposable
{
    private readonly DbContext _db;
    private readonly bool _wasEnabled;

    public ChangeDetectionPause(DbContext db)
    {
        _db = db;
        _wasEnabled = db.ChangeTracker.AutoDetectChangesEnabled;
        db.ChangeTracker.AutoDetectChangesEnabled = false;
    }

    public void Dispose() => _db.ChangeTracker.AutoDetectChangesEnabled = _wasEnabled;
}
