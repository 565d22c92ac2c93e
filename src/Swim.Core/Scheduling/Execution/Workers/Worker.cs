using Swim.Core.Contract;
using Swim.Core.Planning.Health;
using Swim.Core.Pools;
using Swim.Core.Pools.Elastic;

namespace Swim.Core.Execution.Workers;

/// <summary>One connection of a worker. It stays after the connection has ended, until its attempts have moved or are lost.</summary>
internal sealed class Worker(long connection, WorkerHello hello)
{
    public long Connection => connection;

    public string Id { get; } = hello.Id;

    public bool IsInProcess { get; } = hello.IsInProcess;

    /// <summary>One for each pool that it serves.</summary>
    public List<WorkerSlots> Slots { get; } = [];

    /// <summary>Those that it was not released from, by token.</summary>
    public Dictionary<string, WorkerAttempt> Attempts { get; } = new(StringComparer.Ordinal);

    public bool IsConnected { get; set; } = true;

    public bool IsDraining { get; set; }

    /// <summary>True where this node runs its process, and replaces that if it hangs.</summary>
    public bool IsSupervised { get; } = hello.IsSupervised;

    public bool IsRetired { get; set; }

    /// <summary>True once it is supervised and has failed to stop an attempt in time.</summary>
    public bool Hangs { get; set; }

    /// <summary>True once it has answered a ping: one that only connects takes no tasks from others.</summary>
    public bool HasAnswered { get; set; }

    /// <summary>Since its last message. Counted in ticks of the node: one that stood still could not hear it meanwhile.</summary>
    public TimeSpan Silent { get; set; }

    public bool IsHeard => IsConnected && Silent < WorkerTiming.Silence;

    public bool TakesTasks => IsHeard && HasAnswered && !IsDraining && !IsRetired && !Hangs;

    public WorkerLoad Load => new()
    {
        IsHeard = IsHeard && HasAnswered,
        IsRetired = IsRetired,
        Hangs = Hangs,
        Attempts = Attempts.Count,
        Usage = Slots.Max(static slots => (double)slots.Busy / slots.Count),
        Backlog = Slots.Max(static slots => (double)slots.Group.Ledger.Unmet / slots.Count),
    };
}

/// <summary>The slots of one worker for one pool. Only its group changes them.</summary>
internal sealed class WorkerSlots(Worker worker, SlotGroup group, ServedPool pool)
{
    public Worker Worker => worker;

    public SlotGroup Group => group;

    public int Count { get; } = pool.Slots;

    public Dictionary<string, HandlerOffer> Handlers { get; } = pool.Handlers.ToDictionary(static handler => handler.Tool);

    public int Busy { get; set; }

    /// <summary>True while they count in the group.</summary>
    public bool IsOffered { get; set; }

    /// <summary>Of equally busy workers, the one with the lowest turn gets the next task.</summary>
    public long Turn { get; set; }

    /// <summary>Null unless the node gives its workers breakers.</summary>
    public Breaker? Breaker { get; set; }

    /// <summary>The state of that, as its group has counted it.</summary>
    public BreakerState Counted { get; set; }

    public int Idle => IsOffered ? Math.Max(0, Usable - Busy) : 0;

    private int Usable => Counted switch
    {
        BreakerState.Closed => Count,
        BreakerState.HalfOpen => 1,
        _ => 0,
    };
}
