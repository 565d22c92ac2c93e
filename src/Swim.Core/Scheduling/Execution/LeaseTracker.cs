using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks the leases of an executor's attempts with <c>consistency: majority</c>, by the monotonic clock. An attempt whose lease isn't
/// renewed in time must be stopped, because another attempt may then start. It also remembers the attempts that were handed back, which
/// means that the executor told the planner that it won't start them. A delayed copy of their dispatch must not start them later.
/// </summary>
internal sealed class LeaseTracker
{
    /// <summary>
    /// The number of handed-back attempts that are remembered. By the time that one is dropped, its dispatch is no longer being resent.
    /// </summary>
    public const int HandedBackMax = 4_096;

    // A lease is capped whatever the planner sends, so that a wrong clock can't make it endless.
    private static readonly TimeSpan LeaseMax = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<AttemptId, long> _untilTicks = [];
    private readonly HashSet<AttemptId> _handedBack = [];
    private readonly Queue<AttemptId> _handedBackOrder = new();

    /// <summary>The time at which the next lease expires, or null if there is none.</summary>
    public long? NextTicks => _untilTicks.Count == 0 ? null : _untilTicks.Values.Min();

    /// <summary>Records the lease under which an attempt starts.</summary>
    public void Begin(Now now, AttemptId attempt, long untilUnixMs) => _untilTicks[attempt] = TicksOf(now, untilUnixMs);

    /// <summary>Extends renewed leases. Attempts that aren't running, or whose lease has already expired, are ignored.</summary>
    public void Extend(Now now, LeaseExtended extended)
    {
        var until = TicksOf(now, extended.UntilUnixMs);
        foreach (var attempt in extended.Attempts)
        {
            if (_untilTicks.TryGetValue(attempt, out var before) && before > now.Ticks && until > before) _untilTicks[attempt] = until;
        }
    }

    /// <summary>Removes the lease of an attempt that has finished.</summary>
    public void Remove(AttemptId attempt) => _untilTicks.Remove(attempt);

    /// <summary>Removes and returns the attempts whose lease has expired. The caller must stop them.</summary>
    public List<AttemptId> TakeExpired(Now now)
    {
        var expired = _untilTicks.Where(lease => lease.Value <= now.Ticks).Select(static lease => lease.Key).ToList();
        foreach (var attempt in expired) _untilTicks.Remove(attempt);
        return expired;
    }

    /// <summary>Records that an attempt was handed back without being started.</summary>
    public void MarkHandedBack(AttemptId attempt)
    {
        if (!_handedBack.Add(attempt)) return;
        _handedBackOrder.Enqueue(attempt);
        if (_handedBackOrder.Count > HandedBackMax) _handedBack.Remove(_handedBackOrder.Dequeue());
    }

    /// <summary>Returns true if the attempt was handed back without being started.</summary>
    public bool WasHandedBack(AttemptId attempt) => _handedBack.Contains(attempt);

    private static long TicksOf(Now now, long untilUnixMs)
    {
        var remaining = TimeSpan.FromMilliseconds(Math.Min(untilUnixMs - now.WallMs, (long)LeaseMax.TotalMilliseconds));
        return now.After(remaining);
    }
}
