using Swim.Core.Cells.Journals;
using Swim.Core.Planning.Health;
using Swim.Core.Planning.Majority;
using Swim.Core.Primitives;

namespace Swim.Core.Planning.Claims;

/// <summary>What a planner knows, besides the cells, of a claim that it looks after.</summary>
internal sealed class ClaimWatch(NodeId executor, ulong executorEpoch)
{
    public NodeId Executor { get; private set; } = executor;
    public ulong ExecutorEpoch { get; private set; } = executorEpoch;

    // True where a worker in another process may run it, and so outlive the executor.
    public bool MayMove { get; set; }

    // False for a task that may run at most once: what becomes of it only its executor can say.
    public bool MayRunAgain { get; init; }

    // How often it was asked since the last sign of it. Counted, not timed: a planner that stood still has asked nothing meanwhile.
    public int Unanswered { get; set; }
    public Dispatch? Dispatch { get; set; }
    public long HeardTicks { get; set; }
    public long SentTicks { get; set; }
    public bool HandedBack { get; set; }
    public bool StopSent { get; set; }

    // Its dispatch leaves once a quorum has the claim.
    public bool AwaitsQuorum { get; set; }

    // The term in which this node has made such a claim. It is null for one that was taken over.
    public Term? Term { get; set; }

    // What it counts among the large claims; 0 for a small one.
    public int LargeBytes { get; set; }

    // When its executor is told again that it has a concurrency key.
    public long KeyDueTicks { get; set; }

    // Why it is stopped, where only its task is cancelled.
    public TaskFailure? Cancellation { get; set; }

    /// <summary>Is told how the attempt has ended. Null for most claims, and for all that were taken over.</summary>
    public Action<AttemptHealth>? Learners { get; set; }

    // The votes that renew its lease; null where the consistency is any.
    public MajorityBallot? Ballot { get; set; }

    // A heartbeat answers a dispatch. A stop that was lost it does not: what runs on has not heard of it.
    public long LastSignTicks => StopSent ? SentTicks : Math.Max(HeardTicks, SentTicks);

    // Its worker is at that node, which may be another than before.
    public void Follow(NodeId node, ulong epoch)
    {
        if ((node, epoch) != (Executor, ExecutorEpoch))
            (Executor, ExecutorEpoch, MayMove, Dispatch, Unanswered) = (node, epoch, true, null, 0);
    }
}
