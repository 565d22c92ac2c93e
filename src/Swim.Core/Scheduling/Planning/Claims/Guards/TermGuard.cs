using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Dispatches a step (call) or compensation of a workflow method only after a quorum of the run's owners has confirmed its claim, so that
/// no later planner overlooks or repeats its effect. <see cref="TaskAdmission"/> has made sure that this node holds the run's term.
/// </summary>
/// <remarks>
/// A merge keeps one claim of an attempt, so a deposed planner's claim can hide a claim that was dispatched. Each <c>at_most_once</c> claim
/// therefore comes with a proposal, which no other node's proposal replaces. A planner with an open term has the proposal of every claim
/// that was dispatched. If the stored claim's proposal is the only one, the planner adopts that claim and dispatches it. The executor
/// ignores the dispatch if it has already started the attempt.
/// </remarks>
internal sealed class TermGuard(TurnContext turn, RunWriter writes, Proposer proposer, WorkStealingScheduler credits) : ClaimGuard
{
    public override ClaimRight? Acquire(NextAttempt next, ChosenSlot slot)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                next.Cells is { MethodRoot: not null, Definition.Consistency: WorkflowConsistency.Any },
                "a term guards only the steps of a workflow method, which never have a majority lease");
        }

        return new ClaimRight(writes.NextTimestamp(), CreditsUsed: 0);
    }

    /// <summary>Reserves the slot's credit until a quorum has confirmed the claim, and then sends the dispatch.</summary>
    public override void Dispatch(NextAttempt next, WrittenClaim written)
    {
        var (claim, dispatch, slot, _) = written;
        var (cells, root) = (next.Cells, next.Cells.MethodRoot!);
        var isReserved = credits.TryReserve(slot);
        claim.Term = proposer.OpenTermOf(root);
        if (next.Task.AtMostOnce)
            proposer.ProposeClaim(root, ClaimProposalCell.KeyOf(next, turn.Self), ClaimProposalCell.Encode(dispatch.Attempt));
        SendWhenConfirmed(cells, claim, dispatch, isReserved ? slot : null);
    }

    /// <summary>Returns false for an <c>at_most_once</c> claim that may have replaced a claim that another planner dispatched.</summary>
    public bool MaySend(WorkflowCells cells, TrackedClaim claim) => !claim.MayHaveRival || HasRightToSend(cells, claim);

    /// <summary>
    /// Sends the dispatch of a stored claim that hasn't been sent, once a quorum has confirmed it. Repeat the call until the dispatch is
    /// sent, because this node may first need a term.
    /// </summary>
    public void Redispatch(WorkflowCells cells, TrackedClaim claim, Dispatch dispatch)
    {
        if (HasRightToSend(cells, claim) || TryAdopt(cells, claim, dispatch.Attempt))
            SendWhenConfirmed(cells, claim, dispatch, reserved: null);
    }

    private void SendWhenConfirmed(WorkflowCells cells, TrackedClaim claim, Dispatch dispatch, SlotSource? reserved)
    {
        var (root, task) = (cells.MethodRoot!, cells.Definition!.Tasks[dispatch.Attempt.Task]);
        claim.AwaitsQuorum = true;
        proposer.Confirm(root, isCommitted =>
        {
            claim.AwaitsQuorum = false;
            if (reserved is not null) credits.Unreserve(reserved.Value);

            // The attempt may have been stopped or replaced while the quorum was confirming it.
            if (!isCommitted || cells.Run!.MustStop(task) || claim.StopSent || cells.ParentStep is { State: not StepState.Open }) return;
            if (!HasRightToSend(cells, claim) || root.IsHaltedByFork) return;
            if (ClaimTracker.StatusOf(cells, dispatch.Attempt) is null || claim.ExecutorEpoch != dispatch.ExecutorEpoch) return;
            claim.Send(turn, reserved is null ? dispatch : dispatch with { CreditsUsed = credits.TryUse(reserved.Value) });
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
        var next = new NextAttempt(cells, cells.Definition!.Tasks[attempt.Task], attempt.Generation, attempt.Attempt);
        var (root, key) = (cells.MethodRoot!, ClaimProposalCell.KeyOf(next, turn.Self));
        var proposals = root.CellsFrom(CellKind.ClaimProposal, key with { C = 0 }).TakeWhile(cell => cell.Key.Subkey.B == key.B);
        return ClaimTracker.StatusOf(cells, attempt) is { State: TaskState.Claimed } && proposals.ToList() is [var only]
            && only.PayloadBytes.AsSpan().SequenceEqual(ClaimProposalCell.Encode(attempt))
            && only.Dot.Seq <= root.OwningBucket!.Context.SeenUpTo(only.Dot.Writer);
    }
}
