using Swim.Core.Agreement;
using Swim.Core.Cells;
using Swim.Core.Planning.Claims;
using Swim.Core.Planning.Credits;
using Swim.Core.Replication;
using Swim.Core.Runs;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Methods;

/// <summary>
/// Keeps the steps and compensations of a workflow method from starting without a quorum of the run's owners. No step is claimed unless
/// this node holds the run's consensus term. A claim whose effect must not be overlooked is also confirmed by a quorum before it is
/// dispatched.
/// </summary>
internal sealed class FirmClaims(ReplicaCall call, Proposer proposer, CreditBook credits)
{
    /// <summary>
    /// Returns true for a claim that every later planner must know about, because it would otherwise overlook an effect or repeat one.
    /// </summary>
    public static bool MustBeFirm(WorkflowCells cells, TaskDefinition task) =>
        (task.HasUndoableAttempts || task.AtMostOnce || cells.IsUndo) && cells.MethodRoot is not null;

    /// <summary>
    /// Returns true if the tasks of a child must wait for this node to get a term, or for the method to respond to a cancellation. The
    /// child is then registered to be woken.
    /// </summary>
    public bool HoldsBack(WorkflowCells cells)
    {
        if (cells is not { Lineage: not null, MethodRoot: { IsOpen: true } root }) return false;
        var holder = cells.Parent?.AndAncestors().FirstOrDefault(static one => one is { Method.IsCancelPending: true, IsOpen: true });
        if (holder is null && proposer.Lead(root) is not null) return false;
        (holder ?? root).Method!.Held.Add(cells.Id);
        return true;
    }

    /// <summary>
    /// Returns false for an <c>at_most_once</c> claim outside the term that made it, because it may have replaced a claim that another
    /// planner has dispatched.
    /// </summary>
    public bool MaySend(WorkflowCells cells, ClaimWatch claim) =>
        claim.MayRunAgain || (claim.Term is not null && cells.MethodRoot is { } root && proposer.TermOf(root) == claim.Term);

    /// <summary>
    /// Sends a dispatch once a quorum has confirmed its claim. For a new claim, pass its slot, whose credit is reserved until then.
    /// </summary>
    public void Dispatch(WorkflowCells cells, ClaimWatch claim, Dispatch dispatch, SlotSource? slot)
    {
        var held = slot is { } wanted && credits.TryHold(wanted) ? slot : null;
        var root = cells.MethodRoot!;
        var task = cells.Definition!.Tasks[dispatch.Attempt.Task];
        if (slot is not null) claim.Term = proposer.TermOf(root);
        claim.AwaitsQuorum = true;
        proposer.Confirm(root, isFirm =>
        {
            claim.AwaitsQuorum = false;
            if (held is not null) credits.Unhold(held.Value);

            // The attempt may have been stopped or replaced while the quorum was confirming it.
            if (!isFirm || cells.Run!.Stops(task) || claim.StopSent || cells.OwnStep is { State: not StepState.Open }) return;
            if (!MaySend(cells, claim) || root.IsHaltedByFork) return;
            if (ClaimBook.StatusOf(cells, dispatch.Attempt) is null || claim.ExecutorEpoch != dispatch.ExecutorEpoch) return;
            claim.Dispatch = held is null ? dispatch : dispatch with { CreditsUsed = credits.TryUse(held.Value) };
            claim.SentTicks = call.Now.Ticks;
            call.Send(claim.Executor, claim.Dispatch);
        });
    }
}
