using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>Keeps a context from detecting changes until it is disposed. For one child, that would search all of its parent's.</summary>
internal readonly struct DetectionPause : IDisposable
{
    private readonly DbContext _db;
    private readonly bool _wasEnabled;

    public DetectionPause(DbContext db)
    {
        _db = db;
        _wasEnabled = db.ChangeTracker.AutoDetectChangesEnabled;
        db.ChangeTracker.AutoDetectChangesEnabled = false;
    }

    public void Dispose() => _db.ChangeTracker.AutoDetectChangesEnabled = _wasEnabled;
}
