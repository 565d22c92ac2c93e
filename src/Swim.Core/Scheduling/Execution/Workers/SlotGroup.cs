using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The slots of this node's workers that serve the same pool with the same handlers and capabilities. Those slots are interchangeable, so
/// planners get credits (promised free slots) for the group, and the worker is chosen only when a dispatch arrives. It tracks which slots
/// are idle, and its ledger tracks to which planners they are promised.
/// </summary>
internal sealed class SlotGroup(WorkerGroup kind, string key, Action onBreakerChanged)
{
    private static readonly Comparer<WorkerSlots> LeastBusy =
        Comparer<WorkerSlots>.Create(static (left, right) => (left.Busy, left.Turn).CompareTo((right.Busy, right.Turn)));

    private readonly SortedSet<WorkerSlots> _withIdleSlots = new(LeastBusy);
    private long _lastTurn;
    private int _idle;

    /// <summary>The total slots of the workers that are taking tasks.</summary>
    private int _offered;

    /// <summary>The number of those workers whose circuit breaker isn't closed.</summary>
    private int _tripped;
    private bool _isGrantDeferred;

    /// <summary>The pool, handlers and capabilities that the group's workers share.</summary>
    public WorkerGroup Kind => kind;

    /// <summary>A string that is equal for the workers that belong in this group.</summary>
    public string Key => key;

    /// <summary>The limit that the group's only worker has across its pools, or null if there is none.</summary>
    public WorkerSlotLimit? TotalLimit { get; set; }

    public SlotLedger Ledger { get; } = new(MemberMeta.SlotsMax);

    /// <summary>The IDs of the connected workers.</summary>
    public SortedSet<string> WorkerIds { get; } = new(StringComparer.Ordinal);

    /// <summary>When a worker last left the group.</summary>
    public long LastLeaveTicks { get; set; }

    /// <summary>The least busy worker with an idle slot, or null if all are busy.</summary>
    public WorkerSlots? Next => TotalLimit is { IsFull: true } ? null : _withIdleSlots.Min;

    public WorkerGroup Describe() =>
        kind with
        {
            Workers = WorkerIds.Count,
            Slots = _offered,
            Tripped = _tripped,
            WorkerIds = [.. WorkerIds.Take(WorkerGroup.NamedMax)],
        };

    /// <summary>Recounts a worker's slots from its current state, and adds <paramref name="busyChange"/> to its busy count.</summary>
    public void Update(WorkerSlots slots, int busyChange = 0)
    {
        AddToTotals(slots, -1);
        if (slots.Idle > 0) _withIdleSlots.Remove(slots);
        (slots.Busy, slots.IsOffered, slots.Turn) = (slots.Busy + busyChange, slots.Worker.TakesTasks, ++_lastTurn);
        if (slots.Idle > 0) _withIdleSlots.Add(slots);
        AddToTotals(slots, 1);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                slots.Busy >= 0 && _idle >= 0 && _idle <= _offered,
                "the idle slots of a group are among those that its workers offer");
        }
    }

    /// <summary>
    /// Applies the state of a worker's circuit breaker. The worker offers no slot while it is open, and one while it is half-open.
    /// </summary>
    public void ApplyBreakerState(ExecutorContext context, WorkerSlots slots)
    {
        if (slots.Breaker is not { } breaker) return;

        // The call is made for its side effect: an open breaker whose pause has ended becomes half-open.
        breaker.TryPass(context.Now);
        if (breaker.State == slots.CountedBreakerState) return;
        context.Outbox.Notify(new WorkerBreakerMoved(slots.Worker.Id, kind.Pool, breaker.State));
        AddToTotals(slots, -1);
        _withIdleSlots.Remove(slots);
        slots.CountedBreakerState = breaker.State;
        onBreakerChanged();
        if (slots.Idle > 0) _withIdleSlots.Add(slots);
        AddToTotals(slots, 1);
    }

    /// <summary>Grants the idle slots to the planners that want them, or defers that to the end of the turn.</summary>
    public void Grant(ExecutorContext context)
    {
        if (context.DeferredGrants is null && TotalLimit is not null) TotalLimit.Grant(context);
        else if (context.DeferredGrants is null) context.SendGrants(Ledger.GrantOf(_idle), kind.Number);
        else if (!_isGrantDeferred) context.DeferredGrants.Add(this);
        _isGrantDeferred = context.DeferredGrants is not null;
    }

    private void AddToTotals(WorkerSlots slots, int sign)
    {
        _idle += sign * slots.Idle;
        if (slots.IsOffered) _offered += sign * slots.Count;
        if (slots is { IsOffered: true, CountedBreakerState: not BreakerState.Closed }) _tripped += sign;
    }
}
