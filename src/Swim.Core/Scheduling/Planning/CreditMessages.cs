using Swim.Core.Contract;
using Swim.Core.Planning.Queue;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>A planner says to an executor how many slots it could use and how many of the granted ones it has used up. Counters only grow.</summary>
/// <param name="PlannerEpoch">Counters restart with each epoch of the planner.</param>
/// <param name="ExecutorEpoch">The executor's epoch that the planner counts for.</param>
/// <param name="Demand">Slots needed at once, those in hand included: ready tasks that wait.</param>
/// <param name="Reserve">Slots liked in hand beyond those, while nobody else needs them.</param>
/// <param name="Used">Granted slots that a dispatch took.</param>
/// <param name="Returned">Granted slots given back unused.</param>
public sealed record CreditDemand(ulong PlannerEpoch, ulong ExecutorEpoch, int Demand, int Reserve, long Used, long Returned) : PeerMessage
{
    /// <summary>The group of workers whose slots are meant; 0 for those of the executor itself.</summary>
    public long Group { get; init; }

    /// <summary>What waits, the most urgent first. The first release neither says nor reads it.</summary>
    public IReadOnlyList<Bid> Bids { get; init; } = [];

    /// <summary>True where it says no more than the first release reads.</summary>
    internal bool IsPlain => Group == 0 && Bids.Count == 0;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>An executor says how many slots it has granted the planner so far.</summary>
/// <param name="ExecutorEpoch">Counters restart with each epoch of the executor.</param>
/// <param name="PlannerEpoch">The planner's epoch that the executor counts for.</param>
/// <param name="Granted">Slots granted since both epochs began; only grows.</param>
/// <param name="Recall">True: others wait, give back what is not needed now.</param>
public sealed record CreditGrant(ulong ExecutorEpoch, ulong PlannerEpoch, long Granted, bool Recall) : PeerMessage
{
    internal override bool JoinsTurn => true;

    /// <summary>The group of workers whose slots are meant; 0 for those of the executor itself.</summary>
    public long Group { get; init; }

    /// <summary>What else there is to have. The first release neither says nor reads it.</summary>
    public SlotLoad Load { get; init; }

    /// <summary>The fairness keys whose turn it was, for the newest credits. Empty where the planner named only one.</summary>
    public IReadOnlyList<ulong> Keys { get; init; } = [];

    /// <summary>True where it says no more than the first release reads.</summary>
    internal bool IsPlain => Group == 0 && Load == default && Keys.Count == 0;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>What an executor has besides the slots that it granted a planner.</summary>
/// <param name="Spare">Slots that are free, or promised to other planners that have no task for them.</param>
/// <param name="Lowest">The lowest priority of the attempts that may be preempted.</param>
/// <param name="Preemptible">How many of them have it.</param>
/// <param name="Waiting">The highest priority that still waits for its slots, if any: no credit is to be spent on a lower one.</param>
/// <param name="IsPreempting">True while an attempt that was preempted has not ended.</param>
public readonly record struct SlotLoad(int Spare, Priority Lowest, int Preemptible, Priority? Waiting = null, bool IsPreempting = false)
{
    /// <summary>True when an attempt may be stopped for a task of that priority.</summary>
    public bool YieldsTo(Priority priority) => Preemptible > 0 && Lowest > priority;
}

/// <summary>Stop one preemptible attempt below that priority, in the slots of that group.</summary>
public sealed record Preempt(ulong ExecutorEpoch, long Group, Priority Priority) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
