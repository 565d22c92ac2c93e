using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>Holds the caches of the counts that have recently been requested, and tells them which runs change.</summary>
internal sealed class CountCacheTable(TurnContext turn)
{
    private const int CachesMax = 16;

    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    // The least recently used cache comes first.
    private readonly List<CountCache> _caches = [];

    public CountCache GetOrAdd(CountCache.Subject subject)
    {
        var cache = _caches.Find(known => known.Counted == subject) ?? new CountCache(subject);
        if (!_caches.Remove(cache) && _caches.Count == CachesMax) DropOldest();
        cache.UntilTicks = turn.Now.After(Lifetime);
        _caches.Add(cache);
        return cache;
    }

    /// <summary>Reports a change to a run. A child's change also affects the failure and the activity of its top-level run.</summary>
    public void OnChanged(DerivedRun run)
    {
        if (_caches.Count == 0) return;
        var root = run.Cells.Lineage is { } lineage ? run.Cells.OwningBucket?.Find(lineage.Root) : null;
        foreach (var cache in _caches)
        {
            cache.Invalidate(new ListPlace(run.Created, run.Cells.Id));
            if (root?.Observer is DerivedRun top) cache.Invalidate(new ListPlace(top.Created, root.Id));
        }
    }

    public void OnTick()
    {
        while (_caches.Count > 0 && _caches[0].UntilTicks <= turn.Now.Ticks) DropOldest();
    }

    private void DropOldest()
    {
        _caches[0].Close();
        _caches.RemoveAt(0);
    }
}
