using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>
/// A node's state for one connection of a worker, which is a process (or the node's own process) that runs handlers. It outlives the
/// connection until the worker's attempts have moved to a new connection or are lost.
/// </summary>
internal sealed class Worker(long connection, WorkerHello hello)
{
    public long Connection => connection;

    public string Id { get; } = hello.Id;

    public bool IsInProcess { get; } = hello.IsInProcess;

    /// <summary>The worker's slots, with one entry for each pool that it serves.</summary>
    public List<WorkerSlots> Slots { get; } = [];

    /// <summary>The attempts that the worker hasn't been released from, by token.</summary>
    public Dictionary<string, WorkerAttempt> Attempts { get; } = new(StringComparer.Ordinal);

    /// <summary>The attempts whose handlers are still running after the grace period of a stop, by token.</summary>
    public Dictionary<string, AttemptId> Abandoned { get; } = new(StringComparer.Ordinal);

    public bool IsConnected { get; set; } = true;

    /// <summary>True once the worker has announced that it is shutting down.</summary>
    public bool IsDraining { get; set; }

    /// <summary>True while the worker says that it can't start tasks. Unlike a drain, this doesn't excuse a crash.</summary>
    public bool IsStalled { get; set; }

    /// <summary>True if this node started the worker's process, and replaces it if it hangs.</summary>
    public bool IsSupervised { get; } = hello.IsSupervised;

    /// <summary>True once the node has decided to stop the worker's process, or that process has exited.</summary>
    public bool IsRetired { get; set; }

    /// <summary>True once a supervised worker has failed to stop an attempt in time.</summary>
    public bool IsHung { get; set; }

    /// <summary>True once the worker has answered a ping. A worker that only connects must not take tasks away from others.</summary>
    public bool HasAnsweredPing { get; set; }

    /// <summary>
    /// The time since the worker's last message. It is summed from the node's ticks, because a node that stalled couldn't have received
    /// anything meanwhile.
    /// </summary>
    public TimeSpan SilentFor { get; set; }

    public bool IsResponsive => IsConnected && SilentFor < WorkerTiming.Silence;

    public bool TakesTasks => IsResponsive && HasAnsweredPing && !IsDraining && !IsStalled && !IsRetired && !IsHung;

    public WorkerLoad Load => new()
    {
        IsHeard = IsResponsive && HasAnsweredPing,
        IsRetired = IsRetired,
        Hangs = IsHung,
        Attempts = IsHung ? Attempts.Values.Count(static attempt => attempt.HasEnded || !attempt.IsHung) : Attempts.Count,
        Usage = Slots.Max(static slots => (double?)slots.Busy / slots.Count) ?? 0,
        Backlog = Slots.Max(static slots => (double?)slots.Group.Ledger.Unmet / slots.Count) ?? 0,
    };
}

/// <summary>The slots that one worker has for one pool. Only their <c>SlotGroup</c> changes the counts.</summary>
internal sealed class WorkerSlots(Worker worker, SlotGroup group, ServedPool pool)
{
    public Worker Worker => worker;

    public SlotGroup Group => group;

    public int Count { get; } = pool.Slots;

    public Dictionary<string, HandlerOffer> Handlers { get; } = pool.Handlers.ToDictionary(static handler => handler.Tool);

    public int Busy { get; set; }

    /// <summary>True while these slots count toward the group's slots.</summary>
    public bool IsOffered { get; set; }

    /// <summary>A sequence number of the last change. Among equally busy workers, the one with the lowest gets the next task.</summary>
    public long Turn { get; set; }

    /// <summary>The worker's circuit breaker for this pool, or null if the node uses none.</summary>
    public Breaker? Breaker { get; set; }

    /// <summary>The breaker's state when the group last counted these slots.</summary>
    public BreakerState CountedBreakerState { get; set; }

    public int Idle => IsOffered ? Math.Max(0, Usable - Busy) : 0;

    private int Usable => CountedBreakerState switch
    {
        BreakerState.Closed => Count,
        BreakerState.HalfOpen => 1,
        _ => 0,
    };
}
