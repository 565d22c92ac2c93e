using Swim.Core.Contract;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tells an executor how many credits (promised free slots) a planner wants, and how many it has used or returned. The counters are totals
/// that only grow, so each message repairs any earlier one that was lost.
/// </summary>
/// <param name="PlannerEpoch">The sender's epoch. The counters restart whenever the planner restarts.</param>
/// <param name="ExecutorEpoch">The executor's epoch to which the counters apply.</param>
/// <param name="Demand">The number of slots needed now for waiting tasks, including the credits that the planner already has.</param>
/// <param name="Reserve">The number of additional credits that the planner would like to keep while no other planner needs them.</param>
/// <param name="Used">The total number of credits spent on dispatches.</param>
/// <param name="Returned">The total number of credits returned unused.</param>
internal sealed record CreditDemand(ulong PlannerEpoch, ulong ExecutorEpoch, int Demand, int Reserve, long Used, long Returned) : PeerMessage
{
    /// <summary>The worker group whose slots are requested, or 0 for the executor's own slots.</summary>
    public long Group { get; init; }

    /// <summary>A summary of the waiting tasks, most urgent first.</summary>
    public IReadOnlyList<Bid> Bids { get; init; } = [];

    /// <summary>True if the message fits its short form on the wire.</summary>
    internal bool IsPlain => Group == 0 && Bids.Count == 0;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}

/// <summary>Tells a planner how many credits (promised free slots) an executor has granted it in total.</summary>
/// <param name="ExecutorEpoch">The sender's epoch. The counters restart whenever the executor restarts.</param>
/// <param name="PlannerEpoch">The planner's epoch to which the counters apply.</param>
/// <param name="Granted">
/// The total number of credits granted since both epochs began. The planner keeps the highest value that it has received.
/// </param>
/// <param name="Recall">
/// True if the planner should return the credits that it doesn't need now, usually because other planners have waiting tasks.
/// </param>
internal sealed record CreditGrant(ulong ExecutorEpoch, ulong PlannerEpoch, long Granted, bool Recall) : PeerMessage
{
    internal override bool JoinsTurn => true;

    /// <summary>The worker group whose slots are granted, or 0 for the executor's own slots.</summary>
    public long Group { get; init; }

    /// <summary>The state of the executor's other slots.</summary>
    public SlotLoad Load { get; init; }

    /// <summary>The fairness keys for which the newest credits were granted. It is empty if the planner sent only one bid.</summary>
    public IReadOnlyList<ulong> Keys { get; init; } = [];

    /// <summary>True if the message fits its short form on the wire.</summary>
    internal bool IsPlain => Group == 0 && Load == default && Keys.Count == 0;

    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;
}

/// <summary>
/// Describes an executor's slots other than those granted to the receiving planner. The planner uses it to decide whether to ask more nodes
/// or to request a preemption.
/// </summary>
/// <param name="Spare">The number of slots that are free, or promised to other planners that have no task for them.</param>
/// <param name="Lowest">The lowest priority among the attempts that can be preempted.</param>
/// <param name="Preemptible">The number of preemptible attempts with that lowest priority.</param>
/// <param name="Waiting">
/// The highest priority that is still waiting for these slots, or null. The planner must not spend a credit on a lower priority.
/// </param>
/// <param name="IsPreempting">True while a preempted attempt has not stopped yet.</param>
internal readonly record struct SlotLoad(int Spare, Priority Lowest, int Preemptible, Priority? Waiting = null, bool IsPreempting = false)
{
    /// <summary>Returns true if a running attempt can be preempted for a task with the given priority.</summary>
    public bool YieldsTo(Priority priority) => Preemptible > 0 && Lowest > priority;
}

/// <summary>
/// Tells an executor to stop one preemptible attempt in a slot group, to free a slot for a task with the given, higher priority.
/// </summary>
internal sealed record Preempt(ulong ExecutorEpoch, long Group, Priority Priority) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
