using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>The reason why a ready task may not start. If several reasons apply, the planner acts on the first one in this list.</summary>
internal enum HoldReason
{
    None,

    /// <summary>An owner of the workflow is nearly out of memory.</summary>
    OwnerMemoryFull,

    /// <summary>The task's workflow method has forked, or has exceeded its share of memory.</summary>
    MethodBlocked,

    /// <summary>An earlier job with the same key hasn't finished.</summary>
    KeyInUse,
    WorkflowPaused,
    ClusterPaused,
    PoolPaused,

    /// <summary>This node is in a minority, and the task has a limit, or other members may have its workflow.</summary>
    Minority,

    /// <summary>The task's workflow method must first respond to its cancellation.</summary>
    MethodCancelling,

    /// <summary>The planner doesn't hold the term of the task's workflow method.</summary>
    Term,

    /// <summary>Starting the task is irreversible, or its workflow is about to time out, and a quorum hasn't confirmed that.</summary>
    QuorumCheck,

    /// <summary>Running attempts already hold too many large values.</summary>
    LargePayloads,

    /// <summary>The vote on a <c>majority</c> task's lease is in progress, or has failed and is repeated later.</summary>
    Votes,

    /// <summary>Too few voters are up to start that vote.</summary>
    VotersUnreachable,

    /// <summary>The vote was won, but a claim with a newer token has arrived meanwhile.</summary>
    LeaseOutranked,

    /// <summary>The proposal of an <c>at_most_once</c> attempt is being checked, while its slot is reserved.</summary>
    Proposal,

    /// <summary>Another node has proposed the same attempt, and hasn't answered.</summary>
    RivalProposal,

    /// <summary>A value or a manual retry on which the task depends hasn't reached this node.</summary>
    CellsMissing,
    Breaker,

    /// <summary>A concurrency or rate limit, or the wait for a trial.</summary>
    Limit,

    /// <summary>The task is in the ready queue.</summary>
    Slot,
}

/// <summary>
/// Finds the reasons for blocking a ready task that follow from a workflow's cells alone. The planner, <c>swim explain</c> and the
/// dashboard share this logic, so that they agree.
/// </summary>
internal static class HoldReasons
{
    /// <summary>
    /// Returns the reason that blocks one task, or the workflow as a whole if no task is given. Every owner derives the same reason.
    /// </summary>
    public static HoldReason Of(WorkflowCells cells, TaskDefinition? task = null)
    {
        if (cells.HasReusableKey && (task is null || StartTracker.DoesWork(task)) && cells.Predecessor is not null)
            return HoldReason.KeyInUse;
        return cells.IsHeldByPause ? HoldReason.WorkflowPaused : HoldReason.None;
    }
}
