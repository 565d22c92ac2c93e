using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Enforces a worker's <c>TotalSlots</c>, its limit across all of its pools. Running attempts and unspent credits (slots promised to
/// planners) both count. A task over the limit therefore stays in its planner's queue, where any other worker can get it. The worker must
/// be the only one in each of these pools' slot groups.
/// </summary>
internal sealed class WorkerSlotLimit(int totalSlots)
{
    // The pool that was served least recently comes first, and wins a tie.
    private readonly List<WorkerSlots> _pools = [];

    // The pools that are preempting an attempt. They are served first, because the preemption would be wasted if the slot that it frees
    // went to another pool.
    private readonly HashSet<WorkerSlots> _preempting = [];

    public bool IsFull => _pools.Sum(static pool => pool.Busy) >= totalSlots;

    public void Add(WorkerSlots pool)
    {
        _pools.Add(pool);
        pool.Group.TotalLimit = this;
    }

    /// <summary>Grants each free slot to the pool that uses the fewest, among those with waiting tasks.</summary>
    public void Grant(ExecutorContext context)
    {
        var free = totalSlots - _pools.Sum(SlotsInUseBy);
        for (; free > 0 && NextToServe() is { } next; free--)
        {
            next.Group.Ledger.GrantOne();
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    _pools.Sum(SlotsInUseBy) <= totalSlots,
                    "running attempts and credits together never exceed the total slots of a worker");
            }

            _preempting.Remove(next);
            _pools.Remove(next);
            _pools.Add(next);
        }

        foreach (var pool in _pools)
        {
            if (pool.Group.Ledger.Preemptibles.Load.IsPreempting) _preempting.Add(pool);
            context.SendGrants(
                pool.Group.Ledger.BuildGrants(Math.Min(free, FreeSlotsIn(pool)), allowsReserve: false), pool.Group.Kind.Number);
        }
    }

    private static long SlotsInUseBy(WorkerSlots pool) => pool.Busy + pool.Group.Ledger.Outstanding;

    private static long FreeSlotsIn(WorkerSlots pool) => pool.Idle - pool.Group.Ledger.Outstanding;

    private WorkerSlots? NextToServe() => _pools
        .Where(static pool => pool.Group.Ledger is { IsClosed: false, Unmet: > 0 } && FreeSlotsIn(pool) > 0)
        .MinBy(pool => _preempting.Contains(pool) ? -1 : SlotsInUseBy(pool));
}
