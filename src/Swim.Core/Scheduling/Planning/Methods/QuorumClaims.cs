using Swim.Core.Cells;
using Swim.Core.Consensus;
using Swim.Core.Contract;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Holds;
using Swim.Core.Planning.WorkStealing;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Keeps the steps (calls) and compensations of a workflow method from starting without a quorum of the run's owners. No step is claimed
/// unless this node holds the run's term, a period of leadership that a quorum has confirmed. A claim whose effect must not be overlooked
/// is also confirmed by a quorum before it is dispatched.
/// </summary>
/// <remarks>
/// A merge keeps one claim of an attempt, so a deposed planner's claim can hide a claim that was dispatched. Each <c>at_most_once</c> claim
/// therefore comes with a proposal, which no other node's proposal replaces. A planner with an open term has the proposal of every claim
/// that was dispatched. If the stored claim's proposal is the only one, the planner adopts that claim and dispatches it. The executor
/// ignores the dispatch if it has already started the attempt.
/// </remarks>
internal sealed class QuorumClaims(TurnContext turn, CellStore store, Proposer proposer, WorkStealingScheduler credits)
{
    /// <summary>
    /// Returns true for a claim that every later planner must know about, because it would otherwise overlook an effect or repeat one.
    /// </summary>
    public static bool NeedsQuorum(WorkflowCells cells, TaskDefinition task) =>
        (task.HasUndoableAttempts || task.AtMostOnce || cells.IsUndo) && cells.MethodRoot is not null;

    /// <summary>
    /// Returns true if the tasks of a child must wait for this node to get a term, or for the method to respond to a cancellation. The
    /// child is then registered to be woken.
    /// </summary>
    public bool MustWait(WorkflowCells cells)
    {
        if (cells is not { Lineage: not null, MethodRoot: { IsOpen: true } root }) return false;
        var cancelling =
            cells.Parent?.SelfAndAncestors().FirstOrDefault(static ancestor => ancestor is { Method.IsCancelPending: true, IsOpen: true });

        // `EnsureLeadership` starts to acquire the term if this node doesn't have it.
        if (cancelling is null && proposer.EnsureLeadership(root) is not null) return false;
        (cancelling ?? root).Method!.BlockedWorkflows.Add(cells.Id);
        return true;
    }

    /// <summary>Returns false for an <c>at_most_once</c> claim that may have replaced a claim that another planner dispatched.</summary>
    public bool MaySend(WorkflowCells cells, TrackedClaim claim) => !claim.MayHaveRival || HasRightToSend(cells, claim);

    /// <summary>
    /// Sends a dispatch once a quorum has confirmed its claim. For a new claim, pass its slot, whose credit is reserved until then. For any
    /// other claim, repeat the call until the dispatch is sent, because this node may first need a term.
    /// </summary>
    public void DispatchWhenCommitted(WorkflowCells cells, TrackedClaim claim, Dispatch dispatch, SlotSource? slot)
    {
        if (slot is null && !HasRightToSend(cells, claim) && !TryAdopt(cells, claim, dispatch.Attempt)) return;
        var reserved = slot is { } requested && credits.TryReserve(requested) ? slot : null;
        var root = cells.MethodRoot!;
        var task = cells.Definition!.Tasks[dispatch.Attempt.Task];
        if (slot is not null) claim.Term = proposer.OpenTermOf(root);

        // An older planner writes no proposals, so a proposal proves nothing while such a member exists.
        if (slot is not null && task.AtMostOnce && turn.Placement.Lowest?.Meta.Level >= LanguageLevel.OfQuorumChecks)
            proposer.ProposeClaim(root, ProposalKeyOf(cells, dispatch.Attempt), ClaimProposalCell.Encode(dispatch.Attempt));
        claim.AwaitsQuorum = true;
        proposer.Confirm(root, isCommitted =>
        {
            claim.AwaitsQuorum = false;
            if (reserved is not null) credits.Unreserve(reserved.Value);

            // The attempt may have been stopped or replaced while the quorum was confirming it.
            if (!isCommitted || cells.Run!.MustStop(task) || claim.StopSent || cells.ParentStep is { State: not StepState.Open }) return;
            if (!HasRightToSend(cells, claim) || root.IsHaltedByFork) return;
            if (ClaimTracker.StatusOf(cells, dispatch.Attempt) is null || claim.ExecutorEpoch != dispatch.ExecutorEpoch) return;
            claim.Dispatch = reserved is null ? dispatch : dispatch with { CreditsUsed = credits.TryUse(reserved.Value) };
            claim.SentTicks = turn.Now.Ticks;
            turn.Send(claim.Executor, claim.Dispatch);
        });
    }

    // An `at_most_once` claim is sent only if this node has led the run ever since it made or adopted the claim.
    private bool HasRightToSend(WorkflowCells cells, TrackedClaim claim) =>
        claim.MayRunAgain || (claim.Term is { } term && cells.MethodRoot is { } root && proposer.HasLedSince(root, term));

    private bool TryAdopt(WorkflowCells cells, TrackedClaim claim, AttemptId attempt)
    {
        if (proposer.EnsureLeadership(cells.MethodRoot!) is not { } leadership) return false;
        claim.MayHaveRival = !IsOnlyClaim(cells, attempt);
        if (!claim.MayHaveRival) claim.Term = leadership.Term;
        return !claim.MayHaveRival;
    }

    // A quorum confirms another node's writes only up to the first gap. A later planner could overlook a claim beyond that gap.
    private bool IsOnlyClaim(WorkflowCells cells, AttemptId attempt)
    {
        // Until the level has risen, a planner that still sees an older member may have dispatched a claim without a proposal.
        if (store.System.Level.Value < LanguageLevel.OfQuorumChecks) return false;
        var (root, key) = (cells.MethodRoot!, ProposalKeyOf(cells, attempt));
        var proposals = root.CellsFrom(CellKind.ClaimProposal, key with { C = 0 }).TakeWhile(cell => cell.Key.Subkey.B == key.B);
        return ClaimTracker.StatusOf(cells, attempt) is { State: TaskState.Claimed } && proposals.ToList() is [var only]
            && only.PayloadBytes.AsSpan().SequenceEqual(ClaimProposalCell.Encode(attempt))
            && only.Dot.Seq <= root.OwningBucket!.Context.SeenUpTo(only.Dot.Writer);
    }

    private Subkey ProposalKeyOf(WorkflowCells cells, AttemptId attempt) => ClaimProposalCell.KeyOf(
        new NextAttempt(cells, cells.Definition!.Tasks[attempt.Task], attempt.Generation, attempt.Attempt), turn.Self);
}
