using Swim.Core.Pools;

namespace Swim.Core.Planning.Queue;

/// <summary>A planner's dealings with one group of workers. It lasts as long as the group: the executor keeps the same counters.</summary>
internal sealed class PoolOffer(SlotSource source, WorkerGroup group)
{
    public SlotSource Source => source;

    public WorkerGroup Group { get; set; } = group;

    public CreditAccount Account { get; } = new(source.Epoch);

    /// <summary>True while its node takes tasks and it has slots.</summary>
    public bool IsUsable { get; set; }

    /// <summary>True while credits are wanted of it or in hand.</summary>
    public bool IsActive { get; set; }

    /// <summary>True while it is looked after with each input.</summary>
    public bool IsUrgent { get; set; }

    /// <summary>How many waiting tasks it could run, where it is asked.</summary>
    public int Waiting { get; set; }

    /// <summary>Until when slots of it are kept in reserve.</summary>
    public long ReserveUntilTicks { get; set; }
}
