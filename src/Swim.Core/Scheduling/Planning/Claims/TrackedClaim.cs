using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// The planner's in-memory state for one claimed attempt, in addition to its stored status. <c>ClaimTracker</c> uses it to decide when to
/// probe the executor, and when the attempt is lost. A probe repeats the dispatch or the stop request. A claim is called taken over if
/// another planner made it, and this node only found it in the stored status.
/// </summary>
internal sealed class TrackedClaim(NodeId executor, ulong executorEpoch)
{
    /// <summary>The node that runs the attempt, or to which the attempt's worker is connected.</summary>
    public NodeId Executor { get; private set; } = executor;

    /// <summary>Identifies the executor's process. A higher epoch in the member list means that the executor has restarted.</summary>
    public ulong ExecutorEpoch { get; private set; } = executorEpoch;

    // True if a worker in another process may be running the attempt. If the executor dies, that worker can reconnect to another node, so
    // the claim moves there instead of being lost.
    public bool MayMove { get; set; }

    // False for an `at_most_once` task. Such an attempt isn't considered lost merely because its executor is declared dead.
    public bool MayRunAgain { get; init; }

    // The number of probes since the last heartbeat. Probes are counted instead of timed, because a planner that stalled has sent none
    // meanwhile.
    public int UnansweredProbes { get; set; }
    // The message that starts the attempt, kept to resend as a probe. It is null while it waits for other owners to store the claim. For a
    // claim that was taken over or has moved, it is null until it has been rebuilt.
    public Dispatch? Dispatch { get; set; }
    // When the executor last reported the attempt as running, or else when tracking began.
    public long LastHeartbeatTicks { get; set; }
    // When the last dispatch, probe or stop request was sent, or else when tracking began.
    public long SentTicks { get; set; }
    // True if the executor has returned the attempt without starting it, for example for lack of a slot. The task needs a new claim.
    public bool HandedBack { get; set; }
    // True once the planner has asked the executor to stop the attempt. Probes then repeat that request instead of the dispatch.
    public bool StopSent { get; set; }

    // True while the dispatch waits for a quorum of owners to confirm the claim. Only claims within workflow methods do (`TermGuard`).
    public bool AwaitsQuorum { get; set; }

    // For such a claim, the term (period of leadership over the method's run) in which this node made or adopted it. It is null for any
    // other claim.
    public Term? Term { get; set; }

    // True if this node can't adopt such a claim, because it may hide another claim of the same attempt.
    public bool MayHaveRival { get; set; }

    // The bytes that `LargePayloadLimiter` counts for this claim, or 0 for a small claim.
    public int LargeBytes { get; set; }

    // The earliest time for the next `AttemptHasKey` message, which tells the executor to wait for a stopped handler to return before the
    // attempt's key is released. The message is repeated, because the worker may move to another node.
    public long NextKeyNoticeTicks { get; set; }

    // The reason for the stop request if only this task is cancelled, and not its workflow.
    public TaskFailure? Cancellation { get; set; }

    /// <summary>
    /// The callbacks through which a circuit breaker, adaptive limits and learned placement find out whether the attempt went well. It is
    /// null if the task uses none of them, and for a claim that was taken over.
    /// </summary>
    public Action<AttemptHealth>? OutcomeObservers { get; set; }

    // Null unless the workflow has `consistency: majority`, which is unrelated to `AwaitsQuorum`. Such an attempt may run only while most
    // owners grant it a lease, and the ballot counts their votes for each renewal.
    public MajorityBallot? Ballot { get; set; }

    // The time from which the next probe is scheduled. A heartbeat confirms a dispatch, but not a stop request: an attempt that keeps
    // running may never have received the request.
    public long LastContactTicks => StopSent ? SentTicks : Math.Max(LastHeartbeatTicks, SentTicks);

    /// <summary>Sends the dispatch to the executor, and keeps it to resend as a probe.</summary>
    public void Send(TurnContext turn, Dispatch dispatch)
    {
        (Dispatch, SentTicks) = (dispatch, turn.Now.Ticks);
        turn.Send(Executor, dispatch);
    }

    // Records the node to which the attempt's worker is connected, which may have changed.
    public void MoveTo(NodeId node, ulong epoch)
    {
        if ((node, epoch) != (Executor, ExecutorEpoch))
            (Executor, ExecutorEpoch, MayMove, Dispatch, UnansweredProbes) = (node, epoch, true, null, 0);
    }
}
