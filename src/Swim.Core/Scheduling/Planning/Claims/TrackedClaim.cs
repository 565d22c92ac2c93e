using Swim.Core.Cells.Journals;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Majority;
using Swim.Core.Primitives;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// The planner's in-memory state for one claimed attempt, in addition to its stored status. <c>ClaimTracker</c> uses it to decide when to
/// probe the executor, and when the attempt is lost.
/// </summary>
internal sealed class TrackedClaim(NodeId executor, ulong executorEpoch)
{
    public NodeId Executor { get; private set; } = executor;
    public ulong ExecutorEpoch { get; private set; } = executorEpoch;

    // True if a worker in another process may be running the attempt, which can then outlive its executor.
    public bool MayMove { get; set; }

    // False for an `at_most_once` task. Only its executor can report what happened to it.
    public bool MayRunAgain { get; init; }

    // The number of probes since the last heartbeat. Probes are counted instead of timed, because a planner that stalled has sent none
    // meanwhile.
    public int UnansweredProbes { get; set; }
    // The message to resend as a probe. It is null until it may be sent, and after a takeover until it has been rebuilt.
    public Dispatch? Dispatch { get; set; }
    public long LastHeartbeatTicks { get; set; }
    public long SentTicks { get; set; }
    public bool HandedBack { get; set; }
    public bool StopSent { get; set; }

    // True while the dispatch waits for a quorum to confirm the claim.
    public bool AwaitsQuorum { get; set; }

    // The consensus term in which this node made a claim that needs a quorum. It is null for a claim that was taken over.
    public Term? Term { get; set; }

    // The bytes that `LargePayloadLimiter` counts for this claim, or 0 for a small claim.
    public int LargeBytes { get; set; }

    // The earliest time at which the executor is told again that the attempt has a concurrency key.
    public long NextKeyNoticeTicks { get; set; }

    // The reason for the stop request if only this task is cancelled, and not its workflow.
    public TaskFailure? Cancellation { get; set; }

    /// <summary>
    /// The callbacks that receive the attempt's outcome. It is null for most claims, and for all claims that were taken over.
    /// </summary>
    public Action<AttemptHealth>? OutcomeObservers { get; set; }

    // The vote that renews the attempt's lease, or null unless the workflow has `consistency: majority`.
    public MajorityBallot? Ballot { get; set; }

    // A heartbeat confirms a dispatch, but not a stop request: an attempt that keeps running may never have received the request.
    public long LastContactTicks => StopSent ? SentTicks : Math.Max(LastHeartbeatTicks, SentTicks);

    // Records the node to which the attempt's worker is connected, which may have changed.
    public void MoveTo(NodeId node, ulong epoch)
    {
        if ((node, epoch) != (Executor, ExecutorEpoch))
            (Executor, ExecutorEpoch, MayMove, Dispatch, UnansweredProbes) = (node, epoch, true, null, 0);
    }
}
