using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The permits that this node knows only from other nodes' reports. Each counts against its limit until its planner renews it here, it is
/// found to have ended, or it expires. Reports may be outdated, so an attempt can have several permits, and none of them replaces another.
/// </summary>
internal sealed class InheritedPermits
{
    private readonly Dictionary<LimitKey, Dictionary<AttemptId, List<Entry>>> _byLimit = [];

    public bool IsEmpty => _byLimit.Count == 0;

    public IEnumerable<Entry> All => _byLimit.Values.SelectMany(static attempts => attempts.Values).SelectMany(static entries => entries);

    /// <summary>Returns the number of attempts that have a permit of the limit.</summary>
    public int CountOf(LimitKey key) => IsEmpty ? 0 : _byLimit.GetValueOrDefault(key)?.Count ?? 0;

    public void Add(IssuedPermit permit, long untilTicks)
    {
        var attempts = _byLimit.GetValueOrDefault(permit.Id.Key) ?? (_byLimit[permit.Id.Key] = []);
        var entries = attempts.GetValueOrDefault(permit.Id.Attempt) ?? (attempts[permit.Id.Attempt] = []);
        if (entries.Find(entry => entry.Permit == permit) is { } known) known.UntilTicks = Math.Max(known.UntilTicks, untilTicks);
        else entries.Add(new Entry(permit) { UntilTicks = untilTicks });
    }

    /// <summary>Removes a permit, or all permits of its attempt if the planner is null. Returns false if there is none.</summary>
    public bool Remove(PermitId id, NodeId? planner)
    {
        if (IsEmpty || !_byLimit.TryGetValue(id.Key, out var attempts) || !attempts.TryGetValue(id.Attempt, out var entries)) return false;
        var removed = entries.RemoveAll(entry => planner is null || (entry.Permit.Id == id && entry.Permit.Planner == planner));
        if (entries.Count == 0) attempts.Remove(id.Attempt);
        if (attempts.Count == 0) _byLimit.Remove(id.Key);
        return removed > 0;
    }

    internal sealed class Entry(IssuedPermit permit)
    {
        public IssuedPermit Permit => permit;

        public long UntilTicks { get; set; }
    }
}
