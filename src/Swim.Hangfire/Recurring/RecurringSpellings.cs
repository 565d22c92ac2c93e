using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// Rejects an unknown recurring job ID that differs from an existing one only in letter case. Some Hangfire storages take both for the same
/// job and others don't, so either guess would be wrong for some applications.
/// </summary>
internal sealed class RecurringSpellings(ScheduleStore store)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _usedAtStartup = [];

    // The other spelling of each ID that wasn't found when the application's startup code removed it.
    private readonly Dictionary<string, string> _missedRemovals = [];

    /// <summary>Throws if another spelling of an ID exists. The caller has found that the ID itself doesn't.</summary>
    public void RequireNoOther(string id)
    {
        if (store.FindOtherSpelling(id) is { } other) throw Ambiguous(id, other);
    }

    public void OnUsedAtStartup(string id)
    {
        lock (_lock) _usedAtStartup.Add(id);
    }

    /// <summary>
    /// Puts off the check of a removal that has found nothing. Startup code that removes one spelling and adds the other renames the job,
    /// and must still work the next time that it runs.
    /// </summary>
    public void OnRemovalMissedAtStartup(string id)
    {
        if (store.FindOtherSpelling(id) is not { } other) return;
        lock (_lock) _missedRemovals[id] = other;
    }

    /// <summary>Returns the removals at startup that may have been meant for another spelling, and forgets them.</summary>
    public List<(string Id, UnsupportedException Error)> TakeMissedRemovals()
    {
        lock (_lock)
        {
            var missed = _missedRemovals.Where(removal => !_usedAtStartup.Contains(removal.Value))
                .Select(static removal => (removal.Key, Ambiguous(removal.Key, removal.Value))).ToList();
            _missedRemovals.Clear();
            return missed;
        }
    }

    /// <summary>Records that a recurring job has been removed, so that the removal of another spelling has missed nothing.</summary>
    public void OnRemoved(string id)
    {
        lock (_lock)
        {
            foreach (var removal in _missedRemovals.Where(removal => removal.Value == id).ToList()) _missedRemovals.Remove(removal.Key);
        }
    }

    private static UnsupportedException Ambiguous(string id, string other) => new(
        $"the recurring job ID '{id}', which differs from the existing '{other}' only in letter case",
        $"If you mean that recurring job, write '{other}'. Otherwise, choose another ID, or delete the call if it only removes '{id}'.");
}
