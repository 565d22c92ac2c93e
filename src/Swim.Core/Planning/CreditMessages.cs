using Swim.Core.Contract;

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
    /// <summary>The group of workers whose slots are meant; 0 for those of the executor itself.</summary>
    public long Group { get; init; }

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}
